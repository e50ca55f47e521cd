# shellcheck shell=bash
# client_homes.bash - machines with their own home, for the tests of `strata share --clients`.
# Load helpers, remote_ledger and share_command first. The home of MACHINE is $TOP/MACHINE.

teardown() {
    end_clones
}

at() { # at MACHINE COMMAND...: the command may be a function, such as `try`
    mkdir -p "$TOP/$1"
    HOME=$TOP/$1 "${@:2}"
}

in_claude() { # in_claude MACHINE ARGUMENT...: runs Strata in the shared folder
    at "$1" "$STRATA" -C "$TOP/$1/.claude" "${@:2}"
}

share_clients() { # share_clients MACHINE [OPTION...]
    at "$1" person 0 share --clients "$HUB" --yes --name "$1" "${@:2}"
}

sync_homes() { # sync_homes MACHINE...
    local machine
    for machine; do
        in_claude "$machine" sync -q
    done
}

memory_of() { # memory_of MACHINE PROJECT: Claude Code's folder for a path below the home, in ASCII
    local path=$TOP/$1/$2
    echo "$TOP/$1/.claude/projects/${path//[^A-Za-z0-9]/-}/memory"
}

clone_project() { # clone_project MACHINE PROJECT [URL]: Claude Code has not seen it yet
    git init -q --template= "$TOP/$1/$2"
    if [ -n "${3-}" ]; then
        git -C "$TOP/$1/$2" remote add origin "$3"
    fi
}

known_project() { # known_project MACHINE PROJECT [URL]: ~/.claude.json lists it
    local list=$TOP/$1/.claude.json
    clone_project "$@"
    [ -e "$list" ] || echo '{}' >"$list"
    jq --arg path "$TOP/$1/$2" '.projects[$path] = {}' "$list" >"$list.new"
    mv "$list.new" "$list"
}

remember() { # remember MACHINE PROJECT FILE LINE...: appends to a file of the project's memory
    mkdir -p "$(memory_of "$1" "$2")"
    printf '%s\n' "${@:4}" >>"$(memory_of "$1" "$2")/$3"
}

start_session() { # start_session MACHINE PROJECT: runs Strata's hook from settings.json, as Claude Code does
    local hook
    hook=$(jq -er '.hooks.SessionStart[].hooks[].command | select(contains("strata hook"))' "$TOP/$1/.claude/settings.json")
    ln -sf "$STRATA" "$TOP/fakes/strata"
    jq -n --arg cwd "$TOP/$1/$2" '{hook_event_name: "SessionStart", source: "startup", session_id: "one", cwd: $cwd}' |
        (cd "$TOP/$1/$2" && at "$1" sh -c "$hook")
}

# The machines a and b have one project at different paths, and each has a line of memory.
two_shops() {
    known_project a code/shop git@example.invalid:ann/shop.git
    known_project b work/shop https://example.invalid/ann/shop
    remember a code/shop MEMORY.md '- from a'
    remember b work/shop MEMORY.md '- from b'
}

shops_have() { # shops_have 'LINE|LINE': of all files of that memory
    same "$(cat "$(memory_of a code/shop)"/* | paste -sd'|')" "$1"
    diff -r "$(memory_of a code/shop)" "$(memory_of b work/shop)"
}

home_in_dotfiles() { # home_in_dotfiles MACHINE: their ignore rules keep two private files out of Git
    git init -q "$1/dotfiles"
    put "$1/dotfiles/.gitignore" .credentials.json history.jsonl
    put "$1/dotfiles/claude/CLAUDE.md" own-rule
    ln -s dotfiles/claude "$1/.claude"
    put "$1/.claude/.credentials.json" hidden-login
    put "$1/.claude/history.jsonl" hidden-prompt
    git -C "$1/dotfiles" add -A
    git -C "$1/dotfiles" commit -qm one
}

hub_has() { # hub_has TEXT: in any object, even if that is compressed or in base64
    local id type found objects=$TOP/hub-objects
    mkdir -p "$objects"
    while read -r id type _; do
        [ -e "$objects/$id" ] || git -C "$HUB" cat-file "$type" "$id" >"$objects/$id"
    done < <(git -C "$HUB" cat-file --batch-all-objects --batch-check)
    found=$("${BASH_SOURCE[0]%/*}/find_secret.py" "$1" "$objects") || [ -n "$found" ] || exit
    [ -n "$found" ]
}

items_of() { # items_of MACHINE: the titles of its pending items, one on each line
    in_claude "$1" pending --json | jq -r '.data.cases[].title'
}

warnings_of() { # warnings_of MACHINE: the texts that `status` shows
    in_claude "$1" status --json | jq -r '.data.warnings[]?.text'
}

write_skill() { # write_skill FOLDER VERSION [FILES]: each file has 30 lines that no other has
    local number
    mkdir -p "$1/references"
    seq -f "Step %g of ${1##*/}, version $2." 30 >"$1/SKILL.md"
    for ((number = 1; number < ${3:-2}; number++)); do
        seq -f "Detail %g of part $number of ${1##*/}, version $2." 30 >"$1/references/$2-$number.md"
    done
}

install_skill() { # install_skill MACHINE NAME VERSION [FILES]: as `npx skills add -g` does, also for an update
    rm -rf "$TOP/$1/.agents/skills/$2"
    write_skill "$TOP/$1/.agents/skills/$2" "${@:3}"
    mkdir -p "$TOP/$1/.claude/skills"
    ln -sfn "../../.agents/skills/$2" "$TOP/$1/.claude/skills/$2"
}

remove_skill() { # remove_skill MACHINE NAME
    rm -r "$TOP/$1/.claude/skills/$2" "$TOP/$1/.agents/skills/$2"
}

# A second profile of Claude Code is MACHINE/.claude-work, and has the remote `work.git`.
share_second_profile() { # share_second_profile MACHINE [OPTION...]
    [ -e "$TOP/work.git" ] || git init -q --bare --template= "$TOP/work.git"
    CLAUDE_CONFIG_DIR=$TOP/$1/.claude-work at "$1" person 0 share --clients "$TOP/work.git" --yes --name "$1" "${@:2}"
}

sync_profiles() { # sync_profiles MACHINE...
    local machine
    for machine; do
        in_claude "$machine" sync -q
        at "$machine" strata -C "$TOP/$machine/.claude-work" sync -q
    done
}

# The machine loses its disk, and gets the backup `backup.tar.gz` in a fresh clone, as the guide says.
restore_home() { # restore_home MACHINE
    mv "$TOP/$1" "$TOP/lost"
    git clone -q --template= "$HUB" "$TOP/$1/.claude" 2>/dev/null
    at "$1" person 0 -C "$TOP/$1/.claude" restore "$TOP/backup.tar.gz"
}
