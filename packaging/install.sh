#!/bin/sh
# Installs or updates Strata @VERSION@, with its man pages and completions.
set -eu

usage="usage: sh install.sh [PREFIX]
Installs into PREFIX/bin and PREFIX/share. The default is ~/.local, or /usr/local for root.
To remove Strata, run: sh PREFIX/share/strata/uninstall.sh"
url='@URL@'

die() {
    echo "install.sh: $*" >&2
    exit 1
}

choose_archive() {
    case $(uname -sm) in
    'Linux x86_64') platform=linux-x86_64 sum=@linux-x86_64@ ;;
    'Linux aarch64') platform=linux-arm64 sum=@linux-arm64@ ;;
    'Darwin x86_64') platform=macos-x86_64 sum=@macos-x86_64@ ;;
    'Darwin arm64') platform=macos-arm64 sum=@macos-arm64@ ;;
    *) die "there is no program for $(uname -sm); on Windows use WSL 2, elsewhere build from source" ;;
    esac
    name=strata-@VERSION@-$platform.tar.gz
}

unpack() {
    archive=$(dirname "$0")/$name
    if [ ! -f "$archive" ]; then
        [ -n "$url" ] || die "download $name into the directory of this script"
        archive=$work/$name
        if command -v curl >/dev/null; then curl -fsSL "$url/$name"; else wget -qO- "$url/$name"; fi >"$archive" ||
            die "cannot download $url/$name"
    fi
    found=$(if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi <"$archive")
    [ "${found%% *}" = "$sum" ] || die "$name has the wrong checksum: download it again"
    tar -xzf "$archive" -C "$work"
    cd "$work/strata-@VERSION@"
}

add_uninstaller() {
    cat >share/strata/uninstall.sh <<'END'
#!/bin/sh
# Removes the files that install.sh put here. Workspaces and their data stay.
set -eu
cd "$(dirname "$0")/../.."
xargs rm -f <share/strata/files
find share/strata share/doc/strata -depth -type d | xargs rmdir
echo "removed Strata from $PWD; your workspaces keep their data"
END
    find bin share -type f >share/strata/files
}

# Each file arrives by a rename. So running agents keep the old program, and none finds it missing.
copy_files() {
    old=$(grep -vxFf share/strata/files "$prefix/share/strata/files" 2>/dev/null) || true
    while read -r file; do
        [ -d "$prefix/${file%/*}" ] || mkdir -p "$prefix/${file%/*}"
        cat "$file" >"$prefix/$file.new"
        [ "${file%/*}" != bin ] || chmod 755 "$prefix/$file.new"
        mv -f "$prefix/$file.new" "$prefix/$file"
    done <share/strata/files
    (cd "$prefix" && echo "$old" | xargs rm -f)
}

main() {
    case $#:${1:-} in
    0:) if [ "$(id -u)" -eq 0 ]; then prefix=/usr/local; else prefix=$HOME/.local; fi ;;
    1:-h | 1:--help) echo "$usage" && return ;;
    1:/*) prefix=${1%/} ;;
    1:[!-]*) prefix=$PWD/${1%/} ;;
    *) die "$usage" ;;
    esac
    umask 022
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    choose_archive
    unpack
    add_uninstaller
    if ! mkdir -p "$prefix/bin" 2>/dev/null || [ ! -w "$prefix/bin" ]; then
        die "cannot write to $prefix/bin: use sudo, or name another directory"
    fi
    copy_files
    installed=$("$prefix/bin/strata" --version)
    echo "installed $installed in $prefix/bin; to remove it: sh '$prefix/share/strata/uninstall.sh'"
    [ "$(command -v strata)" = "$prefix/bin/strata" ] ||
        echo "your shell does not find it yet; add this to its profile: export PATH=\"$prefix/bin:\$PATH\""
}

# Last, so that a download that was cut short does nothing.
main "$@"
