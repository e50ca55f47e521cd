# shellcheck shell=bash
# sync_helpers.bash - a bare repository `hub`, and clones of it with a workspace in each.

# a hub and a clone, made once: a copy costs a tenth of what git takes
setup_file() {
    make_hub
    git clone -q --template= hub clone
}

setup() {
    program_alone
    export STRATA_AGENT=ann
    git_alone "$BATS_TEST_TMPDIR"
    cp -r "$BATS_FILE_TMPDIR/hub" .
}

clone() { # clone NAME: `git clone hub NAME`
    cp -r "$BATS_FILE_TMPDIR/clone" "$1"
    sed -i "s|url = .*|url = $PWD/hub|" "$1/.git/config"
}

# clones of the hub with a workspace: that of the first. An empty one joins with its first sync.
clones() {
    for c in "$@"; do
        clone "$c"
        "$STRATA" init --new --name "$c" "$c" >/dev/null
        sync "$c" origin --yes
    done
}

sync() { # sync CLONE [ARGUMENT...]
    local c=$1
    shift
    "$STRATA" -C "$c" sync "$@" >/dev/null 2>"sync.err" || { cat sync.err; return 1; }
}

# try_in STATUS CLONE ARGUMENT...: `try` in the clone
try_in() {
    local expected=$1 clone=$2
    shift 2
    try "$expected" -C "$clone" "$@"
}

write() { # write CLONE ENTITY [COUNT]
    for i in $(seq "${3:-1}"); do
        "$STRATA" -C "$1" fact set "$2" "n$i" "$i" --no-flush
    done >/dev/null
}

get() {
    "$STRATA" -C "$1" fact get "$2" "$3" 2>/dev/null || echo nothing
}

digest() {
    strata -C "$1" status --json | jq -r .data.digest
}

status_of() { # status_of CLONE FILTER
    strata -C "$1" status --json | jq -r ".data.$2"
}

own_ref() {
    echo "refs/strata/$(status_of "$1" replica)"
}

# all clones, when nothing changes any more, show the same
converge() {
    local c
    for c in "$@"; do sync "$c"; done
    # The last one has seen all of them, and the others see that now.
    for c in "${@:1:$#-1}"; do sync "$c"; done
    same "$(for c in "$@"; do digest "$c"; done | sort -u | wc -l)" 1
}

no_counter_twice() { # no two records of all clones have one number
    cat "$@" | sort -u | jq -r '[.r, .e, (.c | tostring)] | join("-")' | sort | uniq -d >twice
    same "$(cat twice)" ""
}

logs() {
    for c in "$@"; do ls "$c"/.git/strata/log/*/*.jsonl; done
}

# The same files with the bytes of then: nothing on this disk tells that time went back.
put_back() { # put_back DIRECTORY OLD
    chmod -R u+w "$1"
    comm -23 <(cd "$1" && find . -type f | sort) <(cd "$2" && find . -type f | sort) |
        (cd "$1" && xargs rm -f)
    roll_back "$2" "$1"
}

stored() { # stored REPOSITORY: bytes of all its objects
    git -C "$1" cat-file --batch-all-objects --batch-check='%(objectsize:disk)' | awk '{n += $1} END {print n}'
}

# meanwhile LABEL CLONE COMMAND: a sync of the clone, in the middle of which the command is run
meanwhile() {
    rm -f reached
    run --separate-stderr env STRATA_DIE_AT="sync.$1" STRATA_THERE="touch reached; $3" "$STRATA_MORTAL" -C "$2" sync
    [ -e reached ] || { echo "no sync came to $1"; return 1; }
}

# exchange_blob REF PATTERN SED: the last piece that fits gets other bytes of the same size, under its name
exchange_blob() {
    local old new tree
    old=$(git -C hub ls-tree -r "$1" | grep "$2" | tail -n 1 | cut -f1 | cut -d' ' -f3)
    new=$(git -C hub cat-file blob "$old" | sed "$3" | git -C hub hash-object -w --stdin)
    [ "$old" != "$new" ]
    git -C hub ls-tree -r "$1" | sed "s/$old/$new/" |
        GIT_DIR=hub GIT_INDEX_FILE="$PWD/index" git update-index --index-info
    tree=$(GIT_DIR=hub GIT_INDEX_FILE="$PWD/index" git write-tree)
    git -C hub update-ref "$1" "$(git -C hub commit-tree -p "$1" -m forged "$tree")"
}

archive() { # archive CLONE: all of its records
    "$STRATA" -C "$1" archive --older-than 0 >/dev/null
}

generations() { # generations CLONE [REPOSITORY]: those of the clone's reference, as in "0 1"
    git -C "${2:-hub}" for-each-ref --format='%(refname)' | grep "/$(status_of "$1" replica)" |
        sed -E 's|.*/[0-9a-f]{16}-?0*||; s/^$/0/' | sort -nu | paste -sd ' ' -
}
