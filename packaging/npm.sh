#!/bin/sh
# npm.sh - the npm packages. Each platform's package is complete, and has no script or dependency. The package
# strata-coord depends on all of them, so that npm picks one.
#
#   packaging/npm.sh TREES OUT REGISTRY
#
# That one goes to the directory REGISTRY: it is safe only where the project owns the names.
# TREES has share/ and a directory for each platform, as dist.sh leaves it
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

trees=${1:?directory of the trees} out=${2:?directory for the packages}
main=strata-coord

package() { # DIR NAME MORE_FIELDS
    (cd "$1" && printf '%s\n' share/man/man1/*) | jq -Rn --arg name "$2" --arg version "$version" '{
        $name, $version, license: "Apache-2.0", bin: {strata: "bin/strata"}, man: [inputs], preferUnplugged: true,
        engines: {node: ">=26"},
        description: "Coordination for agents that share a workspace: facts, tasks, messages, files and locks"
    } + '"{$3}" >"$1/package.json"
    cp "$root/README.md" "$1"
    pack "$out/$2-$version.tgz" "$1" package
}

all=
for tree in "$trees"/*-*; do
    platform=$(echo "${tree##*/}" | sed 's/macos/darwin/; s/x86_64/x64/')
    package "$tree" "$main-$platform" "os: [\"${platform%-*}\"], cpu: [\"${platform#*-}\"]"
    all="$all \"$main-$platform\": \$version,"
done
install -D "$packaging/npm-launcher.sh" "$trees/npm/bin/strata"
cp -R "$trees/share" "$trees/npm"
cp "$packaging/npm-link.sh" "$trees/npm/link.sh"
out=${3:?directory for the main package}
rm -f "$out"/$main-*.tgz
mkdir -p "$out"
package "$trees/npm" $main "scripts: {postinstall: \"sh link.sh\"}, optionalDependencies: {${all%,}}"
