#!/bin/sh
# npm's install script: replaces the launcher with a link to the program. If there is none, the launcher says so.
for program in node_modules/strata-coord-*/bin/strata ../strata-coord-*/bin/strata; do
    [ ! -x "$program" ] || exec ln -sf "../$program" bin/strata
done
