/*
 * task_upkeep.c - the records that no agent asks for: a group ends with its parts, and an attempt
 * ends with its time. There is no daemon, so each process that reads tasks writes what is due.
 *
 * The attribute `attempt` is "START_MS TOKEN", and concerns only the claim with that token. For work
 * ahead, the start is 0 until the task no longer waits.
 */
#include "api/tasks/task_cancel_undo.h"
#include "api/tasks/task_deleted_lines.h"
#include "api/tasks/tasks.h"

#include <inttypes.h>
#include <stdio.h>

/* --- groups ----------------------------------------------------------------------------------- */

struct group_step {
    const char *entity;
    char submitter[ST_AGENT_SIZE_MAX + 1];
    struct st_op ops[3];
    struct st_record record;
};

static void step_add(struct group_step *g, const char *attribute, const char *value)
{
    g->ops[g->record.op_count++] =
        st_task_op(value != NULL ? ST_OP_SET : ST_OP_UNSET, g->entity, attribute, st_str_of(value));
}

/* The agent that did the last part hands in the group, so it cannot accept it. */
static enum st_code find_submitter(strata *s, struct group_step *g)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    struct st_hlc last = {0};
    struct st_attribute a;
    struct st_str v;
    enum st_code code = ST_OK;
    while (code == ST_OK &&
           (code = st_task_list_next(s, st_task_key_parts, g->entity, part)) == ST_OK) {
        code = st_task_shown(s, part, "state", &v, &a);
        if (st_task_state_of(v) != ST_TASK_DONE || st_hlc_compare(a.items[a.shown].time, last) < 0)
            continue;
        last = a.items[a.shown].time;
        v = a.items[a.shown].agent;
        snprintf(g->submitter, sizeof g->submitter, "%.*s", (int)v.n, v.p);
        code = st_task_shown(s, part, "submitted", &v, &a); /* then a reviewer wrote the state */
        if (v.n > 0)
            snprintf(g->submitter, sizeof g->submitter, "%.*s", (int)v.n, v.p);
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* Makes the record under the append lock, because another process may be faster. */
static int plan_group_step(strata *s, void *arg)
{
    struct group_step *g = arg;
    strata_rules rules;
    struct st_task t;
    int code = st_task_code(s, st_task_summary(s, g->entity, &t));
    if (code != STRATA_OK || !st_task_group_due(&t))
        return code != STRATA_OK ? code : STRATA_EXISTS;
    code = st_task_code(s, st_task_rules(s, g->entity, &rules));
    bool review = rules.review == STRATA_YES;
    step_add(g, "complete", t.complete ? NULL : "yes");
    if (!t.complete)
        step_add(g, "state", review ? "review" : "done");
    else if (t.state == ST_TASK_DONE || st_task_in_review(&t))
        step_add(g, "state", "open");
    if (code == STRATA_OK && !t.complete && review) {
        code = st_task_code(s, find_submitter(s, g));
        step_add(g, "submitted", st_task_submitter(g->submitter).p);
    }
    return code;
}

static int follow_parts(strata *s, const char *entity)
{
    struct group_step g = {.entity = entity, .record = st_lib_record(s, g.ops, 0)};
    int code = st_lib_append(s, &g.record, plan_group_step, &g,
                             STRATA_NO_FLUSH | ST_APPEND_BY(ST_BY_STRATA));
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

/* Reads the summary of the next task in a list. At the end, `entity` is empty. */
static int read_next(strata *s, void (*list)(struct st_buf *, struct st_str), const char *name,
                     char entity[ST_NUMBERED_SIZE + 1], struct st_task *t)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_task_list_next(s, list, name, entity);
    if (got == ST_OK)
        got = st_task_summary(s, entity, t);
    return st_lib_end_with(s, entity[0] == '\0' && got == ST_NOT_FOUND ? ST_OK : got);
}

#define CANCELLED_WITH "its group %s was cancelled"

int st_task_cancel_parts(strata *s, const char *group, const char *why)
{
    char part[ST_NUMBERED_SIZE + 1] = "", reason[ST_NUMBERED_SIZE + 64];
    struct st_task t = {0};
    int code;
    const char *cause = st_reason_is_deleted_line(st_str_of(why)) ? ": " ST_LINE_DELETED : "";
    snprintf(reason, sizeof reason, CANCELLED_WITH "%s", group + 1, cause);
    while ((code = read_next(s, st_task_key_parts, group, part, &t)) == STRATA_OK &&
           part[0] != '\0') {
        if (!st_task_settled(&t))
            code = st_task_set_state(s, part, "cancelled", reason, ST_BY_STRATA);
        if (code != STRATA_OK && code != STRATA_CONFLICT)
            break;
    }
    return code;
}

static int reopen_part(strata *s, const char *part, const char *reason)
{
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t;
    int code = st_task_look(s, part, entity, &t);
    if (code != STRATA_OK || !st_text_starts(st_str_of(t.reason), reason) ||
        st_task_is_called_off(&t))
        return code;
    if (t.group) /* so a cycle of groups ends here */
        code = st_task_note(s, part, "reason", ST_STR(""));
    return code == STRATA_OK ? strata_task_reopen(s, part, "its group was reopened") : code;
}

int st_task_reopen_parts(strata *s, const char *group)
{
    char part[ST_NUMBERED_SIZE + 1] = "", reason[ST_NUMBERED_SIZE + 32];
    struct st_task t = {0};
    int code = STRATA_OK;
    snprintf(reason, sizeof reason, CANCELLED_WITH, group + 1);
    while (code == STRATA_OK &&
           (code = read_next(s, st_task_key_parts, group, part, &t)) == STRATA_OK &&
           part[0] != '\0')
        if (t.state == ST_TASK_CANCELLED)
            code = reopen_part(s, part, reason);
    return code;
}

/* --- time limits ------------------------------------------------------------------------------ */

struct attempt {
    const char *entity;
    uint64_t start_ms, token;
};

static enum st_code attempt_read(strata *s, struct attempt *out)
{
    struct st_attribute a;
    struct st_str v;
    enum st_code code = st_task_shown(s, out->entity, "attempt", &v, &a);
    if (!st_take_digits(&v, ST_NUMBER_MAX, &out->start_ms) || !st_take_text(&v, " ") ||
        !st_take_digits(&v, ST_NUMBER_MAX, &out->token))
        out->start_ms = out->token = 0;
    return code;
}

static int check_same_attempt(strata *s, void *arg)
{
    const struct attempt *was = arg;
    struct attempt now = {.entity = was->entity};
    int code = st_task_code(s, attempt_read(s, &now));
    return code != STRATA_OK || (now.token == was->token && now.start_ms == was->start_ms)
               ? code
               : STRATA_CONFLICT;
}

/* "" removes the attribute. If another process has changed it, it stays. */
static int attempt_replace(strata *s, struct attempt *was, const char *text)
{
    struct st_op op = st_task_op(text[0] != '\0' ? ST_OP_SET : ST_OP_UNSET, was->entity, "attempt",
                                 st_str_of(text));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, check_same_attempt, was, STRATA_NO_FLUSH);
}

/* Starts the time of work ahead, or ends an attempt whose time is up. */
static int attempt_advance(strata *s, struct attempt *a, uint64_t now_ms)
{
    char holder[ST_AGENT_SIZE_MAX + 1], started[48] = "";
    struct st_claim claim;
    int code = st_claims_look(s, a->entity, &claim);
    bool is_held_here = code == STRATA_OK && claim.held && claim.here;
    if (code == STRATA_OK)
        code = st_lib_reaches(s);
    if (code == STRATA_UNAVAILABLE && is_held_here)
        (void)st_lib_leave_upkeep(s);
    /* The start is on the wall clock of the holder's machine. Its record may precede its claim. */
    if (code == STRATA_OK && strata_ledger_is_shared(s) &&
        (claim.token < a->token || (claim.held && !claim.here)))
        return STRATA_OK;
    bool runs = code == STRATA_OK && claim.held && claim.token == a->token;
    if (runs && a->start_ms == 0) {
        snprintf(started, sizeof started, "%" PRIu64 " %" PRIu64, now_ms, a->token);
    } else if (runs) {
        snprintf(holder, sizeof holder, "%s", claim.holder);
        /* The failure is the holder's; this agent only noticed it. */
        struct st_acting acting = st_act_as(s, holder);
        (void)st_task_leave(s, a->entity, holder, true, "timed out");
        code = st_task_attempt_failed(s, a->entity, a->token, "timed out");
        st_acting_end(&acting);
    }
    if (code == STRATA_OK)
        code = attempt_replace(s, a, started);
    return code == STRATA_CONFLICT || st_task_undecided(s, code) ? STRATA_OK : code;
}

/* The current rule counts, so a person can give a running attempt more time. */
static int follow_attempt(strata *s, const char *entity, bool waits)
{
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    struct attempt a = {.entity = entity};
    strata_rules rules;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_task_rules(s, entity, &rules);
    code = st_lib_end_with(s, got == ST_OK ? attempt_read(s, &a) : got);
    bool late = rules.timeout_ms != 0 && now_ms >= a.start_ms + rules.timeout_ms;
    return code == STRATA_OK && (a.start_ms == 0 ? !waits : late) ? attempt_advance(s, &a, now_ms)
                                                                  : code;
}

/* --- all that is due -------------------------------------------------------------------------- */

static int upkeep_pass(strata *s, bool *again)
{
    char entity[ST_NUMBERED_SIZE + 1] = "";
    struct st_task t = {0};
    int code;
    *again = false;
    while ((code = read_next(s, st_buf_add_str, "qc", entity, &t)) == STRATA_OK &&
           entity[0] != '\0') {
        bool group = st_task_group_due(&t);
        *again = *again || group; /* the group around it may be next */
        code = group ? follow_parts(s, entity) : follow_attempt(s, entity, st_task_waits(&t) > 0);
        if (code != STRATA_OK)
            break;
    }
    return code;
}

int st_task_upkeep(strata *s)
{
    ST_AUTO(st_untagged_end) __attribute__((unused)) struct st_untagged u = st_untagged_begin(s);
    int code = STRATA_OK;
    bool again = true;
    for (int pass = 0; pass < ST_GROUP_DEPTH_MAX && again && code == STRATA_OK; pass++)
        code = upkeep_pass(s, &again);
    return code;
}
