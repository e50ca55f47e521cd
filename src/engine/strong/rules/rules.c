/*
 * rules.c - applying one command: stale agents, dispatch, moves and prunes.
 * The table itself is in operation_rules.c, leases in lease_rules.c, rows in rules_rows.c.
 *
 * Invariant: a command whose verdict is not DONE leaves every row as it is.
 */
#include "engine/strong/rules/budget.h"
#include "engine/strong/rules/description.h"
#include "engine/strong/rules/rules_internal.h"

void st_rules_init(struct st_rules *l, const struct st_kv *kv, const struct st_alloc *alloc)
{
    *l = (struct st_rules){.kv = kv, .alloc = alloc};
    st_buf_init(&l->key, alloc);
    st_buf_init(&l->value, alloc);
    st_buf_init(&l->list, alloc);
}

void st_rules_entry(struct st_rules *l)
{
    l->granted = l->taken = l->machine = 0;
    l->wrong_clock = false;
}

void st_rules_release(struct st_rules *l)
{
    st_buf_release(&l->key);
    st_buf_release(&l->value);
    st_buf_release(&l->list);
}

/* Ends a command that writes no row except for the head. */
static enum st_code answer(struct st_ledger_result *out, enum st_verdict verdict)
{
    out->verdict = verdict;
    return ST_OK;
}

/* --- stale agents ----------------------------------------------------------------------------- */

/* Whether the command begins or extends something, which a replaced incarnation must not do.
 * Reports and releases are judged by their token alone. */
static bool begins_or_extends(const struct st_command *c)
{
    switch (c->kind) {
    case ST_CMD_PROPOSE:
    case ST_CMD_GRANT:
    case ST_CMD_START:
    case ST_CMD_RENEW:
    case ST_CMD_LEASE_RENEW:
    case ST_CMD_RESERVE:
    case ST_CMD_CLAIM_REOPEN:
        return true;
    case ST_CMD_LEASE_ACQUIRE:
        return c->lease != ST_LEASE_AGENT;
    default:
        return false;
    }
}

enum st_code st_rules_speaker_stale(struct st_rules *l, const struct st_command *c, bool *stale)
{
    struct st_lease lease;
    *stale = false;
    if (!begins_or_extends(c) || c->agent.n == 0 || c->incarnation == 0)
        return ST_OK;
    enum st_code code = st_lease_read(l, ST_LEASE_AGENT, c->agent, &lease);
    if (code == ST_OK)
        *stale = c->incarnation < lease.token;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* --- operations ------------------------------------------------------------------------------- */

static enum st_code propose_new(struct st_rules *l, const struct st_head *h,
                                const struct st_command *c, struct st_ledger_result *out)
{
    struct st_operation o;
    struct st_str person = {NULL, 0};
    struct st_str evidence = {NULL, 0};
    bool cleared = false;
    enum st_code code = ST_OK;
    if (h->doubt != 0)
        code = st_clear_read(l, c->key, h->doubt, &cleared, &person, &evidence);
    if (code != ST_OK)
        return code;
    bool in_doubt = h->doubt != 0 && !cleared;
    st_operation_new(h, c, in_doubt, &o);
    o.person = person;
    o.evidence = evidence;
    out->verdict = ST_VERDICT_DONE;
    out->state = o.state;
    code = st_operation_write(l, &o, ST_OPERATION_NONE);
    return code == ST_OK && cleared ? st_clear_delete(l, c->key) : code;
}

/* A person states that one key, or every unknown key, did not run in the lost part. */
static enum st_code clear_unknown(struct st_rules *l, struct st_head *h, const struct st_command *c,
                                  struct st_ledger_result *out)
{
    if (c->person.n == 0)
        return answer(out, ST_VERDICT_PERSON);
    if (h->doubt == 0 || !c->quiescent)
        return answer(out, ST_VERDICT_REFUSED);
    out->verdict = ST_VERDICT_DONE;
    uint64_t generation = h->doubt;
    if (c->key.n == 0)
        h->doubt = 0;
    /* If all keys were cleared, the row with the empty key names the person. */
    return st_clear_write(l, c->key, generation, c);
}

static enum st_code unknown_key(struct st_rules *l, struct st_head *h, const struct st_command *c,
                                struct st_ledger_result *out)
{
    enum st_operation_state state;
    uint64_t ended_ms;
    enum st_code code = st_pruned_read(l, c->key, &state, &ended_ms);
    if (code == ST_OK)
        return answer(out, ST_VERDICT_PRUNED);
    if (code != ST_NOT_FOUND)
        return code;
    if (c->kind == ST_CMD_PROPOSE)
        return propose_new(l, h, c, out);
    if (c->kind == ST_CMD_CLEAR)
        return clear_unknown(l, h, c, out);
    return answer(out, ST_VERDICT_REFUSED);
}

static enum st_code apply_operation(struct st_rules *l, struct st_head *h,
                                    const struct st_command *c, struct st_ledger_result *out)
{
    struct st_operation o;
    enum st_code code = st_operation_read(l, c->key, &o);
    if (code == ST_NOT_FOUND)
        return unknown_key(l, h, c, out);
    if (code != ST_OK)
        return code;
    out->before = o.state;
    out->verdict = st_operation_step(h, c, &o);
    out->state = o.state;
    out->token = o.token;
    if (out->verdict != ST_VERDICT_DONE)
        return ST_OK;
    bool unsure = l->wrong_clock && o.class == ST_CLASS_KEYED && o.valid_until_ms != 0;
    if (c->kind == ST_CMD_START && o.open > 1 && (unsure || st_operation_outdated(h, &o)))
        out->count = ST_START_LATE;
    o.generation = h->generation;
    code = st_operation_write(l, &o, out->before);
    return code == ST_OK ? st_spend_follow(l, &o) : code;
}

/* --- prune ------------------------------------------------------------------------------------ */

static enum st_code prune(struct st_rules *l, const struct st_command *c,
                          struct st_ledger_result *out)
{
    struct st_operation o;
    enum st_code code = st_operation_read(l, c->key, &o);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? answer(out, ST_VERDICT_REFUSED) : code;
    out->before = out->state = o.state;
    out->token = o.token;
    bool ended = st_operation_has_ended(&o);
    if (!ended || o.ended_ms >= c->limit_ms)
        return answer(out, ST_VERDICT_REFUSED);
    out->verdict = ST_VERDICT_DONE;
    out->state = ST_OPERATION_NONE;
    out->count = 1;
    code = st_operation_prune(l, c->key, o.state, o.ended_ms);
    return code == ST_OK ? st_description_remove(l, c->key) : code;
}

/* --- moves ------------------------------------------------------------------------------------ */

static enum st_code seal(struct st_head *h, const struct st_command *c,
                         struct st_ledger_result *out)
{
    h->sealed = true;
    st_head_set_successor(h, c->successor);
    h->position = c->position;
    return answer(out, ST_VERDICT_DONE);
}

/* After a forced move, unfinished operations may have continued in the lost part. */
struct doubting {
    struct st_rules *l;
    const struct st_head *h;
    struct st_ledger_result *out;
};

static enum st_code put_in_doubt(void *arg, const struct st_operation *before)
{
    const struct doubting *d = arg;
    struct st_operation o = *before;
    st_operation_doubt(d->h, &o);
    d->out->count++;
    return st_operation_write(d->l, &o, before->state);
}

struct founding {
    struct st_rules *l;
    uint64_t founder;
};

static enum st_code name_in_operation(void *arg, const struct st_operation *before)
{
    const struct founding *f = arg;
    struct st_operation o = *before;
    o.machine = f->founder;
    return o.run != 0 && before->machine == 0 ? st_operation_write(f->l, &o, o.state) : ST_OK;
}

static enum st_code name_in_lease(void *arg, const struct st_lease *before)
{
    const struct founding *f = arg;
    struct st_lease lease = *before;
    lease.machine = f->founder;
    return lease.held && lease.run != 0 && before->machine == 0 ? st_lease_write(f->l, &lease)
                                                                : ST_OK;
}

/* Runs from before a cluster name no machine. After its end, the copy that decides would take them
 * for its own, and so for dead. */
static enum st_code name_founder(struct st_rules *l, uint64_t founder)
{
    static const enum st_operation_state running[] = {ST_OPERATION_GRANTED, ST_OPERATION_EXECUTING,
                                                      ST_OPERATION_IN_DOUBT};
    struct founding f = {l, founder};
    enum st_code code = st_lease_each_writing(l, ST_LEASE_LOCK, name_in_lease, &f);
    if (code == ST_OK)
        code = st_lease_each_writing(l, ST_LEASE_CLAIM, name_in_lease, &f);
    for (size_t i = 0; code == ST_OK && i < sizeof running / sizeof running[0]; i++)
        code = st_operation_each(l, running[i], ST_STR(""), name_in_operation, &f);
    return code;
}

static enum st_code generation(struct st_rules *l, struct st_head *h, const struct st_command *c,
                               struct st_ledger_result *out)
{
    bool planned = h->sealed && st_str_equal(c->successor, st_str_of(h->successor)) &&
                   c->position == h->position;
    if (c->forced && c->person.n == 0)
        return answer(out, ST_VERDICT_PERSON);
    if (c->generation <= h->generation)
        return answer(out, ST_VERDICT_STALE);
    if (!c->forced && !planned)
        return answer(out, ST_VERDICT_REFUSED);

    enum st_code code = h->founder != 0 && c->machine == 0 ? name_founder(l, h->founder) : ST_OK;
    if (code != ST_OK)
        return code;
    out->verdict = ST_VERDICT_DONE;
    h->sealed = false;
    h->latest_ms = 0;
    if (h->founder == 0 || c->machine == 0)
        h->founder = c->machine;
    st_head_set_successor(h, c->successor);
    h->position = c->position;
    h->generation = c->generation;
    if (!c->forced)
        return ST_OK;
    h->doubt = h->generation;
    /* Outbox rows of the lost part may have been copied. New positions must be above them all. */
    h->copies = h->generation << ST_TOKEN_NUMBER_BITS;
    struct doubting d = {l, h, out};
    for (enum st_operation_state state = ST_OPERATION_PROPOSED;
         state <= ST_OPERATION_EXECUTING && code == ST_OK; state++)
        code = st_operation_each(l, state, ST_STR(""), put_in_doubt, &d);
    return code;
}

/* --- dispatch --------------------------------------------------------------------------------- */

static enum st_code dispatch(struct st_rules *l, struct st_head *h, const struct st_command *c,
                             struct st_ledger_result *out)
{
    if (st_command_lease(c) != ST_LEASE_NONE)
        return st_lease_apply(l, h, c, out);
    switch (c->kind) {
    case ST_CMD_ORIGIN:
        if (c->by_check && c->time_ms > h->latest_ms)
            h->latest_ms = c->time_ms;
        return answer(out, ST_VERDICT_DONE);
    case ST_CMD_SEAL:
        return seal(h, c, out);
    case ST_CMD_GENERATION:
        return generation(l, h, c, out);
    case ST_CMD_BUDGET_SET:
    case ST_CMD_BUDGET_REMOVE:
    case ST_CMD_BUDGET_CONFIRM:
    case ST_CMD_SET_ASIDE:
    case ST_CMD_SPEND_SETTLE:
        return st_budget_apply(l, h, c, out);
    case ST_CMD_PRUNE:
        return prune(l, c, out);
    case ST_CMD_DESCRIBE:
        return st_description_apply(l, c, out);
    case ST_CMD_CLEAR:
        return c->key.n == 0 ? clear_unknown(l, h, c, out) : apply_operation(l, h, c, out);
    case ST_CMD_CLAIM_COPIED:
        return st_claim_copied(l, h, c, out);
    default:
        return apply_operation(l, h, c, out);
    }
}

static enum st_code apply(struct st_rules *l, struct st_command *c, struct st_ledger_result *out)
{
    struct st_head h;
    bool stale;

    *out = (struct st_ledger_result){.verdict = ST_VERDICT_INVALID};
    if (st_command_check(c) != ST_OK)
        return ST_OK;
    if (c->kind == ST_CMD_ORIGIN) {
        l->machine = c->machine;
        l->wrong_clock = c->wrong_clock;
    }
    c->machine = l->machine;
    enum st_code code = st_head_read(l, &h);
    if (code != ST_OK)
        return code;
    if (h.sealed && c->kind != ST_CMD_GENERATION)
        return answer(out, ST_VERDICT_SEALED);
    code = st_rules_speaker_stale(l, c, &stale);
    if (code != ST_OK)
        return code;
    if (stale)
        return answer(out, ST_VERDICT_STALE);
    code = dispatch(l, &h, c, out);
    return code == ST_OK && out->verdict == ST_VERDICT_DONE ? st_head_write(l, &h) : code;
}

enum st_code st_rules_apply(struct st_rules *l, const struct st_command *command,
                            struct st_ledger_result *out)
{
    struct st_command c = *command;
    if (c.kind == ST_CMD_START && c.token == 0)
        c.token = l->granted;
    if (c.kind == ST_CMD_CLAIM_FINISH && c.token == 0)
        c.token = l->taken;
    enum st_code code = apply(l, &c, out);
    bool done = code == ST_OK && out->verdict == ST_VERDICT_DONE;

    /* An entry takes only the first free one of several claims. */
    bool is_alternative =
        c.kind == ST_CMD_LEASE_ACQUIRE && c.lease == ST_LEASE_CLAIM && c.alternative;
    ST_ASSERT(!(done && is_alternative) || l->taken == 0);

    if (c.kind == ST_CMD_GRANT)
        l->granted = done ? out->token : 0;
    if (c.kind == ST_CMD_LEASE_ACQUIRE && done)
        l->taken = out->token;
    return code;
}

/* --- names ------------------------------------------------------------------------------------ */

const char *st_operation_state_name(enum st_operation_state s)
{
    static const char *const names[] = {"none",      "proposed", "granted", "executing",
                                        "committed", "failed",   "expired", "in_doubt"};
    return (size_t)s < sizeof(names) / sizeof(names[0]) ? names[s] : "unknown";
}

const char *st_verdict_name(enum st_verdict v)
{
    static const char *const names[] = {"done",   "same",    "refused", "mismatch",
                                        "stale",  "held",    "pruned",  "person",
                                        "sealed", "invalid", "skipped", "ended"};
    return (size_t)v < sizeof(names) / sizeof(names[0]) ? names[v] : "unknown";
}

const char *st_claim_outcome_name(enum st_claim_outcome o)
{
    static const char *const names[] = {"", "done", "failed", "retry"};
    return (size_t)o < sizeof(names) / sizeof(names[0]) ? names[o] : "unknown";
}
