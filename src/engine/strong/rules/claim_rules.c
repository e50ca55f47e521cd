/*
 * claim_rules.c - what claims add to leases: checkpoints, outcomes, the outbox. See rules.h.
 *
 * Invariants: between two grants (or reopenings) of a claim at most one outcome is accepted; every
 * change of a 'D' row leaves an outbox row, and a claim has at most one.
 */
#include "engine/strong/rules/rules_internal.h"

/* Refuses a command that has another token or comes too late. DONE: the command may proceed. */
static enum st_verdict check_holder(const struct st_command *c, const struct st_lease *lease)
{
    if (c->token != lease->token)
        return ST_VERDICT_STALE;
    if (st_claim_is_over(lease->outcome))
        return ST_VERDICT_ENDED;
    return lease->outcome == ST_CLAIM_RETRY ? ST_VERDICT_REFUSED : ST_VERDICT_DONE;
}

static enum st_verdict checkpoint(const struct st_command *c, struct st_lease *lease,
                                  struct st_claim_kept *kept)
{
    kept->checkpoint = c->result;
    kept->checkpoint_token = c->token;
    kept->checkpoint_ms = c->time_ms;
    if (c->deadline.clock != 0) {
        lease->held = true;
        st_lease_extend(lease, c);
    }
    return check_holder(c, lease);
}

enum st_claim_outcome st_claim_outcome_of(enum st_outcome o)
{
    if (o == ST_OUTCOME_COMMITTED)
        return ST_CLAIM_DONE;
    return o == ST_OUTCOME_FAILED ? ST_CLAIM_FAILED : ST_CLAIM_RETRY;
}

static enum st_verdict finish(const struct st_command *c, struct st_lease *lease,
                              struct st_claim_kept *kept)
{
    enum st_claim_outcome outcome = st_claim_outcome_of(c->outcome);
    enum st_verdict verdict = check_holder(c, lease);
    bool repeated = kept->token == c->token && kept->outcome == outcome &&
                    st_str_equal(kept->result, c->result);
    if (verdict != ST_VERDICT_DONE)
        return repeated && verdict != ST_VERDICT_STALE ? ST_VERDICT_SAME : verdict;
    kept->outcome = lease->outcome = outcome;
    kept->token = c->token;
    kept->ended_ms = c->time_ms;
    kept->result = c->result;
    lease->held = false;
    lease->term = (struct st_term){0};
    return ST_VERDICT_DONE;
}

static enum st_verdict reopen(struct st_head *h, const struct st_command *c, struct st_lease *lease,
                              struct st_claim_kept *kept)
{
    if (lease->held)
        return ST_VERDICT_HELD;
    if (c->token != lease->token)
        return ST_VERDICT_STALE;
    if (!st_claim_is_over(lease->outcome))
        return ST_VERDICT_SAME;
    lease->token = st_head_token(h);
    kept->outcome = lease->outcome = ST_CLAIM_NONE;
    kept->token = lease->token;
    kept->ended_ms = c->time_ms;
    kept->result = c->evidence;
    return lease->token != 0 ? ST_VERDICT_DONE : ST_VERDICT_INVALID;
}

enum st_code st_claim_apply(struct st_rules *l, struct st_head *h, const struct st_command *c,
                            struct st_lease *lease, struct st_ledger_result *out)
{
    struct st_claim_kept kept;
    char holder[ST_AGENT_SIZE_MAX];
    if (lease->holder.n > sizeof(holder))
        return ST_DAMAGED;
    /* The holder must outlive further reads. */
    if (lease->holder.n > 0)
        memcpy(holder, lease->holder.p, lease->holder.n);
    lease->holder.p = holder;
    enum st_code code = st_claim_kept_read(l, c->key, &kept);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;
    if (c->kind == ST_CMD_CLAIM_CHECKPOINT)
        out->verdict = checkpoint(c, lease, &kept);
    else if (c->kind == ST_CMD_CLAIM_FINISH)
        out->verdict = finish(c, lease, &kept);
    else
        out->verdict = reopen(h, c, lease, &kept);
    out->token = lease->token;
    if (out->verdict != ST_VERDICT_DONE)
        return ST_OK;
    uint64_t was = kept.position;
    kept.position = ++h->copies;
    kept.by = c->agent;
    code = st_claim_kept_write(l, c->key, &kept, was);
    return code == ST_OK ? st_lease_write(l, lease) : code;
}

/* --- the outbox ------------------------------------------------------------------------------- */

struct copied {
    struct st_rules *l;
    uint64_t up_to;
    uint32_t count;
};

static enum st_code delete_copied(void *arg, struct st_str name, const struct st_claim_kept *kept)
{
    struct copied *s = arg;
    (void)name;
    if (kept->position > s->up_to)
        return ST_SCAN_STOP;
    s->count++;
    return st_claim_note_delete(s->l, kept->position);
}

enum st_code st_claim_copied(struct st_rules *l, const struct st_head *h,
                             const struct st_command *c, struct st_ledger_result *out)
{
    struct copied s = {l, c->position, 0};
    out->verdict = ST_VERDICT_REFUSED;
    if (c->position > h->copies)
        return ST_OK; /* a position from another history of this ledger */
    enum st_code code = st_claim_uncopied_each(l, 0, delete_copied, &s);
    out->count = s.count;
    out->verdict = s.count > 0 ? ST_VERDICT_DONE : ST_VERDICT_SAME;
    return code;
}
