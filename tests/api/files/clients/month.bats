#!/usr/bin/env bats
# month.bats - a month of ordinary work in two homes of `share --clients`. The services carry it, and nothing is pending.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes
load ../../../support/clock

teardown() {
    kill "${services[@]}"
    wait "${services[@]}" || true
    end_clones
}

start_service() { # start_service MACHINE
    HOME=$TOP/$1 "$STRATA" -C "$1/.claude" sync --watch 1s >>"$1.log" 2>&1 3>&- &
    services+=($!)
}

shared_state() { # shared_state MACHINE
    (cd "$1/.claude" && find -L CLAUDE.md skills linked/{codex,agents,memory} -type f -exec cksum {} + | sort -k3)
}

homes_are_equal() {
    [ "$(shared_state a 2>&1)" = "$(shared_state b 2>&1)" ]
}

# After ten minutes, Strata takes it that a writer has seen what has arrived. So an hour can stand for a night.
day_ends() {
    patiently homes_are_equal
    for machine in a b; do in_claude $machine list -q; done # waits until the service has noted its last write
    pass_time 3600
}

learn() { # learn MACHINE PROJECT TOPIC: a session saves a note, and lists it in the index
    start_session "$1" "$2"
    remember "$1" "$2" "$3.md" "$(seq -f "Fact %g about $3 in $2." 12)"
    remember "$1" "$2" MEMORY.md "- [$3]($3.md)"
}

begin_project() { # begin_project MACHINE PROJECT
    clone_project "$1" "$2" "git@example.com:ann/$2.git"
}

consolidate() { # consolidate MACHINE PROJECT NEW TOPIC...: moves the topics' facts into one note
    local folder topic
    start_session "$1" "$2"
    folder=$(memory_of "$1" "$2")
    cp "$folder/MEMORY.md" index
    for topic in "${@:4}"; do
        cat "$folder/$topic.md" >>"$folder/$3.md"
        rm "$folder/$topic.md"
        sed -i "/($topic.md)/d" index
    done
    echo "- [$3]($3.md)" >>index

    # A save is dated by its file, which the fake clock does not reach.
    touch -d "$(cat "$STRATA_PASSED") seconds" index
    mv index "$folder/MEMORY.md"
}

first_week() {
    begin_project a shop
    learn a shop database
    install_skill a pdf 1 14
    day_ends
    begin_project b shop
    learn b shop deploys
    write_skill b/.claude/skills/review 1
    day_ends
    learn a shop payments
    echo 'Run the tests first.' >>b/.codex/AGENTS.md
    day_ends
}

second_week() {
    install_skill b draw 1 3
    begin_project b blog
    learn b blog images
    day_ends
    install_skill b pdf 2 12
    day_ends
    consolidate a shop operations database deploys payments
    day_ends
}

third_week() {
    begin_project a blog
    learn a blog feeds
    day_ends
    rm -r a/.claude/skills/review/references
    write_skill a/.claude/skills/review 2
    echo 'Write short commits.' >>a/.claude/CLAUDE.md
    day_ends
    remove_skill a pdf
    day_ends
}

fourth_week() {
    consolidate b blog publishing images feeds
    day_ends
    install_skill a draw 2 3
    day_ends
    rm -r b/.claude/skills/review
    learn b shop refunds
    day_ends
}

@test "new projects, consolidation, and skills that come, change and go leave nothing pending" {
    use_fake_clock
    put a/.claude/CLAUDE.md 'Be brief.'
    for machine in a b; do
        share_clients $machine
        in_claude $machine track projects/
        mkdir -p $machine/.claude/{skills,linked/memory}
        start_service $machine
    done
    first_week
    second_week
    third_week
    fourth_week

    for machine in a b; do
        same "$(items_of $machine)" ""
        same "$(warnings_of $machine)" ""
        same "$(ls $machine/.claude/skills)" draw
        grep -q 'version 2' $machine/.claude/skills/draw/SKILL.md
        same "$(cat "$(memory_of $machine shop)"/*.md | grep -c '^Fact')" 48
        same "$(cat "$(memory_of $machine blog)/MEMORY.md")" '- [publishing](publishing.md)'
    done
}
