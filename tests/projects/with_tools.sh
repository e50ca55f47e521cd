#!/bin/sh
# with_tools.sh - runs the night of one project. The tools keep what they download or compile in DIR.
#
#   tests/projects/with_tools.sh NAME DIR [confined]
set -eu

name=${1:?the name of a project}
export TOOLS="${2:?directory}"
export CONFINE="${3-}"
mkdir -p "$TOOLS"

# The tests change HOME. So npm and pnpm must be told where the user's configuration is, which names the registry.
npm_config_userconfig=$(npm config get userconfig)
export npm_config_userconfig
export npm_config_cache="$TOOLS/npm"
export npm_config_prefer_offline=true npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false
export NO_COLOR=1

exec bats "$(dirname "$0")/$name.bats"
