#!/usr/bin/env bats
# snapshots.bats - snapshots travel on new references, and the old ones go away.
#
#   STRATA=$PWD/build/strata STRATA_MORTAL=$PWD/build/tests/strata_mortal bats tests/growth/snapshots.bats
#
# STRATA_SEED and STRATA_STEPS vary the random history.

load ../support/helpers
load ../support/sync_helpers

reachable() { # reachable REPOSITORY: the contents of all objects that `git gc` keeps
    git -C "$1" rev-list --all --objects --no-object-names | git -C "$1" cat-file --batch
}

renew() { # renew CLONE ENTITY: writes, archives and publishes
    write "$1" "$2"
    archive "$1"
    sync "$1"
}

archive_after_rollback() {
    cp -r a/.git old
    write a forgotten 4
    sync a
    before=$(git -C hub for-each-ref)
    for counts in 9:1 1:9 1:1; do # the published log ends in the snapshot, in the log, or after both
        put_back a/.git old
        write a y "${counts%:*}"
        archive a
        write a z "${counts#*:}"
        run ! strata -C a sync
        has "$output" "strata export"
        same "$(git -C hub for-each-ref)" "$before"
    done
    clones b
    same "$(get b forgotten n4)" 4
}

@test "the old reference stays until every copy has the new one, and no push is forced" {
    clones a b c
    for port in 8001 8002; do strata -C a fact set api port $port; done
    sync a
    old=$(git -C hub rev-parse "$(own_ref a)")
    archive a
    GIT_TRACE=$PWD/trace try_in 0 a sync
    has "$stderr" "the old one stays on origin until"
    same "$(git -C hub rev-parse "$(own_ref a)")" "$old"
    same "$(git -C hub rev-list --count "$(own_ref a)-00000001")" 1
    sync b
    sync a
    same "$(generations a)" "0 1"
    sync c
    has "$(strata -C c history api port)" 8001
    [ ! -e c/.git/strata/snapshot ]
    GIT_TRACE=$PWD/trace try_in 0 a sync
    has "$stderr" "deleted 1 old ref"
    run ! grep -E 'git push .*( \+|--force)' trace
    converge a b c
    for place in hub a b c; do same "$(generations a $place)" 1; done
    before=$(git -C hub for-each-ref)
    converge a b c
    same "$(git -C hub for-each-ref)" "$before"
}

@test "the repository stops growing" {
    clones a b
    for round in 1 2 3 4; do
        for c in a b; do
            seq 300 | sed "s/.*/{\"entity\":\"$c&\",\"attribute\":\"a\",\"value\":\"round $round\"}/" >facts.jsonl
            strata -C $c import facts.jsonl
            archive $c
        done
        converge a b
        sync b
        sync a
        sizes[round]=$(for place in hub a; do reachable $place; done | wc -c)
    done
    same "$(get a b300 a)" "round 4"
    ((sizes[4] <= sizes[2] * 16 / 15)) || { echo "${sizes[*]}"; false; }
}

@test "a copy that was away for several snapshots merges, and a new copy joins" {
    clones a b
    write a removed
    strata -C a fact set api port 1
    sync a
    GIT_COMMITTER_DATE="@$(($(date +%s) - 366 * 86400)) +0000" sync b
    write b away
    strata -C b fact set api port 2
    strata -C a fact set api port 3
    strata -C a fact unset removed n1
    for entity in x y z; do renew a $entity; done
    same "$(generations a)" "0 1 2 3"
    has "$(cat sync.err)" "if b (silent for 366 days) is gone for good, an operator can run \`strata sync --retire $(status_of b replica)\`"
    sync a --retire b
    same "$(generations a)" 3
    write a after
    converge a b
    clone c
    strata init c
    for c in a b c; do
        same "$(get $c removed n1) $(get $c away n1) $(get $c x n1) $(get $c after n1)" "nothing 1 1 1"
        same "$(status_of $c pending)" 1
    done
}

@test "one copy retires another for all, until that one syncs again" {
    clones a b c
    renew a x
    try_in 1 b sync --retire typo
    sync b --retire "$(status_of c replica)"
    sync a
    same "$(generations a)" 1
    sync c
    renew a y
    sync b
    sync a
    same "$(generations a)" "1 2"
    clone other
    strata init other --name c
    sync other origin --yes
    try_in 3 a sync --retire c
    has "$stderr" "several replicas"
}

@test "while a reference waits, later archives add no snapshot to the remote" {
    clones a b
    for day in 1 2 3; do
        write a day$day
        strata -C a once --key day$day -- true
        sync a origin --ledger --yes
        strata -C a archive --older-than 0 --drop --yes
    done
    write a last
    sync a
    same "$(generations a)" "0 1"
    sync b
    same "$(digest b)" "$(digest a)"
    has "$(strata -C b op show day3 2>&1)" committed
    sync a
    sync b
    sync a
    same "$(generations a)" 2
}

@test "after a redaction, the old reference goes at once, and no reference has the value" {
    clones a b
    strata -C a fact set db password hunter2-secret
    renew a x
    sync b
    renew b y
    printf hunter2-secret | strata -C a redact - --yes
    sync a
    same "$(generations a)" 2
    converge b a
    for place in hub a b; do
        same "$place $(reachable $place | grep -ac hunter2-secret)" "$place 0"
    done
}

@test "the ledger travels on the new reference, also after it has shrunk" {
    clones a b
    strata -C a once --key first -- true
    sync a origin --ledger --yes
    sync b
    write a x
    strata -C a archive --older-than 0 --drop --yes
    sync a
    strata -C a once --key second -- true
    converge a b
    clones c
    for copy in b c; do
        same "$(strata -C $copy coordinator show --json | jq .data.head)" "$(strata -C a coordinator show --json | jq .data.head)"
        has "$(strata -C $copy op show first 2>&1)" "was known before (committed)"
        strata -C $copy op show second
    done
    same "$(generations a)" 1
    strata -C a once --key third -- true
}

@test "each remote gets the snapshot, and so does git fetch" {
    clones a b
    git init -q --bare other
    sync a "$PWD/other" --yes
    sync b origin --git-records
    strata -C b track file
    renew a x
    same "$(generations a other), $(generations a)" "1, 0 1"
    git -C b fetch -q
    echo two >>b/file # a changed file makes the next command look for fetched records
    same "$(get b x n1)" 1
}

@test "a renewal that is killed at any step is finished by the next sync" {
    clones a
    for label in hashed referenced pushed retiring; do
        write a $label
        archive a
        run env STRATA_DIE_AT=sync.$label "$STRATA_MORTAL" -C a sync
        same "$label $status" "$label 137"
        sync a
        same "$(generations a | wc -w) $(generations a a | wc -w)" "1 1"
    done
    clones b
    same "$(digest b)" "$(digest a)"
}

@test "a reference that is deleted right after the fetch does not fail the sync" {
    clones a
    write a x
    sync a
    archive a
    clone b
    strata init --new b
    STRATA_DIE_AT=sync.fetched STRATA_THERE="'$STRATA' -C a sync" "$STRATA_MORTAL" -C b sync origin --yes
    same "$(generations a) $(get b x n1)" "1 1"
}

@test "a server that refuses deletions does not fail the sync" {
    clones a
    mkdir hub/hooks
    printf '#!/bin/sh\ncase $3 in 00000000*) echo "no deletions"; exit 1 ;; esac\n' >hub/hooks/update
    chmod +x hub/hooks/update
    renew a x
    has "$(cat sync.err)" "no deletions"
    rm hub/hooks/update
    sync a
    same "$(generations a)" 1
}

@test "a damaged snapshot is refused and named; the other references are received" {
    clones a b c
    write b other
    sync b
    renew a x
    exchange_blob "$(own_ref a)-00000001" '	snapshot-' 's/"v":"1"/"v":"9"/'
    try_in 1 c sync
    has "$stderr" "$(own_ref a)-00000001 of origin cannot be used: its snapshot is damaged"
    same "$(get c x n1) $(get c other n1)" "nothing 1"
}

@test "two copies of one clone both archive, and come to rest" {
    clones a
    write a x
    sync a
    cp -r a twin
    for c in a twin; do
        write $c $c
        archive $c
    done
    converge a twin
    converge a twin
    same "$(generations a)" 2
    clones b
    same "$(get b a n1)$(get b twin n1)$(get b x n1)" 111
}

@test "records that only the old reference has keep it alive" {
    clones a
    write a x
    sync a
    clone b
    strata init b
    write b unpublished
    cp -r a twin
    strata -C twin merge-state b
    write twin late
    archive a
    # The twin adds to the old reference while the new one is on its way. Its records wait for those of b.
    run env STRATA_DIE_AT=sync.referenced "$STRATA_MORTAL" -C a sync
    sync twin
    sync a
    same "$(generations a)" "0 1"
    sync b origin --yes
    converge a b
    same "$(generations a) $(get a late n1)" "1 1"
}

@test "a state that is restored from before the archive gets its records back" {
    clones a
    write a x
    sync a
    cp -r a/.git/strata saved
    renew a y
    rm -r a/.git/strata
    cp -r saved a/.git/strata
    write a z
    sync a
    clones b
    same "$(get b x n1)$(get b y n1)$(get b z n1) $(digest b)" "111 $(digest a)"
}

@test "an unnoticed rollback behind the snapshot is reported before anything changes" {
    clones a
    write a x
    sync a
    cp -r a/.git old
    write a y 3
    renew a y
    before=$(git -C hub for-each-ref)
    for count in 1 9; do # the log is shorter than the snapshot, or longer
        put_back a/.git old
        write a z $count
        state=$(digest a)
        run ! strata -C a sync
        has "$output" "strata export"
        same "$(digest a) $(git -C hub for-each-ref)" "$state $before"
    done
}

@test "a first archive after an unnoticed rollback does not replace what was published" {
    clones a
    write a x
    sync a
    archive_after_rollback
}

@test "a later archive after an unnoticed rollback does not replace what was published" {
    clones a
    renew a x
    archive_after_rollback
}

@test "a machine of a cluster relays the records of the others, also after an archive" {
    clones a b
    clone peer
    strata init peer --name peer
    mkdir a/.git/strata/cluster
    touch a/.git/strata/cluster/machine
    for entity in x y z; do
        write peer $entity
        strata -C a merge-state peer
        write a "after-$entity"
        [ $entity != y ] || archive a
        converge a b
        has "$(strata -C b history $entity n1)" "on peer"
    done
    hasnt "$(git -C hub ls-tree "$(own_ref a)-00000001")" "relay-$(status_of b replica)"
}

@test "random writes, archives, syncs and absences lose nothing" {
    RANDOM=${STRATA_SEED:-24}
    names=(a b c) added=0
    clones a b c
    for step in $(seq "${STRATA_STEPS:-30}"); do
        copy=${names[RANDOM % 3]}
        case $((RANDOM % 8)) in
        0 | 1) strata -C "$copy" fact add all steps "$step" && added=$((added + 1)) ;;
        2) strata -C "$copy" fact set api port "$step" ;;
        3 | 4) archive "$copy" ;;
        5) sync "$copy" --retire "$(tr abc bca <<<"$copy")" ;;
        *) sync "$copy" ;;
        esac
    done
    converge a b c
    clones new
    converge a b c new
    same "$(get new all steps | wc -l)" $added
    for copy in a b c; do same "$(generations $copy | wc -w)" 1; done
}

@test "a fetch that breaks off keeps the old reference, which a restored state needs" {
    clones a b
    echo '- first' | tee a/notes.md >b/notes.md
    for c in a b; do strata -C $c track notes.md; done
    converge a b
    cp -r b/.git/strata old
    strata -C a append notes.md '- second'
    converge a b

    sed -i /second/d a/notes.md
    strata -C a fact set api key hush-1234-hush
    sync a
    strata -C a redact hush-1234-hush --yes
    sync a
    same "$(generations a)" 1
    git config --global uploadpack.packObjectsHook false
    run ! strata -C b sync
    git config --global --unset uploadpack.packObjectsHook

    rm -r b/.git/strata
    mv old b/.git/strata
    strata -C b append notes.md '- third'
    converge a b
    same "$(paste -sd' ' a/notes.md)" '- first - third'
}

@test "a Git without atomic fetches syncs too" {
    clones a b
    write a x
    sync a
    mkdir old-git
    cat >old-git/git <<END
#!/bin/sh
case " \$* " in *" fetch "*" --atomic "*) exit 129 ;; esac
exec $(command -v git) "\$@"
END
    chmod +x old-git/git
    PATH=$PWD/old-git:$PATH sync b
    same "$(get b x n1)" 1
}
