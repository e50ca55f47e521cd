#!/bin/sh
# install-docs.sh - writes the man pages and the shells' completions, which the program makes itself.
# It also copies the manual, and the scripts of `rules --via`, so that a person can adapt one.
#
#   scripts/install-docs.sh STRATA MANDIR DATADIR
set -eu

place() {
    case $1 in
    /*) echo "${DESTDIR:-}$1" ;;
    *) echo "${MESON_INSTALL_DESTDIR_PREFIX:?}/$1" ;;
    esac
}

strata=${1:?the program}
man=$(place "${2:?directory of the man pages}")/man1
data=$(place "${3:?directory of shared data}")
umask 022

write() { # FILE ARGUMENT...
    file=$1
    shift
    [ -d "${file%/*}" ] || mkdir -p "${file%/*}"
    "$strata" "$@" >"$file"
}

"$(dirname "$0")/../packaging/manual.sh" "$data/doc/strata"

mkdir -p "$data/strata/forges"
install -m 755 "$(dirname "$0")"/../src/runner/merge_queue/forges/*.sh "$data/strata/forges"

write "$data/bash-completion/completions/strata" completion bash
write "$data/zsh/site-functions/_strata" completion zsh
write "$data/fish/vendor_completions.d/strata.fish" completion fish
write "$man/strata.1" help --man strata
# The list of commands in strata(1): ".It Cm fact set Ar ENTITY ATTRIBUTE VALUE"
sed -n 's/^\.It Cm //p' "$man/strata.1" | sed 's/ Ar .*//; s/ *$//' | sort -u |
    while read -r command; do
        # shellcheck disable=SC2086 # a command of one or two words
        write "$man/strata-$(echo "$command" | tr ' ' -).1" help --man $command
    done
