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

locked() { # locked FOLDER SCRIPT [OPTION...]
    (cd "$1" && strata lock numbers "${@:3}" -- sh -c "$2")
}

gives() { # gives TEXT COMMAND...: without a word on standard error
    run -0 --separate-stderr "${@:2}"
    same "$output|$stderr" "$1|"
}
