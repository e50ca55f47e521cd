/*
 * operations_decide.c - decisions about once-only operations, by a person or by the check of a
 * queryable operation; retries; and pruning results.
 */
#include "api/coordination/operations.h"

#include "api/internal/job_evidence.h"
#include "engine/core/ephemeral.h"

#include <stdio.h>

/* --- persons ---------------------------------------------------------------------------------- */

static int person_refused(strata *s, const struct st_command *c, const char *what,
                          const struct st_ledger_result *r)
{
    if (r->verdict == ST_VERDICT_PRUNED)
        return st_lib_fail(s, ST_CONFLICT,
                           "%s cannot be %s: its result was pruned (deleted because it was old)",
                           c->key.p, what);
    st_lib_fail(s, ST_CONFLICT, "%s cannot be %s: it is %s", c->key.p, what,
                st_operation_state_name(r->state));

    if (c->kind == ST_CMD_SETTLE) {
        st_lib_hint(s, "only an operation in doubt can be settled; to rerun one that has ended, "
                       "use strata op again");
        return st_lib_recommend(s, "op again");
    }
    if (c->kind == ST_CMD_AGAIN) {
        st_lib_hint(s, "only an operation that has ended can run again; if it is in doubt, settle "
                       "it first (strata op settle)");
        return st_lib_recommend(s, "op settle");
    }
    return st_lib_hint(s, "only an operation that waits for approval can be approved or rejected");
}

static int check_decision(strata *s, const struct st_command *c)
{
    int code = st_lib_name(s, "key", c->key.p);
    if (code == STRATA_OK)
        code = st_lib_text_check(s, "operator's name", c->person.p, true);
    if (code == STRATA_OK)
        code = st_lib_text_check(s, "reason or evidence", c->evidence.p, c->kind != ST_CMD_APPROVE);
    return code;
}

static int by_person(strata *s, struct st_command *c, const char *what)
{
    struct st_ledger_result result;
    int code = check_decision(s, c);
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_submit(s, c, 1, &result);
    if (code != STRATA_OK || result.verdict == ST_VERDICT_DONE)
        return code;
    if (result.state == ST_OPERATION_NONE && result.verdict != ST_VERDICT_PRUNED)
        return st_operation_unknown(s, c->key.p);
    return person_refused(s, c, what, &result);
}

static const char *machine_name(strata *s, const struct st_operation *o)
{
    return st_lib_replica_name(s, st_ledger_machine_of(s->ledger, o->machine));
}

static int may_run_there(strata *s, const struct st_operation *o, bool lost)
{
    st_lib_fail(s, ST_UNAVAILABLE, "%s may still run on the machine %s%s", o->key.p,
                machine_name(s, o), lost ? ", which does not answer" : "");
    if (!lost)
        return st_lib_hint(s, "end its processes there first, then settle");

    st_lib_hint_format(s,
                       "wait until that machine is back; if it is off, an operator can say so with "
                       "`strata op machine-off %s`, and then settle the operation",
                       st_lib_shell_word(s, o->key.p));
    return st_lib_recommend(s, "op machine-off");
}

static bool is_open_in_other_job(strata *s, const struct st_operation *o)
{
    bool is_open = o->state == ST_OPERATION_GRANTED || o->state == ST_OPERATION_EXECUTING ||
                   o->state == ST_OPERATION_IN_DOUBT;
    bool is_this_job =
        st_machine_is_ephemeral(o->machine) && st_ledger_is_own(s->ledger, o->machine);
    return is_open && !is_this_job && st_operation_job(s, o->key.p).name[0] != '\0';
}

bool st_operation_awaits_job(strata *s, const char *key)
{
    strata_operation o;
    struct st_operation known;
    return st_operation_look(s, key, &o, &known) == STRATA_OK && is_open_in_other_job(s, &known) &&
           (o.alive || known.run != 0);
}

static int may_run_in_job(strata *s, const char *key)
{
    st_lib_fail(s, ST_UNAVAILABLE, "%s may still run in the CI job %s", key,
                st_operation_job(s, key).name);
    st_lib_hint_format(
        s,
        "if the job is gone, an operator can say so with `strata op machine-off %s`, and then "
        "settle the operation; a later push of the job cancels that statement",
        st_lib_shell_word(s, key));
    return st_lib_recommend(s, "op machine-off");
}

/* Reads the operation to settle. If its executor is dead, records the lapse. */
static int settle_read(strata *s, const char *key, size_t result_size, strata_operation *o,
                       struct st_operation *known)
{
    bool lapsed;
    int code = st_lib_name(s, "key", key);
    if (code == STRATA_OK && result_size > ST_RESULT_SIZE_MAX)
        code = st_lib_fail(s, ST_LIMIT, "the result is %zu bytes long; the limit is %d",
                           result_size, ST_RESULT_SIZE_MAX);
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_refresh(s, 0);
    if (code == STRATA_OK)
        code = st_operation_update(s, key, o, known, &lapsed);
    if (code != STRATA_OK)
        return code;
    return known->state == ST_OPERATION_NONE ? st_operation_unknown(s, key) : STRATA_OK;
}

static int check_is_over(strata *s, const struct st_operation *known, bool alive, bool happened)
{
    /* A process on a lost machine can still cause the effect, but cannot undo it. */
    enum st_run_state run = st_operation_run(s, known);
    bool may_run = run == ST_RUN_ELSEWHERE || (run == ST_RUN_LOST && !happened);
    bool may_report = alive && known->state != ST_OPERATION_GRANTED;
    if ((may_run || may_report) && is_open_in_other_job(s, known))
        return may_run_in_job(s, known->key.p);
    if (may_run)
        return may_run_there(s, known, run == ST_RUN_LOST);
    if (may_report) {
        st_lib_fail(s, ST_UNAVAILABLE, "%s: %s, so its outcome is not final", known->key.p,
                    known->run != 0
                        ? "one of its processes still runs"
                        : "its process may still report a result, as its lease has not expired");
        st_lib_hint(s, known->run != 0 ? "end that process first, then settle"
                                       : "settle it after the lease has expired");
        return ST_UNAVAILABLE;
    }
    return STRATA_OK;
}

static int settle_prepare(strata *s, const char *key, bool happened, size_t result_size,
                          struct st_operation *known)
{
    strata_operation o;
    int code = settle_read(s, key, result_size, &o, known);
    return code == STRATA_OK ? check_is_over(s, known, o.alive, happened) : code;
}

int strata_op_checked(strata *s, const char *key, const char *evidence, const void *result,
                      size_t result_size)
{
    ST_ENTER(s);
    struct st_operation known;
    struct st_ledger_result answer;
    int code = st_lib_text_check(s, "evidence", evidence, true);
    if (code == STRATA_OK)
        code = settle_prepare(s, key, true, result_size, &known);
    if (code != STRATA_OK)
        return code;
    /* A check can prove only that the effect happened. To prove the opposite, no process may be
     * left, and we cannot see a descendant that has closed its descriptors. */
    struct st_command c = {
        .kind = ST_CMD_SETTLE,
        .key = st_str_of(key),
        .token = known.token,
        .outcome = ST_OUTCOME_COMMITTED,
        .evidence = st_str_of(evidence),
        .result = {result, result_size},
        .quiescent = true,
        .by_check = true,
    };
    code = st_lib_submit(s, &c, 1, &answer);
    if (code == STRATA_OK && answer.verdict == ST_VERDICT_PERSON) {
        st_lib_fail(s, ST_DENIED, "%s is not of class queryable, so an operator must settle it",
                    key);
        return st_lib_hint(s, "`strata pending` shows the operator how to record its outcome");
    }
    if (code == STRATA_OK && answer.verdict != ST_VERDICT_DONE)
        return st_lib_fail(s, ST_CONFLICT, "%s cannot be settled: it is %s", key,
                           st_operation_state_name(answer.state));
    return code;
}

int strata_op_settle(strata *s, const char *key, int outcome, const char *person,
                     const char *evidence, const void *result, size_t result_size)
{
    ST_ENTER(s);
    struct st_operation known;
    int code = settle_prepare(s, key, outcome == STRATA_SETTLE_COMMITTED, result_size, &known);
    if (code != STRATA_OK)
        return code;
    struct st_command c = {
        .kind = ST_CMD_SETTLE,
        .key = st_str_of(key),
        .token = known.token,
        .outcome = (enum st_outcome)outcome,
        .person = st_str_of(person),
        .evidence = st_str_of(evidence),
        .result = {result, result_size},
        .quiescent = true,
    };
    code = by_person(s, &c, "settled");
    if (code == STRATA_OK)
        st_ledger_run_clear(s->ledger, known.run);
    return code;
}

/* The lapse puts the operation in doubt. If it had not started, the lapse frees it instead. */
static int give_up_job(strata *s, struct st_command ended)
{
    struct st_ledger_result results[2];
    struct st_command entry[] = {{.kind = ST_CMD_LAPSE, .key = ended.key, .token = ended.token},
                                 ended};
    int code = check_decision(s, &ended);
    if (code == STRATA_OK)
        code = st_lib_submit(s, entry, 2, results);
    if (code != STRATA_OK || results[0].verdict == ST_VERDICT_DONE)
        return code;
    if (results[1].verdict == ST_VERDICT_DONE || results[1].verdict == ST_VERDICT_SAME)
        return STRATA_OK;
    return st_lib_fail(s, ST_CONFLICT, "%s has changed meanwhile: it is %s", ended.key.p,
                       st_operation_state_name(results[1].state));
}

int strata_op_machine_off(strata *s, const char *key, const char *person, const char *evidence)
{
    ST_ENTER(s);
    strata_operation o;
    struct st_operation known;
    int code = settle_read(s, key, 0, &o, &known);
    if (code != STRATA_OK)
        return code;

    struct st_command c = {.kind = ST_CMD_RUN_ENDED,
                           .key = st_str_of(key),
                           .token = known.token,
                           .person = st_str_of(person),
                           .evidence = st_str_of(evidence)};
    if (is_open_in_other_job(s, &known))
        return give_up_job(s, c);

    code = check_is_over(s, &known, o.alive, true);
    if (code != STRATA_OK)
        return code;
    if (st_operation_run(s, &known) != ST_RUN_LOST)
        return st_lib_fail(s, ST_CONFLICT, "%s is not waiting for a lost machine: it is %s", key,
                           st_operation_state_name(known.state));
    return by_person(s, &c, "given up");
}

int strata_op_decide(strata *s, const char *key, bool approve, const char *person,
                     const char *reason)
{
    ST_ENTER(s);
    struct st_command c = {.kind = approve ? ST_CMD_APPROVE : ST_CMD_REJECT,
                           .key = st_str_of(key),
                           .person = st_str_of(person),
                           .evidence = st_str_of(reason)};
    return by_person(s, &c, approve ? "approved" : "rejected");
}

int strata_op_again(strata *s, const char *key, const char *person, const char *reason)
{
    ST_ENTER(s);
    struct st_command c = {.kind = ST_CMD_AGAIN,
                           .key = st_str_of(key),
                           .person = st_str_of(person),
                           .evidence = st_str_of(reason)};
    return by_person(s, &c, "run again");
}

/* --- retrying --------------------------------------------------------------------------------- */

static enum st_code may_retry(void *arg, struct st_rules *rules, bool *holds)
{
    const struct st_command *again = arg;
    struct st_head head;
    struct st_operation o;
    enum st_code code = st_head_read(rules, &head);
    if (code == ST_OK)
        code = st_operation_read(rules, again->key, &o);
    *holds = code == ST_OK && st_operation_may_retry(&head, &o);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

int strata_op_retry(strata *s, const char *key)
{
    ST_ENTER(s);
    struct st_ledger_result result;
    struct st_command c = {.kind = ST_CMD_AGAIN,
                           .key = st_str_of(key),
                           .person = ST_STR("strata once"),
                           .evidence = ST_STR("a retry after a run without effect"),
                           .agent = st_str_of(s->agent),
                           .incarnation = s->incarnation};
    int code = st_lib_name(s, "key", key);
    if (code == STRATA_OK)
        code = st_lib_ledger_open_writable(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_submit_if(s->ledger, may_retry, &c, &c, &result));
    if (code != STRATA_OK || result.verdict == ST_VERDICT_DONE)
        return code;
    return st_lib_fail(
        s, ST_CONFLICT,
        "%s cannot be retried: its last run did not report here that nothing happened", key);
}

/* --- pruning ---------------------------------------------------------------------------------- */

/* The most keys that one entry prunes. */
#define PRUNE_MAX ST_REQUEST_COMMANDS_MAX

struct prunable {
    strata *s;
    uint64_t limit_ms;
    struct st_command commands[PRUNE_MAX];
    size_t count;
};

static enum st_code visit_prunable(void *arg, const struct st_operation *o)
{
    struct prunable *p = arg;
    struct st_str rest = o->key;
    bool is_zone = st_take_text(&rest, ST_ZONE_KEY_PREFIX);
    if (is_zone || !st_operation_has_ended(o) || o->ended_ms >= p->limit_ms)
        return ST_OK;
    const char *key = st_arena_text(&p->s->arena, o->key);
    if (key == NULL)
        return ST_NO_MEMORY;
    p->commands[p->count++] =
        (struct st_command){.kind = ST_CMD_PRUNE, .key = {key, o->key.n}, .limit_ms = p->limit_ms};
    return p->count == PRUNE_MAX ? ST_SCAN_STOP : ST_OK;
}

/* Collects the next keys after `after`. The read blocks no process, however long it takes. */
static int look_prunable(strata *s, const char *after, struct prunable *p)
{
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    return st_lib_ledger_end(s, st_operation_each(st_ledger_rules(s->ledger), ST_OPERATION_NONE,
                                                  st_str_of(after), visit_prunable, p));
}

int strata_op_prune(strata *s, uint64_t older_than_ms, uint64_t *count)
{
    ST_ENTER(s);
    struct st_ledger_result results[PRUNE_MAX];
    struct prunable p = {.s = s, .count = PRUNE_MAX};
    char after[ST_KEY_SIZE_MAX + 1] = "";
    uint64_t now = s->log.env->wall_ms(s->log.env->ctx);
    *count = 0;
    if (older_than_ms >= now)
        return st_lib_fail(s, ST_USAGE, "no result is that old: the age reaches back before 1970");
    p.limit_ms = now - older_than_ms;
    int code = STRATA_OK;
    while (code == STRATA_OK && p.count == PRUNE_MAX) {
        p.count = 0;
        code = look_prunable(s, after, &p);
        if (code == STRATA_OK && p.count > 0)
            code = st_lib_submit(s, p.commands, p.count, results);
        for (size_t i = 0; i < p.count && code == STRATA_OK; i++) {
            if (results[i].verdict != ST_VERDICT_DONE || st_is_text_key(p.commands[i].key))
                continue;
            st_operation_output_remove(s, p.commands[i].key.p);
            ++*count;
        }
        if (p.count > 0)
            snprintf(after, sizeof after, "%s", p.commands[p.count - 1].key.p);
    }
    return *count > 0 ? st_lib_after_write(s, code, "some results were pruned",
                                           "run the command again to prune the rest")
                      : code;
}
