#!/bin/sh
# make-epochs-v4.sh STRATA-0.4.0 MANY_COPIES - made epochs-v4.tar.gz: a state with 4,096 epochs.
#
# Its own epoch has a fact with a history, a tracked file, a task, a budget and the once-only key `deploy`.
# It has received 4,095 short-lived copies (tests/growth/many_copies.c), of which each added 1 to `jobs`.
set -eu
strata=$(realpath "$1") many_copies=$(realpath "$2") out=$(realpath "$(dirname "$0")")/epochs-v4.tar.gz
top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
cd "$top"
export HOME="$top" STRATA_AGENT=ann

mkdir desk jobs
"$strata" init --new --name jobs jobs
cd desk
"$strata" init --new --name desk
"$strata" -C ../jobs merge-state "$PWD"
"$strata" fact set api port 1
"$strata" fact set api port 2
echo first >notes.md
"$strata" track notes.md
"$strata" add "a task"
"$strata" budget set ads 10 EUR
"$strata" spend ads 4 --key ad -- true
"$strata" once --key deploy -- echo deployed

"$many_copies" 1 4095 ../jobs/.strata
"$strata" merge-state ../jobs
"$strata" status

find .strata -name 'index-*' -delete
tar cf - --sort=name --owner=0 --group=0 --mtime=2026-01-01 .strata notes.md | gzip -9 >"$out"
