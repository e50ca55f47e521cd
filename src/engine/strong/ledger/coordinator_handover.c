/*
 * coordinator_handover.c - comparing and following ledgers, and moving the role of the coordinator.
 *
 * In a planned move, the old place seals the ledger: the last entry names the successor. The
 * successor receives the ledger and accepts: its first entry is a generation with the same place
 * and position. In between, no copy decides. After a crash, a second `accept` completes the move.
 * Only one copy can accept, because a place is one directory, and a copy of it is another place.
 *
 * A forced move needs no seal, so two ledgers may grow apart. Their generations say which one
 * counts. The library's merge sets the other one aside.
 */
#include "engine/strong/ledger/ledger_internal.h"

#include "engine/strong/ledger/etcd_cluster.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/ledger/rewrite.h"

#include <stdio.h>

/* Releases the engine's lock, and passes on the result of the work that was done under it. */
static enum st_code release(struct st_ledger *s, enum st_code code)
{
    s->order->engine->release(s->order);
    return code;
}

/* The ledger may have moved since it was opened; asking for the role notices that. */
static bool in_cluster(struct st_ledger *s)
{
    (void)st_ledger_here(s);
    return s->order->engine->cluster != NULL;
}

enum st_code st_ledger_refuse_move(struct st_ledger *s)
{
    if (st_ledger_remote(s) != NULL) {
        st_fail(s->fault, ST_CONFLICT,
                "the ledger is on %s, a Git remote, and cannot be moved from there by this "
                "command; nothing was changed",
                st_ledger_remote(s));
        return st_hint(s->fault,
                       "first bring it to this replica: strata coordinator move --from-remote");
    }
    st_fail(s->fault, ST_CONFLICT,
            "the ledger is in a cluster, and this command does not apply to a cluster; nothing was "
            "changed");
    return st_hint(s->fault, "`strata cluster end` makes one replica the coordinator again; if the "
                             "quorum is lost for good, use `strata cluster recover`");
}

/* Takes the engine's lock for a move of the role. */
static enum st_code hold_role(struct st_ledger *s)
{
    enum st_code code = s->order->engine->hold(s->order);
    if (code != ST_OK || !in_cluster(s))
        return code;
    return release(s, st_ledger_refuse_move(s));
}

/* --- comparing -------------------------------------------------------------------------------- */

enum st_code st_ledger_compare(struct st_ledger *s, struct st_ledger *other, enum st_lineage *out)
{
    struct st_ledger_head mine, theirs;
    enum st_code code = st_ledger_head(s, &mine);
    if (code != ST_OK)
        return code;
    /* Compare the heads at the end of the shorter ledger. */
    code = st_ledger_head(other, &theirs);
    if (code == ST_OK && theirs.position > mine.position)
        code = st_ledger_head_at(other, mine.position, theirs.head);
    if (code != ST_OK)
        *s->fault = *other->fault;
    else if (mine.position > theirs.position)
        code = st_ledger_head_at(s, theirs.position, mine.head);
    if (code == ST_NOT_FOUND) { /* the longer one has dropped that entry */
        uint64_t end = mine.position < theirs.position ? mine.position : theirs.position;
        code = st_ledger_milestone(s, end, mine.head);
        if (code == ST_OK && (code = st_ledger_milestone(other, end, theirs.head)) != ST_OK)
            *s->fault = *other->fault;
    }
    if (code != ST_OK)
        return code;
    if (strcmp(mine.head, theirs.head) != 0)
        *out = ST_LINEAGE_FORKED;
    else if (mine.position == theirs.position)
        *out = ST_LINEAGE_SAME;
    else
        *out = mine.position < theirs.position ? ST_LINEAGE_BEHIND : ST_LINEAGE_AHEAD;
    return ST_OK;
}

/* --- following -------------------------------------------------------------------------------- */

struct follow {
    struct st_ledger *s;
    struct st_mark last;
    uint64_t count;
};

static enum st_code follow_entry(void *arg, uint64_t position, const struct st_entry *e)
{
    struct follow *f = arg;
    struct st_order *o = f->s->order;
    (void)position;
    enum st_code code = o->engine->append(o, e, &f->last);
    if (code == ST_OK)
        f->count++;
    return code;
}

/* The caller holds the engine's lock. */
static enum st_code follow(struct st_ledger *s, struct st_ledger *other, uint64_t *count)
{
    struct st_ledger_head here;
    struct follow f = {.s = s};
    enum st_code code = st_ledger_head(s, &here);
    if (code != ST_OK)
        return code;
    code = st_ledger_begin(other);
    if (code == ST_OK)
        code = st_ledger_end_with(other, st_chain_each(other, here.position, follow_entry, &f));
    if (code == ST_NOT_FOUND) { /* the other ledger has dropped the next entry */
        uint64_t before = here.position;
        code = st_ledger_replace(s, other);
        if (code == ST_OK && (code = st_ledger_head(s, &here)) == ST_OK)
            *count = here.position - before;
        return code;
    }
    if (code != ST_OK && s->fault->code == ST_OK)
        *s->fault = *other->fault;
    *count = f.count;
    enum st_code flushed = f.count > 0 ? s->order->engine->wait(s->order, f.last) : ST_OK;
    return flushed != ST_OK ? flushed : code;
}

/* This place decides, but the other ledger continues this one. Either a copy that had all entries
 * took over by force, or this directory was restored from a backup. */
static enum st_code stand_down(struct st_ledger *s)
{
    enum st_code code = s->order->engine->give_up(s->order);
    if (code != ST_OK)
        return code;
    return st_fail(s->fault, ST_DENIED,
                   "this replica is no longer the coordinator: the other replica's ledger is "
                   "ahead, so the role was moved there by force, or this replica was rolled back");
}

static enum st_code grown_apart(struct st_ledger *s)
{
    return st_fail(
        s->fault, ST_CONFLICT,
        "the two replicas' ledgers have diverged after a forced move; no entry was received");
}

/* A machine of a cluster receives entries from etcd alone. If the other ledger still has a later
 * generation after that, a person has forced a move, and the whole cluster stands down. */
static enum st_code follow_cluster(struct st_ledger *s, struct st_ledger *other)
{
    struct st_ledger_head mine, theirs;
    enum st_lineage lineage;
    if (st_ledger_head(other, &theirs) != ST_OK) {
        *s->fault = *other->fault;
        return s->fault->code;
    }
    enum st_code code = st_ledger_head(s, &mine);
    if (code == ST_OK && theirs.generation > mine.generation &&
        (code = st_ledger_confirm(s)) == ST_OK)
        code = st_ledger_head(s, &mine);
    if (code == ST_OK && theirs.generation > mine.generation)
        return st_ledger_stop(s);
    if (code == ST_OK)
        code = st_ledger_compare(s, other, &lineage);
    return code == ST_OK && lineage == ST_LINEAGE_FORKED ? grown_apart(s) : code;
}

/* A later generation that is not on the remote means that one replica decides again. If that move was
 * planned, this replica detaches when it reads the seal. Otherwise it stops the ledger for the others. */
static enum st_code leave_remote_for(struct st_ledger *s, struct st_ledger *other)
{
    struct st_ledger_head mine, theirs;
    if (st_ledger_head(other, &theirs) != ST_OK) {
        *s->fault = *other->fault;
        return s->fault->code;
    }
    enum st_code code = st_ledger_head(s, &mine);
    if (code != ST_OK || theirs.generation <= mine.generation)
        return code;

    code = st_ledger_confirm(s);
    if (!in_cluster(s))
        return ST_OK;
    if (code == ST_OK || st_git_ledger_contact(s).is_stopped)
        code = st_ledger_head(s, &mine);
    if (code != ST_OK || theirs.generation <= mine.generation)
        return code;

    (void)st_ledger_stop(s);
    return st_ledger_detach(s);
}

enum st_code st_ledger_follow(struct st_ledger *s, struct st_ledger *other, uint64_t *count)
{
    enum st_lineage lineage;
    *count = 0;
    if (st_ledger_traits(s).has_service)
        return follow_cluster(s, other);
    if (in_cluster(s)) {
        enum st_code left = leave_remote_for(s, other);
        if (left != ST_OK || in_cluster(s))
            return left;
    }
    enum st_code code = s->order->engine->hold(s->order);
    if (code != ST_OK)
        return code;
    code = st_ledger_compare(s, other, &lineage);
    if (code == ST_OK && lineage == ST_LINEAGE_BEHIND)
        code = st_ledger_here(s) ? stand_down(s) : follow(s, other, count);
    else if (code == ST_OK && lineage == ST_LINEAGE_FORKED)
        code = grown_apart(s);
    return release(s, code);
}

/* --- what was published ----------------------------------------------------------------------- */

static enum st_code hold_to(struct st_ledger *s, uint64_t generation, uint64_t position,
                            const char *head, bool *doubted)
{
    struct st_ledger_head now;
    if (!st_ledger_here(s) || in_cluster(s)) /* etcd has what a restored machine lacks */
        return ST_OK;
    enum st_code code = position != 0 ? st_ledger_head(s, &now) : ST_OK;
    if (code != ST_OK || (position != 0 && generation < now.generation))
        return code;
    if (position != 0 && generation == now.generation && position <= now.position) {
        code = st_ledger_head_at(s, position, now.head);
        if (code != ST_OK || strcmp(now.head, head) == 0)
            return code;
    }
    code = s->order->engine->give_up(s->order);
    *doubted = code == ST_OK;
    return code;
}

enum st_code st_ledger_hold_to(struct st_ledger *s, uint64_t generation, uint64_t position,
                               const char *head, bool *doubted)
{
    *doubted = false;
    enum st_code code = s->order->engine->hold(s->order);
    return code == ST_OK ? release(s, hold_to(s, generation, position, head, doubted)) : code;
}

/* --- moving ----------------------------------------------------------------------------------- */

static enum st_code decide_command(struct st_ledger *s, struct st_command *c, const char *what)
{
    struct st_ledger_result result = {0};
    enum st_code code = st_ledger_order(s, (struct st_entry){.agent = ST_STR("")}, c, 1, &result);
    if (code == ST_OK && result.verdict != ST_VERDICT_DONE)
        code = st_fail(s->fault, ST_CONFLICT, "the %s was refused (%s)", what,
                       st_verdict_name(result.verdict));
    return code;
}

/* The caller holds the engine's lock. */
static enum st_code seal(struct st_ledger *s, struct st_command *c)
{
    struct st_order *o = s->order;
    struct st_ledger_head head;
    enum st_code code = st_ledger_head(s, &head);
    if (code != ST_OK)
        return code;
    bool same = head.sealed && st_str_equal(st_str_of(head.successor), c->successor);
    if (!same) {
        code = o->engine->decides(o);
        if (code != ST_OK)
            return head.sealed ? st_ledger_elsewhere(s) : code;
        if (st_str_equal(st_str_of(head.place), c->successor))
            return st_fail(s->fault, ST_EXISTS,
                           "this replica is already the coordinator; nothing was changed");
        code = decide_command(s, c, "seal");
    }
    return code == ST_OK ? o->engine->give_up(o) : code;
}

enum st_code st_ledger_seal(struct st_ledger *s, const char *successor, const char *person,
                            const char *reason)
{
    struct st_command c = {
        .kind = ST_CMD_SEAL,
        .successor = st_str_of(successor),
        .person = st_str_of(person),
        .evidence = st_str_of(reason),
    };
    enum st_code code = hold_role(s);
    return code == ST_OK ? release(s, seal(s, &c)) : code;
}

static enum st_code not_for_here(struct st_ledger *s, const struct st_ledger_head *head)
{
    if (head->sealed) {
        st_fail(s->fault, ST_CONFLICT,
                "the ledger was sealed for a move to %s, but this replica is %s", head->successor,
                head->place);
        return st_hint(
            s->fault,
            "nothing was changed; run `strata coordinator move --accept` on that replica");
    }
    st_fail(s->fault, ST_CONFLICT,
            "there is no move to accept: this replica's ledger is not sealed");
    return st_hint(s->fault,
                   "nothing was changed; first run `strata coordinator move --to %s` on the "
                   "coordinator, then receive its ledger (`strata merge-state`, or `strata sync "
                   "REMOTE --ledger` on both replicas)",
                   head->place);
}

/* Starts the next generation here and takes the role. The caller holds the engine's lock. */
static enum st_code take_over(struct st_ledger *s, const char *person, const char *reason,
                              bool forced)
{
    struct st_order *o = s->order;
    struct st_ledger_head head;
    enum st_code code = st_ledger_head(s, &head);
    if (code != ST_OK)
        return code;
    if (o->engine->decides(o) == ST_OK && !head.sealed)
        return st_fail(s->fault, ST_EXISTS,
                       "this replica is already the coordinator; nothing was changed");
    if (!forced && strcmp(head.successor, head.place) != 0)
        return not_for_here(s, &head);
    /* If a planned move finds no seal, an earlier process ordered the generation and died. */
    if (forced || head.sealed) {
        struct st_command c = {
            .kind = ST_CMD_GENERATION,
            .successor = st_str_of(head.place),
            .generation = head.generation + 1,
            .position = head.position,
            .forced = forced,
            .person = st_str_of(person),
            .evidence = st_str_of(reason),
        };
        code = decide_command(s, &c, "move");
    }
    /* The role comes last, so that no other entry can precede the new generation. */
    return code == ST_OK ? o->engine->take(o, person) : code;
}

enum st_code st_ledger_accept(struct st_ledger *s, const char *person)
{
    enum st_code code = hold_role(s);
    return code == ST_OK ? release(s, take_over(s, person, NULL, false)) : code;
}

enum st_code st_ledger_force(struct st_ledger *s, const char *person, const char *reason)
{
    enum st_code code = hold_role(s);
    return code == ST_OK ? release(s, take_over(s, person, reason, true)) : code;
}

enum st_code st_ledger_resign(struct st_ledger *s, uint64_t workspace)
{
    enum st_code code = in_cluster(s) ? st_ledger_detach(s) : s->order->engine->give_up(s->order);
    return code == ST_OK ? s->order->engine->join(s->order, workspace) : code;
}

enum st_code st_ledger_restored(struct st_ledger *s, const char *person, const char *reason)
{
    struct st_order *o = s->order;
    struct st_ledger_head head;
    enum st_code code = o->engine->hold(o);
    if (code != ST_OK)
        return code;
    code = st_ledger_head(s, &head);
    bool decided = code == ST_OK && !head.sealed && st_ledger_here(s) && !in_cluster(s);
    if (decided)
        code = o->engine->give_up(o);
    if (code == ST_OK)
        code = o->engine->renew(o);
    if (code == ST_OK && decided)
        code = take_over(s, person, reason, true);
    return release(s, code);
}
