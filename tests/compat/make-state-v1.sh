#!/bin/bash
# make-state-v1.sh - builds, with commands of the program only, a workspace that has every kind of thing in it
# that gets stored.
#
#   make-state-v1.sh STRATA OUTDIR
#
# OUTDIR gets three directories: desk, the copy that founded the workspace and decides; pi, a second copy in a
# clone; hub.git, the repository through which both exchange their records. With NAME.tar.gz in place of OUTDIR
# they are packed into that.
set -euo pipefail

if [ $# -ne 2 ]; then
    sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)
STRATA=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
python=$(python3 -c 'import sys; print(sys.executable)') # without what may stand in front of it
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
case $2 in
*.tar.gz)
    archive=$(cd "$(dirname "$2")" && pwd)/$(basename "$2")
    OUT=$scratch/state
    mkdir "$OUT"
    ;;
*)
    archive=
    mkdir -p "$2"
    OUT=$(cd "$2" && pwd)
    ;;
esac
if [ -n "$(ls -A "$OUT")" ]; then
    echo "make-state-v1.sh: $2 is not empty" >&2
    exit 2
fi
for name in $(env | sed -n 's/^\(\(STRATA\|GIT\|CLAUDE\|CODEX\|OPENCLAW\)_[A-Z_]*\)=.*/\1/p'); do
    unset "$name"
done
export LC_ALL=C.UTF-8 TZ=UTC GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null HOME=$scratch
export GIT_AUTHOR_NAME=Ann GIT_AUTHOR_EMAIL=ann@example.com GIT_COMMITTER_NAME=Ann
export GIT_COMMITTER_EMAIL=ann@example.com

# as AGENT ARGUMENT...: a command in the current directory that has to succeed; prints what it prints
as() {
    local agent=$1 status=0
    shift
    STRATA_AGENT=$agent "$STRATA" --quiet --no-flush "$@" 2>"$scratch/err" || status=$?
    if [ "$status" -ne 0 ]; then
        echo "make-state-v1.sh: $agent: strata $*: exit status $status" >&2
        cat "$scratch/err" >&2
        exit 1
    fi
}
ann() { as ann "$@" >/dev/null; }
bob() { as bob "$@" >/dev/null; }
cid() { as cid "$@" >/dev/null; }

# not STATUS AGENT ARGUMENT...: one that has to end with this status
not() {
    local expected=$1 agent=$2 status=0
    shift 2
    STRATA_AGENT=$agent "$STRATA" --quiet --no-flush "$@" >/dev/null 2>"$scratch/err" || status=$?
    if [ "$status" -ne "$expected" ]; then
        echo "make-state-v1.sh: $agent: strata $*: exit status $status, not $expected" >&2
        cat "$scratch/err" >&2
        exit 1
    fi
}

# person ARGUMENT...: what is for persons at a terminal
person() {
    if ! "$python" "$here/tools.py" person "$STRATA" "$@" >"$scratch/err"; then
        echo "make-state-v1.sh: a person: strata $*" >&2
        cat "$scratch/err" >&2
        exit 1
    fi
}

step() {
    echo "make-state-v1.sh: $*" >&2
}

far=2099-01-01T00:00:00Z # nothing that waits for this is ready in our time
long=30d                 # the longest term

# --- two copies and where they meet ----------------------------------------------------------------

step "three repositories"
cd "$OUT"
git init -q --bare -b main hub.git
git init -q -b main desk
cd desk
git remote add origin ../hub.git
printf '# Project\n' >README.md
printf '%s\n' '{"id":"a","status":"open"}' '{"id":"b","title":"b"}' '{"id":"c"}' >tracker.jsonl
git add .
git commit -qm begin
git push -q origin main
ann init --new --name desk

# --- facts -----------------------------------------------------------------------------------------

step facts
ann fact set api port 8080
ann fact set api port 9090 --expect 8080
bob fact set api port 7070
not 3 bob fact set api port 1 --expect 8080
ann fact set api owner ann --link
ann fact set api "release notes" "$(printf 'first line\nsecond\twith a tab\n\nfourth "quoted" \\ line')"
for tag in public beta old; do
    bob fact add api tag "$tag"
done
bob fact remove api tag old
ann fact add api uses db --link
ann fact add api uses cache --link
ann fact remove api uses cache --link
ann fact set db engine sqlite --expect-absent
ann fact set db password hunter2
ann fact unset db password
bob fact set db gone 1
bob fact set db gone 2
bob fact unset db gone --expect 2
for attribute in one two three; do
    ann fact set old "$attribute" "$attribute"
done
ann fact add old member m
ann fact unset old # all of it at once
ann fact set old one again
ann fact set 'größe/日本' 'имя №1' '値 🚀 é ÿ'
bob fact add 'größe/日本' 'имя №1 mehr' 'ß'
ann fact set "$(printf 'n%.0s' {1..255})" "$(printf 'a%.0s' {1..255})" 'names of 255 bytes'
ann fact set texts at @@literal
ann fact set texts empty ''
seq 1 12000 | head -c 65536 | tr '\n' ' ' >"$scratch/long"
as ann fact set texts long - <"$scratch/long" >/dev/null
for i in $(seq 1 60); do
    ann fact set texts versions "version $i"
done
# Overwritten by an agent that had not read it: one is left, one has been looked at.
for attribute in left looked-at; do
    ann fact set unseen $attribute 1
    bob fact set unseen $attribute 2
    ann fact set unseen $attribute 3
done
id=$(as ann --json pending --unseen | "$python" -c '
import json, sys
print([p["id"] for p in json.load(sys.stdin)["data"]["pending"] if p["attribute"] == "looked-at"][0])')
ann resolve "$id" --seen

ann count builds +5
bob count builds -2
ann count 'größe' +9007199254740991
ann beat "reviewing #12"
bob beat "größer machen"
bob beat "tests"

step "thousands of records"
"$python" "$here/tools.py" many "$STRATA" 3000
# More than 8 MB, so that a second segment of the log begins; then short values in their place.
"$python" - "$scratch" <<'END'
import json, sys
with open(sys.argv[1] + "/long.jsonl", "w") as long, open(sys.argv[1] + "/short.jsonl", "w") as short:
    for i in range(150):
        text = f"{i:03} of many words " * 3300
        long.write(json.dumps({"entity": "book", "attribute": f"page {i:03}", "value": text}) + "\n")
        short.write(json.dumps({"entity": "book", "attribute": f"page {i:03}", "value": text[:17]}) + "\n")
END
cid import "$scratch/long.jsonl"
cid import "$scratch/short.jsonl"

step "imported data"
cat >"$scratch/facts.csv" <<'END'
entity,attribute,value,kind,link
csv,port,8080,value,
csv,note,"one, ""two""
three",value,
csv,uses,,member,api
imported,,12,counter,
END
bob import "$scratch/facts.csv"
cat >"$scratch/memory.jsonl" <<'END'
{"type":"entity","name":"Ann Example","entityType":"person","observations":["likes tea","lives in Łódź"]}
{"type":"entity","name":"#12","entityType":"ticket","observations":["looks like a task"]}
{"type":"relation","from":"Ann Example","to":"api","relationType":"owns"}
END
bob import "$scratch/memory.jsonl" --format memory

# --- agents ----------------------------------------------------------------------------------------

step agents
ann agent register
dan() { as dan "$@" >/dev/null; }
dan agent register
dan agent register --force
dan agent retire

# --- tasks -----------------------------------------------------------------------------------------

step tasks
add() { as ann add "$@"; }
backend=$(add "build backend" --data "make all")
frontend=$(add "build frontend" --after "$backend" --priority 1)
deploy=$(add deploy --after "$backend,$frontend" --priority 0 --channel ops)
add "for bob" --agent bob --channel docs >/dev/null
nightly=$(add nightly --key nightly-1)
[ "$(add "nightly once more" --key nightly-1)" = "$nightly" ]
add "much later" --not-before "$far" >/dev/null
add "a part" --parent "$deploy" --priority 4 >/dev/null
add 'größer 🚀 "quoted" \ [seq:3]' --channel docs --data "$(printf 'two\nlines')" >/dev/null

ann claim "$backend" --term "$long"
ann checkpoint "$backend" --data "half of it"
ann 'done' "$backend" --result "it is up"
not 3 bob 'done' "$backend" --result "something else"
ann claim "$frontend" --term "$long"
ann checkpoint "$frontend" --data "first checkpoint"
ann checkpoint "$frontend" --data "second checkpoint"

failed=$(add "has failed")
bob claim "$failed"
bob fail "$failed" --reason "no credentials"
add "waits for what has failed" --after "$failed" >/dev/null
tried=$(add "tried twice")
bob claim "$tried"
bob fail "$tried" --reason "rate limit" --retry-in 1ms
tired=$(add "given up" --channel tired)
for _ in 1 2 3 4 5; do
    sleep 0.02
    as bob next --channel tired >/dev/null
    bob fail "$tired" --reason "again nothing" --retry-in 1ms
done
cancelled=$(add "not needed")
ann cancel "$cancelled" --reason "done by hand"
add "waited for what was cancelled" --after "$cancelled" >/dev/null
held=$(add "held by a word")
ann update "$held" --state blocked
reopened=$(add "opened again")
ann claim "$reopened"
ann 'done' "$reopened" --result "not quite"
ann update "$reopened" --reopen
released=$(add "given back")
bob claim "$released"
bob checkpoint "$released" --data "a third"
bob release "$released"
changed=$(add "all changed" --agent bob --data x)
ann update "$changed" --title "changed in all" --agent "" --priority 3 --channel docs --data y \
    --not-before "$far" --parent "$deploy"
one=$(add "waits no more")
ann dep add "$one" "$held"
ann dep remove "$one" "$held"
ann dep add "$one" "$deploy" --kind parent
for i in 1 2 3; do
    add "job $i" --channel jobs >/dev/null
done
# shellcheck disable=SC2016 # for the shell that is started
ann work --channel jobs --limit 2 --wait 0s -- \
    sh -c 'echo "at $STRATA_TASK_TITLE" >"$STRATA_CHECKPOINT"; echo "did $STRATA_TASK_TITLE"'
for i in 1 2 3; do
    add "link $i" --channel chain >/dev/null
done
first=$(STRATA_AGENT=cid "$STRATA" --json next --channel chain | "$python" -c 'import json, sys; print(json.load(sys.stdin)["data"]["seq"])')
cid 'done' "$first" --result 1 --next --channel chain

printf '%s\n' '{"id":"bd-1","title":"from beads","status":"open","priority":1,"issue_type":"bug","labels":["x"]}' \
    '{"id":"bd-2","title":"after that","status":"open","priority":2,"dependencies":[{"issue_id":"bd-2","depends_on_id":"bd-1","type":"blocks"}]}' \
    '{"id":"bd-3","title":"closed there","status":"closed","priority":2}' >"$scratch/issues.jsonl"
ann import "$scratch/issues.jsonl" --format beads
printf '%s\n' '# List' '' '- [ ] from a list' '- [x] done in a list' '- [ ] [key:k-9] with a key' >"$scratch/QUEUE.md"
ann import "$scratch/QUEUE.md"

step messages
as ann send bob "first, to be read" >/dev/null
as bob inbox --ack >/dev/null
as ann send bob "second, not read" >/dev/null
as cid send bob "third: größer" >/dev/null
as bob send ann "one" >/dev/null
two=$(as bob send ann "two")
as bob send ann "three" >/dev/null
as ann inbox "$two" --ack >/dev/null
as ann send newcomer "welcome" --create >/dev/null

# --- locks, reservations, once-only operations -----------------------------------------------------

step "locks and reservations"
ann lock acquire deploy --ttl "$long"
token=$(as bob lock acquire released --ttl 1h)
bob lock renew released --token "$token" --ttl 2h
bob lock release released --token "$token"
bob lock "around a command" -- true
ann lock acquire lapsed --ttl 100ms
ann reserve 'src/**' --reason renaming --ttl "$long"
ann reserve 'docs/*.md' --shared --ttl "$long"
bob reserve 'docs/*.md' --shared --ttl "$long"
token=$(as bob reserve 'given/back')
bob reserve release 'given/back' --token "$token"

step "once-only operations"
for key in 1 2; do
    ann once --key "pruned $key" -- echo "$key"
done
sleep 0.02
ann op prune --older-than 1ms
ann once --key 'done' -- echo deployed
ann once --key 'done' -- echo deployed
not 113 bob once --key 'done' -- echo other
# shellcheck disable=SC2016
not 42 ann once --key status -- sh -c 'printf "a\000b\377\n\nlast"; printf "e\001\376" >&2; exit 42'
not 75 ann once --key nothing --nothing-happened-on 75 -- sh -c 'echo no; exit 75'
ann once --key keyed --class keyed --valid-for 1d -- echo keyed
ann once --key idempotent --class idempotent -- echo twice
ann once --key queryable --class queryable --check true -- echo asked
# shellcheck disable=SC2016 # the command ends the program that started it
doubt() { # KEY OPTION...: its process dies, so it is in doubt
    local key=$1
    shift
    { STRATA_AGENT=ann "$STRATA" once --key "$key" "$@" -- sh -c 'echo x; kill -9 $PPID' & } >/dev/null 2>&1
    wait $! 2>/dev/null || true
}
doubt "in doubt"
doubt "in doubt, queryable" --class queryable
doubt "settled: it happened"
doubt "settled: it did not"
doubt "settled: once more"
person op settle "settled: it happened" --outcome committed --evidence "it is in the outbox" --result "sent" --by eve
person op settle "settled: it did not" --outcome failed --evidence "the outbox is empty" --by eve
person op settle "settled: once more" --outcome retry --evidence "the outbox is empty" --by eve
for key in waits approved paid rejected; do
    not 115 ann once --key "pay: $key" --needs-approval -- echo paid
done
person op approve "pay: approved" --by eve --reason "in the budget"
person op approve "pay: paid" --by eve
ann once --key "pay: paid" --needs-approval -- echo paid
person op reject "pay: rejected" --by eve --reason "wrong account"
ann once --key again -- echo first
person op again again --reason "rolled back" --by eve
ann once --key again -- echo first
begin() { as ann op begin "$@"; }
begin --key "granted" --params one --term "$long" >/dev/null
token=$(begin --key "executing" --params two --term "$long")
ann op start executing --token "$token"
token=$(begin --key "reported" --params @"$scratch/facts.csv")
ann op start reported --token "$token"
ann op renew reported --token "$token" --term 1h
head -c 60000 "$scratch/long" >"$scratch/result"
ann op report reported --token "$token" --result @"$scratch/result"
token=$(begin --key "refused")
ann op start refused --token "$token"
ann op refuse refused --token "$token" --evidence "550 no such user"
begin --key "lapsed" --term 100ms >/dev/null
token=$(begin --key "lapsed at work" --term 3s)
ann op start "lapsed at work" --token "$token"

# --- files -----------------------------------------------------------------------------------------

step files
printf '# Memory\n\none\ntwo\nthree\nfour\nfive\nsix\nseven\n' >MEMORY.md
mkdir memory
printf 'monday\n' >memory/monday.md
seq -f 'line %g of a long document' 1 3000 >LONG.md # more than one value holds
printf 'no more\n' >ended.md
ann track MEMORY.md 'memory/*.md' LONG.md ended.md
printf 'tuesday\n' >memory/tuesday.md
sed -i 's/^three$/three, by an editor/' MEMORY.md
bob append MEMORY.md "- appended"
ann append untracked.txt "one line"
sed -i 's/^five$/five, by an editor/' MEMORY.md
ann status
ann untrack ended.md
ann view add heartbeat --file AGENTS-STATUS.md
ann view add facts --entity api --file API.md
ann view add queue --channel docs
sed -i 's/| 7070 /| 7071 /' API.md # an edit of a view
printf 'Text of an author.\n' >>API.md
ann view render

# --- the second copy -------------------------------------------------------------------------------

step "the second copy"
ann sync origin --yes --ledger
cd "$OUT"
git init -q -b main pi # git clone would note the whole path
cd pi
git remote add origin ../hub.git
git fetch -q
git checkout -q main
as pia init --name pi >/dev/null
pia() { as pia "$@" >/dev/null; }
pia sync origin --yes --ledger
pia fact set api region eu
pia count builds +10
pia beat "on the road"
pia track MEMORY.md 'memory/*.md'
cd "$OUT"
cp -a pi restored # a copy that was restored goes on as a new epoch
rm -rf pi
mv restored pi
cd pi
pia fact set pi epoch second
with_name=$(as pia add "made on the second copy" --after "$backend")
pia add "for one copy only" --agent pia@pi
pia send ann "hello from pi"

# The copy that decides moves away and comes back.
person -C ../desk coordinator move --to ../pi --reason "the laptop travels" --by eve
pia lock acquire "taken at pi" --ttl "$long"
pia once --key "done at pi" -- echo there
person coordinator move --to ../desk --reason "it is back" --by eve

# Claimed at desk, reported at a copy that does not decide: one is accepted, one comes too late.
cd ../desk
reported=$(add "reported from pi" --channel far)
late=$(add "reported too late" --channel far)
not_yet=$(add "reported, and not taken in" --channel far)
for task in "$reported" "$late" "$not_yet"; do
    pia claim "$task" --term "$long"
done
ann sync
cd ../pi
pia sync
pia 'done' "$reported" --result "done far away"
pia 'done' "$late" --result "too late"
cd ../desk
pia release "$late"
bob claim "$late" --term "$long"
cd ../pi

# Both write at the same time, and neither knows.
for key in pending settled number all-1 all-2; do
    pia fact set conflict $key pi
done
pia fact set conflict link api --link
pia fact set api port 6060
pia update "$held" --title "held, says pi"
pia update "$one" --title "title of pi"
pia cancel "$nightly" --reason "pi does not need it"
pia dep add "$with_name" "$tried"
pia dep add "$released" "$reopened"
sed -i 's/^two$/two of pi/; s/^seven$/seven of pi/' MEMORY.md
pia status
cd ../desk
for key in pending settled number all-1 all-2; do
    ann fact set conflict $key desk
done
ann fact set conflict link db --link
ann update "$held" --title "held, says desk"
ann dep add "$reopened" "$released" # a cycle
ann claim "$nightly" --term "$long"
ann 'done' "$nightly" --result "done at desk"
sed -i 's/^two$/two of desk/; s/^one$/one of desk/' MEMORY.md
ann status
ann sync
cd ../pi
pia sync
cd ../desk
ann sync

step "decisions"
id() { # ATTRIBUTE: what is pending there
    as ann --json pending --limit 0 | "$python" -c '
import json, sys
print([p["id"] for p in json.load(sys.stdin)["data"]["pending"] if p["attribute"] == sys.argv[1]][0])' "$1"
}
ann resolve "$(id settled)" --take latest
ann resolve "$(id number)" --take 1
ann resolve "$(id link)" --value cache --link
as ann fact get conflict all-1 >/dev/null
ann fact set conflict all-1 "written over both"
ann sync
cd ../pi
pia sync

# A merge in Git that a person has to look at.
step "a merge in Git"
cd ../desk
ann init --git-merge 'tracker.jsonl'
git checkout -q -b side
printf '%s\n' '{"id":"a","status":"open","labels":["l"]}' \
    '{"id":"b","title":"theirs","updated_at":"2026-01-02T00:00:00Z"}' '{"id":"y"}' >tracker.jsonl
git commit -qam side
git checkout -q main
printf '%s\n' '{"id":"a","status":"closed"}' \
    '{"id":"b","title":"ours","updated_at":"2026-01-01T00:00:00Z"}' '{"id":"c"}' '{"id":"x"}' >tracker.jsonl
git commit -qam main
STRATA_AGENT=ann git merge -q -m merged side >/dev/null 2>&1
ann uninit --yes # the path of the program stands in the clone's configuration otherwise

ann sync
cd ../pi
pia sync
cd ../desk
ann sync
cd ../pi
pia 'done' "$not_yet" --result "nobody has heard of it"
pia fact set pi "not synced" yes
if [ -n "$archive" ]; then
    cd "$OUT"
    tar --format=posix --owner=0 --group=0 --numeric-owner --sparse -cf - desk pi hub.git | gzip -9n >"$archive"
fi
step "done: $2"
