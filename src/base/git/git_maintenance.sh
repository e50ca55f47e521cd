# shellcheck shell=sh
# git_maintenance.sh SYNC_DIR - the hourly check; see git_maintenance.h.
# It is a script because a program that uses the library may end at any time.

refs_file=$1/gc-refs
began_file=$1/gc-began
waiting_file=$1/gc-waiting

# A collection repacks the whole project, so a larger project waits longer.
PACK_KB_PER_DAY=100000
PAUSE_DAYS_MAX=7
# A running command may have objects that no ref names yet.
GRACE_S_MIN=3600
# The caller may have leases to renew, so its wait has a limit. Tenths of a second.
WAIT_STEPS=200

ago() { git rev-parse --since="$1.ago" | cut -d= -f2; }
setting() { git config --type="$2" --default="$3" "$1"; } # NAME TYPE DEFAULT
ref_names() { git for-each-ref --format='%(refname)' "$@"; }
our_refs() { git for-each-ref --format="$1" refs/strata refs/strata-remote refs/strata-ledger; }

# A snapshot of the ledger lists the first digits of each commit that it replaces.
is_replaced() {
    for ref in $synced_ledgers; do
        git cat-file blob "$ref:replaces"
    done | awk -v id="$1" 'index(id, $0) == 1' | grep -q .
}

is_unrelated() {
    # shellcheck disable=SC2046,SC2086 # each ref is one word
    git merge-base "$1" $synced_ledgers $(ref_names refs/strata-ledger/fetched)
    [ $? = 1 ]
}

delete_if() { # CONDITION REF
    id=$(git rev-parse --verify "$2") || return
    "$1" "$id" && git update-ref -d "$2" "$id"
}

# A sync fetches the ledger to a ref of its own, so the ledger's two refs can stay on a replaced history.
release_old_ledger() {
    synced_ledgers=$(ref_names 'refs/strata-remote/**/ledger')
    delete_if is_replaced refs/strata-ledger/fetched
    delete_if is_unrelated refs/strata-ledger/made
}

# Signals and lost races replace tiny commits all the time, so their refs do not count.
list_ids_and_names() {
    our_refs '%(objectname) %(refname:lstrip=-1)' | grep -Ev ' (made|signal|heartbeat-.*)$' | tr ' ' '\n'
}

# A ref can come and go between two checks. Then only the name of its next generation shows the loss.
has_new_generation() {
    echo "$listed" | grep -xE '[0-9a-f]{16}-[0-9]+' | grep -qvxFf "$refs_file"
}

has_lost_commits() {
    grep -xE '[0-9a-f]{40,}' "$refs_file" |
        git rev-list -1 --ignore-missing --stdin --not --glob='refs/strata*/*' | grep -q .
}

has_expired_garbage() {
    awk -v expiry="$expiry" 'NF && $1 <= expiry' "$waiting_file" | grep -q .
}

must_pause() {
    read -r began <"$began_file" || return
    pack_kb=$(git count-objects -v | sed -n 's/^size-pack: //p')
    days=$((1 + pack_kb / PACK_KB_PER_DAY))
    [ "$days" -le $PAUSE_DAYS_MAX ] || days=$PAUSE_DAYS_MAX
    [ "$began" -gt "$(ago "$days.days")" ] && [ "$began" -le "$now" ]
}

# The user works meanwhile, so this locks none of their refs.
collect() {
    for ref in $(our_refs '%(refname)'); do
        git reflog expire --expire=all "$ref"
    done
    git -c gc.packRefs=false -c gc.reflogExpire=never -c gc.reflogExpireUnreachable=never \
        -c gc.worktreePruneExpire=never gc --quiet --prune="@$expiry +0000"
}

collect_if_due() {
    now=$(ago 0.seconds)
    expiry=$(setting gc.pruneExpire expiry-date 2.weeks.ago) || return
    [ "$expiry" != 0 ] || return # "never"
    [ "$expiry" -lt $((now - GRACE_S_MIN)) ] || expiry=$((now - GRACE_S_MIN))

    listed=$(list_ids_and_names)
    lost_at=
    if [ ! -e "$refs_file" ] || has_new_generation || has_lost_commits; then
        lost_at=$now
    else
        echo "$listed" >"$refs_file"
        has_expired_garbage || return
    fi

    must_pause && return
    echo "$now" >"$began_file" || return
    collect || return

    still_waiting=$(awk -v expiry="$expiry" '$1 > expiry' "$waiting_file")
    printf '%s\n' "$still_waiting" "$lost_at" >"$waiting_file"
    echo "$listed" >"$refs_file"
}

exec </dev/null >/dev/null 2>&1
[ "$(setting maintenance.auto bool true)" = true ] || exit
[ "$(setting gc.auto int 1)" -gt 0 ] || exit
{
    release_old_ledger
    collect_if_due
    git gc --auto --quiet
} &

[ "$(setting gc.autoDetach bool true)" = false ] || exit
for _ in $(seq $WAIT_STEPS); do
    kill -0 $! || break
    sleep 0.1
done
