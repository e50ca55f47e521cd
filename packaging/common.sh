# shellcheck shell=sh disable=SC2034 # the scripts use the variables
# common.sh - what the scripts of a release share. A script outside this folder sets $root first.

root=${root:-$(cd "$(dirname "$0")/.." && pwd)}
packaging=$root/packaging
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" "$root/meson.build")
cache=${STRATA_DIST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/strata-dist}
# Nothing unwinds the stack of a stripped program, and the tables take up to 0.4 MB.
no_unwind_tables="-fno-unwind-tables -fno-asynchronous-unwind-tables"
export LC_ALL=C.UTF-8 TZ=UTC
umask 022

die() {
    printf '%s\n' "${0##*/}: $*" >&2
    exit 1
}

digest() {
    sha256sum | cut -c 1-12
}

# cached NAME FUNCTION [ARGUMENT...]: prints a directory of the cache. Unless it is complete,
# `FUNCTION DIRECTORY ARGUMENT...` fills it first.
cached() (
    set -e
    entry=$cache/$1 fill=$2
    shift 2
    mkdir -p "$cache"
    exec 9>"$entry.lock"
    flock 9
    if [ ! -e "$entry/.complete" ]; then
        rm -rf --one-file-system "$entry"
        mkdir "$entry"
        "$fill" "$entry" "$@" >&2
        touch "$entry/.complete"
    fi
    echo "$entry"
)

# quietly COMMAND...: shows its output only if it fails
quietly() {
    said=$("$@" 2>&1) || die "$1 failed: $(printf '\n%s\n' "$said" | tail -n 60)"
}

# The address of the Debian archive that apt uses on this machine.
debian_archive() {
    # shellcheck disable=SC2016 # apt expands it
    apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n '1s|/$||p' | grep . ||
        die "apt knows no Debian archive: run \`apt-get update\` on Debian"
}

# apt_of_debian_13 deb|deb-src ARGUMENT...: apt-get with the signed index of Debian 13, and with all its files in the
# current directory. So it needs no root, and leaves the machine's own lists alone.
apt_of_debian_13() {
    archive=$(debian_archive)
    echo "$1 [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive trixie main" >sources.list
    shift
    mkdir -p lists
    apt-get -qq -o Dir::Etc::sourcelist="$PWD/sources.list" -o Dir::Etc::sourceparts=/dev/null \
        -o Dir::State::lists="$PWD/lists" -o Dir::State::status=/dev/null -o Dir::Cache="$PWD" \
        -o APT::Sandbox::User="$(id -un)" "$@"
}

# The JavaScript that strata-serve embeds, in the versions of its lock file.
page_modules=$root/src/frontends/serve/node_modules
page_libraries() {
    page=${page_modules%/*}
    [ -n "$(find "$page_modules" -prune -newer "$page/package-lock.json" 2>/dev/null)" ] ||
        quietly npm ci --prefix "$page" --ignore-scripts --no-audit --no-fund
}

# The time of every file in a release.
release_time() {
    echo "${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct)}"
}

# pack FILE DIRECTORY NAME: the directory under that name, with the same bytes each time
pack() {
    tar -cf "$1" --use-compress-program='gzip -9n' --format=ustar --sort=name --mtime="@$(release_time)" \
        --owner=0 --group=0 --numeric-owner --mode=u+rw,go=rX --transform="s|^\\.|$3|" -C "$2" .
}
