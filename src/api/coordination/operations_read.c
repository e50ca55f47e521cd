/* operations_read.c - reading once-only operations, and judging whether their executors live. */
#include "api/coordination/operations.h"
#include "api/internal/once_keys.h"
#include "engine/strong/ledger/ledger_notes.h"

const char *strata_op_state_name(int state)
{
    return st_operation_state_name((enum st_operation_state)state);
}

static bool has_executor(const struct st_operation *o)
{
    return o->state == ST_OPERATION_GRANTED || o->state == ST_OPERATION_EXECUTING;
}

enum st_run_state st_operation_run(strata *s, const struct st_operation *o)
{
    return o->run != 0 && (has_executor(o) || o->state == ST_OPERATION_IN_DOUBT)
               ? st_ledger_run_state(s->ledger, o->machine, o->run, o->token)
               : ST_RUN_ENDED;
}

/* Whether an executor counts as at work: its run file is held, or its machine is present and has not
 * said otherwise; without a run, its term lasts. */
static bool operation_alive(strata *s, const struct st_operation *o)
{
    enum st_run_state run = st_operation_run(s, o);
    if (o->run != 0)
        return run == ST_RUN_ALIVE || run == ST_RUN_ELSEWHERE;
    struct st_term_now term = st_ledger_term(s->ledger, &o->term);
    return has_executor(o) && (term.state == ST_TERM_AHEAD || term.state == ST_TERM_OTHER_CLOCK);
}

bool st_operation_for_caller(strata *s, const struct st_operation *from, bool alive,
                             strata_operation *out)
{
    *out = (strata_operation){
        .key = st_arena_text(&s->arena, from->key),
        .state = (int)from->state,
        .op_class = (int)from->class,
        .token = from->token,
        .attempts = from->attempts,
        .runs = from->runs,
        .holder = st_arena_text(&s->arena, from->holder),
        .needs_approval = from->needs_approval,
        .approved = from->approved,
        .alive = alive,
        .proposed_ms = from->proposed_ms,
        .started_ms = from->started_ms,
        .ended_ms = from->ended_ms,
        .result = st_arena_text(&s->arena, from->result),
        .result_size = from->result.n,
        .evidence = st_arena_text(&s->arena, from->evidence),
        .person = st_arena_text(&s->arena, from->person),
    };
    /* The operation is in doubt, although no process has recorded that yet. */
    if (from->state == ST_OPERATION_EXECUTING && !out->alive)
        out->state = STRATA_OP_IN_DOUBT;
    return out->result != NULL && out->key != NULL && out->holder != NULL &&
           out->evidence != NULL && out->person != NULL;
}

static int look_once(strata *s, const char *key, strata_operation *out, struct st_operation *known)
{
    memset(known, 0, sizeof *known);
    memset(out, 0, sizeof *out);
    int code = st_lib_ledger_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_operation_read(st_ledger_rules(s->ledger), st_str_of(key), known);
    if (got == ST_OK)
        got = st_job_restore_run(s->ledger, known);
    if (got == ST_OK && !st_operation_for_caller(s, known, operation_alive(s, known), out))
        got = ST_NO_MEMORY;
    return st_lib_ledger_end(s, got == ST_NOT_FOUND ? ST_OK : got);
}

/* An executor may report and end between our read of the ledger and our look at it. So it has died
 * only if a later read still lacks its report. */
int st_operation_look(strata *s, const char *key, strata_operation *out, struct st_operation *known)
{
    for (uint64_t gone = 0;; gone = known->token) {
        int code = look_once(s, key, out, known);
        if (code != STRATA_OK || known->state != ST_OPERATION_EXECUTING || out->alive ||
            known->token == gone)
            return code;
    }
}

int st_operation_submit_over(strata *s, const struct st_operation *known, struct st_command c)
{
    struct st_ledger_result result;
    enum st_run_state run = st_operation_run(s, known);
    if (run == ST_RUN_ENDED || run == ST_RUN_ALIVE || !st_ledger_is_shared(s->ledger))
        return st_lib_submit(s, &c, 1, &result);
    c.agent = st_str_of(s->agent);
    c.incarnation = s->incarnation;
    return st_lib_ledger_code(s, st_ledger_submit_if_gone(s->ledger, known->machine, &c, &result));
}

int st_operation_update(strata *s, const char *key, strata_operation *out,
                        struct st_operation *known, bool *lapsed)
{
    int code = st_operation_look(s, key, out, known);
    *lapsed = code == STRATA_OK && has_executor(known) && !out->alive;
    if (!*lapsed)
        return code;
    struct st_command c = {.kind = ST_CMD_LAPSE, .key = st_str_of(key), .token = known->token};
    if (known->run == 0) /* a renewal that comes first makes the lapse stale */
        c.deadline = st_ledger_term(s->ledger, &known->term).deadline;
    code = st_operation_submit_over(s, known, c);
    if (code != STRATA_OK)
        return code;
    st_ledger_run_clear(s->ledger, known->run);
    return st_operation_look(s, key, out, known);
}

int st_operation_unknown(strata *s, const char *key)
{
    enum st_operation_state state;
    uint64_t ended_ms;
    int code = st_lib_ledger_begin(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_end(
            s, st_pruned_read(st_ledger_rules(s->ledger), st_str_of(key), &state, &ended_ms));
    if (code == STRATA_OK)
        return st_lib_fail(
            s, ST_NOT_FOUND,
            "%s was known before (%s); its result was pruned (deleted because it was old)", key,
            st_operation_state_name(state));
    if (code == STRATA_NOT_FOUND)
        code = st_ledger_traits(s->ledger).is_slow ? STRATA_OK : st_lib_reaches(s);
    return code == STRATA_OK
               ? st_lib_fail(
                     s, ST_NOT_FOUND,
                     "no operation has the key %s; `strata op list` lists the idempotency keys",
                     key)
               : code;
}

int strata_op_get(strata *s, const char *key, strata_operation *out)
{
    ST_ENTER(s);
    struct st_operation known;
    int code = st_lib_ledger_open_for(s, "key", key);
    if (code == STRATA_OK)
        code = st_operation_look(s, key, out, &known);
    return code == STRATA_OK && known.state == ST_OPERATION_NONE ? st_operation_unknown(s, key)
                                                                 : code;
}

bool st_operation_is_elsewhere(strata *s, const char *key)
{
    struct st_operation o;
    if (!strata_ledger_is_shared(s))
        return false;
    if (st_ledger_peek(s->ledger) != ST_OK)
        return true;

    bool is_own = st_operation_read(st_ledger_rules(s->ledger), st_str_of(key), &o) == ST_OK &&
                  st_ledger_is_own(s->ledger, o.machine);
    st_ledger_end(s->ledger);
    return !is_own;
}

bool st_operation_is_taken(strata *s, const char *key)
{
    if (st_lib_ledger_open(s) != STRATA_OK || st_ledger_peek(s->ledger) != ST_OK)
        return false;

    struct st_operation o;
    struct st_rules *rules = st_ledger_rules(s->ledger);
    bool is_taken = st_operation_read(rules, st_str_of(key), &o) == ST_OK
                        ? o.state != ST_OPERATION_PROPOSED || o.needs_approval
                        : st_pruned_read(rules, st_str_of(key), &o.state, &o.ended_ms) == ST_OK;
    st_ledger_end(s->ledger);
    return is_taken;
}

struct operation_listing {
    strata *s;
    int state;
    size_t limit, count;
    int (*visit)(void *arg, const strata_operation *o);
    void *arg;
    int result;
    /* Tokens whose executors had ended before the read; see st_operation_look(). */
    struct st_buf gone;
};

static enum st_code note_gone(void *arg, const struct st_operation *o)
{
    struct operation_listing *l = arg;
    if (!operation_alive(l->s, o))
        st_buf_add(&l->gone, (const char *)&o->token, sizeof o->token);
    return l->gone.failed ? ST_NO_MEMORY : ST_OK;
}

static int find_gone(struct operation_listing *l, const char *after)
{
    int code = st_lib_ledger_read(l->s);
    if (code != STRATA_OK)
        return code;
    struct st_rules *ledger = st_ledger_rules(l->s->ledger);
    return st_lib_ledger_end(
        l->s, st_operation_each(ledger, ST_OPERATION_EXECUTING, st_str_of(after), note_gone, l));
}

static bool listed_alive(const struct operation_listing *l, const struct st_operation *o)
{
    bool may_be_gone = o->state != ST_OPERATION_EXECUTING;
    for (size_t at = 0; !may_be_gone && at < l->gone.n; at += sizeof o->token)
        may_be_gone = memcmp(l->gone.p + at, &o->token, sizeof o->token) == 0;
    return !may_be_gone || operation_alive(l->s, o);
}

static enum st_code visit_operation(void *arg, const struct st_operation *row)
{
    struct operation_listing *l = arg;
    if (st_is_text_key(row->key))
        return ST_OK;

    struct st_operation o = *row;
    bool is_scan = l->state == STRATA_OP_UNKNOWN;
    enum st_code code = is_scan ? ST_OK : st_job_restore_run(l->s->ledger, &o);
    if (code != ST_OK)
        return code;

    strata_operation out;
    st_arena_reset(&l->s->arena);
    if (!st_operation_for_caller(l->s, &o, listed_alive(l, &o), &out))
        return ST_NO_MEMORY;
    if (l->state != STRATA_OP_UNKNOWN && out.state != l->state)
        return ST_OK;
    l->result = l->visit(l->arg, &out);
    l->count++;
    bool enough = l->limit != 0 && l->count >= l->limit;
    return l->result != 0 || enough ? ST_SCAN_STOP : ST_OK;
}

int strata_op_each(strata *s, int state, const char *after, size_t limit,
                   int (*visit)(void *arg, const strata_operation *o), void *arg)
{
    ST_ENTER(s);
    struct operation_listing l = {s, state, limit, 0, visit, arg, 0, {0}};
    st_buf_init(&l.gone, st_alloc_libc());
    int code = find_gone(&l, after);
    if (code == STRATA_OK)
        code = st_lib_ledger_begin(s);
    if (code != STRATA_OK) {
        st_buf_release(&l.gone);
        return code;
    }
    struct st_rules *ledger = st_ledger_rules(s->ledger);
    enum st_code got = st_operation_each(ledger, (enum st_operation_state)state, st_str_of(after),
                                         visit_operation, &l);
    /* An operation whose executor is dead is also in doubt, although that is not yet recorded. */
    if (got == ST_OK && state == STRATA_OP_IN_DOUBT && l.result == 0 &&
        (limit == 0 || l.count < limit))
        got = st_operation_each(ledger, ST_OPERATION_EXECUTING, st_str_of(after), visit_operation,
                                &l);
    code = st_lib_ledger_end(s, got);
    st_buf_release(&l.gone);
    return code == STRATA_OK && l.result < 0 ? l.result : code;
}
