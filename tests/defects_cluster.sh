#!/bin/sh
# defects_cluster.sh - tests/cluster must catch every deliberate defect of the cluster's service.
# See defects.sh. This one needs BUILD.
. "$(dirname "$0")/defects.sh"
defects_of src/serve/cluster/*.c
: "${BUILD:?a build directory}"
ar rcs "$dir/serve.a" "$build"/src/serve/strata-serve.p/*.o
archives="$dir/serve.a $build/src/serve/libstrata_parts.a $build/src/libstrata.a"
libs="-lmicrohttpd -lcurl -lgnutls -ljansson $libs"
at_once=4

caught_by() {
    case $1 in
    JOIN_WITH_ANY_SECRET) file=commands name=invitations fault='AssertionError: Answer(status=0' ;;
    COPIED_MEMBER_VOTES) file=members name=restored_only_member fault='AssertionError: the old data votes' ;;
    RESTORED_MEMBER_VOTES) file=members name=restored_member fault='AssertionError: the old data votes' ;;
    DECLARED_RESTORE_VOTES) file=members name=declared_restore fault='AssertionError: the old data votes' ;;
    *) return 0 ;; # without a defect, they are tests of their own
    esac
    link strata-serve "$1"
    cp "$build/strata" "$dir"
    TMPDIR=$dir PYTHONPATH=$PWD/tests/soak python3 -B "tests/cluster/test_$file.py" "$dir/strata" $name >"$dir/out" 2>&1 || true
    if grep -qF "$fault" "$dir/out"; then
        echo "test_$file.py ($name)"
    fi
}

try_all
