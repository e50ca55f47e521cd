#!/usr/bin/env bats
# The messages and signatures of the commits that land.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load ../../support/requests

TEMPLATE=$'{{title}}\n\n{{summary}}\n\nStrata-Task: {{task}}\nAssisted-by: {{client}}'

# A stand-in for gpg, which fails while $TOP/locked exists.
with_key() {
    cat >"$TOP/gpg" <<'END'
#!/bin/sh
cat >/dev/null
[ ! -e "$TOP/locked" ] || exit 2
printf '\n[GNUPG:] SIG_CREATED \n' >&2
printf -- '-----BEGIN PGP SIGNATURE-----\n\nsigned\n-----END PGP SIGNATURE-----\n'
END
    chmod +x "$TOP/gpg"
    git config gpg.program "$TOP/gpg"
    git config commit.gpgSign true
}

hand_in_unsigned() { # hand_in_unsigned NAME: two commits
    GIT_CONFIG_PARAMETERS="'commit.gpgSign=false'" hand_in "$1" \
        "touch $1.1 && git add . && git commit -qm first --author 'Zoë B <z@example.org>' --date '@1000 +0530' && touch $1.2"
}

all_are_signed() { # all_are_signed RANGE COUNT
    same "$(git rev-list --count "$1") $(git log --format=raw "$1" | grep -c '^gpgsig')" "$2 $2"
}

@test "each method and an undo land only signed commits, which keep their authors" {
    in_repository
    with_hub
    with_key
    export START=origin/main
    for method in rebase merge squash; do
        land_on origin/main --method $method
        hand_in_unsigned $method
        try 0 land
    done
    person 0 undo 2 --drop --comment "It hides the cart." --json
    try 0 land
    all_are_signed main..origin/main 7
    has "$(git log -1 --format=%B origin/main)" "It hides the cart."
    has "$(git log --format=raw origin/main)" "author Zoë B <z@example.org> 1000 +0530"
    try 0 audit --landing
}

@test "a pull request and the run's branch are signed, and the commits of others stay as they are" {
    with_forge
    with_key
    hand_in_unsigned one
    try 5 land
    team_commits main 'touch other'
    try 5 land
    all_are_signed "origin/main..origin/$(branch_of 1)" 3
    forge_merges 1
    try 0 land

    land_on origin/night --from origin/main --via 0
    hand_in_unsigned two
    try 0 land
    team_commits main 'touch later'
    try 0 land
    all_are_signed origin/main..origin/night 3
}

@test "a locked key is one pending item, and costs no attempt" {
    in_repository
    land_on main
    with_key
    unset STRATA_AGENT
    strata add one
    strata add two
    touch "$TOP/locked"
    run strata run -- sh -c 'echo >>"$TOP/started"; touch a$STRATA_TASK && git add . && git commit -qm own && touch b$STRATA_TASK'
    has "$output" "your key cannot sign"
    cases_are 1
    has "$(strata pending)" "commits cannot be signed"

    rm "$TOP/locked"
    try 0 run -- false
    same "$(wc -l <"$TOP/started" | xargs)" 2
    all_are_signed main~4..main 4
    cases_are 0
    same "$(git branch --list 'strata/*')" ""
}

@test "the summary is wrapped, a line with an empty part is left out, and a squash says it once" {
    in_repository
    land_on main --message "$TEMPLATE"
    strata add one
    STRATA_AGENT='' try 0 run -- sh -c 'touch one; echo "# Done"; seq 100 120 | xargs'
    same "$(git log -1 --format=%B)" $'one\n\n # Done\n'"$(seq 100 117 | xargs)"$'\n118 119 120\n\nStrata-Task: 1'

    person 0 rules --method squash
    strata add two
    git switch -qc two
    touch two && git add two && git commit -qm draft
    strata claim 2 --agent codex-job-1
    strata "done" 2 --agent codex-job-1 --result "Adds two."
    try 0 land
    same "$(git log -1 --format=%B main)" $'two\n\nAdds two.\n\nStrata-Task: 2\nAssisted-by: codex'
}

@test "a revert that an agent has to make gives the operator's reason too" {
    in_repository
    land_on main --message "$TEMPLATE"
    hand_in one 'echo task >one'
    try 0 land
    echo later >one
    git commit -qam later
    person 0 undo 1 --drop --comment "It hides the cart." --json
    STRATA_AGENT='' run strata run -- rm one
    has "$(git log -1 --format=%B)" $'Undo task 1: one\n\nIt hides the cart.\n\nStrata-Task: 2\n\nThis reverts commit'
}

@test "a key that works causes no warning" {
    in_repository
    land_on main
    with_key
    strata add one
    try 0 run --try -- true
    [[ $output$stderr != *"cannot sign"* ]]
}

@test "a published summary has no colours or worktree paths, and neither skips CI nor signs off" {
    in_repository
    land_on main --message $'{{title}}\n\n{{summary}}'
    strata add one
    STRATA_AGENT='' try 0 run -- sh -c 'touch one
        printf "\033[1;31mSee\033[0m [a/b]($PWD/a/b), /src/trees/x/y/z, [Skip CI]\n\nSigned-off-by: Boss\n"'
    same "$(git log -1 --format=%B)" $'one\n\nSee [a/b](a/b), /src/trees/x/y/z, (Skip CI)\n\n Signed-off-by: Boss'
}

@test "a squashed revert names its task once, and a line of dashes does not hide the trailer" {
    in_repository
    with_hub
    land_on origin/main --method squash --message "$TEMPLATE"
    START=origin/main hand_in one 'touch one'
    try 0 land
    person 0 undo 1 --drop --comment $'Broken.\n---\nSee the log.' --json
    git push -q origin "$(git commit-tree -p origin/main -m later 'origin/main^{tree}'):main"
    try 0 land
    [[ $(git log -1 --format=%B origin/main) == $'Undo task 1: one\n\nBroken.\n---\nSee the log.\n'* ]]
    has "$(git log -1 --format='%(trailers)' origin/main)" "Landed-from: "
}

@test "the user's Git settings neither strip a title nor displace the trailers" {
    in_repository
    land_on main --method merge --message "$TEMPLATE"
    git config commit.cleanup strip
    git config merge.log true
    strata add "#12 one"
    STRATA_AGENT='' try 0 run -- sh -c 'touch one; echo Done.'
    same "$(git log -1 --format=%B)" $'#12 one\n\nDone.\n\nStrata-Task: 1'
}
