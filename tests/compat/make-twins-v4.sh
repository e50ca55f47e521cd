#!/bin/sh
# make-twins-v4.sh STRATA-0.4.0 - made twins-v4.tar.gz: a state in which two copies added the same keys.
#
#   water   open on both; `weed` waits for that of copy b
#   sow     open on both, and then a person cancelled that of copy a, as a duplicate
#   mow     done on both, with different results
#   id-1    two different titles
set -eu
strata=$(realpath "$1") out=$(realpath "$(dirname "$0")")/twins-v4.tar.gz
top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
cd "$top"
export HOME="$top" STRATA_AGENT=ann
git config --global user.name ann
git config --global user.email ann@example.invalid
git init -q --bare hub

for c in a b; do
    git clone -q hub $c
    "$strata" init --new --name $c $c
    "$strata" -C $c sync origin --yes
done
for c in a b; do
    for title in water sow mow; do "$strata" -C $c add $title --key $title; done
    "$strata" -C $c add "plan of $c" --key id-1
done
"$strata" -C a "done" 3 --result "by a"
"$strata" -C b "done" 3@b --result "by b"
"$strata" -C b add weed --after 1@b
for c in a b a; do "$strata" -C $c sync; done
"$strata" -C a cancel 2
"$strata" -C a list --all

mv a/.git/strata .strata
rm -rf .strata/sync
tar czf "$out" --owner=0 --group=0 .strata
