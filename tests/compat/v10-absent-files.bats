#!/usr/bin/env bats
# v10-absent-files.bats - the files that 0.9.0 has skipped or declined, after an upgrade.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    make_hub
}

@test "an upgrade publishes nothing, and raises one item for each cause" {
    find_old 0.9.0
    local new=$STRATA
    STRATA=$old
    two_clones
    for name in .notes/{1..30}.md secrets.md design-tokens.json; do put "a/$name" "$name"; done
    for name in skills/{1..8}/vendor/a.md skills/{cloned,bare}/SKILL.md secrets.md; do put "b/$name" "salary $name"; done
    git init -q b/skills/cloned
    git init -q b/skills/bare
    share ./ --all
    on a track .notes/ secrets.md design-tokens.json
    syncs a b
    rm -rf b/skills/bare/.git
    put a/day.md one
    syncs a

    STRATA=$new
    on b sync 2>said
    same "$(grep -c 'on this machine' said)" 5
    [ ! -e b/design-tokens.json ]
    try 0 -C b pending --json
    json '[.data.cases[].evidence | [.problem, .cause, .count]] | sort == [["unreceived", "consent", 31], ["unreceived", "private", 1]]'
    json 'all(.data.cases[]; [.answers[].name][:2] == ["untrack", "accept"])'
    hasnt "$(on b sync 2>&1)" "on this machine"

    # 0.9.0 shows the state of that replica, and can still work in its folder.
    STRATA=$old
    syncs b a
    has "$(on a status)" "not received; 32 such files in all"
    git -C hub cat-file --batch-all-objects --batch >objects
    grep -qaF design-tokens.json objects
    run ! grep -qaE 'salary|skills/' objects

    STRATA=$new
    rm -rf b/skills/cloned/.git
    syncs b a
    [ -e a/skills/cloned/SKILL.md ]
}

@test "an upgrade names a skill without .git, and a deletion that 0.9.0 has kept local" {
    find_old 0.9.0
    local new=$STRATA
    STRATA=$old
    two_clones
    git init -q a/skills/bare
    for name in skills/bare/SKILL.md token-usage.json; do put "a/$name" "$name"; done
    share ./ --all
    on a track token-usage.json
    rm -rf a/skills/bare/.git a/token-usage.json
    syncs a b

    STRATA=$new
    syncs a b
    [ ! -e b/skills ]
    has "$(on a status)" "strata track skills/bare/ --all"
    on a track skills/bare/ --all
    syncs a b
    [ -e b/skills/bare/SKILL.md ]
    has "$(problems a)" token-usage.json
    on a track token-usage.json
    cmp {a,b}/token-usage.json
}
