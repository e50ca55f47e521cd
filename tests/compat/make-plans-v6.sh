#!/bin/sh
# make-plans-v6.sh STRATA_0_6_0 - makes plans-v6.tar.gz: a workspace in which that version has imported one plan and
# split another, and in which a user has then changed their tasks.
set -eu
old=$(realpath "$1")
archive=$(cd "$(dirname "$0")" && pwd)/plans-v6.tar.gz
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"

export STRATA_AGENT=ann
"$old" init --new --name desk
printf -- '- [ ] [key:dig] Dig\n\n  Deep.\n- [ ] [key:sow] [depends:dig] Sow\n- [ ] [key:sell] [state:held] Sell\n' >list.md
printf -- '- [ ] [key:rest] Rest\n' >>list.md
"$old" import list.md
"$old" update 1 --data "Very deep." --priority 0
"$old" dep remove 2 1
"$old" update 2 --state held
"$old" update 3 --state open
"$old" "done" 4

printf '# Shop\nStore the cart.\nSum the prices.\nPublish it.\n' >PLAN.md
echo '{"common": 1, "tasks": [{"id": "a", "title": "Cart", "lines": 2}, {"id": "b", "title": "Totals", "lines": 3},
    {"id": "c", "title": "Publish", "lines": 4, "needs": ["a"], "person": "a release"}]}' >answer.json
"$old" plan PLAN.md --yes --save proposal.json -- cat answer.json
"$old" dep add 6 5
"$old" update 6 --data "Sum the prices. Never round up."
"$old" update 7 --state open
tar czf "$archive" --owner=0 --group=0 --exclude='index*' .
