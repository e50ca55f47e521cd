# shellcheck shell=bash
# release.bash - the start of each test of a release. DIST has its files, DIST_BUILD its build directories.
load ../support/helpers

# Each new sandbox or CI job downloads the programs, so they must not grow unnoticed. strata-serve also has TLS. Bytes.
STRATA_SIZE_MAX=7000000
SERVE_SIZE_MAX=7500000

setup() {
    root=$(realpath "$BATS_TEST_DIRNAME/../..")
    # shellcheck source=packaging/common.sh
    . "$root/packaging/common.sh"
    DIST=$(realpath "${DIST:?}") DIST_BUILD=$(realpath "${DIST_BUILD:?}")
    prefix="$BATS_TEST_TMPDIR/a prefix"
    STRATA=$prefix/bin/strata
    program_alone
    cd "$BATS_TEST_TMPDIR"
}

unpack() { # PLATFORM
    mkdir "$1"
    tar -xf "$DIST/strata-$version-$1.tar.gz" -C "$1" --strip-components=1
}
