/*
 * deadlines.c - deadlines. There is no daemon, so a process that submits a command first records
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
 */
#include "ledger/ledger_internal.h"

#include <string.h>

/* Rows that one scan reads. */
#define LOOK_MAX 64

/* Expiries in one entry. Usually few are due, and one caller should not wait for those of a whole
 * fleet. */
#define EXPIRIES_MAX 16

/* 'X' clock ns kind token */
#define ROW_KEY_FIXED (1 + 8 + 8 + 1 + 8)

/* --- rows ------------------------------------------------------------------------------------- */

/* Puts or deletes the row of a deadline. */
static enum st_code row_mark(struct st_ledger *s, const struct st_due_subject *of,
                             const struct st_deadline *d, bool present)
{
    st_buf_reset(&s->key);
    st_buf_add_char(&s->key, 'X');
    st_row_add_u64(&s->key, d->clock);
    st_row_add_u64(&s->key, d->ns);
    st_buf_add_char(&s->key, of->kind);
    st_row_add_u64(&s->key, of->token);
    st_buf_add_str(&s->key, of->name);
    return st_kv_mark(s->order->kv, &s->key, present);
}

static bool row_parse(struct st_str key, struct st_due_subject *of, struct st_deadline *d)
{
    if (key.n <= ROW_KEY_FIXED || key.p[0] != 'X')
        return false;
    *d = (struct st_deadline){.clock = st_get_u64(key.p + 1), .ns = st_get_u64(key.p + 9)};
    *of = (struct st_due_subject){.kind = key.p[17],
                                  .name = {key.p + ROW_KEY_FIXED, key.n - ROW_KEY_FIXED},
                                  .token = st_get_u64(key.p + 18)};
    return true;
}

/* --- the deadlines of an operation or a lease ------------------------------------------------- */

static enum st_lease_kind lease_kind(const struct st_due_subject *of)
{
    return (enum st_lease_kind)(of->kind - '0');
}

static void deadline_add(struct st_due_subject *of, const struct st_deadline *newest,
                         const struct st_deadline *earlier)
{
    of->count = 0;
    if (newest->clock != 0)
        of->deadlines[of->count++] = *newest;
    for (size_t i = 0; i < ST_EARLIER_MAX && earlier[i].clock != 0; i++)
        of->deadlines[of->count++] = earlier[i];
}

/* The current state of a subject. */
struct standing {
    enum st_operation_state state;
    uint64_t token, run;
};

/* Fills of->deadlines and *as. */
static enum st_code subject_read(struct st_ledger *s, struct st_due_subject *of,
                                 struct standing *as)
{
    struct st_operation op;
    struct st_lease lease;
    enum st_code code;
    of->count = 0;
    *as = (struct standing){.token = of->token};
    if (of->kind == 'o') {
        code = st_operation_read(&s->rules, of->name, &op);
        if (code != ST_OK)
            return code == ST_NOT_FOUND ? ST_OK : code;
        deadline_add(of, &op.deadline, op.earlier);
        *as = (struct standing){op.state, op.token, op.run};
        return ST_OK;
    }
    code = of->kind == '0' + ST_LEASE_PATH
               ? st_reservation_read(&s->rules, of->name, of->token, &lease)
               : st_lease_read(&s->rules, lease_kind(of), of->name, &lease);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    if (lease.held)
        deadline_add(of, &lease.deadline, lease.earlier);
    as->token = lease.token;
    as->run = lease.run;
    return ST_OK;
}

/* Finds the subject of a command, if the command may change a deadline. */
static void subject_of(const struct st_command *c, struct st_due_subject *out)
{
    *out = (struct st_due_subject){.name = c->key};
    switch (c->kind) {
    case ST_CMD_RESERVE:
    case ST_CMD_UNRESERVE:
        out->kind = '0' + ST_LEASE_PATH;
        out->token = c->token;
        break;
    case ST_CMD_LEASE_ACQUIRE:
    case ST_CMD_LEASE_RENEW:
    case ST_CMD_LEASE_RELEASE:
    case ST_CMD_LEASE_LAPSE:
    case ST_CMD_LEASE_REARM:
        out->kind = (char)('0' + c->lease);
        out->token = c->lease == ST_LEASE_PATH ? c->token : 0;
        break;
    case ST_CMD_CLAIM_CHECKPOINT:
    case ST_CMD_CLAIM_FINISH:
    case ST_CMD_CLAIM_REOPEN:
        out->kind = '0' + ST_LEASE_CLAIM;
        break;
    case ST_CMD_CLAIM_COPIED:
    case ST_CMD_START: /* these leave deadlines as they are */
    case ST_CMD_APPROVE:
    case ST_CMD_CLEAR:
    case ST_CMD_SEAL:
    case ST_CMD_GENERATION:
    case ST_CMD_PRUNE:
        break;
    default:
        out->kind = 'o';
    }
}

/* --- while applying --------------------------------------------------------------------------- */

enum st_code st_due_before(struct st_ledger *s, const struct st_command *c,
                           struct st_due_subject *out)
{
    struct standing as;
    subject_of(c, out);
    return out->kind != 0 && out->name.n > 0 ? subject_read(s, out, &as) : ST_OK;
}

static bool has(const struct st_due_subject *of, const struct st_deadline *d)
{
    for (size_t i = 0; i < of->count; i++)
        if (of->deadlines[i].clock == d->clock && of->deadlines[i].ns == d->ns)
            return true;
    return false;
}

enum st_code st_due_after(struct st_ledger *s, const struct st_command *c,
                          const struct st_ledger_result *result, struct st_due_subject *before)
{
    struct standing as;
    if (before->kind == 0 || before->name.n == 0)
        return ST_OK;
    struct st_due_subject now = *before;
    /* A new reservation has its token only now. */
    if (now.kind == '0' + ST_LEASE_PATH && now.token == 0)
        now.token = result->verdict == ST_VERDICT_DONE ? result->token : 0;
    enum st_code code = subject_read(s, &now, &as);
    for (size_t i = 0; i < before->count && code == ST_OK; i++)
        if (!has(&now, &before->deadlines[i]))
            code = row_mark(s, before, &before->deadlines[i], false);
    for (size_t i = 0; i < now.count && code == ST_OK; i++)
        if (!has(before, &now.deadlines[i]))
            code = row_mark(s, &now, &now.deadlines[i], true);
    /* The subject may have lost the deadline in another way: it was pruned, or a forced move put it
     * in doubt. Delete the row, so that no later scan finds it. */
    if (code == ST_OK && c->deadline.clock != 0 && !has(&now, &c->deadline))
        code = row_mark(s, &now, &c->deadline, false);
    return code;
}

/* --- finding expiries ------------------------------------------------------------------------- */

struct look {
    struct st_buf *names; /* keys of rows, each with its length before it */
    uint64_t clock, now;
    size_t count, seen;
};

static enum st_code note(struct look *l, struct st_str key)
{
    st_row_add_bytes(l->names, key);
    l->count++;
    return l->names->failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code visit_own(void *arg, struct st_str key, struct st_str value)
{
    struct look *l = arg;
    struct st_due_subject of;
    struct st_deadline d;
    (void)value;
    if (!row_parse(key, &of, &d))
        return ST_DAMAGED;
    if (d.ns > l->now || l->count == LOOK_MAX)
        return ST_SCAN_STOP;
    return note(l, key);
}

static enum st_code visit_other(void *arg, struct st_str key, struct st_str value)
{
    struct look *l = arg;
    struct st_due_subject of;
    struct st_deadline d;
    (void)value;
    if (!row_parse(key, &of, &d))
        return ST_DAMAGED;
    if (d.clock == l->clock || l->seen == LOOK_MAX)
        return ST_SCAN_STOP;
    l->seen++;
    return note(l, key);
}

static enum st_code look_own(struct st_ledger *s, struct look *l)
{
    const struct st_kv *kv = s->order->kv;
    char prefix[9] = {'X'};
    st_put_u64(prefix + 1, l->clock);
    return kv->scan(kv->ctx, (struct st_str){prefix, sizeof prefix}, (struct st_str){NULL, 0},
                    visit_own, l);
}

/* Scans the rows of clocks that sort before this one, then those that sort after it. */
static enum st_code look_other(struct st_ledger *s, struct look *l)
{
    const struct st_kv *kv = s->order->kv;
    char behind[9 + 1] = {'X'};
    enum st_code code = kv->scan(kv->ctx, ST_STR("X"), (struct st_str){NULL, 0}, visit_other, l);
    if (code != ST_OK || l->seen == LOOK_MAX || l->clock == UINT64_MAX)
        return code;
    st_put_u64(behind + 1, l->clock + 1);
    return kv->scan(kv->ctx, ST_STR("X"), (struct st_str){behind, 9}, visit_other, l);
}

/* Makes the command that a row calls for. *wanted is false if none is needed. */
static enum st_code command_for(struct st_ledger *s, struct look *l, struct st_str key,
                                struct st_command *out, bool *wanted)
{
    struct st_due_subject of;
    struct st_deadline d;
    struct standing as;
    *wanted = true;
    if (!row_parse(key, &of, &d))
        return ST_DAMAGED;
    enum st_code code = subject_read(s, &of, &as);
    if (code != ST_OK)
        return code;
    bool operation = of.kind == 'o', counts = has(&of, &d);
    *out = (struct st_command){.key = of.name, .token = as.token, .deadline = d};
    if (!operation)
        out->lease = lease_kind(&of);
#ifdef ST_DEFECT_OTHER_CLOCK_COMPARED
    if (d.clock != l->clock && counts)
        d.clock = l->clock;
#endif
    if (d.clock != l->clock && counts) {
        /* Grant the newest term once on this clock. */
        struct st_deadline here = st_deadline_on(&of.deadlines[0], of.deadlines + 1, l->clock);
        *wanted = here.clock == 0;
        out->kind = operation ? ST_CMD_REARM : ST_CMD_LEASE_REARM;
        out->deadline = (struct st_deadline){l->clock, l->now + of.deadlines[0].term_ns,
                                             of.deadlines[0].term_ns};
        return ST_OK;
    }
    /* While its executor lives, an operation does not lapse (core/ledger/rules.h). */
    if (operation && counts && as.run != 0 && st_ledger_run_alive(s, as.run)) {
        *wanted = false;
        return ST_OK;
    }
    if (operation && counts && as.state == ST_OPERATION_PROPOSED)
        out->kind = ST_CMD_EXPIRE;
    else
        out->kind = operation ? ST_CMD_LAPSE : ST_CMD_LEASE_LAPSE;
    /* If the subject has no token any more, the command is refused, but still deletes the row. */
    if (out->kind != ST_CMD_EXPIRE && out->token == 0)
        out->token = 1;
    return ST_OK;
}

static enum st_code commands_for(struct st_ledger *s, struct look *l, struct st_command *out,
                                 size_t max, size_t *count)
{
    struct st_str rest = st_buf_str(l->names), key;
    enum st_code code = ST_OK;
    while (code == ST_OK && *count < max && st_row_take_bytes(&rest, &key)) {
        bool wanted;
        code = command_for(s, l, key, &out[*count], &wanted);
        if (code == ST_OK && wanted)
            ++*count;
    }
    return code;
}

enum st_code st_due_collect(struct st_ledger *s, struct st_command *out, size_t max, size_t *count)
{
    struct st_order *o = s->order;
    struct look l = {.names = &s->names};
    *count = 0;
    max = max < EXPIRIES_MAX ? max : EXPIRIES_MAX;
#ifdef ST_DEFECT_NO_EXPIRY
    return ST_OK;
#endif
    o->engine->clock(o, &l.clock, &l.now);
    if (max == 0)
        return ST_OK;
    enum st_code code = st_ledger_begin(s);
    if (code != ST_OK)
        return code;
    st_buf_reset(&s->names);
    code = look_own(s, &l);
    if (code == ST_OK)
        code = look_other(s, &l);
    if (code == ST_OK)
        code = commands_for(s, &l, out, max, count);
    st_ledger_end(s);
    if (code != ST_OK)
        return st_fail(&s->fault, code, "the deadlines of the ledger cannot be read");
    return ST_OK;
}

/* --- for callers ------------------------------------------------------------------------------ */

struct st_deadline st_ledger_deadline(struct st_ledger *s, uint64_t term_ns)
{
    struct st_deadline d = {.term_ns = term_ns};
    s->order->engine->clock(s->order, &d.clock, &d.ns);
    d.ns += term_ns;
    return d;
}

enum st_deadline_state st_ledger_deadline_state(struct st_ledger *s, const struct st_deadline *d)
{
    uint64_t clock, now;
    s->order->engine->clock(s->order, &clock, &now);
    if (d->clock == 0)
        return ST_DEADLINE_NONE;
    if (d->clock != clock)
        return ST_DEADLINE_OTHER_CLOCK;
    return now >= d->ns ? ST_DEADLINE_PASSED : ST_DEADLINE_AHEAD;
}

struct st_deadline st_ledger_deadline_here(struct st_ledger *s, const struct st_deadline *newest,
                                           const struct st_deadline *earlier)
{
    uint64_t clock, now;
    s->order->engine->clock(s->order, &clock, &now);
    struct st_deadline d = st_deadline_on(newest, earlier, clock);
    return d.clock != 0 ? d : *newest;
}

bool st_ledger_lease_holds(struct st_ledger *s, const struct st_lease *lease)
{
    struct st_deadline d = st_ledger_deadline_here(s, &lease->deadline, lease->earlier);
    return lease->held && st_ledger_deadline_state(s, &d) != ST_DEADLINE_PASSED &&
           (lease->run == 0 || st_ledger_run_alive(s, lease->run));
}

bool st_ledger_expire(struct st_ledger *s, const struct st_lease *lease, struct st_command *out)
{
    struct st_deadline d = st_ledger_deadline_here(s, &lease->deadline, lease->earlier);
    *out = (struct st_command){.kind = ST_CMD_LEASE_LAPSE,
                               .lease = lease->kind,
                               .key = lease->name,
                               .token = lease->token};
    if (!lease->held)
        return false;
    if (lease->run != 0 && !st_ledger_run_alive(s, lease->run)) {
        st_ledger_run_clear(s, lease->run);
        return true;
    }
    out->deadline = d; /* a renewal in the meantime makes the command stale */
    if (st_ledger_deadline_state(s, &d) != ST_DEADLINE_OTHER_CLOCK)
        return st_ledger_deadline_state(s, &d) == ST_DEADLINE_PASSED;
    out->kind = ST_CMD_LEASE_REARM;
    out->deadline = st_ledger_deadline(s, d.term_ns);
    return true;
}
