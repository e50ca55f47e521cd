# shellcheck shell=bash
# shared_directory.bash - the replicas `a` and `b`: two clones of one hub that share files.

# For setup, after make_hub in setup_file.
two_clones() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    cp -r "$BATS_FILE_TMPDIR/hub" hub
    join_hub a
    join_hub b
}

join_hub() { # join_hub DIRECTORY
    git clone -q hub "$1"
    on "$1" init --name "${1%%/*}"
    on "$1" fact set "$1" is here
    on "$1" sync origin --yes
}

on() { # on REPLICA ARGUMENT...
    (cd "$1" && "$STRATA" "${@:2}")
}

syncs() {
    local replica
    for replica; do
        on "$replica" sync -q
    done
}

share() { # share PATH...
    on a track "$@"
    syncs a b
    on b track "$@"
}

put() { # put FILE LINE...
    mkdir -p "${1%/*}"
    printf '%s\n' "${@:2}" >"$1"
}

# text_is FILE 'LINE|LINE'
text_is() {
    same "$(paste -sd'|' "$1")" "$2"
}

# "PROBLEM FILE..." for each pending item about files
problems() {
    on "$1" pending --json | jq -r '.data.cases[] | select(.kind == "file") | .evidence | [.problem] + (.files | sort) | join(" ")'
}

# answer REPLICA NAME: runs that answer of the first pending item
answer() {
    local words
    mapfile -t words < <(on "$1" pending --json |
        jq -r --arg name "$2" 'first(.data.cases[].answers[] | select(.name == $name)) | .argv[]')
    on "$1" "${words[@]}"
}

# the saved texts and removed lines that `pending --unseen` lists
listed() {
    on "$1" pending --unseen --json | jq -r '.data.pending[].items[0].value | rtrimstr("\n") | gsub("\n"; "|")'
}

commit_all() {
    git -C "$1" add -A
    git -C "$1" commit -qm notes
}
