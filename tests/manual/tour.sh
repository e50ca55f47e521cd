#!/bin/sh
# tour.sh - checks the examples in README.md and docs/guides/tour.md, as tests/manual/guides.py does for a guide.
#
#   STRATA=build/strata tests/manual/tour.sh [--write]
root=$(dirname "$0")/../..
exec "$root/tests/manual/guides.py" "$@" "$root/README.md" "$root/docs/guides/tour.md"
