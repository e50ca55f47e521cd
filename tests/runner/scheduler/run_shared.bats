#!/usr/bin/env bats
# run_shared.bats - a run in a shared folder: code travels only by landing, and uncommitted notes stay live.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/run
load ../../support/confined
load run_terminal

# Shares the folder a, with one task and nothing committed, and goes there.
in_shared_folder() {
    export EFFECTS=$TOP/effects STRATA
    touch "$EFFECTS"
    put a/Makefile 'test:' $'\t@! grep BROKEN *.sh'
    put a/prices.sh one two three four five
    put a/old.sh old
    put a/gone.sh gone
    put a/notes.md first
    git config --global init.defaultBranch main
    create
    cd a || return
    add_tasks 1
}

# The same with committed code, a landing rule, and the second machine b.
on_two_machines() { # on_two_machines TARGET [OPTION...]
    in_shared_folder
    git commit -qm code .strata-ledger Makefile ./*.sh
    git push -q
    person 0 rules --check 'make test' --land "$@"
    (cd .. && join)
}

text_on_b() { # text_on_b FILE...
    syncs "$TOP/a" "$TOP/b"
    (cd "$TOP/b" && cat "$@" | xargs)
}

nothing_is_pending() {
    same "$(strata -C "$TOP/a" pending)" "nothing is pending"
    same "$(strata -C "$TOP/b" pending)" "nothing is pending"
}

@test "a build file is code, whatever its extension" {
    on_two_machines main
    put compose.yaml 'services: {}'
    put packages.json '[]'
    syncs "$TOP/a"
    agent 'echo "x: broken" >compose.yaml'
    try 2 run -- "$TOP/agent"
    has "$stderr" "lacks shared code, which agents would not see: compose.yaml"
    same "$(text_on_b compose.yaml)" 'services: {}'

    git commit -qm compose compose.yaml
    agent 'echo "x: checked" >compose.yaml'
    try 0 run -- "$TOP/agent"
    same "$(text_on_b compose.yaml)" 'x: checked'
}

@test "no rule is proposed until the shared code is committed and pushed" {
    in_shared_folder
    agent true
    answering y 2 run -- "$TOP/agent"
    has "$output" "Makefile, gone.sh, old.sh, prices.sh"
    has "$output" "commit them first"
    hasnt "$output" "No tests were found"

    git commit -qm ledger .strata-ledger
    git push -q
    git commit -qm all
    answering y 1 run --try -- "$TOP/agent"
    has "$output" "origin/main lacks shared code"
    git push -q
    answering n 0 run --try -- "$TOP/agent"
    has "$output" "make test"
    has_run 0
}

@test "the preflight names what the target branch lacks, and stops for code" {
    on_two_machines main
    agent true
    put by-line '#!/bin/sh'
    put by-mode true
    put by-name.conf x
    put LICENSE free
    chmod +x by-mode notes.md
    night 2
    has "$stderr" "would not see: by-line, by-mode, by-name.conf"$'\n'
    has "$stderr" "skip the check: LICENSE, notes.md"
    night 0 --dry-run
    has "$stderr" "would not see: by-line, by-mode, by-name.conf"
    night 1 --try --json
    json '.data.points | any(.point == "files" and .result == "failed")'
    try 112 work --setup true -- "$TOP/agent"
    has_run 0
}

failing_code_stays_here() {
    put plain text
    put other text
    agent '[ "$N" = 1 ] || { "$S" fail 1 --reason no; exit; }
        "$S" append prices.sh BROKEN; echo BROKEN >new.sh; rm gone.sh; mv old.sh moved.sh
        printf "#!/bin/sh\nBROKEN\n" >plain; echo BROKEN >>other; chmod +x other
        echo second >>notes.md; "$S" list'
    night 1
    has_run 2
    has "$output" "not committed: notes.md"$'\n'
    same "$(text_on_b ./*.sh plain other notes.md)" "gone old one two three four five text text first second"
}

@test "code that fails the check reaches no machine, even if it was a live file before" {
    on_two_machines main
    failing_code_stays_here
}

@test "the same holds in a sandbox" {
    needs_bubblewrap
    on_two_machines main --confine --confine-write "$TOP/effects"
    failing_code_stays_here
}

landed_code_arrives() {
    sed -i s/one/mine/ prices.sh
    agent 'echo six >>prices.sh; echo new >new.sh; rm gone.sh; mv old.sh moved.sh'
    night 0
    has "$stderr" "this folder's version of shared code: prices.sh"
    same "$(text_on_b prices.sh new.sh moved.sh)" "mine two three four five six new old"
    same "$(cd ../b && echo ./*.sh)" "./moved.sh ./new.sh ./prices.sh"
    same "$(git show main:prices.sh | head -1)" one
    nothing_is_pending
}

@test "landed edits, new files, renames and deletions reach the other machine, beside a running service" {
    on_two_machines main
    "$STRATA" sync --watch auto >/dev/null 2>&1 3>&- &
    local service=$!
    landed_code_arrives
    kill "$service"
}

@test "they also do with a target branch on origin, and the other machine builds on them" {
    on_two_machines origin/main
    landed_code_arrives

    cd ../b
    person 0 rules --land origin/main --check 'make test'
    strata add more
    agent 'echo newer >new.sh; rm moved.sh'
    night 0
    syncs . ../a
    same "$(cat ../a/*.sh | xargs)" "newer mine two three four five six"
    nothing_is_pending
}

@test "if the folder has unpushed commits, the report says to pull, and a landed deletion stops no run" {
    on_two_machines origin/main
    git commit -qm notes notes.md
    agent 'rm gone.sh'
    night 0
    has "$output" 'only after `git pull`'
    night 0 --try
}

@test "code that arrives during a run is not live in a reused worktree, and a namesake does not replace it" {
    on_two_machines main --reuse-trees
    strata add second --after 1
    put ../b/late '#!/bin/sh'
    agent 'if [ "$T" = 1 ]; then
            echo six >>prices.sh; echo second >>notes.md; touch "$TOP/waits"
            until [ -e "$TOP/a/late" ]; do sleep 0.1; done
        else
            "$S" list; [ -e late ] || echo blind >late
        fi'
    start_night
    eventually test -e "$TOP/waits"
    syncs ../b .
    night_ends_with 1
    has "$(cat "$TOP/log")" "in the way: late"
    same "$(text_on_b late)" '#!/bin/sh'
    try 0 report --json
    json '[.data.remarks.tasks[] | select(.kind == "live").seq] == [1]'
}

@test "an agent finds the live notes, and a change of one finishes its task" {
    on_two_machines main
    strata add idle
    agent '[ "$T" = 2 ] || sed -i s/first/better/ notes.md'
    night 1 --attempts 1
    states_are done,failed
    has "$output" "changed shared files without a check, since they are not committed: notes.md"
    same "$(text_on_b notes.md)" better
    same "$(git ls-tree main notes.md)" ""
}

@test "a live note that the agent commits by force does not land" {
    on_two_machines main
    agent 'echo second >>notes.md; echo six >>prices.sh; git add -Af; git commit -qm note; "$S" list; "$S" -C "$TOP/a" list'
    night 0
    same "$(text_on_b notes.md)" "first second"
    same "$(git log --oneline main -- notes.md)" ""
}

@test "a retry gets the target branch, although a live note was committed meanwhile" {
    on_two_machines main
    agent 'echo "attempt $N" | tee prices.sh >>notes.md
        [ "$N" != 1 ] || { cd "$TOP/a"; echo mine >prices.sh; git commit -qam all; }'
    night 0
    same "$(text_on_b prices.sh)" "attempt 2"
    same "$(sort ../b/notes.md | xargs)" "attempt 1 attempt 2 first"
}

@test "a note is no success if the agent was denied commands" {
    on_two_machines main
    jq -nc '{type: "result", is_error: false, result: "No.",
        permission_denials: [{tool_name: "Bash", tool_input: {command: "make"}}]}' >"$TOP/result"
    fake_program claude '[ -z "$STRATA_TASK" ] || echo stuck >>notes.md; cat "$TOP/result"'
    without_sandbox
    try 1 run claude
    has "$output" "not committed: notes.md"
    has "$(strata pending)" "tried again"
}

@test "tracked code that Git ignores stops no run, and an agent can only read it" {
    on_two_machines main
    mkdir -p .git/info
    echo local.sh >>.git/info/exclude
    put local.sh mine
    strata track local.sh
    agent 'cp local.sh seen; "$S" append local.sh more; echo more >>local.sh'
    night 0
    strata list
    same "$(cat seen local.sh | xargs)" "mine mine"
}

@test "a note that is excepted during a task leaves neither as a record nor in its commit" {
    on_two_machines main
    agent 'set -e; "$S" -C "$STRATA_ROOT" track --except notes.md; echo salary >>notes.md
        if "$S" track notes.md; then exit 1; fi
        touch new.sh; git add -A; git commit -qm own; "$S" done "$T"'
    night 0
    same "$(git log --format= --name-only -1 main)" new.sh
    same "$(text_on_b notes.md)" first
}

git_leaves_notes_alone() {
    strata add second --after 1
    put 'odd [1].md' odd
    put "$HOME/.config/git/ignore" '*.junk'
    agent 'set -e; echo "a$T" >>notes.md; touch x.junk "$T.sh"; git add -A; git commit -qm own
        echo "b$T" >>notes.md; "$S" list; git checkout -- .; git reset --hard; git stash -u; git clean -fd
        echo "c$T" >>notes.md; "$S" list; git clean -fdx; echo "d$T" >>notes.md; "$S" list; test -e odd*
        if git -C "$STRATA_ROOT" check-ignore --no-index notes.md; then exit 1; fi
        "$S" done "$T"'
    night 0
    has_run 2
    hasnt "$output" "They stay"
    same "$(git log --format= --name-only -2 main | xargs)" "2.sh 1.sh"
    same "$(text_on_b odd*)" odd
    same "$(sort ../b/notes.md | xargs)" "a1 a2 b1 b2 c1 c2 d1 d2 first"
    nothing_is_pending
}

@test "an agent's Git neither commits nor harms live notes, also in a reused worktree" {
    export XDG_CONFIG_HOME=$HOME/.config
    on_two_machines main --reuse-trees
    git_leaves_notes_alone
}

@test "nor does it in a sandbox, under a path with odd characters" {
    needs_bubblewrap
    export XDG_CONFIG_HOME=$HOME/.config XDG_STATE_HOME="$TOP/it's [a]=b"
    on_two_machines main --confine --confine-write "$TOP/effects"
    git_leaves_notes_alone
}

@test "an agent's Git ignores a note that arrives during the attempt" {
    on_two_machines main
    git commit -qm notes notes.md
    agent 'set -e; echo late >"$TOP/a/late.md"; "$S" -C "$TOP/a" list; "$S" list; cp late.md seen.sh
        git add -A; git commit -qm own; "$S" done 1'
    night 0
    same "$(git log --format= --name-only -1 main)" seen.sh
}

@test "a note that the operator deletes during the attempt does not return" {
    on_two_machines main
    put other.md other
    agent 'echo more >>other.md; rm "$TOP/a/notes.md"; "$S" -C "$TOP/a" sync; "$S" list
        touch new.sh; git add -A; git commit -qm own'
    night 0
    hasnt "$output" "They stay"
    same "$(text_on_b ./*.md)" "other more"
}

@test "a live note that an agent deletes or renames stays, which the report says, and nothing is retried" {
    on_two_machines main
    strata add rename
    put other.md other
    agent 'if [ "$T" = 1 ]; then rm notes.md; else mv other.md new.md; fi'
    night 1
    has_run 2
    states_are failed,done
    has "$output" "only deleted shared files"
    has "$output" "They stay until you delete them: notes.md"
    has "$output" "They stay until you delete them: other.md"
    same "$(text_on_b ./*.md)" "other first other"
}

@test "an agent's reset to a commit with an older text of a live note removes no line" {
    on_two_machines main
    agent 'set -e; (cd "$TOP/a"; git commit -qm notes notes.md; "$S" append notes.md second); "$S" list
        git reset --hard main; "$S" list; echo third >>notes.md; touch new.sh'
    night 0
    same "$(text_on_b notes.md | xargs -n1 | sort | xargs)" "first second third"
}

@test "a shared file that an agent takes out of Git leaves the branch, and stays in the folder" {
    on_two_machines main
    git commit -qm notes notes.md
    add_tasks 1
    agent 'case $T in
        1) git rm -q --cached notes.md; echo notes.md >>.gitignore ;;
        2) git rm -q --cached old.sh; git commit -qm old ;;
        esac'
    night 0 --attempts 1
    same "$(git ls-tree main notes.md old.sh)" ""
    same "$(cat notes.md old.sh | xargs)" "first old"
    same "$(text_on_b notes.md old.sh)" "first old"
}
