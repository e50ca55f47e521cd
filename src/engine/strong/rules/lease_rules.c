/*
 * lease_rules.c - leases, deadlines, reservations: the second half of rules.h.
 *
 * Invariants: every acquire that gives something gives a new token; a command with another token
 * than the lease's last one changes nothing; a lease that ended keeps its row and token (so that
 * its former holder gets STALE, never "unknown"), a reservation that ended goes.
 */
#include "engine/strong/rules/glob.h"
#include "engine/strong/rules/rules_internal.h"

/* --- deadlines -------------------------------------------------------------------------------- */

struct st_deadline st_deadline_on(const struct st_term *t, uint64_t clock)
{
    for (size_t i = 0; i < ST_CLOCKS_MAX; i++)
        if (t->on[i].clock == clock)
            return t->on[i];
    return (struct st_deadline){0};
}

bool st_deadline_rearm(struct st_term *t, struct st_deadline d)
{
    if (t->on[0].clock == 0 || st_deadline_on(t, d.clock).clock != 0)
        return false;
    memmove(t->on + 1, t->on, (ST_CLOCKS_MAX - 1) * sizeof *t->on);
    t->on[0] = d;
    return true;
}

uint64_t st_term_length(const struct st_term *t)
{
    uint64_t ns = 0;
    for (size_t i = 0; i <= ST_LEARNT; i++)
        ns = t->on[i].term_ns > ns ? t->on[i].term_ns : ns;
    return ns;
}

/* A rearm may have been written before a renewal, and ordered after it. So its deadline only serves
 * as a name: even its own machine counts from when it applied an entry. */
struct st_deadline st_deadline_learnt(const struct st_term *t, struct st_deadline now)
{
    struct st_deadline newest = t->on[0], own = st_deadline_on(t, now.clock);
    if (now.clock == 0 || newest.clock == 0)
        return (struct st_deadline){0};
    bool rearmed = t->on[1].clock != 0;
    if (own.clock != 0 && !rearmed)
        return own;
    if (t->on[ST_LEARNT].clock == now.clock)
        return t->on[ST_LEARNT];
    return (struct st_deadline){now.clock, now.ns + st_term_length(t), st_term_length(t)};
}

bool st_deadline_known(const struct st_term *t, struct st_deadline d)
{
    return d.clock == 0 || st_deadline_on(t, d.clock).ns == d.ns;
}

/* --- leases ----------------------------------------------------------------------------------- */

static bool same_holder(const struct st_lease *lease, const struct st_command *c)
{
    return st_str_equal(lease->holder, c->agent) && lease->incarnation == c->incarnation;
}

/* A new token for a new holder. */
static enum st_verdict give(struct st_head *h, const struct st_command *c, struct st_lease *lease)
{
    uint64_t token = st_head_token(h);
    if (token == 0)
        return ST_VERDICT_INVALID;
    lease->token = token;
    lease->holder = lease->kind == ST_LEASE_AGENT ? lease->name : c->agent;
    lease->incarnation = lease->kind == ST_LEASE_AGENT ? token : c->incarnation;
    lease->run = c->run;
    lease->machine = c->machine;
    lease->reason = c->evidence;
    lease->outcome = ST_CLAIM_NONE;
    lease->held = true;
    lease->shared = lease->kind == ST_LEASE_PATH && c->shared;
    lease->since_ms = c->time_ms;
    lease->term = (struct st_term){{c->deadline}};
    return ST_VERDICT_DONE;
}

void st_lease_extend(struct st_lease *lease, const struct st_command *c)
{
    lease->term = (struct st_term){{c->deadline}};
    if (lease->run == 0 && st_str_equal(lease->holder, c->agent))
        lease->machine = c->machine;
}

static enum st_verdict renew(const struct st_command *c, struct st_lease *lease)
{
    st_lease_extend(lease, c);
    return lease->held ? ST_VERDICT_DONE : ST_VERDICT_REFUSED;
}

/* A lapse or a release. A holder that released a claim cannot finish it afterwards. */
static enum st_verdict end(const struct st_command *c, struct st_lease *lease)
{
    if (!lease->held)
        return ST_VERDICT_SAME;
    if (!st_deadline_known(&lease->term, c->deadline))
        return ST_VERDICT_STALE;
    if (lease->kind == ST_LEASE_CLAIM && c->kind == ST_CMD_LEASE_RELEASE)
        lease->outcome = ST_CLAIM_RETRY;
    lease->held = false;
    lease->term = (struct st_term){0};
    return ST_VERDICT_DONE;
}

/* Renews, releases, lapses or rearms the lease, if the command has its token. */
static enum st_verdict by_token(const struct st_command *c, struct st_lease *lease)
{
    if (c->token != lease->token)
        return ST_VERDICT_STALE;
    switch (c->kind) {
    case ST_CMD_LEASE_RENEW:
    case ST_CMD_LEASE_ACQUIRE:
    case ST_CMD_RESERVE:
        return renew(c, lease);
    case ST_CMD_LEASE_REARM:
        return st_deadline_rearm(&lease->term, c->deadline) ? ST_VERDICT_DONE : ST_VERDICT_SAME;
    default:
        return end(c, lease);
    }
}

static enum st_verdict acquire(const struct st_rules *l, struct st_head *h,
                               const struct st_command *c, struct st_lease *lease)
{
    if (c->alternative && l->taken != 0)
        return ST_VERDICT_SKIPPED;
    if (st_claim_is_over(lease->outcome))
        return ST_VERDICT_ENDED;
    if (!lease->held)
        return give(h, c, lease);
    /* An agent is its own holder: its incarnation is the token. */
    if (c->token == lease->token && (lease->kind == ST_LEASE_AGENT || same_holder(lease, c)))
        return renew(c, lease);
    return lease->kind == ST_LEASE_AGENT && c->takeover ? give(h, c, lease) : ST_VERDICT_HELD;
}

/* The steps above change only a copy of the lease. It is stored if their verdict is DONE. */
static enum st_code conclude(struct st_rules *l, enum st_verdict verdict,
                             const struct st_lease *lease, struct st_ledger_result *out)
{
    out->verdict = verdict;
    out->token = lease->token;
    return verdict == ST_VERDICT_DONE ? st_lease_write(l, lease) : ST_OK;
}

/* --- reservations ----------------------------------------------------------------------------- */

struct conflict {
    const struct st_command *c;
    uint64_t token; /* of the first conflicting reservation */
    uint32_t count;
};

static enum st_code find_conflict(void *arg, const struct st_lease *lease)
{
    struct conflict *f = arg;
    f->count++;
    if (f->token != 0 || same_holder(lease, f->c) || (lease->shared && f->c->shared))
        return ST_OK;
    if (st_glob_overlap(lease->name, f->c->key))
        f->token = lease->token;
    return ST_OK;
}

static enum st_code reserve(struct st_rules *l, struct st_head *h, const struct st_command *c,
                            struct st_ledger_result *out)
{
    struct conflict f = {.c = c};
    enum st_code code = st_lease_each(l, ST_LEASE_PATH, find_conflict, &f);
    if (code != ST_OK)
        return code;
    out->token = f.token;
    out->verdict = f.token != 0 ? ST_VERDICT_HELD : ST_VERDICT_INVALID;
    if (f.token != 0 || f.count >= ST_RESERVATIONS_MAX)
        return ST_OK;
    struct st_lease lease = {.kind = ST_LEASE_PATH, .name = c->key};
    return conclude(l, give(h, c, &lease), &lease, out);
}

enum st_code st_lease_apply(struct st_rules *l, struct st_head *h, const struct st_command *c,
                            struct st_ledger_result *out)
{
    struct st_lease lease;
    enum st_lease_kind kind = st_command_lease(c);
    /* A pattern may have many reservations. The token names one; without it, a new one is meant. */
    bool path = kind == ST_LEASE_PATH;
    if (path && c->token == 0)
        return reserve(l, h, c, out);
    enum st_code code = path ? st_reservation_read(l, c->key, c->token, &lease)
                             : st_lease_read(l, kind, c->key, &lease);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;
    if (!path && c->kind == ST_CMD_LEASE_ACQUIRE)
        return conclude(l, acquire(l, h, c, &lease), &lease, out);
    if (code == ST_NOT_FOUND)
        return conclude(l, path ? ST_VERDICT_STALE : ST_VERDICT_REFUSED, &lease, out);
    if (st_command_is_kept(c))
        return st_claim_apply(l, h, c, &lease, out);
    code = conclude(l, by_token(c, &lease), &lease, out);
    bool freed = path && c->kind == ST_CMD_LEASE_RELEASE && out->verdict == ST_VERDICT_DONE;
    return code == ST_OK && freed ? st_reservation_mark_freed(l, c->token) : code;
}
