#!/bin/sh
# defects_serve.sh - tests/serve/server.js must catch every deliberate defect in the guards of the page.
# See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/serve/http_access.c src/cli/cmd_serve.c src/cli/cmd_page_request.c
program
libs="-lmicrohttpd $libs"
src/serve/embed.py "$dir/page.c" src/serve/page/icon.svg
make_archive serve src/serve/*.c "$dir/page.c"
server_first=$archives
program_first="${archives#* } $dir/serve.a"

guard_of() {
    case $1 in
    PAGE_ANY_*) echo 'other hosts' ;;
    PAGE_COOKIE_ACTS) echo 'cookie alone' ;;
    PAGE_KEY_FOR_AGENTS) echo 'only to a person' ;;
    PAGE_READS_ACT) echo 'only its commands' ;;
    PAGE_REQUEST_TRUSTED) echo 'without the key' ;;
    esac
}

caught_by() {
    [ -n "$1" ] || return 0 # without a defect it is a test of its own
    archives=$program_first # the first archive gives its main()
    link strata "$1"
    archives=$server_first
    link strata-serve "$1"
    STRATA=$dir/strata TEST=$(guard_of "$1") node --test-reporter=tap tests/serve/server.js |
        sed -n 's/^  *not ok [0-9]* - //p'
}

try_all
