#!/usr/bin/env bats
# preview_property.bats - for random homes, ignore lines and options, the remote gets what the preview of
# `share --clients` has said. Each file has a mark of its own. SEED chooses the first of three rounds.
# shellcheck disable=SC2154,SC2088

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

OWNERS=(corp.invalid/team corp.invalid/ann example.invalid/ann example.invalid/anna)
FOLDERS=(work work/deep workshop code)
PLACES=('~/work' '~/code' corp.invalid example.invalid example.invalid/ann)
FILES=(.claude/CLAUDE.md .claude/agents/one.md .codex/AGENTS.md .{claude,codex,agents}/skills/{one,two,synced/x}/SKILL.md)
IGNORE_LINES=('corp.invalid*' '*+anna+*' 'projects/*-work-*' 'projects/' 'memory/' 'agents/' 'skills/two' 'one/' 'note-*'
    '/linked/codex/' 'linked/memory/*/MEMORY.md' MEMORY.md '*.md' '!MEMORY.md' $'*\n!CLAUDE.md')

pick() { # pick WORD...: sets $picked, because a subshell would not advance RANDOM
    shift $((RANDOM % $#))
    picked=$1
}

mark() { # mark FILE
    marked+=("$1")
    put "$1" "mark-$machine-${#marked[@]}-end"
}

add_project() { # add_project known_project|clone_project: a new one, a second clone, a local clone, or one without a remote
    local url owner kind=$((RANDOM % 6))
    pick "${FOLDERS[@]}"
    project=$picked/p${#projects[@]}
    pick "${OWNERS[@]}"
    owner=$picked
    pick "https://$owner/${project##*/}" "git@${owner/\//:}/${project##*/}.git"
    url=$picked
    if ((kind < 2 && ${#projects[@]} > 0)); then
        pick "${projects[@]}"
        owner=${owners[$picked]} url=$TOP/$machine/$picked
        # A later second clone in an excepted folder would change the verdict on the first.
        if [ "$kind $1" = '0 known_project' ]; then url=${urls[$picked]}; fi
    elif ((kind == 2)); then
        url='' owner=''
    fi
    "$1" "$machine" "$project" "$url"
    projects+=("$project") owners[$project]=$owner urls[$project]=$url
    mark "$(memory_of "$machine" "$project")/MEMORY.md"
    mark "$(memory_of "$machine" "$project")/note-$machine-${project##*/}.md"
}

make_home() {
    local i file
    for file in "${FILES[@]}"; do
        if ((RANDOM % 2)); then mark "$TOP/$machine/$file"; fi
    done
    for i in 1 2 3 4; do add_project known_project; done
    if ((RANDOM % 2)); then
        git init -q --template= "$machine"
        pick MEMORY.md 'note-*' SKILL.md '**/*-work-*/**' '.claude/projects/**'
        tee "$machine/.gitattributes" <<<"$picked filter=crypt"
    fi
    mkdir -p "$machine"/.{codex,agents}
    for ((i = RANDOM % 4; i > 0; i--)); do
        pick .claude .claude .claude .codex .agents .
        file=$machine/$picked/.gitignore
        pick "${IGNORE_LINES[@]}"
        tee -a "$file" <<<"$picked" | sed "s|^|$file: |"
    done
    for ((i = RANDOM % 3; i > 0; i--)); do
        case $((RANDOM % 3)) in
        0) pick "${PLACES[@]}" && options+=(--only "$picked") ;;
        1) pick "${PLACES[@]}" && options+=(--except "$picked") ;;
        2) pick "${marked[@]}" "${projects[@]/#/$TOP/$machine/}" && options+=(--except "$picked") ;;
        esac
    done
    declare -p options urls
}

preview() { # preview [OPTION...]: sets $promised to the files that leave, and $staying to the memory that stays
    at "$machine" try 0 share --clients "$HUB" --dry-run --json "$@" >/dev/null
    promised=$(jq -r '.data | (.leaves + .combined + .differs)[].path' <<<"$output")
    staying=$(jq -r '.data.projects[] | select(.reason).memory' <<<"$output")
}

# This does not rely on Strata's own verdict.
check_options() {
    local i project place
    for ((i = 0; i < ${#options[@]}; i += 2)); do
        place=${options[i + 1]}
        for project in "${projects[@]}"; do
            if [[ ${options[i]} = --except && ("~/$project" = "$place"/* || ${owners[$project]}/ = "$place"/*) ]]; then
                has "$staying" "$(memory_of "$machine" "$project")"
            fi
        done
    done
    hasnt "$promised" /synced/
}

check_remote() {
    local i sent said is
    sent=$(git -C "$HUB" cat-file --batch-all-objects --batch | grep -aoE 'mark-[a-z0-9]+-[0-9]+-end' || true)
    for i in "${!marked[@]}"; do
        said=stays is=stays
        [[ $promised != *"${marked[i]}"* ]] || said=leaves
        [[ $sent != *"mark-$machine-$((i + 1))-end"* ]] || is=leaves
        same "${marked[i]} $is" "${marked[i]} $said"
        [[ $is = stays || ${marked[i]} != */memory/* ]] || hasnt "$staying" "${marked[i]%/*}"
        counts[$is]=$((${counts[$is]:-0} + 1))
    done
}

try_home() { # try_home MACHINE
    local machine=$1 marked=() projects=() options=() project before
    local -A owners urls
    echo "the home $machine"
    make_home
    preview "${options[@]}"
    share_clients "$machine" "${options[@]}" >/dev/null
    check_options
    check_remote

    before=$promised
    add_project clone_project
    put "$(memory_of "$machine" "$project")/../1.jsonl" "{\"cwd\": \"$TOP/$machine/$project\"}"
    preview
    promised="$before $(grep -F "$(memory_of "$machine" "$project")" <<<"$promised" || true)"
    start_session "$machine" "$project"
    sync_homes "$machine"
    check_options
    check_remote
    rm -f "$machine/.claude/.git/strata/strong/git/background.lock"
}

@test "the preview comes true, on a first and a joining machine, and for a later project" {
    local -A counts
    local first=${SEED:-1}
    for ((seed = first; seed < first + 3; seed++)); do
        RANDOM=$seed HUB=$TOP/hub$seed
        git init -q --bare --template= "$HUB"
        try_home "first$seed"
        try_home "joining$seed"
    done
    echo "# comparisons: ${counts[leaves]} left, ${counts[stays]} stayed" >&3
    ((counts[leaves] > 0 && counts[stays] > 0))
}
