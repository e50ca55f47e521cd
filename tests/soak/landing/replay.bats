#!/usr/bin/env bats
# replay.bats - land_replay.py on a small history. STRATA: the program.

load ../../support/helpers
load ../../support/lander

@test "a history with a move and a rewritten line lands and is undone as by plain Git" {
    in_repository
    for step in 'sed -i s/^2$/two/ file' 'mv file moved' 'sed -i s/two/second/ moved' 'echo new >other'; do
        eval "$step"
        git add -A
        git commit -qm "$step"
    done
    run python3 -B "$BATS_TEST_DIRNAME/land_replay.py" "$STRATA" . --commits 4 --undos 4 --seed 2
    has "$output" "All trees equal Git's. Undos: conflicts 1, landing 3"
}
