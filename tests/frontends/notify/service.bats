#!/usr/bin/env bats
# service.bats - notifications from real sync services to a webhook on loopback.

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/shared_folders
load ../../support/clock

setup_file() {
    make_hub
}

setup() {
    begin_folders
    TOKEN=ghp_$(printf 'A1b2%.0s' {1..9})
    touch posts
    python3 "$BATS_TEST_DIRNAME/receiver.py" 2>/dev/null 3>&- &
    receiver=$!
    patiently test -s port
}

teardown() {
    touch "$TOP/go"
    kill "$receiver"
    end_folders
}

add_webhook() { # add_webhook FOLDER...
    for folder; do
        person 0 -C "$folder" notify add --url "http://127.0.0.1:$(cat port)/hook"
    done
}

has_lines() {
    [ "$(wc -l <"$2")" -ge "$1" ]
}

# arrived COUNT: waits for so many events, and puts them into $output as an array
arrived() {
    patiently has_lines "$1" posts || true
    output=$(jq -s 'map(.body | fromjson)' posts)
    json "length == $1"
}

fail_task() { # fail_task TITLE
    strata -C a fail "$(strata -C a add "$1")" --reason broken
}

write_rivals() { # write_rivals FOLDER WORD
    echo "The meeting is on $2 in the office." >"$1/plan.md"
    echo "{\"day\": \"$2\"}" >"$1/days.json"
    printf '#!/bin/sh\necho %s\n' "$2" >"$1/run.sh"
}

@test "each of six incidents is announced once on each machine, and its command works anywhere" {
    use_fake_clock
    write_rivals a Monday
    mkdir a/old
    for n in {1..12}; do seq -f "line %.0f of note $n" 30 >"a/old/$n.md"; done
    for n in {1..20}; do echo "note $n" >"a/$n.md"; done
    share_folders a b
    syncs a b
    add_webhook a b

    write_rivals a Tuesday
    write_rivals b Friday
    strata -C a status
    strata -C b status
    start_watcher a
    start_watcher b
    arrived 6
    rm -r a/old
    arrived 8
    echo "token $TOKEN" >>b/1.md
    arrived 10

    mv hub away
    for minutes in 0 20 20; do fail_after "$minutes" a b; done
    hasnt "$(strata -C a pending)" "for over an hour"
    fail_after 20 a b
    arrived 12
    fail_after 10 a b # an hour after its first jump, the fake clock would be an incident too
    mv away hub

    # The oldest event goes first. So one that is sent again would come before this one.
    fail_task last
    arrived 14
    json 'group_by(.machine) | map(map(.subject) | sort) | length == 2 and
          all(. == ["1", "1.md", "days.json", "old/", "plan.md", "run.sh", "sync"])'
    json 'all(. as $e | .text | contains(" on \($e.machine): \($e.title)") and endswith($e.command // ""))'
    json 'map(select(.kind == "held")) | length == 1 and (.[0].title | contains("on pi"))'
    hasnt "$(cat posts)" "$TOKEN"

    ln -sf "$STRATA" fakes/strata
    command=$(jq -r '.[] | select(.machine == "pi" and .subject == "days.json") | .command' <<<"$output")
    answer=$(cd / && sh -c "$command" | grep -om1 'strata resolve .* --take 1')
    (cd / && sh -c "$command && $answer")
    syncs b
    try 0 -C b pending
    hasnt "$output" days.json
    hasnt "$output" "for over an hour"
}

@test "a quiet day announces nothing, even with a failure before and after a night's sleep" {
    use_fake_clock
    echo one >a/plan.md
    share_folders a b
    syncs a b a b a
    add_webhook a b
    start_watcher a
    start_watcher b
    mv hub away
    fail_after 0 a b
    fail_after $((24 * 60)) a b
    has "$(strata -C a pending)" "nothing is pending"
    mv away hub
    echo two >>a/plan.md
    patiently grep -q two b/plan.md
    fail_task last
    arrived 2
    json 'all(.kind == "failed")'
}

has_senders() {
    [ "$(pgrep -fc -- "--notify $TOP/")" -ge "$1" ]
}

@test "with serve and the service, an event arrives once, and the service goes on alone" {
    [ -x "$STRATA-serve" ] || skip "this build has no strata-serve"
    share_folders a
    add_webhook a
    start "$STRATA" -C a serve --port 0
    start_watcher a auto
    patiently has_senders 2
    # The first delivery outlasts the pause before a retry. So only the lock keeps the other sender from repeating it.
    person 0 -C a notify add -- sh -c 'cat >>slow; if mkdir first; then sleep 8; touch first/done; fi'
    fail_task one
    patiently test -e first/done
    fail_task two
    arrived 2
    kill -9 "${started[0]}"
    fail_task three
    arrived 3
    json 'map(.subject) == ["1", "2", "3"]'
    patiently has_lines 3 slow
    same "$(jq -r .subject slow | xargs)" "1 2 3"
}

@test "a crash during a delivery loses no event" {
    share_folders a
    person 0 -C a notify add -- sh -c 'if mkdir crashed; then kill -9 $PPID; else cat >>events; fi'
    fail_task one
    start_watcher a
    patiently test -s events
    same "$(jq -r .subject events)" 1
}

@test "while a sync hangs, a new target gets a new event, without its secret" {
    share_folders a
    git -C a config "remote.$(git -C a remote).uploadpack" \
        "touch '$TOP/hangs'; while [ -e '$TOP/hangs' ] && [ ! -e '$TOP/go' ]; do sleep 0.1; done; git-upload-pack"
    start_watcher a auto
    patiently test -e hangs
    add_webhook a
    echo "token $TOKEN" >"a/$TOKEN.md"
    strata -C a status
    arrived 1
    hasnt "$output" "$TOKEN"
    json '.[0].command | endswith("strata pending")'
}

@test "a service that the remote refuses says so before it ends" {
    share_folders a
    add_webhook a
    mkdir hub/hooks
    # The service's sender may not look again in time. Here it certainly does not.
    cat >hub/hooks/pre-receive <<'END'
#!/bin/sh
kill -9 $(pgrep -P "$(cat "$TOP/watcher")" -f -- --notify) 2>/dev/null
echo "Permission denied" >&2
exit 1
END
    chmod +x hub/hooks/pre-receive
    echo one >a/plan.md
    for _ in 1 2; do
        run -4 timeout 120 sh -c 'echo $$ >watcher; exec strata -C a sync --watch auto'
        same "$(jq -r '.body | fromjson | .subject' posts)" remote-refuses
    done
}

@test "the command works with quotes in the path, and with a state directory elsewhere" {
    mkdir "it's here"
    cd "it's here"
    git init -q
    export STRATA_STATE_DIR="$TOP/my state"
    strata init --new
    strata fail "$(strata add migrate)" --agent ann
    person 0 notify add -- tee events
    start "$STRATA" sync "$TOP/hub" --yes --watch 1h
    unset STRATA_STATE_DIR
    cd /
    patiently test -s ~/events
    has "$(sh -c "$(jq -r .command ~/events)")" "task 1 failed: migrate"
}

@test "many files on hold cost one message on each machine, and leave room for a conflict" {
    echo "The meeting is on Monday." >a/plan.md
    for n in {1..22}; do echo "token $TOKEN" >"a/$n.md"; done
    share_folders a b
    add_webhook a b
    start_watcher a 1h
    start_watcher b 1h
    arrived 2
    json 'all(.kind == "summary" and .count == 22)'

    echo "The meeting is on Tuesday." >a/plan.md
    echo "The meeting is on Friday." >b/plan.md
    syncs a b a
    arrived 4
    json '.[2:] | all(.subject == "plan.md")'
}

@test "a deletion that another machine holds back costs one message" {
    mkdir a/skills
    for n in {1..15}; do seq -f "line %.0f of skill $n" 30 >"a/skills/$n.md"; done
    echo one >a/plan.md
    share_folders a b
    add_webhook a

    rm -r b/skills
    syncs b a
    start_watcher a
    arrived 1
    fail_task last
    arrived 2
    json 'map(.kind) == ["held", "failed"] and (.[0].title | test("pi holds back .*skills/.*missing"))'
}

@test "a machine that was off between two holds of a file hears of the second" {
    echo clean | tee a/plan.md >a/other.md
    share_folders a b
    add_webhook b
    echo "token $TOKEN" >>a/other.md
    for count in 2 3; do
        echo "token $TOKEN" >>a/plan.md
        syncs a b
        start_watcher b 1h
        arrived $count
        stop_all
        echo clean >a/plan.md
        syncs a
    done
    json '.[2].subject == "plan.md"'
}
