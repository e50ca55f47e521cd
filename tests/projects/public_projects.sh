#!/bin/bash
# public_projects.sh - plants faults in five public projects, and shows that none lands unreported.
#
#   tests/projects/public_projects.sh STRATA DIR [NAME...]
#
# DIR keeps a clone of each project; a missing one is fetched from GitHub. The projects need their own tools and
# registries: CMake, Python, Go, Cargo, and npm with Bun. So CI does not run this.
#
# The first run accepts the default answers, lands a sound task, and so warms the worktrees. The second has a task
# that breaks the build, one that breaks a test, and a sound one.
set -u

strata=$(realpath "${1:?the program}")
mkdir -p "${2:?a directory}"
clones=$(realpath "$2")
shift 2

# Each row: the project, its commit, a source file, and an edit of that file which breaks a test.
projects() {
    cat <<'END'
DaveGamble/cJSON a29814f285cc531c00223743ad3c55cd38c0dc56 cJSON.c s/valueint = (int)number/valueint = 7/
tkem/cachetools 6c78a8ff67b21834c3873cc918d87b2c5cb22e5c src/cachetools/__init__.py s/__currsize -= size/__currsize -= 0/
google/uuid 2d3c2a9cc518326daf99a383f07c4d3c44317e4d version4.go s/| 0x40/| 0x50/
rapidfuzz/strsim-rs 43d44436d598e7d4de576e69b5c0c488026e2777 src/lib.rs s/count += 1/count += 2/
lukeed/polka cc89f8e0ad5564dae1c4cf42b53f6544aef3f01f packages/polka/index.js s/status: 404/status: 500/
END
}

# The tools keep their caches in the home, but Strata and Git get settings of their own.
top=$(mktemp -d)
export XDG_STATE_HOME=$top/state GIT_CONFIG_GLOBAL=$top/gitconfig
unset STRATA_DIR STRATA_STATE_DIR STRATA_AGENT STRATA_URL CLAUDECODE CLAUDE_CODE_ENTRYPOINT
git config --global user.name tester
git config --global user.email tester@example.invalid

at_terminal() { # at_terminal ARGUMENT...: presses Enter at each question
    printf '\n\n\n\n\n' | TERM=dumb script -qec "$(printf '%q ' "$strata" "$@")" /dev/null
}

verdict() { # verdict TASK, for one with a fault
    local state
    state=$("$strata" show "$1" --json | jq -r .data.state)
    if [ "$state" = failed ] && "$strata" show "$1" | grep -q 'with this change, but passes on'; then
        echo refused
    elif "$strata" report --json | jq -e "any(.data.fresh_checks[]?; .failed and any(.tasks[]; . == $1))" >/dev/null; then
        echo reported
    else
        echo "WRONG ($state)"
    fi
}

try_project() ( # try_project PROJECT COMMIT FILE EDIT
    name=${1#*/} log=$top/${1#*/}.log
    [ -d "$clones/$name" ] || git clone -q --bare "https://github.com/$1" "$clones/$name" || exit
    git clone -q --no-checkout "$clones/$name" "$top/$name" && cd "$top/$name" || exit
    git checkout -q -B main "$2" && git remote remove origin && "$strata" init >"$log" 2>&1 </dev/null || exit

    for title in "Add a note" "Break the build" "Break a test" "Add another note"; do
        "$strata" add "$title" >/dev/null
    done
    agent="case \$STRATA_TASK in 2) echo '}{ (' >>$3 ;; 3) sed -i.old '$4' $3 && rm $3.old ;; *) echo note >note-\$STRATA_TASK ;; esac"
    at_terminal run --task 1 -- sh -c "$agent" >>"$log"

    # A failed test of Polka leaves its server open, so only the time limit ends that check.
    [ "$name" != polka ] || at_terminal rules --check-timeout 1m >>"$log"

    began=$SECONDS
    "$strata" run --attempts 1 -- sh -c "$agent" >"$top/second" 2>&1 </dev/null
    cat "$top/second" >>"$log"
    fresh=$(sed -n 's/.*passes in a fresh worktree, after //p' "$top/second")
    sound=landed
    git cat-file -e main:note-1 && git cat-file -e main:note-4 || sound=WRONG

    row="| $name | \`$("$strata" rules --json | jq -r '.data[0].landing.check')\` | $(verdict 2) | $(verdict 3) | $sound"
    echo "$row | $((SECONDS - began)) s | ${fresh:-no pass} |"
    [[ $row != *WRONG* ]]
)

echo "| Project | Proposed check | Broken build | Broken test | Sound tasks | Second run | Its fresh check |"
echo "|---|---|---|---|---|---|---|"
status=0
while read -r project commit file edit; do
    if [ $# -eq 0 ] || [[ " $* " == *" ${project#*/} "* ]]; then
        try_project "$project" "$commit" "$file" "$edit" </dev/null || status=1
    fi
done < <(projects)

[ "$status" -ne 0 ] || exec rm -rf "$top"
echo "the logs are in $top" >&2
exit 1
