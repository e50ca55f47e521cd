#!/usr/bin/env bats
# The first step of `make` on a system without the tools of the build. The system is a directory of programs that is
# the whole PATH, so nothing is really installed.

setup() {
    setup_script=$BATS_TEST_DIRNAME/../../scripts/setup.sh
    bin=$BATS_TEST_TMPDIR/bin
    mkdir "$bin"
    ln -s "$(command -v dirname)" "$(command -v env)" "$bin"
}

program() { # NAME BODY
    printf '#!/bin/sh\n%s\n' "$2" >"$bin/$1"
    chmod +x "$bin/$1"
}

debian() { # USER_ID
    program id "echo $1"
    program dpkg-query 'exit 1'
    program apt-get 'exit 1'
}

configure() {
    run env -i PATH="$bin" "$setup_script" "$BATS_TEST_TMPDIR/build"
}

@test "on Debian, root gets the packages, and the build is configured" {
    debian 0
    program tool 'echo "${0##*/} $1"'
    program apt-get "for name in cc meson ninja pkg-config; do $(command -v cp) '$bin/tool' '$bin/'\$name; done"

    configure
    [ "$status" -eq 0 ]
    [[ $output == *"installing gcc"*"meson setup"* ]]
}

@test "on Debian without sudo, a user learns what root has to run" {
    debian 1000

    configure
    [ "$status" -eq 1 ]
    [[ $output == *"as root, run: apt-get install gcc"* ]]
}

@test "on a Mac, a user learns what to run and what is missing" {
    program brew 'exit 1'
    program cc 'exit 0'

    configure
    [ "$status" -eq 1 ]
    [[ $output == *"brew install meson"*"still lacks: meson ninja"* ]]
    [[ $output == *"libmicrohttpd gnutls node && npm ci --prefix src/frontends/serve"* ]]
}

@test "with the Meson of Ubuntu 22.04, a user learns how to get a newer one" {
    for name in cc ninja pkg-config; do
        program $name 'exit 0'
    done
    program meson 'echo 0.61.2'

    configure
    [ "$status" -eq 1 ]
    [[ $output == *"this is 0.61.2"*"pipx install meson"* ]]
}

compiler() { # NAME MACROS
    program "$1" "PATH='$PATH' exec cc -w -U__clang__ -U__clang_major__ -U__GNUC__ $2 \"\$@\""
}

system_with_gcc_13() {
    debian 0
    ln -s "$(command -v grep)" "$bin"
    compiler cc -D__GNUC__=13
    program ninja 'exit 0'
    program pkg-config 'exit 0'
    program meson 'if [ "$1" = --version ]; then echo 1.3.2; else echo "compiler: ${CC##*/}"; fi'
}

@test "beside an old cc, the build uses an installed compiler that it accepts, and installs nothing" {
    system_with_gcc_13
    compiler clang-17 -D__clang_major__=17
    compiler clang-19 -D__clang_major__=19

    configure
    [ "$output" = "compiler: clang-19" ]
}

@test "without such a compiler, it installs the clang that apt has" {
    system_with_gcc_13
    compiler package -D__clang_major__=18
    program apt-cache 'if [ "$2" = clang-18 ]; then echo "  Candidate: 1:18.1.3"; fi'
    program apt-get "$(command -v cp) '$bin/package' '$bin/clang-18'"

    configure
    [[ $output == *"installing clang-18"*"compiler: clang-18" ]]
}

@test "the long tests need Node.js 26, and never get Debian's" {
    local deps=$BATS_TEST_DIRNAME/../../scripts/deps.sh
    debian 0
    program apt-get 'exit 0'
    program npm 'exit 0'

    run env -i PATH="$bin" "$deps" check-long
    [ "$status" -eq 1 ]
    [[ $output == *"needs Node.js 26"*"has no Node.js"* ]]

    program node 'echo v24.16.0'
    run env -i PATH="$bin" "$deps" check-long
    [ "$status" -eq 1 ]
    [[ $output == *"needs Node.js 26"*"has v24.16.0"* ]]

    program node 'echo v26.0.0'
    run env -i PATH="$bin" "$deps" check-long
    [ "$status" -eq 0 ]
    [[ $output == *"installing gcc"* && $output != *nodejs* ]]
}

@test "each command of the guide for installing from source reaches Meson's install" {
    local root=$BATS_TEST_DIRNAME/../.. commands command
    for name in cc ninja pkg-config; do
        program $name 'exit 0'
    done
    program meson 'if [ "$1" = --version ]; then echo 1.0.0; else echo "meson $*"; fi'
    program sudo 'exec "$@"'
    program git 'ln -s . "$3"'
    ln -s "$(command -v make)" "$(command -v ln)" "$bin"
    cd "$BATS_TEST_TMPDIR"
    ln -s "$root/Makefile" "$root/scripts" .

    mapfile -t commands < <(grep '^    .*make .*install' "$root/docs/guides/installing.md")
    [ "${#commands[@]}" -eq 3 ]
    for command in "${commands[@]}"; do
        run env -i PATH="$bin" HOME=/home/ann DESTDIR="$PWD/root" /bin/sh -c "$command"
        [ "$status" -eq 0 ]
        [[ $output == *"meson install -C build"* ]]
        [[ $command != *--prefix* || $output == *"meson setup"*"--prefix=/home/ann/.local"* ]]
    done
}
