#!/bin/sh
# demo-night.sh - the second half of `make demo`: `strata run` takes a small plan to its end.
#
#   scripts/demo-night.sh STRATA DIRECTORY       makes the directory, and writes nothing outside it
set -eu

absolute() {
    echo "$(cd "$(dirname "$1")" && pwd)/$(basename "$1")"
}

mkdir -p "$2/shop" "$2/memory"
strata=$(absolute "$1")
night=$(absolute "$2")
agent=$(absolute "$(dirname "$0")/demo-agent.sh")

# Work trees, the check's command and Git's settings belong to a user. So the night has a home of its own.
export HOME="$night" DEMO_MEMORY="$night/memory" GIT_CONFIG_NOSYSTEM=1
unset XDG_CONFIG_HOME XDG_STATE_HOME XDG_DATA_HOME XDG_CACHE_HOME GIT_CONFIG_GLOBAL GIT_CONFIG_COUNT
unset STRATA_DIR STRATA_STATE_DIR STRATA_AGENT GIT_DIR GIT_WORK_TREE
cd "$night/shop"
printf '[user]\nname = Demo\nemail = demo@example.org\n' >"$HOME/.gitconfig"
git -c init.defaultBranch=main init -q .
echo "A shop." >README.md
git add README.md
git commit -qm "Begin the shop"

# Only a person at a terminal may set a check or a budget, and `make demo` may run without a terminal.
as_person() {
    python3 -c 'import os, subprocess, sys
sys.exit(subprocess.call(sys.argv[1:], stdin=os.openpty()[1], env={n: os.environ[n] for n in ("HOME", "PATH")}))' \
        "$strata" "$@"
}

{
    "$strata" init --new --name night
    "$strata" add "Describe the catalogue"
    "$strata" add "Describe the prices" --after 1
    "$strata" add "Describe the search" --after 1
    "$strata" add "Describe the cart" --after 2
    "$strata" add "Describe the checkout" --after 3
    "$strata" add "Describe the receipt" --after 4 --after 5
    "$strata" add "Deliver to the moon"
    as_person rules --land main --check '! grep -q TODO ./*.md'
    as_person budget set llm 10 USD
} >/dev/null

echo "An unattended run: 7 tasks and 3 jobs, with a usage limit, a crash, a failed check and a hopeless task."
echo "  strata run --jobs 3 --budget llm -- demo-agent.sh"
echo
status=0
"$strata" run --jobs 3 --budget llm --retry-in 1s -- "$agent" || status=$?

echo
echo "On main:"
git --no-pager log --format='  %h %s' main

# The figures above are Strata's own. These come from the last text that an agent wrote for each page.
written=0
landed=0
for page in "$DEMO_MEMORY"/*.md; do
    written=$((written + 1))
    if git show "main:${page##*/}" | cmp -s - "$page"; then
        landed=$((landed + 1))
    fi
done
echo "The agents wrote $written pages, and main has $landed of them."

# The hopeless task waits for a person, so the run ends with 1.
[ "$status" -eq 1 ] && [ -e receipt.md ] && [ "$landed" -eq "$written" ]
