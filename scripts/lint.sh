#!/bin/sh
# lint.sh - checks every C, shell, bats, Python and JavaScript file in Git. All checks run; any finding fails.
set -u

cd "$(dirname "$0")/.." || exit 1
status=0

git ls-files '*.c' '*.h' | xargs clang-format --dry-run --Werror || status=1
git ls-files '*.sh' .ci/run | xargs shellcheck || status=1

# In bats files, these are no mistakes:
#   1010        `done` is a command of Strata
#   2034, 2154  bats and the loaded helpers set and read variables
#   2046        tests split output into arguments
#   2120        helpers have optional arguments
#   2164        a failed `cd` ends the test
git ls-files '*.bats' '*.bash' |
    xargs -P "$(nproc)" -n 4 shellcheck --severity=warning --exclude=1010,2034,2046,2120,2154,2164 || status=1
git ls-files '*.bats' '*.bash' | xargs tests/project/bats_assertions.py || status=1

# A file is typed if a function in it names its result.
git grep -lE '^ *def .*\) ->' -- '*.py' | xargs mypy --strict --cache-dir=/dev/null || status=1
git ls-files '*.py' | xargs "$(command -v pyflakes3 || echo pyflakes)" || status=1
git ls-files '*.mjs' | xargs -n 1 node --check || status=1
tests/frontends/serve/node.sh lint || status=1
exit "$status"
