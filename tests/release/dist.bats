#!/usr/bin/env bats
# dist.bats - the archives, install.sh and the npm packages. `packaging/dist.sh WORK OUT quick` is enough, except for macOS.
load release

teardown() {
    [ -z "${server:-}" ] || kill "$server"
}

start_registry() {
    mkdir served
    ln -s "$DIST"/* "$DIST_BUILD"/registry/* served
    "$BATS_TEST_DIRNAME/registry.py" served >address 2>requests 3>&- &
    server=$!
    eventually test -s address
    address=$(cat address)
}

@test "each file has its checksum, and each archive has man pages, completions and the manual" {
    cd "$DIST"
    same "$(sha256sum -c SHA256SUMS | grep -c OK)" "$(find . -type f ! -name SHA256SUMS | wc -l)"
    for archive in *.tar.gz strata-coord-*64-*.tgz "$DIST_BUILD"/registry/*; do
        list=$(tar -tf "$archive")
        for name in bin/strata man1/strata-add.1 completions/strata /_strata strata.fish THIRD-PARTY \
            CHANGELOG.md docs/guides/tour.md docs/concepts/layers.svg docs/page.png; do
            has "$list" $name
        done
    done
    for archive in *.tar.gz; do
        has "$(grep -A 1 "/$archive" strata.rb)" "$(sha256sum <"$archive" | cut -c 1-64)"
    done
}

# tests/modules/ installs and uses what modules.sh packs.
@test "the modules for Python and TypeScript are there, with the same bytes each time" {
    "$packaging/modules.sh" again
    for name in "strata_coord_client-$version-py3-none-any.whl" "strata-coord-client-$version.tgz"; do
        cmp "again/$name" "$DIST/$name"
    done
}

@test "the programs for Linux are static and stripped, and name no directory of this machine" {
    unpack linux-x86_64
    for program in linux-x86_64/bin/{strata,strata-serve}; do
        run ! grep -E 'INTERP|DYNAMIC|symtab|debug_' <(readelf -lS "$program")
        run ! grep -F -e "$root/" -e "$cache" "$program"
    done
    [ "$(stat -c %s linux-x86_64/bin/strata)" -le "$STRATA_SIZE_MAX" ]
    [ "$(stat -c %s linux-x86_64/bin/strata-serve)" -le "$SERVE_SIZE_MAX" ]
}

@test "each strata-serve has TLS and its licences, and strata has none" {
    for archive in "$DIST"/*.tar.gz; do
        platform=$(basename "${archive#*strata-"$version"-}" .tar.gz)
        unpack "$platform"
        grep -q TLS_AES_256_GCM_SHA384 "$platform/bin/strata-serve"
        run ! grep TLS_AES_256_GCM_SHA384 "$platform/bin/strata"
        has "$(cat "$platform/share/doc/strata/THIRD-PARTY")" "==== nettle/COPYING.LESSERv3"
    done
    linux-x86_64/bin/strata-serve --cluster-check
}

@test "the programs for macOS are signed, and need only what macOS 12 has" {
    [ -z "${DIST_QUICK:-}" ] || skip "make check-dist builds them"
    symbols=$("$packaging/fetch.sh" macos12)/lib/zig/libc/darwin/libSystem.12.tbd
    for processor in x86_64 arm64; do
        unpack macos-$processor
        for program in macos-$processor/bin/{strata-serve,strata}; do
            "$BATS_TEST_DIRNAME/macho.py" "$program" $processor "$symbols"
        done
    done
    run ! "$BATS_TEST_DIRNAME/macho.py" "$program" arm64 <(sed s/_renamex_np//g "$symbols")
    has "$output" "lacks ['_renamex_np']"
    printf changed | dd of="$program" bs=1 seek=100000 conv=notrunc
    run ! "$BATS_TEST_DIRNAME/macho.py" "$program" arm64 "$symbols"
    has "$output" "does not match"
}

@test "install.sh installs, updates a running program, and uninstalls" {
    run -0 sh "$DIST/install.sh" "a prefix"
    has "$output" "export PATH="
    in_workspace
    echo share/man/man1/strata-gone.1 | tee -a "$prefix/share/strata/files" >"$prefix/share/man/man1/strata-gone.1"
    try 0 once --key update -- sh "$DIST/install.sh" "$prefix"
    sh "$prefix/share/strata/uninstall.sh"
    same "$(find "$prefix" ! -type d)" ""
    [ -s .strata/identity ]
}

@test "install.sh downloads its archive, and refuses a wrong one" {
    start_registry
    sed "s|^url=.*|url=$address|" "$DIST/install.sh" | tee install.sh | sh -s "$prefix"
    echo wrong >"strata-$version-linux-x86_64.tar.gz"
    run -1 sh install.sh "$prefix"
    has "$output" "wrong checksum"
    try 0 --version
}

npm_global() {
    npm --global --prefix "$prefix" --registry "$address" --cache "$BATS_TEST_TMPDIR/cache" \
        --userconfig /dev/null --no-audit --no-fund --no-update-notifier --engine-strict "$@"
}

# It counts processor time, which a busy machine does not stretch.
mcp_answers_within_a_second() {
    output=$(ulimit -t 1 && strata mcp <<<'{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}')
    json --arg version "$version" '.result.serverInfo.version == $version'
}

npm_gives() { # START_OF_THE_PROGRAM NAME ARGUMENT...
    npm_global install "${@:3}"
    has "$(head -c 4 "$STRATA")" "$1"
    [ -d .strata ] || in_workspace
    mcp_answers_within_a_second
    [ -s "$prefix/share/man/man1/strata-add.1" ]
    npm_global uninstall "$2"
    [ ! -L "$STRATA" ]
}

@test "npm: from a file, and from a registry with and without scripts" {
    start_registry
    npm_gives ELF strata-coord-linux-x64 --ignore-scripts "$DIST/strata-coord-linux-x64-$version.tgz"
    same "$(cat ../requests)" ""
    npm_gives ELF strata-coord --ignore-scripts=false strata-coord
    npm_gives '#!' strata-coord --ignore-scripts strata-coord
}
