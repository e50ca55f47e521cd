#!/bin/sh
# modules.sh - packs the modules for Python and TypeScript, for pip and npm. It downloads nothing.
#
#   packaging/modules.sh OUT
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

out=${1:?directory for the packages}
python=$root/modules/python typescript=$root/modules/typescript
grep -qxF "VERSION = \"$version\"" "$python/wheel_backend.py" || die "set the version $version in $python/wheel_backend.py"
[ "$(jq -r .version "$typescript/package.json")" = "$version" ] || die "set the version $version in $typescript/package.json"

stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir -p "$out"
rm -f "$out"/strata_coord_client-*.whl "$out"/strata-coord-client-*.tgz

python3 "$python/wheel_backend.py" "$out"

install -D -m 644 -t "$stage" "$typescript/package.json" "$typescript/index.js" "$typescript/types.d.ts" "$root/LICENSE"
pack "$out/strata-coord-client-$version.tgz" "$stage" package
