#!/bin/sh
# demo-night.sh - the last part of `make demo`: `strata run` takes a small plan to its end.
#
#   scripts/demo-night.sh STRATA DIRECTORY       makes the directory, and writes nothing outside it
set -eu

# shellcheck source=scripts/demo-home.sh
. "$(dirname "$0")/demo-home.sh"
agent=$(absolute "$(dirname "$0")/demo-agent.sh")
enter_home "$1" "$2"

export DEMO_MEMORY="$HOME/memory"
mkdir "$DEMO_MEMORY"
git init -q shop
cd shop
echo "A shop." >README.md
git add README.md
git commit -qm "Begin the shop"

{
    strata init --new --name night
    strata add "Describe the catalogue"
    strata add "Describe the prices" --after 1
    strata add "Describe the search" --after 1
    strata add "Describe the cart" --after 2
    strata add "Describe the checkout" --after 3
    strata add "Describe the receipt" --after 4 --after 5
    strata add "Deliver to the moon"
    as_operator rules --land main --check '! grep -q TODO ./*.md'
    as_operator budget set llm 10 USD
} >/dev/null

echo "An unattended run: 7 tasks and 3 jobs, with a usage limit, a crash, a failed check and a hopeless task."
echo "  strata run --jobs 3 --budget llm -- demo-agent.sh"
echo
status=0
strata run --jobs 3 --budget llm --retry-in 1s -- "$agent" || status=$?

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
