/*
 * lease_expiry.c - deadlines. There is no daemon, so a process that submits a command first records
 * what has expired.
 *
 * Every deadline that counts has a row: 'X' clock ns kind token name, all numbers 8 bytes, in the
 * order in which they will pass on that clock. `kind` is 'o' for an operation, '0' + kind for a
 * lease; the token is 0 except for reservations, of which one pattern may have many. Rows are made
 * and removed while commands are applied, by comparing what their subject had before and has
 * afterwards; so they are as much part of the state as the rows of the ledger.
 *
 * Finding expiries takes one scan, from the first row of this clock to the first that is still
 * ahead. An outdated view does no harm: the command names the deadline that passed, and is refused
 * if that deadline was renewed.
 *
 * A deadline on another clock (another boot, another time name space) cannot be compared with this
 * one. Such a deadline is rearmed: it gets one full term on this clock, once. A command looks at
 * LOOK_MAX such rows at most: they are left from a reboot, and every command removes some.
 *
 * In a cluster, a machine counts another one's term from when it applied the entry, and only that
 * deadline has a row. The holder counts from before its request. So no lease ends early, whatever the
 * clocks say. Only a machine that has restarted rearms, and the others keep their count.
 *
 * The exception is the term of an ephemeral clone. Its successors may never stay for a whole term. So they
 * count from no later than a margin after the entry's own time.
 */
#include "engine/strong/ledger/ledger_internal.h"

#include "engine/core/ephemeral.h"

#include <sys/param.h>

/* Rows that one scan reads. */
#define LOOK_MAX 64

/* Expiries in one entry. Usually few are due, and one caller should not wait for those of a whole
 * fleet. */
#define EXPIRIES_MAX 16

/* 'X' clock ns kind token */
#define ROW_KEY_FIXED (1 + 8 + 8 + 1 + 8)

/* The operation or lease that a deadline belongs to. */
struct due_subject {
    char kind;
    struct st_str name;
    uint64_t reservation; /* its token, or 0 */
    /* From subject_read(). */
    struct st_term term;
    struct st_term rows; /* the deadlines that have one */
    uint64_t token, run, machine;
    bool proposed, held;
};

/* --- rows ------------------------------------------------------------------------------------- */

/* Puts or deletes the row of a deadline. */
static enum st_code row_mark(struct st_ledger *s, const struct due_subject *of,
                             const struct st_deadline *d, bool present)
{
    st_buf_reset(&s->key);
    st_buf_add_char(&s->key, 'X');
    st_row_add_u64(&s->key, d->clock);
    st_row_add_u64(&s->key, d->ns);
    st_buf_add_char(&s->key, of->kind);
    st_row_add_u64(&s->key, of->reservation);
    st_buf_add_str(&s->key, of->name);
    return st_kv_mark(s->order->kv, &s->key, present);
}

static struct st_deadline row_deadline(struct st_str key)
{
    return (struct st_deadline){.clock = st_get_u64(key.p + 1), .ns = st_get_u64(key.p + 9)};
}

static enum st_lease_kind lease_kind(const struct due_subject *of)
{
    return (enum st_lease_kind)(of->kind - '0');
}

/* A subject that does not exist has no deadlines. */
static enum st_code subject_read(struct st_ledger *s, struct due_subject *of)
{
    enum st_code code;
    if (of->kind == 'o') {
        struct st_operation op;
        code = st_operation_read(&s->rules, of->name, &op);
        of->term = op.term;
        of->token = op.token;
        of->run = op.run;
        of->machine = op.machine;
        of->proposed = op.state == ST_OPERATION_PROPOSED;
    } else {
        struct st_lease lease = {0};
        code = lease_kind(of) == ST_LEASE_PATH
                   ? st_reservation_read(&s->rules, of->name, of->reservation, &lease)
                   : st_lease_read(&s->rules, lease_kind(of), of->name, &lease);
        of->term = lease.term;
        of->token = code == ST_OK ? lease.token : of->reservation;
        of->machine = lease.machine;
        of->held = lease.held;
    }
    struct st_deadline learnt = of->term.on[ST_LEARNT];
    of->rows = learnt.clock != 0 ? (struct st_term){{learnt}} : of->term;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* Whether d is a deadline, but not one of this subject. */
static bool lacks(const struct due_subject *of, const struct st_deadline *d)
{
    struct st_deadline own = st_deadline_on(&of->rows, d->clock);
    return d->clock != 0 && (own.clock == 0 || own.ns != d->ns);
}

/* Whether the command gives a term to an ephemeral clone. */
static bool gives_job_term(const struct st_ledger *s, const struct due_subject *before,
                           const struct st_command *c)
{
    bool is_from_job = st_machine_is_ephemeral(s->rules.machine);
    bool was_for_job = st_machine_is_ephemeral(before->machine);
    switch (c->kind) {
    case ST_CMD_GRANT:
        return is_from_job;
    case ST_CMD_LEASE_ACQUIRE:
    case ST_CMD_RESERVE:
        return is_from_job && (was_for_job || c->token == 0 || !before->held);
    case ST_CMD_RENEW:
    case ST_CMD_LEASE_RENEW:
    case ST_CMD_CLAIM_CHECKPOINT:
        return is_from_job && was_for_job;
    case ST_CMD_REARM: /* it is later than the last renewal, whose entry may be archived */
    case ST_CMD_LEASE_REARM:
        return was_for_job;
    default:
        return false;
    }
}

/* How long before now such a term counts from. Its start may wrap around, but its end stays above 0. */
static uint64_t head_start_ns(struct st_ledger *s, const struct st_command *c)
{
    uint64_t wall_ms = s->order->engine->wall_ms(s->order);
    uint64_t from_ms = c->time_ms + ST_EPHEMERAL_MARGIN_MS;
    uint64_t end_ms = (s->rules.now.ns + c->deadline.term_ns) / ST_NS_PER_MS;
    if (wall_ms <= from_ms || end_ms == 0 || c->deadline.clock == 0)
        return 0;
    return MIN(wall_ms - from_ms, end_ms - 1) * ST_NS_PER_MS;
}

static enum st_code apply_command(struct st_ledger *s, const struct due_subject *before,
                                  const struct st_command *c, struct st_ledger_result *result)
{
    uint64_t early_ns = gives_job_term(s, before, c) ? head_start_ns(s, c) : 0;
    s->rules.now.ns -= early_ns;
    enum st_code code = st_rules_apply(&s->rules, c, result);
    s->rules.now.ns += early_ns;
    return code;
}

enum st_code st_due_apply(struct st_ledger *s, const struct st_command *c,
                          struct st_ledger_result *result)
{
    enum st_lease_kind lease = st_command_lease(c);
    struct due_subject before = {.kind = (char)(lease == ST_LEASE_NONE ? 'o' : '0' + lease),
                                 .name = c->key,
                                 .reservation = lease == ST_LEASE_PATH ? c->token : 0};
    struct due_subject now = before;
    enum st_code code = subject_read(s, &before);
    if (code == ST_OK)
        code = apply_command(s, &before, c, result);
    if (code != ST_OK)
        return code;
    /* A new reservation has its token only now. */
    if (lease == ST_LEASE_PATH && result->verdict == ST_VERDICT_DONE)
        now.reservation = result->token;
    code = subject_read(s, &now);
    for (size_t i = 0; i < ST_CLOCKS_MAX; i++) {
        if (code == ST_OK && lacks(&now, &before.rows.on[i]))
            code = row_mark(s, &before, &before.rows.on[i], false);
        if (code == ST_OK && lacks(&before, &now.rows.on[i]))
            code = row_mark(s, &now, &now.rows.on[i], true);
    }
    /* The subject may have lost the deadline in another way: it was pruned, or a forced move put it
     * in doubt. Delete the row, so that no later scan finds it. A skipped acquire never had one. */
    if (code == ST_OK && result->verdict != ST_VERDICT_SKIPPED && lacks(&now, &c->deadline))
        code = row_mark(s, &now, &c->deadline, false);
    return code;
}

/* --- finding expiries ------------------------------------------------------------------------- */

struct look {
    struct st_buf *names; /* keys of rows, each with its length before it */
    uint64_t clock, now;
    bool own; /* the scan is for this clock, not for the others */
    size_t count;
};

static enum st_code visit_row(void *arg, struct st_str key, struct st_str value)
{
    struct look *l = arg;
    (void)value;
    if (key.n <= ROW_KEY_FIXED)
        return ST_DAMAGED;
    struct st_deadline d = row_deadline(key);
    if (l->count == LOOK_MAX || (l->own ? d.ns > l->now : d.clock == l->clock))
        return ST_SCAN_STOP;
    l->count++;
    st_row_add_bytes(l->names, key);
    return l->names->failed ? ST_NO_MEMORY : ST_OK;
}

/* Scans the rows of this clock, of the clocks that sort before it, and of those after it. */
static enum st_code look(const struct st_kv *kv, struct look *l)
{
    char bytes[9] = {'X'};
    struct st_str clock = {bytes, sizeof bytes};
    st_put_u64(bytes + 1, l->clock);
    enum st_code code = kv->scan(kv->ctx, clock, ST_STR(""), visit_row, l);
    l->own = false;
    l->count = 0;
    if (code == ST_OK)
        code = kv->scan(kv->ctx, ST_STR("X"), ST_STR(""), visit_row, l);
    if (code != ST_OK || l->clock == UINT64_MAX)
        return code;
    st_put_u64(bytes + 1, l->clock + 1);
    return kv->scan(kv->ctx, ST_STR("X"), clock, visit_row, l);
}

/* The deadline that a command names. Other machines do not know what this one has learnt. */
static struct st_deadline name_of(const struct st_term *term, uint64_t clock)
{
    struct st_deadline d = st_deadline_on(term, clock);
    d = d.clock != 0 ? d : term->on[0];
    d.term_ns = st_term_length(term);
    return d;
}

/* Makes the command that the row of a deadline calls for. False if none is needed. */
static bool command_for(struct st_ledger *s, const struct look *l, const struct due_subject *of,
                        struct st_deadline d, struct st_command *out)
{
    bool operation = of->kind == 'o', counts = !lacks(of, &d);
    *out = (struct st_command){.key = of->name, .token = of->token, .deadline = d};
    if (!operation)
        out->lease = lease_kind(of);
    if (d.clock != l->clock && counts) {
        /* Grant the newest term once on this clock. */
        out->kind = operation ? ST_CMD_REARM : ST_CMD_LEASE_REARM;
        out->deadline = st_ledger_deadline(s, st_term_length(&of->term));
        return st_deadline_on(&of->term, l->clock).clock == 0;
    }
    if (counts && st_ledger_term(s, &of->term).state == ST_TERM_AHEAD)
        return false;
    /* While its executor lives, an operation does not lapse (engine/strong/rules/rules.h). */
    if (operation && counts && of->run != 0 &&
        st_ledger_run_state(s, of->machine, of->run, of->token) != ST_RUN_ENDED)
        return false;
    if (counts)
        out->deadline = name_of(&of->term, d.clock);
    if (counts && of->proposed)
        out->kind = ST_CMD_EXPIRE;
    else
        out->kind = operation ? ST_CMD_LAPSE : ST_CMD_LEASE_LAPSE;
    /* If the subject has no token any more, the command is refused, but still deletes the row. */
    if (out->kind != ST_CMD_EXPIRE && out->token == 0)
        out->token = 1;
    return true;
}

enum st_code st_due_collect(struct st_ledger *s, struct st_command *out, size_t max, size_t *count)
{
    struct st_deadline now = st_ledger_deadline(s, 0);
    struct look l = {.names = &s->names, .clock = now.clock, .now = now.ns, .own = true};
    *count = 0;
    st_buf_reset(&s->names);
    enum st_code code = look(s->order->kv, &l);
    struct st_str rest = st_buf_str(&s->names), key;
    while (code == ST_OK && *count < max && *count < EXPIRIES_MAX &&
           st_row_take_bytes(&rest, &key)) {
        struct due_subject of = {.kind = key.p[17],
                                 .reservation = st_get_u64(key.p + 18),
                                 .name = {key.p + ROW_KEY_FIXED, key.n - ROW_KEY_FIXED}};
        code = subject_read(s, &of);
        if (code == ST_OK && command_for(s, &l, &of, row_deadline(key), &out[*count]))
            ++*count;
    }
    return code;
}

/* --- for callers ------------------------------------------------------------------------------ */

struct st_deadline st_ledger_deadline(struct st_ledger *s, uint64_t term_ns)
{
    struct st_deadline d = {.term_ns = term_ns};
    s->order->engine->clock(s->order, &d.clock, &d.ns);
    /* Clones of a virtual machine may give different clocks one name. */
    if (st_ledger_is_shared(s)) {
        uint64_t name[] = {d.clock, st_machine_clock_name(s)};
        d.clock = st_checksum(name, sizeof name) | 1;
    }
    d.ns += term_ns;
    return d;
}

/* When the term ends on a clock. A rearm may have been written before a renewal, and ordered after
 * it, so it lasts for the longest term. In a cluster it may also have been under way for long: it
 * gets a second term, while the clock that learnt of it ends the lease on time. */
static struct st_deadline end_on(const struct st_term *term, uint64_t clock)
{
    struct st_deadline learnt = term->on[ST_LEARNT], end = st_deadline_on(term, clock);
    if (learnt.clock == clock)
        return learnt;
    for (size_t i = 0; i + 1 < ST_CLOCKS_MAX && term->on[i + 1].clock != 0; i++)
        if (term->on[i].clock == clock)
            end.ns += st_term_length(term) * (learnt.clock != 0 ? 2 : 1) - end.term_ns;
    return end;
}

struct st_term_now st_ledger_term(struct st_ledger *s, const struct st_term *term)
{
    struct st_deadline now = st_ledger_deadline(s, 0), d = name_of(term, now.clock);
    struct st_deadline end = end_on(term, now.clock);
    if (d.clock == 0)
        return (struct st_term_now){d, ST_TERM_NONE, 0};
    if (end.clock != now.clock)
        return (struct st_term_now){d, ST_TERM_OTHER_CLOCK, d.term_ns / ST_NS_PER_MS};
    /* Another machine may have renewed its lease since this one last heard of it. */
    bool is_foreign = term->on[0].clock != now.clock;
    if (now.ns >= end.ns && is_foreign && st_ledger_heard_ns(s) < end.ns)
        return (struct st_term_now){d, ST_TERM_AHEAD, 0};
    if (now.ns >= end.ns)
        return (struct st_term_now){d, ST_TERM_PASSED, 0};
    return (struct st_term_now){d, ST_TERM_AHEAD, (end.ns - now.ns) / ST_NS_PER_MS};
}

static bool run_has_ended(struct st_ledger *s, const struct st_lease *lease)
{
    return lease->run != 0 &&
           st_ledger_run_state(s, lease->machine, lease->run, lease->token) == ST_RUN_ENDED;
}

bool st_ledger_lease_holds(struct st_ledger *s, const struct st_lease *lease)
{
    return lease->held && st_ledger_term(s, &lease->term).state != ST_TERM_PASSED &&
           !run_has_ended(s, lease);
}

bool st_ledger_expire(struct st_ledger *s, const struct st_lease *lease, struct st_command *out)
{
    struct st_term_now term = st_ledger_term(s, &lease->term);
    *out = (struct st_command){.kind = ST_CMD_LEASE_LAPSE,
                               .lease = lease->kind,
                               .key = lease->name,
                               .token = lease->token};
    if (!lease->held)
        return false;
    if (run_has_ended(s, lease)) {
        st_ledger_run_clear(s, lease->run);
        return true;
    }
    out->deadline = term.deadline; /* a renewal in the meantime makes the command stale */
    if (term.state != ST_TERM_OTHER_CLOCK)
        return term.state == ST_TERM_PASSED;
    out->kind = ST_CMD_LEASE_REARM;
    out->deadline = st_ledger_deadline(s, term.deadline.term_ns);
    return true;
}
