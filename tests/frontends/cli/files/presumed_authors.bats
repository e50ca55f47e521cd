#!/usr/bin/env bats
# presumed_authors.bats - whose a save is, if another process records it between the hooks of an agent's tool call.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace git
    unset STRATA_AGENT
    git config user.name Ann
    mkdir -p skills/old
    echo steps >skills/old/SKILL.md
    echo good | tee a.md >b.md
}

teardown() {
    [ -z "${service:-}" ] || { kill "$service"; wait "$service" || true; }
}

hook() { # hook NAME SESSION [MEMBERS]
    echo "{\"session_id\": \"$2\", \"cwd\": \"$PWD\"${3:+, $3}}" | strata hook "$1" --client claude >/dev/null
}

shell_hook() { # shell_hook NAME SESSION [CALL [MEMBERS]]
    hook "$1" "$2" "\"tool_name\": \"Bash\", \"tool_use_id\": \"${3:-t1}\"${4:+, $4}"
}

# The command that asks records the change, as the service would.
author_is() { # author_is NAME FILE [OPTION...]
    try 0 log --json "${@:2}"
    same "$(jq -r '.data.entries[-1] | .author // .agent' <<<"$output")" "$1"
}

@test "the service names the agent whose command still runs" {
    git init -q --bare ../hub
    git remote add origin ../hub
    strata track .
    strata sync origin --yes
    "$STRATA" sync --watch auto >/dev/null 2>&1 3>&- &
    service=$!
    shell_hook pre-tool s1
    rm b.md
    echo spoilt >a.md
    eventually grep -rqa spoilt .git/strata/log
    shell_hook post-tool s1
    author_is claude-1 a.md
    author_is claude-1 b.md
}

@test "only the saves between the hooks are the agent's, whoever finds them" {
    strata track .
    echo before >>a.md
    shell_hook pre-tool s1
    author_is Ann a.md

    echo during >>a.md
    strata status --agent bob
    author_is claude-1 a.md

    shell_hook post-tool s1 t1 '"error": "exit code 1"'
    echo after >>a.md
    author_is Ann a.md
}

@test "the files of a moved folder are the agent's, although they are older than its command" {
    strata track .
    sleep 0.1
    shell_hook pre-tool s1
    mv skills/old skills/new
    author_is claude-1 skills/new/SKILL.md
    author_is claude-1 skills/old/SKILL.md
}

@test "if the commands of two agents run, neither is named" {
    strata track .
    shell_hook pre-tool s1
    shell_hook pre-tool s2
    echo either >>a.md
    shell_hook post-tool s1
    author_is Ann a.md

    echo second >>a.md
    author_is claude-2 a.md
}

@test "the end of one command leaves the agent's other command running" {
    strata track .
    shell_hook pre-tool s1 t1
    shell_hook pre-tool s1 t2
    shell_hook post-tool s1 t1
    echo more >>a.md
    author_is claude-1 a.md
}

@test "a save that names its author keeps it" {
    strata track .
    shell_hook pre-tool s1
    local edit="\"tool_name\": \"Edit\", \"tool_input\": {\"file_path\": \"$PWD/a.md\"}"
    hook pre-tool s2 "$edit"
    echo edited >>a.md
    hook post-tool s2 "$edit"
    author_is claude-2 a.md

    strata append b.md appended --agent bob
    author_is bob b.md
}

@test "a command without a second hook ends with its turn or session" {
    strata track .
    for end in stop session-end; do
        shell_hook pre-tool s1
        hook "$end" s1
        echo "$end" >>a.md
        author_is Ann a.md
    done
}

@test "a command ends with its client" {
    strata track .
    ( # the client
        export CLAUDE_PID=$BASHPID
        shell_hook pre-tool s1
        echo during >>a.md
        author_is claude-1 a.md
    )
    echo after >>a.md
    author_is Ann a.md
}

@test "a command in another worktree does not count" {
    git -c user.email=ann@example.org commit -q --allow-empty -m Begin
    strata track .
    git worktree add -q ../other
    (cd ../other && shell_hook pre-tool s1)
    echo mine >>a.md
    author_is Ann a.md
}

@test "edits of a queue are the agent's, by its shell or its tool, but give it no rights of a holder" {
    printf -- '- [ ] %s\n' one two three >QUEUE.md
    strata view add queue --adopt
    strata track .
    shell_hook pre-tool s1
    sed -i '/one$/s/\[.\]/[x]/' QUEUE.md
    echo '- [ ] four' >>QUEUE.md
    shell_hook post-tool s1
    author_is claude-1 --task 1
    author_is claude-1 --task 4
    try 0 log --all --json
    json '.data.entries | map(select(.text | test("strata:layout.*task 4")).agent) == ["claude-1"]'

    local edit="\"tool_name\": \"Edit\", \"tool_input\": {\"file_path\": \"$PWD/QUEUE.md\"}"
    hook pre-tool s1 "$edit"
    sed -i '/two$/s/\[.\]/[x]/' QUEUE.md
    echo mine >>a.md
    author_is claude-1 --task 2
    author_is Ann a.md
    hook post-tool s1 "$edit"

    strata claim 3 --agent claude-1
    shell_hook pre-tool s1
    sed -i '/three$/s/\[.\]/[x]/' QUEUE.md
    try 0 show 3 --json
    json '.data.state == "claimed"'
}
