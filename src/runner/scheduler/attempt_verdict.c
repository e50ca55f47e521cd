/* attempt_verdict.c - see attempt_verdict.h. */
#include "runner/scheduler/attempt_verdict.h"

struct verdict_turn {
    struct verdict *v;
    const struct verdict_event *event;
    uint64_t now_ms;
    struct verdict_orders orders;
};

/* --- orders ----------------------------------------------------------------------------------- */

static void order(struct verdict_turn *t, struct verdict_order next)
{
    ST_ASSERT(t->orders.count < VERDICT_ORDERS_MAX);
    ST_ASSERT(t->v->phase != VERDICT_IS_OVER);
    next.reason = t->v->reason;
    t->orders.list[t->orders.count++] = next;
}

static void ask(struct verdict_turn *t, enum verdict_order_kind question, enum verdict_phase phase)
{
    ST_ASSERT(question >= VERDICT_READ_STANDING && question != VERDICT_END);
    ST_ASSERT(phase != VERDICT_IS_NEW && phase != VERDICT_IS_OVER);
    order(t, (struct verdict_order){.kind = question});
    t->v->phase = phase;
}

static void show(struct verdict_turn *t, enum verdict_scene scene)
{
    order(t, (struct verdict_order){.kind = VERDICT_SHOW, .scene = scene});
}

static void count(struct verdict_turn *t, enum work_outcome outcome)
{
    order(t, (struct verdict_order){.kind = VERDICT_COUNT, .count = outcome});
}

static void end_or_exit(struct verdict_turn *t, enum job_news news, bool is_fatal)
{
    struct verdict *v = t->v;
    bool is_early = t->now_ms - v->attempt.began_ms < VERDICT_QUICK_MS;
    v->outcome.news = news;
    v->outcome.was_quick = news == JOB_FAILED && t->event->stop == WORK_NOT_STOPPED && is_early;

    order(t, (struct verdict_order){.kind = VERDICT_END, .is_fatal = is_fatal});
    v->phase = VERDICT_IS_OVER;
}

static void end(struct verdict_turn *t, enum job_news news)
{
    end_or_exit(t, news, false);
}

/* --- attempts that do not count --------------------------------------------------------------- */

static void give_back(struct verdict_turn *t, enum verdict_reason reason, enum job_news news)
{
    ST_ASSERT(news != JOB_SUCCEEDED);
    t->v->reason = reason;
    order(t, (struct verdict_order){.kind = VERDICT_GIVE_BACK});
    show(t, SCENE_GIVEN_BACK);
    end(t, news);
}

static void note_loss(struct verdict_turn *t)
{
    t->v->outcome.lost_claim = true;
    if (t->event->stop == WORK_CALLED_OFF) {
        show(t, SCENE_CALLED_OFF);
        count(t, WORK_FAILED);
    } else {
        show(t, SCENE_TERM_LOST);
    }
    end(t, JOB_CALLED_OFF);
}

static bool is_dismissed(const struct verdict_turn *t)
{
    return t->event->stop == WORK_DISMISSED || t->event->got_signal;
}

bool verdict_is_not_now(const struct verdict_command *command)
{
    return command->status == VERDICT_STATUS_NOT_NOW || command->cause != CAUSE_NONE;
}

static enum verdict_reason reason_of(enum job_cause cause)
{
    static const enum verdict_reason reasons[] = {
        [CAUSE_NONE] = REASON_NOT_NOW,           [CAUSE_USAGE_LIMIT] = REASON_USAGE_LIMIT,
        [CAUSE_SERVICE] = REASON_SERVICE,        [CAUSE_LOGIN] = REASON_LOGIN,
        [CAUSE_CREDIT] = REASON_CREDIT,          [CAUSE_DISK] = REASON_DISK,
        [CAUSE_STALE_LOGIN] = REASON_STALE_LOGIN};
    return reasons[cause];
}

static bool needs_person(enum job_cause cause)
{
    return cause == CAUSE_LOGIN || cause == CAUSE_CREDIT;
}

/* Without a leader that stops for it, a worker would fail each task for the same cause. So it exits. */
static void give_back_for(struct verdict_turn *t, enum job_cause cause)
{
    struct verdict *v = t->v;
    v->outcome.cause = cause;
    v->outcome.until_ms = cause == v->command.cause ? v->command.limit_ends_ms : 0;
    v->reason = reason_of(cause);

    order(t, (struct verdict_order){.kind = VERDICT_GIVE_BACK});
    show(t, SCENE_GIVEN_BACK);
    end_or_exit(t, JOB_NOT_NOW, needs_person(cause) && !v->attempt.knows_not_now);
}

/* A worker without --not-now cannot pause for a service. But it can wait for room, or exit. */
static bool can_heed(const struct verdict *v)
{
    enum job_cause cause = v->command.cause;
    return v->attempt.knows_not_now || cause == CAUSE_DISK || needs_person(cause);
}

/* --- ending the task -------------------------------------------------------------------------- */

/* A review is no attempt of its task. So one that fails is only given back. */
static void fail(struct verdict_turn *t, enum verdict_reason reason)
{
    ST_ASSERT(reason != REASON_NONE && reason < REASON_COULD_NOT_START);

    /* A program seldom says that it has failed for lack of room. So a full disk excuses any failure. */
    if (t->event->disk_was_full) {
        give_back_for(t, CAUSE_DISK);
        return;
    }

    if (t->v->attempt.is_review) {
        give_back(t, reason, JOB_FAILED);
        return;
    }

    t->v->reason = reason;
    ask(t, VERDICT_FAIL, VERDICT_FAILS);
}

/* A conflict means that another has ended the task. The worker can go on with the next one. */
static void end_unaccepted(struct verdict_turn *t, enum verdict_answer answer)
{
    ST_ASSERT(answer != VERDICT_ACCEPTED);
    if (answer == VERDICT_CONFLICT)
        show(t, SCENE_CONFLICT);
    end_or_exit(t, JOB_CALLED_OFF, answer != VERDICT_CONFLICT);
}

static void after_failing(struct verdict_turn *t)
{
    bool gets_retry = t->v->attempt.retries && t->event->gets_retry;
    count(t, gets_retry ? WORK_GIVEN_BACK : WORK_FAILED);
    if (t->event->answer != VERDICT_ACCEPTED) {
        end_unaccepted(t, t->event->answer);
        return;
    }

    show(t, gets_retry ? SCENE_RETRY : SCENE_FAILED);
    end(t, JOB_FAILED);
}

static void end_handed_in(struct verdict_turn *t)
{
    show(t, SCENE_HANDED_IN);
    count(t, WORK_DONE);
    end(t, JOB_SUCCEEDED);
}

static void after_handing_in(struct verdict_turn *t)
{
    enum verdict_answer answer = t->event->answer;
    if (answer == VERDICT_ACCEPTED) {
        end_handed_in(t);
    } else if (answer != VERDICT_BROKEN && t->v->attempt.has_claim) {
        t->v->refusal = answer;
        ask(t, VERDICT_READ_STANDING, VERDICT_WAS_REFUSED);
    } else {
        count(t, WORK_DONE);
        end_unaccepted(t, answer);
    }
}

/* If the claim is still there, the workspace has refused the work itself. */
static void after_refusal(struct verdict_turn *t)
{
    if (t->event->standing == WORK_CLAIMED) {
        fail(t, REASON_REFUSED);
        return;
    }

    count(t, WORK_DONE);
    end_unaccepted(t, t->v->refusal);
}

static void after_tree_failure(struct verdict_turn *t, enum verdict_reason reason)
{
    if (t->event->stop == WORK_CALLED_OFF || t->event->term_is_lost)
        note_loss(t);
    else if (is_dismissed(t))
        give_back(t, REASON_DISMISSED, JOB_CALLED_OFF);
    else
        fail(t, reason);
}

/* The next attempt would get the same permissions, and cost as much. Only a person can change that. */
static void after_no_change(struct verdict_turn *t)
{
    if (t->v->command.was_denied && !t->event->disk_was_full)
        ask(t, VERDICT_ASK_PERSON, VERDICT_ASKS_PERSON);
    else
        fail(t, REASON_UNCHANGED);
}

static void after_asking(struct verdict_turn *t)
{
    if (t->event->answer != VERDICT_ACCEPTED) {
        fail(t, REASON_UNCHANGED);
        return;
    }

    show(t, SCENE_WAS_DENIED);
    count(t, WORK_SET_ASIDE);
    end(t, JOB_SUCCEEDED);
}

/* A client that was denied its tools also exits with 0. So work without a change is no success.
 * But work that the agent has put on the target is a change, and the lander has to check it there. */
static void after_commit(struct verdict_turn *t)
{
    ST_ASSERT(t->v->attempt.has_tree && !t->v->attempt.is_review);
    if (t->event->kind == VERDICT_TREE_FAILED)
        after_tree_failure(t, REASON_UNCOMMITTED);
    else if (!t->event->has_changes && !t->event->has_bypassed)
        after_no_change(t);
    else
        ask(t, VERDICT_HAND_IN, VERDICT_HANDS_IN);
}

static void after_setting_aside(struct verdict_turn *t)
{
    struct verdict *v = t->v;
    ST_ASSERT(!v->attempt.is_review);
    if (t->event->is_set_aside) {
        show(t, SCENE_SET_ASIDE);
        count(t, WORK_SET_ASIDE);
        end(t, JOB_SUCCEEDED);
    } else if (v->reason != REASON_NONE) {
        fail(t, v->reason);
    } else if (v->attempt.has_tree) {
        ask(t, VERDICT_COMMIT, VERDICT_COMMITS);
    } else {
        ask(t, VERDICT_HAND_IN, VERDICT_HANDS_IN);
    }
}

/* --- judging the command ---------------------------------------------------------------------- */

static enum verdict_reason failure_of(const struct verdict_turn *t)
{
    const struct verdict_command *command = &t->v->command;
    bool client_failed = t->v->attempt.gives_brief && command->client_failed;

    if (t->event->stop == WORK_SILENT)
        return REASON_SILENT;
    if (command->timed_out)
        return REASON_TIMED_OUT;
    if (client_failed && command->client_said_why)
        return REASON_CLIENT_SAID;
    if (command->signal != 0)
        return REASON_SIGNAL;
    if (command->status != 0)
        return REASON_STATUS;
    return client_failed ? REASON_CLIENT_FAILED : REASON_NONE;
}

/* What an agent said last before it was cut off is not its answer. */
static bool has_had_its_say(const struct verdict_turn *t)
{
    return t->event->stop == WORK_NOT_STOPPED && failure_of(t) == REASON_NONE;
}

/* True: the agent has ended its own claim, so its exit status no longer matters. */
static bool has_let_go(struct verdict_turn *t)
{
    const struct verdict_attempt *attempt = &t->v->attempt;
    enum claim_standing standing = t->event->standing;
    if (standing == WORK_ASKS) {
        show(t, SCENE_ASKS);
        count(t, WORK_SET_ASIDE);
        end(t, JOB_SUCCEEDED);
    } else if (standing == WORK_HANDED_IN && attempt->is_review) {
        show(t, SCENE_REVIEWED);
        end(t, JOB_SUCCEEDED);
    } else if (standing == WORK_HANDED_IN && attempt->gives_brief) {
        if (has_had_its_say(t))
            order(t, (struct verdict_order){.kind = VERDICT_KEEP_LAST_WORDS});
        end_handed_in(t);
    }
    return t->v->phase == VERDICT_IS_OVER;
}

/* True: the attempt does not count, whatever the command has done. */
static bool is_excused(struct verdict_turn *t, bool failed)
{
    struct verdict *v = t->v;

    /* A client that is asked to end may exit with 0, although it is not done. */
    if (is_dismissed(t) && (failed || v->attempt.has_leader)) {
        give_back(t, REASON_DISMISSED, JOB_CALLED_OFF);
    } else if (failed && t->event->awaits_recovery) {
        give_back(t, REASON_RECOVERY, JOB_CALLED_OFF);
    } else if (v->command.has_used_share) {
        v->outcome.lost_claim = true; /* a share may be too small for any progress */
        give_back(t, REASON_SHARE, JOB_CALLED_OFF);
    } else if (verdict_is_not_now(&v->command) && can_heed(v)) {
        give_back_for(t, v->command.cause);
    }
    return v->phase == VERDICT_IS_OVER;
}

static void after_standing(struct verdict_turn *t)
{
    struct verdict *v = t->v;

    /* A quick command releases its task and ends before any look has noticed that. */
    v->outcome.lost_claim = t->event->standing == WORK_TAKEN_AWAY;

    if (has_let_go(t))
        return;
    if (t->event->term_is_lost) {
        note_loss(t);
        return;
    }

    enum verdict_reason failure = failure_of(t);
    bool failed = failure != REASON_NONE;
    if (is_excused(t, failed))
        return;

    if (verdict_is_not_now(&v->command)) {
        v->reason = reason_of(v->command.cause);
        show(t, SCENE_NOT_NOW_IGNORED);
    }

    v->reason = failure;
    bool may_be_set_aside = !failed || v->attempt.gives_brief;
    if (v->attempt.is_review)
        fail(t, failed ? failure : REASON_UNDECIDED);
    else if (may_be_set_aside)
        ask(t, VERDICT_SET_ASIDE, VERDICT_SETS_ASIDE);
    else
        fail(t, failure);
}

static void judge_command(struct verdict_turn *t)
{
    if (t->event->stop == WORK_CALLED_OFF) {
        note_loss(t);
        return;
    }

    if (t->v->command.could_not_start) {
        t->v->reason = REASON_COULD_NOT_START;
        order(t, (struct verdict_order){.kind = VERDICT_GIVE_BACK});
        end_or_exit(t, JOB_CALLED_OFF, true);
        return;
    }

    if (!t->event->term_is_lost)
        order(t, (struct verdict_order){.kind = VERDICT_STORE_CHECKPOINT});
    ask(t, VERDICT_READ_STANDING, VERDICT_READS_STANDING);
}

/* The look comes first, so that no way to end leaves it out. */
static void after_command(struct verdict_turn *t)
{
    t->v->command = t->event->command;
    if (t->v->attempt.watches_target)
        ask(t, VERDICT_LOOK_AT_TARGET, VERDICT_LOOKS_AT_TARGET);
    else
        judge_command(t);
}

static void after_look(struct verdict_turn *t)
{
    if (t->event->has_bypassed)
        order(t, (struct verdict_order){.kind = VERDICT_OPEN_BYPASS});
    judge_command(t);
}

/* --- one step --------------------------------------------------------------------------------- */

static bool is_expected(enum verdict_phase phase, enum verdict_event_kind kind)
{
    switch (kind) {
    case VERDICT_COMMAND_ENDED:
        return phase == VERDICT_IS_NEW;
    case VERDICT_TREE_FAILED:
        return phase == VERDICT_IS_NEW || phase == VERDICT_COMMITS;
    case VERDICT_TARGET_SEEN:
        return phase == VERDICT_LOOKS_AT_TARGET;
    case VERDICT_STANDING:
        return phase == VERDICT_READS_STANDING || phase == VERDICT_WAS_REFUSED;
    case VERDICT_ASIDE:
        return phase == VERDICT_SETS_ASIDE;
    case VERDICT_COMMITTED:
        return phase == VERDICT_COMMITS;
    case VERDICT_FINISHED:
        return phase == VERDICT_HANDS_IN || phase == VERDICT_ASKS_PERSON || phase == VERDICT_FAILS;
    }
    return false;
}

struct verdict_orders verdict_decide(struct verdict *v, const struct verdict_event *event,
                                     uint64_t now_ms)
{
    ST_ASSERT(is_expected(v->phase, event->kind));
    ST_ASSERT(now_ms >= v->attempt.began_ms);

    struct verdict_turn t = {.v = v, .event = event, .now_ms = now_ms};
    switch (v->phase) {
    case VERDICT_IS_NEW:
        if (event->kind == VERDICT_TREE_FAILED)
            after_tree_failure(&t, REASON_UNPREPARED);
        else
            after_command(&t);
        break;
    case VERDICT_LOOKS_AT_TARGET:
        after_look(&t);
        break;
    case VERDICT_READS_STANDING:
        after_standing(&t);
        break;
    case VERDICT_SETS_ASIDE:
        after_setting_aside(&t);
        break;
    case VERDICT_COMMITS:
        after_commit(&t);
        break;
    case VERDICT_HANDS_IN:
        after_handing_in(&t);
        break;
    case VERDICT_WAS_REFUSED:
        after_refusal(&t);
        break;
    case VERDICT_ASKS_PERSON:
        after_asking(&t);
        break;
    case VERDICT_FAILS:
        after_failing(&t);
        break;
    case VERDICT_IS_OVER:
        break;
    }

    /* Otherwise the job would not know what to do next. */
    ST_ASSERT(t.orders.count > 0);
    ST_ASSERT(t.orders.list[t.orders.count - 1].kind >= VERDICT_READ_STANDING);
    ST_ASSERT((v->phase == VERDICT_IS_OVER) ==
              (t.orders.list[t.orders.count - 1].kind == VERDICT_END));
    return t.orders;
}
