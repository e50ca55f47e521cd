#!/bin/sh
# uninstall.sh - `make uninstall`: removes what this version or an earlier one installed. Workspaces stay.
#
#   scripts/uninstall.sh BINDIR LIBDIR INCLUDEDIR MANDIR DATADIR      all below DESTDIR
set -eu

top=${DESTDIR:-}
bin=$top$1 lib=$top$2 include=$top$3 man=$top$4 data=$top$5
rm -f "$bin/strata" "$bin/strata-serve" "$lib"/libstrata.* "$lib/pkgconfig/strata.pc" \
    "$include/strata.h" "$include/strata_limits.h" "$include"/strata/*.h \
    "$data/bash-completion/completions/strata" "$data/zsh/site-functions/_strata" \
    "$data/fish/vendor_completions.d/strata.fish" "$data/strata/forges/github.sh" "$data/strata/forges/gitea.sh"
rm -rf "$data/doc/strata/docs" "$data/doc/strata/README.md" "$data/doc/strata/CHANGELOG.md"
rmdir "$data/strata/forges" "$data/strata" "$data/doc/strata" 2>/dev/null || true # if they are there, and empty
spare=$bin/../libexec/strata
[ ! -d "$spare" ] || { rm -f "$spare/etcd" && rmdir "$spare"; }
[ ! -d "$include/strata" ] || rmdir "$include/strata"
grep -ls '^\.Os Strata' "$man"/man1/strata*.1 | while read -r page; do
    rm "$page"
done
echo "removed Strata from $bin; your workspaces keep their data"
