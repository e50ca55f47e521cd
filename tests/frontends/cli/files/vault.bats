#!/usr/bin/env bats
# vault.bats - the files of a vault of notes keep their structure in a merge. tests/engine/entries/ has the rules.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    board a first
    put a/trip.md --- 'date created: 2020-01-02 08:00' 'date modified: 2020-01-02 09:00' 'my rating: 1' --- First. '' Last.
    share ./ --all
}

board() { # board REPLICA CARD...
    jq -n --tab '{nodes: $ARGS.positional | map({id: ., x: 0}), edges: []}' --args "${@:2}" >"$1/board.canvas"
}

@test "a canvas gets the cards of both machines, and a conflict in it is about one value" {
    board a first laptop
    board b first server
    syncs a b a
    same "$(jq -r '.nodes | map(.id) | join(" ")' a/board.canvas)" 'first laptop server'
    has "$(on a pending)" 'nothing is pending'

    sed -i '0,/"x": 0/s//"x": 1/' a/board.canvas
    sed -i '0,/"x": 0/s//"x": 2/' b/board.canvas
    syncs a b a
    on a resolve --file board.canvas --from a
    same "$(jq -c '.nodes | map(.x)' a/board.canvas)" '[1,0,0]'
}

@test "two notes from one template have its sections once" {
    put a/today.md '# Today' '' '## Tasks' '' '- [ ] milk' '' '## Notes' '' '## Review' '' 'How was it?'
    put b/today.md '# Today' '' '## Tasks' '' '## Notes' '' '- slow' '' '## Review' '' 'How was it?'
    syncs a b a
    text_is a/today.md '# Today||## Tasks||- [ ] milk||## Notes||- slow||## Review||How was it?'
    has "$(on a pending)" 'nothing is pending'
}

@test "a key with spaces stays once in the front matter, also through a conflict" {
    sed -i 's/First/One/; s/09:00/11:00/; s/rating: 1/rating: 2/' a/trip.md
    sed -i 's/Last/Two/; s/09:00/10:00/; s/rating: 1/rating: 3/' b/trip.md
    syncs a b a
    text_is a/trip.md '---|date created: 2020-01-02 08:00|date modified: 2020-01-02 11:00|my rating: 3|---|One.||Two.'

    sed -i 's/11:00/12:00/' a/trip.md
    on a resolve --file trip.md --from a
    text_is a/trip.md '---|date created: 2020-01-02 08:00|date modified: 2020-01-02 12:00|my rating: 2|---|One.||Two.'
}
