/* land_steps.c - see land_steps.h. */
#include "runner/merge_queue/land_steps.h"

#include "base/pure/buffer.h"

static struct land_order take(enum land_step step)
{
    return (struct land_order){.step = step};
}

static struct land_order finish(enum land_outcome outcome)
{
    return (struct land_order){.step = LAND_FINISH, .outcome = outcome};
}

static struct land_order end_task(enum landing_reason reason)
{
    return (struct land_order){.step = LAND_END_TASK, .reason = reason};
}

static struct land_order send_back(enum landing_reason reason)
{
    return (struct land_order){.step = LAND_SEND_BACK, .reason = reason};
}

/* --- the work and the target ------------------------------------------------------------------ */

static struct land_order after_turn(const struct land_plan *plan)
{
    if (!plan->lands && !plan->checks)
        return end_task(LANDING_NEEDLESS);
    if (!plan->lands)
        return take(LAND_FETCH_WORK);
    if (!plan->has_commit)
        return send_back(LANDING_UNCOMMITTED);

    return take(plan->needs_request ? LAND_READ_REQUEST : LAND_READ_TARGET);
}

static struct land_order after_finding_it_present(const struct land_steps *s)
{
    if (!s->plan.checks)
        return take(LAND_UNPIN);
    return s->is_known_red ? finish(LAND_RED) : take(LAND_CHECK_TARGET);
}

static struct land_order after_search_or_merge(struct land_steps *s, enum land_answer answer)
{
    switch (answer) {
    case LAND_PRESENT:
        s->was_present = true;
        return after_finding_it_present(s);
    case LAND_REMOVED:
        return send_back(LANDING_REMOVED);
    case LAND_EMPTY:
        return send_back(LANDING_EMPTY);
    case LAND_ABSENT:
        return take(LAND_MERGE);
    case LAND_CONFLICT:
        return send_back(LANDING_CONFLICT);
    case LAND_LOST:
        return send_back(LANDING_LOST);
    case LAND_UNRELATED:
        return send_back(LANDING_UNRELATED);
    default:
        ST_ASSERT(answer == (s->order.step == LAND_MERGE ? LAND_OK : LAND_RECORD_FITS));
        return take(s->plan.checks ? LAND_CHECK_RESULT : LAND_LOOK_AGAIN);
    }
}

/* --- checks ----------------------------------------------------------------------------------- */

static bool has_failed(enum land_verdict verdict)
{
    return verdict == LAND_CHECK_FAILED || verdict == LAND_CHECK_TIMED_OUT;
}

static struct land_order blame_task(const struct land_steps *s)
{
    return send_back(s->verdict == LAND_CHECK_TIMED_OUT ? LANDING_CHECK_TIMEOUT
                                                        : LANDING_CHECK_FAILED);
}

static struct land_order cannot_check(enum land_verdict verdict)
{
    return finish(verdict == LAND_CHECK_STOPPED ? LAND_AGAIN : LAND_TROUBLE);
}

/*
 * The result has not passed. That is the task's fault only if the target passes alone. A command may
 * be missing because the task has removed it, or because the machine has lost it since the target
 * last passed. Only a new check of the target tells the two apart.
 */
static struct land_order find_the_fault(const struct land_steps *s)
{
    bool is_missing = s->verdict == LAND_CHECK_MISSING;
    if (!has_failed(s->verdict) && !is_missing)
        return cannot_check(s->verdict);
    if (s->is_known_red)
        return finish(LAND_RED);

    return (struct land_order){.step = LAND_CHECK_TARGET, .afresh = is_missing};
}

static struct land_order after_check(struct land_steps *s, enum land_verdict verdict)
{
    s->verdict = verdict;
    s->has_passed = verdict == LAND_CHECK_PASSED;
    if (s->has_passed)
        return take(LAND_LOOK_AGAIN);
    if (s->plan.lands)
        return find_the_fault(s);

    return has_failed(verdict) ? blame_task(s) : cannot_check(verdict);
}

static struct land_order after_check_of_target(struct land_steps *s, enum land_verdict alone)
{
    s->has_passed = s->was_present && alone == LAND_CHECK_PASSED;
    if (s->has_passed)
        return take(LAND_LOOK_AGAIN);
    if (alone == LAND_CHECK_PASSED)
        return blame_task(s);

    return has_failed(alone) ? finish(LAND_RED) : cannot_check(alone);
}

/* --- pull requests ---------------------------------------------------------------------------- */

static struct land_order await(enum landing_reason reason)
{
    return (struct land_order){.step = LAND_AWAIT, .reason = reason};
}

/* The pull request may have been merged or closed while the check ran. */
static struct land_order ask_or_push(struct land_steps *s)
{
    s->may_push = true;
    return take(s->has_request ? LAND_ASK : LAND_PUSH);
}

static struct land_order after_asking(const struct land_steps *s, enum land_answer said)
{
    if (said == LAND_SAID_MERGED)
        return take(LAND_CONFIRM);
    if (said == LAND_SAID_CLOSED)
        return await(LANDING_REQUEST_CLOSED);

    /* A complaint about earlier work is no fault of this work. */
    if (said == LAND_SAID_CHANGES && s->request_has_work)
        return send_back(LANDING_CHANGES_WANTED);

    if (s->has_pushed)
        return await(LANDING_REQUEST_OPEN);
    if (s->may_push)
        return take(LAND_PUSH);
    return take(s->request_has_work ? LAND_COMPARE : LAND_FIND_WORK);
}

static struct land_order after_step_of_request(struct land_steps *s, enum land_answer answer)
{
    switch (s->order.step) {
    case LAND_READ_REQUEST:
        s->has_request = answer != LAND_ABSENT;
        s->request_has_work = answer == LAND_OK;
        return take(LAND_READ_TARGET);

    case LAND_ASK:
        return after_asking(s, answer);

    case LAND_COMPARE:
        return answer == LAND_OK ? await(LANDING_REQUEST_OPEN) : take(LAND_FIND_WORK);

    case LAND_PUSH:
        return take(LAND_NOTE_PUSH);

    case LAND_NOTE_PUSH:
        s->has_pushed = s->has_request = s->request_has_work = true;
        return take(LAND_ASK);

    case LAND_CONFIRM:
        return answer == LAND_PRESENT ? take(LAND_RETIRE) : await(LANDING_REQUEST_UNCONFIRMED);

    case LAND_RETIRE:
        return finish(LAND_AGAIN);

    default:
        ST_ASSERT(s->order.step == LAND_AWAIT);
        return finish(LAND_REQUESTED);
    }
}

/* --- the order of the steps ------------------------------------------------------------------- */

static struct land_order after_answer(struct land_steps *s, struct land_step_event event)
{
    const struct land_plan *plan = &s->plan;
    switch (s->order.step) {
    case LAND_TAKE_TURN:
        return after_turn(plan);

    case LAND_READ_TARGET:
        s->is_known_red = event.answer == LAND_KNOWN_RED;
        return take(s->has_request ? LAND_ASK : LAND_FIND_WORK);

    case LAND_FIND_WORK:
    case LAND_MERGE:
        return after_search_or_merge(s, event.answer);

    case LAND_FETCH_WORK:
        return take(LAND_CHECK_WORK);

    case LAND_CHECK_RESULT:
    case LAND_CHECK_WORK:
        return after_check(s, event.verdict);

    case LAND_CHECK_TARGET:
        return after_check_of_target(s, event.verdict);

    case LAND_LOOK_AGAIN:
        if (s->was_present)
            return take(LAND_UNPIN);
        if (plan->needs_request)
            return ask_or_push(s);
        return plan->lands ? take(LAND_RECORD) : end_task(LANDING_NO_REASON);

    case LAND_RECORD:
        s->is_recorded = true;
        return take(LAND_MOVE);

    /* The pins go first: the target has the work now, and after the task's end no lander would look. */
    case LAND_MOVE:
        s->has_moved = true;
        return take(LAND_UNPIN);

    case LAND_UNPIN:
        if (!plan->lands)
            return finish(LAND_DONE);
        return end_task(s->was_present ? LANDING_WAS_PRESENT : LANDING_NO_REASON);

    /* Work that is only checked is on no target. So it needs its pin until the task has ended. */
    case LAND_END_TASK:
        if (!plan->lands && plan->checks && plan->has_commit)
            return take(LAND_UNPIN);
        return finish(LAND_DONE);

    /* The pin stays, because the next agent needs the commit. */
    case LAND_SEND_BACK:
    case LAND_FINISH:
        break;

    default:
        return after_step_of_request(s, event.answer);
    }
    return finish(LAND_RETURNED);
}

static void assert_is_safe(const struct land_steps *s, struct land_order order)
{
    bool is_checked = s->has_passed || !s->plan.checks;
    bool is_on_target = s->has_moved || s->was_present;

    if (order.step == LAND_MOVE)
        ST_ASSERT(s->plan.lands && is_checked && s->is_recorded && !is_on_target);
    if (order.step == LAND_MOVE || order.step == LAND_PUSH)
        ST_ASSERT(is_checked && s->plan.needs_request == (order.step == LAND_PUSH));
    if (order.step == LAND_END_TASK)
        ST_ASSERT(is_checked && (is_on_target || !s->plan.lands));
    if (order.step == LAND_SEND_BACK && order.reason != LANDING_CHANGES_WANTED)
        ST_ASSERT(!is_on_target && !s->has_passed);
}

struct land_order land_steps_begin(struct land_steps *s, struct land_plan plan)
{
    *s = (struct land_steps){.plan = plan};
    s->order = plan.is_rule_known ? take(LAND_TAKE_TURN) : finish(LAND_UNKNOWN);
    return s->order;
}

struct land_order land_steps_next(struct land_steps *s, struct land_step_event event)
{
    enum land_step step = s->order.step;
    bool was_check =
        step == LAND_CHECK_RESULT || step == LAND_CHECK_TARGET || step == LAND_CHECK_WORK;
    ST_ASSERT(step != LAND_FINISH);
    ST_ASSERT(was_check == (event.answer == LAND_CHECK_ENDED));

    bool is_hindered = event.answer == LAND_HINDERED;
    ST_ASSERT(!is_hindered || (event.hindrance != LAND_DONE && event.hindrance != LAND_RETURNED));

    struct land_order order = is_hindered ? finish(event.hindrance) : after_answer(s, event);
    assert_is_safe(s, order);
    s->order = order;
    return order;
}
