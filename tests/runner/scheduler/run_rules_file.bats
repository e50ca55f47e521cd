#!/usr/bin/env bats
# run_rules_file.bats - the committed rules file, and a teammate's clone.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/confined
load run_terminal

setup() {
    in_landing_repository
    add_tasks 1
    agent 'echo work >"task-$T"'
}

commit_rules() { # commit_rules LINE...
    printf '%s\n' "$@" >.strata.yaml
    git add .strata.yaml
    git commit -qm rules
}

# A project that has the file, on a machine without rules.
only_a_file() {
    person 0 rules --land 0 --check 0
    commit_rules 'land: main' 'check: touch "$TOP/checked"'
}

save() { # save [OPTION...]
    person 0 rules "$@" --save
    git add .strata.yaml
    git commit -qm rules
}

in_second_clone() {
    git init -q --bare -b main ../hub
    git remote add origin "$TOP/hub"
    git push -q origin main
    try 0 sync origin --yes
    git clone -q ../hub ../second
    cd ../second || return
    try 0 init
}

rule() { # rule FILTER
    try 0 rules --json
    json ".data[0].landing | $1"
}

@test "saved rules reach a teammate unchanged, after an approval" {
    save --check $'echo "a: #b" \\\n\tü' --setup true --guard '*.mk' --guard no --confine --message 'x: {{subject}}'
    saved=$(strata rules --json | jq -c '.data[0].landing')
    rule '.check == "echo \"a: #b\" \\\n\tü" and .guard == ["*.mk", "no"] and .confine == "bubblewrap"'

    in_second_clone
    rule '.known == false and .check == null'
    answering y 0 rules --approve
    rule ". == $saved"
}

@test "a --save that is refused sets none of its rules" {
    only_a_file
    person 3 rules --check false --guard stray --save
    hasnt "$(strata rules)" stray
}

@test "a run shows the file and asks once; without a terminal it says what to type" {
    only_a_file
    night 4
    has "$stderr" 'strata rules --approve'
    has "$stderr" "--rules-hash $(git hash-object .strata.yaml)"
    night 1 --try
    has "$output" "is not approved"
    answering n 4 run -- "$TOP/agent"
    has_run 0
    [ ! -e "$TOP/checked" ]

    answering y 0 run -- "$TOP/agent"
    has "$output" 'check: touch "$TOP/checked"'
    [ -e "$TOP/checked" ]
    git cat-file -e main:task-1
    answering n 0 run --try -- true
    hasnt "$output" "[y/N]"
}

@test "neither a script nor an agent approves or saves" {
    try 4 rules --save
    only_a_file
    try 4 rules --approve <<<y
    CLAUDECODE=1 answering y 4 rules --approve
    CLAUDECODE=1 answering y 4 run -- "$TOP/agent"
    hasnt "$output" --rules-hash
    CLAUDECODE=1 night 4 --rules-hash "$(git hash-object .strata.yaml)"
    has_run 0
}

@test "a change shows its diff, and the approved rules hold until a yes" {
    save --guard file
    commit_rules 'land: main' 'check: exit 1'
    night 0
    has "$stderr" "has changed"
    person 3 rules --save

    answering n 4 rules --approve
    [[ $output == *"  land: main"*"- check: "*"+ check: exit 1"* ]]
    rule '.guard == ["file"]'
    answering y 0 rules --approve
    rule '.known and .check == "exit 1" and .guard == null'
}

@test "what one machine approves does not weaken or stop another" {
    save --guard file
    in_second_clone
    answering y 0 rules --approve
    commit_rules 'land: main' 'setup: make'
    answering y 0 rules --approve
    try 0 sync origin --yes

    cd ../work
    try 0 sync origin
    rule '.known and .checks and .check == "test ! -e broken" and .guard == ["file"] and .setup == null'
}

@test "a yes covers what was shown, although the file has changed meanwhile" {
    only_a_file
    touch "$TOP/screen"
    # shellcheck disable=SC2094
    {
        eventually grep -qF '[y/N]' "$TOP/screen" >&2
        echo 'setup: unseen' >>.strata.yaml
        echo y
    } | script -qec "$(printf %q "$STRATA") rules --approve" /dev/null >"$TOP/screen"
    rule '.target == "main" and .setup == null'
    json '.data[0].file.state == "changed"'
}

@test "a local rule wins, on this machine only, and 0 goes back to the file" {
    save --guard file --confine
    person 0 rules --check mine --guard none --no-confine
    has "$output" $'from .strata.yaml: --land\r'
    has "$output" 'overrides the file: --check, --confine, --guard'
    try 0 show 1 --json
    json '.data.landing_rule | .check == "mine" and .guard == null and (has("confine") | not)'

    in_second_clone
    answering y 0 rules --approve
    rule '.guard == ["file"] and .confine == "bubblewrap"'
    cd ../work
    person 0 rules --land 0 --check 0 --guard 0
    rule '.from_file == ["target", "check", "guard"]'
}

@test "all worktrees share the approval, and a missing file removes nothing by itself" {
    save
    git worktree add -q --detach ../older HEAD^
    cd ../older
    answering y 0 run --try -- true
    has "$output" "still apply"
    rule '.known and .target == "main"'

    answering y 0 rules --approve
    try 0 rules --json
    json '.data == []'
}

@test "an older approval that a restored home brings back does not count" {
    save
    cp ~/.local/state/strata/landing/*/approved "$TOP/older"
    save --check stricter
    cp "$TOP/older" ~/.local/state/strata/landing/*/approved
    rule '.known == false and .check == null'
}

@test "a hash approves one run, with its agents and its merge queue, and nothing else" {
    only_a_file
    agent 'echo work >task-1
        env -u STRATA_RUN_APPROVAL "$S" rules >"$TOP/of-agent"
        env -u STRATA_RUN_APPROVAL -u STRATA_AGENT "$S" rules >"$TOP/of-other"'
    hash=$(git hash-object .strata.yaml)
    night 4 --rules-hash "${hash:0:12}"
    night 0 --rules-hash "$hash"
    git cat-file -e main:task-1
    grep -F 'from .strata.yaml' "$TOP/of-agent"
    grep -F 'not set on this machine' "$TOP/of-other"

    same "$(find ~/.local/state/strata/landing -type f)" ""
    night 4
    echo '# more' >>.strata.yaml
    night 4 --rules-hash "$hash"
}

@test "a hash also brings the file's sandbox" {
    needs_bubblewrap
    only_a_file
    commit_rules 'land: main' 'confine: true'
    try 0 run --rules-hash "$(git hash-object .strata.yaml)" -- \
        sh -c '[ -n "$STRATA_CONFINED" ] && "$STRATA" rules >seen'
    git show main:seen | grep -F 'from .strata.yaml: --land, --confine'
}

@test "what a killed run leaves of its approval does not count" {
    only_a_file
    agent 'echo work >task-1; cd ~/.local/state/strata/landing/*/ && cp "run-$STRATA_RUN_APPROVAL" run-left'
    night 0 --rules-hash "$(git hash-object .strata.yaml)"
    STRATA_RUN_APPROVAL=left rule '.known == false'
}

@test "without guards, a task that adds the file waits, and accepting it approves no rules" {
    agent 'echo "setup: mine" >.strata.yaml'
    night 1
    person 0 accept 1 --guarded
    try 0 land
    git cat-file -e main:.strata.yaml
    rule '.setup == null'
}

@test "without guards, a task that changes, renames or deletes the file waits" {
    save
    add_tasks 2
    agent 'case $T in 1) echo "# x" >>.strata.yaml ;; 2) git mv .strata.yaml other ;; 3) rm .strata.yaml ;; esac'
    night 1
    states_are landing,landing,landing
    same "$(strata pending | grep -c 'touches guarded files: .strata.yaml')" 3
}

@test "a mistake is named with its line" {
    while IFS='|' read -r line words; do
        printf 'land: main\n%b\n' "$line" >.strata.yaml
        try 2 rules --approve </dev/null
        has "$stderr" "line 2: "
        has "$stderr" "$words"
    done <<'END'
chekc: make|did you mean `check`?
sandbox: true|did you mean `confine`?
Guard_Existing: a|did you mean `guard-existing`?
method: squash|strata rules --method
land: other|line 1 already sets
check make|key: value
check:|has no value
check: [ -e file ]|in quotes
check: ! grep TODO file|in quotes
guard: *.mk|in quotes
guard: ../x|would guard nothing
folder: ../x|not a folder
confine: ture|true or false
check: a\033[2K|control character \x1b
check: "a\\0b"|control character
# note\rcheck: hidden|control character \r
# note\xe2\x80\xa8check: hidden|control character
check: a\xe2\x80\xaeb|control character
END
}

@test "a link, a pipe and a large file are refused" {
    ln -s file .strata.yaml
    try 2 rules --approve
    rm .strata.yaml
    mkfifo .strata.yaml
    run timeout 60 "$STRATA" rules --approve
    same "$status" 2
    rm .strata.yaml
    printf '#%16384s' '' >.strata.yaml
    try 2 rules --approve
}

@test "a byte-order mark and CRLF change neither the approval nor the hash" {
    save
    before=$(strata rules)
    { printf '\xef\xbb\xbf' && git show HEAD:.strata.yaml | sed $'s/$/\r/'; } >.strata.yaml
    same "$(strata rules)" "$before"
}

@test "a second clone is told exactly what it lacks" {
    person 0 rules --guard Makefile
    in_second_clone
    person 0 rules --land main --check true
    has "$output" "(--guard is not set on this machine)"
    night 1 --try
    has "$output" "lacks --guard of"
}

@test "--try fails on a clone that cannot claim" {
    in_second_clone
    person 0 rules --land main --check true
    night 1 --try --json
    json '[.data.points[] | select(.result == "failed") | .point] == ["claims"]'
    night 6
}
