#!/bin/sh
# install.sh DIR - installs both modules there as a user does, and compiles the test programs against them.
# DIR/dist gets the packages of a release, and DIR/checkout the sources. Exits with 77 without npm's registry.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../..
cd "${1:?directory}"
mkdir dist checkout

export npm_config_audit=false npm_config_fund=false npm_config_loglevel=error npm_config_engine_strict=true
cp "$here/package.json" "$here/package-lock.json" .
npm ci --ignore-scripts --prefer-offline || exit 77

install_into() { # DIR FOR_PIP FOR_NPM
    /usr/bin/python3 -m pip install -q --no-index --no-cache-dir --target "$1" "$2"
    npm install --offline --install-links --prefix "$1" "$3"
}

"$root/packaging/modules.sh" packages
install_into dist "$PWD"/packages/*.whl "$PWD"/packages/*.tgz

install_into checkout "$root/modules/python" "$root/modules/typescript"

cp "$here/uses_module.py" "$here/uses_module.mts" "$here/langgraph_tool.mts" dist
node_modules/.bin/tsc --strict --skipLibCheck --module nodenext --target es2026 --types node dist/*.mts
