# shellcheck shell=bash
# locked_folders.bash - two shared folders whose scripts count under one lock. Load share_command first.

COUNT='n=$(($(cat count.txt) + 1)); echo $n >count.txt; echo $n'

# No background process runs, so only the commands of the test use the remote.
begin() {
    put a/count.txt 0
    create
    join
    end_clones
    mkdir -p {a,b}/.git/strata/strong/git/background.lock
}

# The first grant changes nothing, so the lock depends on no file for the next three.
begin_without_dependencies() {
    begin
    locked a true
}

locked() { # locked FOLDER SCRIPT [OPTION...]
    (cd "$1" && strata lock numbers "${@:3}" -- sh -c "$2")
}

gives() { # gives TEXT COMMAND...: without a word on standard error
    run -0 --separate-stderr "${@:2}"
    same "$output|$stderr" "$1|"
}

under() { # under LOCK FOLDER SCRIPT [OPTION...]
    (cd "$2" && strata lock "$1" "${@:4}" -- sh -c "$3")
}

# The command does not start, and the error has this text.
refuses() { # refuses TEXT LOCK FOLDER [OPTION...]
    run -116 --separate-stderr under "$2" "$3" "touch '$TOP/started'" "${@:4}"
    has "$stderr" "$1"
    [ ! -e "$TOP/started" ]
}

# An operator gives this answer to the item of a refused grant.
decide() { # decide FOLDER ANSWER
    try 0 -C "$1" pending --json
    local words
    words=$(jq -er --arg name "$2" '.data.cases[].answers[] | select(.name == $name).argv | join(" ")' <<<"$output")
    # shellcheck disable=SC2086
    person 0 -C "$1" $words
}

has_no_refusal() { # has_no_refusal FOLDER
    try 0 -C "$1" pending --json
    json 'all(.data.cases[]; .evidence.problem != "outdated")'
}
