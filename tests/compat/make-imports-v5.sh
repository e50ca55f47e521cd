#!/bin/sh
# make-imports-v5.sh STRATA_0_5_0 - makes imports-v5.tar.gz: a workspace in which that version has imported plans.
set -eu
old=$(realpath "$1")
archive=$(cd "$(dirname "$0")" && pwd)/imports-v5.tar.gz
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"

export STRATA_AGENT=ann
"$old" init --new --name desk
printf '# Bell\n\nGoal: ring.\n\n### Task 1: Ring\n\n- [ ] **Step 1: Test**\n\nText.\n\n- [ ] **Step 2: Commit**\n\n' >steps.md
printf '### Task 2: Blink\n\n- [ ] **Step 1: Wire**\n- [ ] **Step 2: Commit**\n' >>steps.md
printf -- '- [ ] [SEQ:7] pack\n- [ ] [SEQ:8] [DEPENDS:7] load\n' >marks.md
printf -- '- [ ] Build the dimmer\n  - [ ] Create the file\n' >story.md
printf '## Phase 1\n\n- [ ] T001 Create\n- [ ] T002 [P] Lint\n' >kit.md
printf -- '- [ ] Task 5: dig\n\n## Task 5: dig\n\nDeep.\n' >listed.md
for plan in steps marks story kit listed; do
    "$old" import $plan.md
done
tar czf "$archive" --owner=0 --group=0 --exclude='index*' .
