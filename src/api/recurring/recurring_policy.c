/*
 * recurring_policy.c - what a recurring task demands at a given time; see
 * docs/concepts/recurring.md.
 *
 * Only the ledger knows whether an agent has started an occurrence. So only a copy that reaches the
 * ledger *keeps* a recurring task: it cancels occurrences, and records skips. A task for agent@copy
 * has no claim, so that copy keeps its recurring task. Any other copy writes the latest occurrence if
 * it knows no unfinished one, and leaves the rest to the keeper.
 *
 * A step ignores all that lies after its own clock. So a clock that is ahead uses up nothing.
 */
#include "api/recurring/recurring.h"

#include "base/os/trace.h"

#include <inttypes.h>
#include <stdio.h>

/* If a copy cannot do what is due, it tries again so soon. It may reach the ledger by then. */
#define RETRY_S 5
/* The same for a recurring task whose times it cannot tell. Each try prints a warning. */
#define FAULT_RETRY_S 60

#define NOT_ASKED "no agent asked for it"

struct policy_step {
    strata *s;
    const struct st_recurring *recurring;
    int64_t now_s;
    int64_t latest_s;          /* the time that counts; 0: none */
    struct st_occurrence last; /* in any state */
    int64_t handled_s;         /* each time up to this one has started, or has a recorded skip */
    bool has_open;
    char in_work[ST_NUMBERED_SIZE + 1]; /* "": none */
    int64_t wake_s;
};

static int64_t later_of(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static void wake_at(struct policy_step *step, int64_t time_s)
{
    if (time_s < step->wake_s)
        step->wake_s = time_s;
}

static bool is_late(const struct policy_step *step, int64_t time_s)
{
    return step->recurring->late_s != 0 && step->now_s > time_s + step->recurring->late_s;
}

/* --- how far an occurrence has come ----------------------------------------------------------- */

enum occurrence_progress {
    UNSTARTED,
    ABANDONED, /* an agent has started it, but none works on it */
    IN_WORK,
    OVER, /* in the ledger; the log will follow */
};

/* What is true of any task in an occurrence. */
struct progress_signs {
    bool started, worked_on, done, failed;
};

static int add_signs(struct policy_step *step, const char *entity, struct progress_signs *signs)
{
    strata *s = step->s;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_task t = {.is_task = false};
    struct st_attribute a;
    struct st_str checkpoint;
    enum st_code got = st_task_shown(s, entity, "checkpoint", &checkpoint, &a);
    if (got == ST_OK)
        got = st_task_summary(s, entity, &t);
    bool needs_no_claim = got == ST_OK && memchr(t.agent.p, '@', t.agent.n) != NULL;
    code = st_lib_end_with(s, got);

    struct st_claim claim = {.token = 0};
    if (code == STRATA_OK && !needs_no_claim && !t.is_group && step->recurring->copy[0] == '\0')
        code = st_claims_look(s, entity, &claim);

    /* A hold covers a review, and work that waits to land. */
    bool noted_work = needs_no_claim && t.state == ST_TASK_OPEN && checkpoint.n > 0;
    signs->worked_on |= claim.held || t.state == ST_TASK_HELD || t.reported || noted_work;
    signs->started |= claim.token != 0;
    signs->done |= t.state == ST_TASK_DONE || claim.outcome == ST_CLAIM_DONE;
    signs->failed |= t.state == ST_TASK_FAILED || claim.outcome == ST_CLAIM_FAILED;
    return code;
}

static int find_progress(struct policy_step *step, const char *entity,
                         enum occurrence_progress *out)
{
    ST_AUTO(st_buf_release) struct st_buf tree = st_buf_new();
    int code = st_lib_begin(step->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(step->s, st_recurring_tree(step->s, entity, &tree));

    struct progress_signs signs = {.started = false};
    for (struct st_str rest = st_buf_str(&tree); rest.n > 0 && code == STRATA_OK;)
        code = add_signs(step, st_take_until(&rest, '\0').p, &signs);

    /* Between two parts, no agent holds anything. But after a failed part, the group is stuck. */
    bool has_parts = tree.n > strlen(entity) + 1;
    if (!has_parts && !signs.worked_on && (signs.done || signs.failed))
        *out = OVER;
    else if (signs.worked_on || (signs.done && !signs.failed))
        *out = IN_WORK;
    else
        *out = signs.started || signs.failed ? ABANDONED : UNSTARTED;
    return code;
}

/* --- the unfinished occurrences --------------------------------------------------------------- */

typedef int open_visit(struct policy_step *step, const struct st_occurrence *open,
                       enum occurrence_progress progress);

static int each_open(struct policy_step *step, open_visit *visit)
{
    strata *s = step->s;
    struct st_occurrence open = {.time_s = 0};
    int code = STRATA_OK;
    while (code == STRATA_OK) {
        code = st_lib_begin(s);
        if (code == STRATA_OK)
            code = st_lib_end_with(
                s, st_occurrence_next_open(s, step->recurring->series, step->now_s, &open));
        if (code != STRATA_OK || open.time_s == 0)
            break;

        enum occurrence_progress progress;
        code = find_progress(step, open.entity, &progress);
        if (code == STRATA_OK)
            code = visit(step, &open, progress);
    }
    return code;
}

static int note_started(struct policy_step *step, const struct st_occurrence *open,
                        enum occurrence_progress progress)
{
    if (progress != UNSTARTED)
        step->handled_s = later_of(step->handled_s, open->time_s);
    if (progress == IN_WORK)
        strcpy(step->in_work, open->entity);
    return STRATA_OK;
}

/* An occurrence has no state until it ends. If it has one and is open, a person has reopened it. */
static int find_reopening(strata *s, const char *entity, int64_t *reopened_s)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute a;
    struct st_str state;
    enum st_code got = st_task_shown(s, entity, "state", &state, &a);
    *reopened_s = state.n > 0 ? (int64_t)(a.items[a.shown].time.ms / 1000) : 0;
    return st_lib_end_with(s, got);
}

/* NULL: the occurrence stays. */
static const char *reason_to_cancel(struct policy_step *step, const struct st_occurrence *open,
                                    enum occurrence_progress progress, int64_t reopened_s)
{
    int64_t offered_s = later_of(open->time_s, reopened_s);
    bool replaced = offered_s < later_of(step->latest_s, step->last.time_s);
    if (st_task_finished(step->recurring->state))
        return "its recurring task has ended";
    if (progress == ABANDONED)
        return replaced ? ST_SKIPPED ST_SKIP_UNFINISHED : NULL;
    if (is_late(step, offered_s))
        return ST_SKIPPED ST_SKIP_EXPIRED;
    if (replaced)
        return ST_SKIPPED "a later occurrence replaced it before an agent asked for it";

    /* Another copy wrote it, and did not know what the keeper knows. */
    bool was_skipped = step->in_work[0] != '\0' || open->time_s <= step->recurring->skips.last_s;
    if (was_skipped && reopened_s == 0)
        return ST_SKIPPED "the previous occurrence was still in progress";

    if (step->recurring->late_s != 0)
        wake_at(step, offered_s + step->recurring->late_s + 1);
    return NULL;
}

static int cancel_if_stale(struct policy_step *step, const struct st_occurrence *open,
                           enum occurrence_progress progress)
{
    if (progress == IN_WORK || progress == OVER)
        return STRATA_OK;

    int64_t reopened_s = 0;
    int code = find_reopening(step->s, open->entity, &reopened_s);
    const char *reason = reason_to_cancel(step, open, progress, reopened_s);
    if (code != STRATA_OK || reason == NULL)
        return code;

    ST_TRACE("recurring: cancels %s: %s", open->entity, reason);
    code = st_task_set_state(step->s, open->entity, "cancelled", reason, ST_BY_STRATA);
    return code == STRATA_CONFLICT ? STRATA_OK : code; /* it has just ended */
}

/* --- skips ------------------------------------------------------------------------------------ */

struct skip_record {
    const struct policy_step *step;
    struct st_skips skips;
};

/* Runs under the append lock: of two processes, only one records a skip. */
static int check_not_recorded(strata *s, void *arg)
{
    const struct skip_record *record = arg;
    const struct policy_step *step = record->step;
    ST_AUTO(st_recurring_release) struct st_recurring now = {.runs = false};
    int code = st_task_code(s, st_recurring_read(s, step->recurring->entity, step->now_s, &now));
    bool is_recorded = now.skips.last_s >= record->skips.last_s;
    return code == STRATA_OK && is_recorded ? STRATA_EXISTS : code;
}

static int write_skips(const struct policy_step *step, struct st_skips skips)
{
    const struct st_recurring *recurring = step->recurring;
    if (skips.count == 0)
        return STRATA_OK;

    bool row_goes_on = recurring->skips.last_s == step->handled_s &&
                       skips.first_s == st_recurring_next(recurring, step->handled_s);
    skips.in_a_row = skips.count + (row_goes_on ? recurring->skips.in_a_row : 0);
    skips.row_began_s = row_goes_on ? recurring->skips.row_began_s : skips.first_s;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_skips_encode(&text, &skips);
    if (text.failed)
        return st_lib_no_memory(step->s);

    ST_TRACE("recurring: %s skips %" PRIu64 " times: %s", recurring->entity, skips.count,
             skips.reason.p);
    struct skip_record record = {.step = step, .skips = skips};
    struct st_op op =
        st_task_op(ST_OP_SET, recurring->entity, ST_SKIPS_ATTRIBUTE, st_buf_str(&text));
    struct st_record r = st_lib_record(step->s, &op, 1);
    int code = st_lib_append(step->s, &r, check_not_recorded, &record, STRATA_NO_FLUSH);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

/* A machine that was cut off reaches the ledger before it has all records. So it asks the ledger
 * what became of a time. The token is 0 if no agent has started it. */
static struct st_claim claim_elsewhere(const struct policy_step *step, int64_t time_s,
                                       char entity[ST_NUMBERED_SIZE + 1])
{
    struct st_claim claim;
    st_occurrence_name(step->recurring->series, time_s, entity);
    if (strata_ledger_is_shared(step->s) && st_claims_look(step->s, entity, &claim) == STRATA_OK)
        return claim;
    return (struct st_claim){.token = 0};
}

static void note_work_elsewhere(struct policy_step *step)
{
    int64_t time_s = st_recurring_next(step->recurring, step->handled_s);
    for (int i = 0; time_s < step->latest_s && i < ST_SKIPS_COUNTED_MAX; i++) {
        char entity[ST_NUMBERED_SIZE + 1];
        if (claim_elsewhere(step, time_s, entity).held)
            strcpy(step->in_work, entity);
        time_s = st_recurring_next(step->recurring, time_s);
    }
}

/* Records that the times after step->handled_s will not run, up to `until_s`. A later occurrence
 * hides the times before it from all further steps. So each stretch between the times that ran
 * elsewhere gets its record now. */
static int record_skips(struct policy_step *step, int64_t until_s, const char *reason)
{
    const struct st_recurring *recurring = step->recurring;
    int64_t last_s =
        st_schedule_latest(&recurring->schedule, &recurring->zone.zone, step->handled_s, until_s);
    int64_t time_s = st_recurring_next(recurring, step->handled_s);
    struct st_skips skips = {.reason = st_str_of(reason)};

    int code = STRATA_OK;
    while (time_s <= last_s && skips.count < ST_SKIPS_COUNTED_MAX && code == STRATA_OK) {
        char entity[ST_NUMBERED_SIZE + 1];
        if (claim_elsewhere(step, time_s, entity).token != 0) {
            code = write_skips(step, skips);
            skips.count = 0;
        } else {
            if (skips.count == 0)
                skips.first_s = time_s;
            skips.last_s = time_s;
            skips.count++;
        }
        time_s = st_recurring_next(recurring, time_s);
    }

    if (skips.count == ST_SKIPS_COUNTED_MAX)
        skips.last_s = last_s;
    return code == STRATA_OK ? write_skips(step, skips) : code;
}

/* --- after a wrong clock ---------------------------------------------------------------------- */

static int was_skipped_ahead(const struct policy_step *step, bool *ahead)
{
    strata *s = step->s;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute a;
    struct st_str reason;
    enum st_code got = st_task_shown(s, step->last.entity, "reason", &reason, &a);
    *ahead = st_take_text(&reason, ST_SKIPPED) && st_written_ahead(&a.items[a.shown], step->now_s);
    return st_lib_end_with(s, got);
}

static int remove_cancellation(strata *s, const char *entity)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_task t;
    code = st_lib_end_with(s, st_task_summary(s, entity, &t));
    if (code != STRATA_OK || t.state != ST_TASK_CANCELLED)
        return code;

    struct st_op ops[] = {st_task_op(ST_OP_UNSET, entity, "state", ST_STR("")),
                          st_task_op(ST_OP_UNSET, entity, "reason", ST_STR(""))};
    struct st_record r = st_lib_record(s, ops, 2);
    return st_lib_append(s, &r, NULL, NULL, STRATA_NO_FLUSH | ST_APPEND_BY(ST_BY_STRATA));
}

/* A clock that was ahead has cancelled the occurrence whose time it is now. The group opens after
 * its parts, or it would be done at once. */
static int undo_early_skip(struct policy_step *step)
{
    strata *s = step->s;
    bool ahead = false;
    int code = was_skipped_ahead(step, &ahead);
    if (code != STRATA_OK || !ahead)
        return code;

    ST_TRACE("recurring: opens %s again: a clock that was ahead skipped it", step->last.entity);
    ST_AUTO(st_buf_release) struct st_buf tree = st_buf_new();
    code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_recurring_tree(s, step->last.entity, &tree));

    struct st_str parts = st_buf_str(&tree);
    (void)st_take_until(&parts, '\0');
    while (parts.n > 0 && code == STRATA_OK)
        code = remove_cancellation(s, st_take_until(&parts, '\0').p);

    step->has_open = true;
    if (step->recurring->late_s != 0)
        wake_at(step, step->latest_s + step->recurring->late_s + 1);
    return code == STRATA_OK ? remove_cancellation(s, step->last.entity) : code;
}

/* --- one step --------------------------------------------------------------------------------- */

static bool latest_is_missing(const struct policy_step *step)
{
    return step->latest_s > step->handled_s && step->latest_s > step->last.time_s &&
           !is_late(step, step->latest_s);
}

/* The skip is recorded first. If the process dies, the next one still cancels the occurrence. */
static int keep_schedule(struct policy_step *step)
{
    int code = each_open(step, note_started);
    if (code != STRATA_OK)
        return code;

    if (strata_ledger_is_shared(step->s))
        note_work_elsewhere(step);

    char busy[ST_NUMBERED_SIZE + 32];
    snprintf(busy, sizeof busy, "%s was still in progress", step->in_work + 1);
    bool is_busy = step->in_work[0] != '\0';
    if (is_busy)
        code = record_skips(step, step->latest_s, busy);
    else if (is_late(step, step->latest_s))
        code = record_skips(step, step->latest_s, ST_SKIP_EXPIRED);
    else
        code = record_skips(step, step->latest_s - 1, NOT_ASKED);

    if (code == STRATA_OK)
        code = each_open(step, cancel_if_stale);
    if (code != STRATA_OK || is_busy || !latest_is_missing(step))
        return code;

    ST_TRACE("recurring: %s is due", step->recurring->entity);
    if (step->recurring->late_s != 0)
        wake_at(step, step->latest_s + step->recurring->late_s + 1);
    return st_occurrence_make(step->s, step->recurring, step->latest_s, false);
}

static int follow_keeper(struct policy_step *step)
{
    ST_TRACE("recurring: another replica schedules %s", step->recurring->entity);
    wake_at(step, step->now_s + RETRY_S);
    if (step->has_open || !latest_is_missing(step))
        return STRATA_OK;
    return st_occurrence_make(step->s, step->recurring, step->latest_s, true);
}

static int check_keeper(const struct policy_step *step)
{
    const char *copy = step->recurring->copy;
    if (copy[0] == '\0')
        return st_lib_reaches(step->s);
    return strcmp(copy, step->s->log.identity.name) == 0 ? STRATA_OK : STRATA_UNAVAILABLE;
}

static int act(struct policy_step *step)
{
    bool latest_is_cancelled =
        step->last.state == ST_TASK_CANCELLED && step->last.time_s == step->latest_s;
    if (!step->has_open && step->latest_s <= step->handled_s && !latest_is_cancelled)
        return STRATA_OK;

    strata_error kept = step->s->error;
    int code = check_keeper(step);
    if (code == STRATA_OK && latest_is_cancelled)
        code = undo_early_skip(step);
    if (code == STRATA_OK)
        code = keep_schedule(step);
    if (!st_task_undecided(step->s, code))
        return code;

    /* The rule stays due, so that the next process that reaches the remote keeps it. */
    if (step->recurring->copy[0] == '\0' && st_lib_leave_upkeep(step->s))
        wake_at(step, step->now_s);

    step->s->error = kept;
    return follow_keeper(step);
}

/* Within a read. */
static enum st_code survey(struct policy_step *step)
{
    const struct st_recurring *recurring = step->recurring;
    struct st_occurrence finished, open = {.time_s = 0};
    struct st_task t;
    enum st_code code = st_task_summary(step->s, recurring->entity, &t);
    if (code == ST_OK)
        code =
            st_occurrence_last(step->s, recurring->series, ST_ANY_STATE, step->now_s, &step->last);
    if (code == ST_OK)
        code = st_occurrence_last(step->s, recurring->series, ST_FINISHED, step->last.time_s,
                                  &finished);
    if (code == ST_OK)
        code = st_occurrence_next_open(step->s, recurring->series, step->now_s, &open);
    if (code != ST_OK)
        return code;

    step->has_open = open.time_s != 0;
    step->handled_s =
        later_of(recurring->since_s, later_of(recurring->skips.last_s, finished.time_s));
    if (recurring->fault[0] != '\0' || st_task_finished(recurring->state))
        return ST_OK;

    /* A paused recurring task wakes too, because an older version resumes it without telling us. */
    wake_at(step, st_recurring_next(recurring, step->now_s));
    if (recurring->runs)
        step->latest_s = st_schedule_latest(&recurring->schedule, &recurring->zone.zone,
                                            recurring->since_s, step->now_s);

    bool awaits_parts = recurring->is_group && t.parts == 0;
    if (awaits_parts && step->latest_s != 0) {
        step->latest_s = 0;
        wake_at(step, step->now_s + RETRY_S);
    }
    return ST_OK;
}

struct st_acting st_act_without_name(strata *s)
{
    struct st_acting acting = st_act_as(s, "");
    s->agent[0] = '\0';
    s->incarnation = 0;
    return acting;
}

static int act_without_name(struct policy_step *step)
{
    struct st_acting acting = st_act_without_name(step->s);
    int code = act(step);

    /* An older version or an edit of a view has opened the task. It runs, so its state says that. */
    if (code == STRATA_OK && step->recurring->state == ST_TASK_OPEN)
        code = st_task_set_state(step->s, step->recurring->entity, STRATA_STATE_RECURRING, NULL,
                                 ST_BY_STRATA);

    st_acting_end(&acting);
    return code;
}

int st_recurring_advance(strata *s, const char *entity, int64_t now_s,
                         struct st_recurring *recurring, int64_t *wake_s)
{
    struct policy_step step = {
        .s = s, .recurring = recurring, .now_s = now_s, .wake_s = ST_NEVER_S};
    *wake_s = ST_NEVER_S;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_recurring_read(s, entity, now_s, recurring);
    if (got == ST_NOT_FOUND)
        return st_lib_end_with(s, ST_OK);

    code = st_lib_end_with(s, got == ST_OK ? survey(&step) : got);
    if (code == STRATA_OK)
        code = act_without_name(&step);

    /* One bad recurring task must not stop the other work. */
    const char *fault = code == STRATA_LIMIT ? s->error.message : recurring->fault;
    if (recurring->runs && fault[0] != '\0') {
        st_lib_notice(s, "the recurring task %s does not run here: %.160s", entity + 1, fault);
        wake_at(&step, now_s + FAULT_RETRY_S);
    }

    *wake_s = step.wake_s;
    return code == STRATA_LIMIT ? STRATA_OK : code;
}
