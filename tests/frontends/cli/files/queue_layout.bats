#!/usr/bin/env bats
# queue_layout.bats - an adopted QUEUE.md reads the same on all replicas: src/engine/markdown/queue_layout.h.

load ../../../support/helpers
load ../../../support/sync_helpers

on() { "$STRATA" -C "$@"; }

exchange() { sync a && sync b && sync a; }

farm() {
    printf '%s\n' '# Farm' '' 'Ask first.' '' '## Ready' '- [ ] feed' '  - two scoops' '- [ ] water' '- [ ] sweep' '' '## Done'
}

# b adopts no file of its own.
two_farms() {
    clones a b
    farm >a/QUEUE.md
    try_in 0 a view add queue --adopt
    exchange
    try_in 0 b view add queue --adopt
}

text_of() { grep -v strata:queue "$1/QUEUE.md"; }

# The lines without their tags, with a bar after each.
reads() { same "$(text_of "$1" | sed 's/\[[a-z]*:[^]]*\] //g' | tr '\n' '|')" "$2"; }

both_read() {
    exchange
    same "$(text_of b)" "$(text_of a)"
    reads a "$1"
    same "$(on a pending --json | jq -c .data.cases)" '[]'
}

@test "a replica without the file gets headings, order and remarks, and writes nothing back" {
    two_farms
    both_read '# Farm||Ask first.||## Ready|- [ ] feed|  - two scoops|- [ ] water|- [ ] sweep||## Done|'

    on a done 2
    on b add milk
    on a add shear
    both_read '# Farm||Ask first.||## Ready|- [ ] feed|  - two scoops|- [ ] sweep|- [ ] shear|- [ ] milk||## Done||- [x] water|'
    before=$(digest a)
    exchange
    same "$(digest b)" "$before"
}

@test "concurrent edits all count: a move, a remark, a new section and a deletion" {
    two_farms
    sed -i -e '/ sweep$/d' -e "/^## Ready/a $(grep ' sweep$' a/QUEUE.md)" -e 's/^Ask first./Ask Ida./' a/QUEUE.md
    sed -i -e '/ sweep$/a\  - only after Ida agrees' -e '/two scoops/d' b/QUEUE.md
    printf '\n## Rules\nSpend \033[1mnothing\033[0m, 100%%.\n' >>b/QUEUE.md
    both_read $'# Farm||Ask Ida.||## Ready|- [ ] sweep|  - only after Ida agrees|- [ ] feed|- [ ] water||## Done||## Rules|Spend \033[1mnothing\033[0m, 100%.|'
}

@test "both replicas tick tasks and add the same remark, and nothing is doubled" {
    two_farms
    sed -i -e '/ feed$/s/\[ \]/[x]/' -e '/^Ask/i Be kind.' -e '/two scoops/a\  - oats' a/QUEUE.md b/QUEUE.md
    sed -i '/ water$/s/\[ \]/[x]/' a/QUEUE.md
    exchange
    same "$(text_of b)" "$(text_of a)"
    same "$(text_of a | grep . | sort | uniq -d)" ""
    same "$(text_of a | grep -c .)" 10
}

@test "two versions of a line of prose are a conflict of the queue's file" {
    two_farms
    sed -i 's/Ask first/Ask Ida/' a/QUEUE.md
    sed -i 's/Ask first/Ask Olaf/' b/QUEUE.md
    exchange
    try_in 0 b pending --json
    json '[.data.cases[] | .kind, .subject] == ["overlap", "QUEUE.md"]'

    try_in 0 b resolve --file QUEUE.md --from a
    both_read '# Farm||Ask Ida.||## Ready|- [ ] feed|  - two scoops|- [ ] water|- [ ] sweep||## Done|'
}

@test "two new sections keep their tasks" {
    two_farms
    printf '\n## Barn\n- [ ] muck\n' >>a/QUEUE.md
    printf '\n## Field\n- [ ] plough\n' >>b/QUEUE.md
    exchange
    same "$(text_of b)" "$(text_of a)"
    has "$(grep -A1 Barn a/QUEUE.md)" muck
    has "$(grep -A1 Field a/QUEUE.md)" plough
}

@test "both replicas adopt one file before they sync" {
    clones a b
    for replica in a b; do
        farm >$replica/QUEUE.md
        try_in 0 $replica view add queue --adopt
    done
    both_read '# Farm||Ask first.||## Ready|- [ ] feed|  - two scoops|- [ ] water|- [ ] sweep||## Done|'
    sed -i '/two scoops/d; /^Ask/,+1d' b/QUEUE.md
    both_read '# Farm||## Ready|- [ ] feed|- [ ] water|- [ ] sweep||## Done|'
}

@test "a replica that adopts an old copy adds its remark, and brings back nothing" {
    clones a b
    farm | tee a/QUEUE.md | sed '/water/a\  - from the well' >b/QUEUE.md
    try_in 0 a view add queue --adopt
    sed -i 's/^Ask first./Ask Ida./' a/QUEUE.md
    exchange
    try_in 0 b view add queue --adopt
    both_read '# Farm||Ask Ida.||## Ready|- [ ] feed|  - two scoops|- [ ] water|  - from the well|- [ ] sweep||## Done|'
}

@test "a stale save undoes nothing that the other replica did" {
    two_farms
    cp b/QUEUE.md stale
    sed -i -e '/ sweep$/d' -e "/^## Ready/a $(grep ' sweep$' a/QUEUE.md)" -e 's/^Ask first./Ask Ida./' a/QUEUE.md
    exchange
    sed 's/two scoops/three scoops/' stale >b/QUEUE.md
    both_read '# Farm||Ask Ida.||## Ready|- [ ] sweep|- [ ] feed|  - three scoops|- [ ] water||## Done|'
}

@test "lines that are added to an old text follow those that it lacks" {
    two_farms
    cp b/QUEUE.md stale
    sed -i -e '/ sweep$/a - [ ] milk' -e '/two scoops/a\  - oats' a/QUEUE.md
    exchange
    sed -i -e '/ milk$/a - [ ] shear' -e '/oats/a\  - hay' a/QUEUE.md
    exchange
    sed -e '/ sweep$/a - [ ] rest' -e '/two scoops/a\  - salt' stale >b/QUEUE.md

    notes='  - two scoops|  - oats|  - hay|  - salt'
    tasks='- [ ] water|- [ ] sweep|- [ ] milk|- [ ] shear|- [ ] rest'
    both_read "# Farm||Ask first.||## Ready|- [ ] feed|$notes|$tasks||## Done|"
}

@test "a checkout takes no line of another replica away" {
    two_farms
    git -C a add -f QUEUE.md
    sed -i '/^Ask/a Be kind.' b/QUEUE.md
    exchange
    git -C a checkout -q QUEUE.md
    both_read '# Farm||Ask first.|Be kind.||## Ready|- [ ] feed|  - two scoops|- [ ] water|- [ ] sweep||## Done|'
}

@test "the block of another view stays on its replica" {
    two_farms
    on a fact set hens count 7
    try_in 0 a view add facts --file QUEUE.md
    sed -i '/^Ask/a Be kind.' b/QUEUE.md
    exchange
    same "$(grep -c 'Be kind\|hens' a/QUEUE.md) $(grep -c 'Be kind\|hens' b/QUEUE.md)" "2 1"
}

@test "a line that is too long stays in its file, and is named" {
    two_farms
    printf '\n%070000d\n' 7 >>a/QUEUE.md
    try_in 0 a list
    has "$stderr" "64 KB"
    on a add milk
    same "$(grep -c '^00000\|milk' a/QUEUE.md)" 2
}

@test "repeated depends tags add up" {
    clones a
    printf -- '- [ ] %s\n' '[seq:1] build' '[seq:2] test' '[seq:3] [depends:1] [depends:2] deploy' '[seq:4] announce' >a/QUEUE.md
    try_in 0 a view add queue --adopt
    sed -i 's/announce/[depends:1] & [depends:2,3]/' a/QUEUE.md
    same "$(on a list --json | jq -c '[.data[] | [.seq] + .depends]')" '[[1],[2],[3,1,2],[4,1,2,3]]'
}

@test "a line that is copied stays twice, until its author deletes one" {
    two_farms
    line=$(grep ' water$' a/QUEUE.md)
    printf '\n## Blocked\n%s\n' "$line" >>a/QUEUE.md
    on a list >/dev/null
    sed -i 's/Ask first/Ask Ida/' a/QUEUE.md
    exchange
    same "$(text_of b)" "$(text_of a)"
    same "$(grep -c water b/QUEUE.md)" 2

    sed -i '0,/ water$/{//d}' a/QUEUE.md
    on a update 2 --state open
    sed -i "/^## Ready/a $line" a/QUEUE.md
    on a list >/dev/null
    sed -i '0,/ water$/{//d}' a/QUEUE.md
    both_read '# Farm||Ask Ida.||## Ready|- [ ] feed|  - two scoops|- [ ] sweep|- [ ] water||## Done||## Blocked|'
}

@test "a deleted section stays in its place, until an operator confirms its removal" {
    two_farms
    printf '%s\n' '' '## Barn' '- [ ] a1' '  - a note' '- [ ] a2' '- [ ] a3' '- [ ] a4' >>a/QUEUE.md
    exchange
    before=$(text_of a)
    sed -i '/^## Barn/,$d' a/QUEUE.md
    exchange
    same "$(text_of b)" "$before"

    id=$(on a pending --json | jq -r '.data.cases[0].id')
    try_in 0 a resolve "$id" --take 1
    both_read '# Farm||Ask first.||## Ready|- [ ] feed|  - two scoops|- [ ] water|- [ ] sweep||## Done||## Barn|'
}
