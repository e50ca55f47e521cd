#!/bin/sh
# node.sh install | lint | format | NAME [ARGUMENT...] - checks or lays out the JavaScript of the dashboard, the plugins and the
# TypeScript module, or runs NAME.js of this folder with the program $STRATA. First installs the
# pinned tools, unless they are there.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
page=$here/../../../src/frontends/serve/dashboard
module=$here/../../../modules/typescript
plugins=$here/../../../src/runner/clients/plugins
tools=$here/node_modules

# Tests start at the same time.
(
    if command -v flock >/dev/null; then flock 9; fi
    cmp -s "$here/package-lock.json" "$tools/installed.json" && exit
    npm ci --prefix "$here" --ignore-scripts --no-audit --no-fund --loglevel error
    cp "$here/package-lock.json" "$tools/installed.json"
) 9<"$here/package.json"

layout() {
    "$tools/.bin/prettier" "$1" --log-level warn --print-width 120 --single-quote --arrow-parens avoid \
        "$page"/*.js "$page"/*.ts "$page"/*.css "$page"/*.json "$here"/*.js \
        "$module"/*.js "$module"/*.ts "$module"/*.json "$here"/../../modules/*.mts \
        "$plugins"/*.js "$plugins"/*.json "$plugins"/openclaw/*
}

name=$1
shift
case $name in
install) ;;
format) layout --write ;;
lint)
    layout --check
    "$tools/.bin/tsc" -p "$page"
    "$tools/.bin/tsc" -p "$module"
    "$tools/.bin/tsc" -p "$plugins" --typeRoots "$tools/@types"
    ;;
*) exec node "$here/$name.js" "$@" ;;
esac
