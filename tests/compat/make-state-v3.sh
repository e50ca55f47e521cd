#!/bin/sh
# make-state-v3.sh - makes a small workspace with each form that version 0.3.0 adds to the stored data.
#
#   make-state-v3.sh STRATA ARCHIVE
#
# Some records name their directory. So the script runs under bubblewrap, with /mnt/desk as its work tree.
set -eu
if [ "$1" != --inside ]; then
    exec bwrap --dev-bind / / --tmpfs /mnt env -i PATH=/usr/bin:/bin HOME=/mnt \
        "$(realpath "$0")" --inside "$(realpath "$1")" >"$2"
fi
exec 3>&1 >&2
program=$2
ann() { "$program" --agent ann "$@"; }
bob() { "$program" --agent bob "$@"; }

git init -q --template= -b main /mnt/desk
cd /mnt/desk
git -c user.name=ann -c user.email=ann@example.org commit -q --allow-empty -m first
ann init --new --name desk

# Rules, groups, reviews, comments, commits, and a place in the order.
ann rules --channel web --no-review --term 1m --timeout 1h --attempts 2 --at-once 3
ann add epic --group --at-once 2
ann add accepted --parent 1 --review
ann add submitted --parent 1 --review
ann add ahead --after 1
ann add left --term 2h --timeout 3h --attempts 4
ann add moved
ann add failed --channel build
ann add complete --group
ann add part --parent 8
ann add cancelled --group
ann add "cancelled with it" --parent 10
for task in 2 3 9; do ann "done" $task; done
bob accept 2 good
bob reject 3 again
ann "done" 3
ann cancel 10
ann move 6 --before 5

# Work ahead, a task that its agent has left, and a reservation that ended with it.
bob claim 4 --ahead
bob checkpoint 4 --data draft
bob claim 5
bob reserve src/
ann free bob --reason "it hangs"
ann fact set strata:awaited bob 2100-01-01T00:00:00.000Z

# Kept output, descriptions of operations, and a run after a refusal.
ann work --channel build --limit 1 -- sh -c 'echo broken; false'
ann once --key open -- echo hi
ann once --key private --private -- true
ann once --key retried --nothing-happened-on 75 --retry 1 --retry-in 1s -- sh -c 'test -e up || { touch up; exit 75; }'

# A question with its answer, and the names of sessions.
bob reply "$(ann send bob "why?" --question)" because
for session in a b; do CLAUDE_CODE_SESSION_ID=$session "$program" whoami; done

# Stand-ins for a changed and a lost line, and text in quarantine.
ann fact set db host oslo
ann fact set db port 1
ann fact set db user vanishes
ann fact set db name shop
sed -i 's/oslo/rome/; /vanishes/d' .git/strata/log/*/*
rm .git/strata/index-*
ann doctor --fix

# Lines that are missing from a view.
for i in 1 2 3 4; do ann fact set api a$i $i; done
ann view add facts
sed -i '/^| api/d' FACTS.md
ann pending

tar --owner=0 --group=0 --numeric-owner -C /mnt -cf - desk | gzip -9n >&3
