/*
 * night_lander.c - carries out the orders of runner/merge_queue/land_queue.h and runner/merge_queue/land_steps.h in the model.
 *
 * A look is one step, and so is each order of an attempt. There is one target, and one lander.
 */
#include "night.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TARGET "main"

static const char *const step_words[] = {
    [LAND_TAKE_TURN] = "takes the turn",       [LAND_READ_TARGET] = "reads the target",
    [LAND_FIND_WORK] = "looks for the work",   [LAND_MERGE] = "merges",
    [LAND_CHECK_RESULT] = "checks the result", [LAND_CHECK_TARGET] = "checks the target",
    [LAND_LOOK_AGAIN] = "looks again",         [LAND_RECORD] = "records",
    [LAND_MOVE] = "moves the target",          [LAND_UNPIN] = "unpins",
    [LAND_END_TASK] = "ends the task",         [LAND_SEND_BACK] = "sends back",
    [LAND_FINISH] = "finishes the attempt",
};

static struct land_entry entry_of(const struct night *n, unsigned task, unsigned token)
{
    static char names[NIGHT_TASKS_MAX][4];
    if (names[task][0] == '\0')
        (void)snprintf(names[task], sizeof names[task], "%d", (uint8_t)task);
    return (struct land_entry){.task = names[task],
                               .target = TARGET,
                               .token = token,
                               .has_precedence = night_has_precedence(n, task)};
}

static unsigned task_of(const struct land_entry *entry)
{
    return (unsigned)strtoul(entry->task, NULL, 10);
}

static struct land_sighting sighting_of(struct night_commit commit)
{
    struct land_sighting sighting;
    memset(&sighting, 0, sizeof sighting);
    (void)snprintf(sighting.commit, sizeof sighting.commit, "%" PRIx64, commit.changes);
    return sighting;
}

static void tell(struct night *n, enum landing_event_kind kind)
{
    struct night_lander *lander = &n->lander;
    bool has_conflict =
        kind == LANDING_RETURNED && lander->attempt.steps.order.reason == LANDING_CONFLICT;
    bool names_task = kind == LANDING_LANDED || has_conflict;
    ST_ASSERT(lander->pipe_count < NIGHT_PIPE_MAX);
    lander->pipe[lander->pipe_count++] =
        (struct night_news){.kind = (uint8_t)kind,
                            .task = (uint8_t)(names_task ? lander->attempt.task + 1 : 0),
                            .has_conflict = has_conflict};
    lander->attempt.has_told = true;
}

/* --- the queue -------------------------------------------------------------------------------- */

static void decide(struct night *n, const struct land_queue_event *event);

static void set_case(struct night *n, bool is_open)
{
    if (n->workspace.has_landing_case == is_open)
        return;

    night_say(is_open ? "opens a case" : "closes its case");
    n->workspace.has_landing_case = is_open;
    night_record(n);
}

static void begin_attempt(struct night *n, unsigned task)
{
    struct night_attempt *attempt = &n->lander.attempt;
    night_say("tries task %u", task);
    n->lander.phase = LANDER_ATTEMPTS;
    attempt->task = (uint8_t)task;
    attempt->token = n->tasks[task].token;
    (void)land_steps_begin(&attempt->steps, (struct land_plan){.is_rule_known = true,
                                                               .lands = true,
                                                               .checks = true,
                                                               .has_commit = true});
}

static void read_target_again(struct night *n, unsigned task)
{
    n->lander.attempt.task = (uint8_t)task;
    decide(n, &(struct land_queue_event){.kind = LAND_QUEUE_TARGET_READ,
                                         .entry = entry_of(n, task, n->tasks[task].token),
                                         .target = sighting_of(n->git.target)});
}

static bool holds_work_back(const struct night *n)
{
    for (unsigned i = 0; i < n->workspace.queue_count; i++)
        if (night_is_held_back(n, n->workspace.queue[i]))
            return true;
    return false;
}

/* `task` is the chosen one. */
static void obey_queue(struct night *n, const struct land_queue_order *order, unsigned task)
{
    switch (order->kind) {
    case LAND_QUEUE_READ_TARGET:
        read_target_again(n, task);
        break;
    case LAND_QUEUE_ATTEMPT:
        begin_attempt(n, task);
        break;
    case LAND_QUEUE_TELL_ASIDE:
        tell(n, order->why == LAND_RED ? LANDING_HALTED : LANDING_TROUBLE);
        break;
    case LAND_QUEUE_OPEN_CASE:
    case LAND_QUEUE_CLOSE_CASE:
        set_case(n, order->kind == LAND_QUEUE_OPEN_CASE);
        break;
    case LAND_QUEUE_GIVE_PRECEDENCE:
    case LAND_QUEUE_END_PRECEDENCE:
        night_set_precedence(n, task, order->kind == LAND_QUEUE_GIVE_PRECEDENCE);
        break;
    case LAND_QUEUE_END_TURN:
        night_checks_end(n);
        n->lander.shows_task = holds_work_back(n);
        break;
    case LAND_QUEUE_SAY_IDLE:
        tell(n, LANDING_IDLE);
        break;
    case LAND_QUEUE_REST:
        night_say("rests");
        n->lander.phase = LANDER_RESTS;
        n->lander.wakes_ms = order->until_ms;
        break;
    default:
        ST_ASSERT(order->kind == LAND_QUEUE_TRACE_ASIDE);
    }
}

/* The queue has room for all tasks, so it never allocates. It points at that room only during the call. */
static void decide(struct night *n, const struct land_queue_event *event)
{
    struct land_queue *queue = &n->lander.queue;
    struct land_queue_orders orders = {0};
    queue->asides = n->asides;
    bool has_decided = land_queue_next(queue, event, n->now_ms, &orders);
    ST_ASSERT(has_decided);
    queue->asides = NULL;

    bool has_chosen = event->kind == LAND_QUEUE_LOOKED && orders.chosen < event->entry_count;
    unsigned task = has_chosen ? task_of(&event->entries[orders.chosen]) : n->lander.attempt.task;
    for (size_t i = 0; i < orders.count; i++)
        obey_queue(n, &orders.list[i], task);

    /* What is over must not tell two states apart. */
    if (n->lander.phase != LANDER_ATTEMPTS)
        memset(&n->lander.attempt, 0, sizeof n->lander.attempt);
}

static void look(struct night *n)
{
    const struct night_workspace *w = &n->workspace;
    struct land_entry entries[NIGHT_TASKS_MAX];
    size_t count = 0;
    night_race_read_lapses(n);
    for (unsigned i = 0; i < w->queue_count; i++)
        if (!night_is_held_back(n, w->queue[i]))
            entries[count++] = entry_of(n, w->queue[i], n->tasks[w->queue[i]].token);

    night_say("looks");
    n->lander.phase = LANDER_LOOKS;
    n->lander.wakes_ms = 0;
    const char *const cases[] = {TARGET};
    decide(n, &(struct land_queue_event){.kind = LAND_QUEUE_LOOKED,
                                         .entries = entries,
                                         .entry_count = count,
                                         .cases = cases,
                                         .case_count = w->has_landing_case});
}

static void end_attempt(struct night *n)
{
    const struct night_attempt *attempt = &n->lander.attempt;
    n->lander.phase = LANDER_LOOKS;
    decide(n, &(struct land_queue_event){.kind = LAND_QUEUE_ATTEMPT_ENDED,
                                         .entry = entry_of(n, attempt->task, attempt->token),
                                         .target = sighting_of(attempt->base),
                                         .outcome = attempt->steps.order.outcome,
                                         .has_told = attempt->has_told,
                                         .has_lost_race = attempt->has_lost_race});
}

/* --- an attempt ------------------------------------------------------------------------------- */

static void answer(struct night *n, enum land_answer what)
{
    (void)land_steps_next(&n->lander.attempt.steps, (struct land_step_event){.answer = what});
}

static void hinder(struct night *n, enum land_outcome why)
{
    (void)land_steps_next(&n->lander.attempt.steps,
                          (struct land_step_event){.answer = LAND_HINDERED, .hindrance = why});
}

static void end_check(struct night *n, enum land_verdict verdict)
{
    night_check_end_run(n, verdict, LAND_NOT_UPSET);
}

static bool has_token(const struct night *n)
{
    const struct night_task *t = &n->tasks[n->lander.attempt.task];
    return t->stage == STRATA_STAGE_LANDING && t->token == n->lander.attempt.token;
}

static void read_target(struct night *n)
{
    n->lander.shows_task = true;
    n->lander.attempt.base = n->git.target;
    struct land_sighting sighting = sighting_of(n->git.target);
    answer(n, land_queue_knows_red(&n->lander.queue, &sighting) ? LAND_KNOWN_RED : LAND_OK);
}

static void find_work(struct night *n)
{
    struct night_attempt *attempt = &n->lander.attempt;
    const struct night_task *t = &n->tasks[attempt->task];
    bool has_record = t->recorded_token == attempt->token;

    if (has_record && night_target_contains(n, t->result)) {
        answer(n, LAND_PRESENT);
    } else if (has_record && night_commit_is(t->base, attempt->base)) {
        attempt->result = t->result;
        answer(n, LAND_RECORD_FITS);
    } else {
        answer(n, LAND_ABSENT);
    }
}

static void merge(struct night *n)
{
    struct night_attempt *attempt = &n->lander.attempt;
    if ((n->git.merged_by_hand >> attempt->task & 1) != 0) {
        answer(n, LAND_PRESENT);
        return;
    }
    if (night_race_conflicts(n, attempt->task, attempt->base)) {
        answer(n, LAND_CONFLICT);
        return;
    }

    attempt->result =
        night_commit_with_work(attempt->base, attempt->task, n->tasks[attempt->task].work);
    answer(n, LAND_OK);
}

static bool is_at(const struct night *n, enum land_step step)
{
    return n->lander.phase == LANDER_ATTEMPTS && n->lander.attempt.steps.order.step == step;
}

/* A result that was recorded has passed before. So the check does not run on it again. */
static bool checks(const struct night *n, unsigned who)
{
    (void)who;
    const struct night_attempt *attempt = &n->lander.attempt;
    bool has_passed_before = night_commit_is(attempt->result, n->tasks[attempt->task].result);
    return (is_at(n, LAND_CHECK_RESULT) && !has_passed_before) || is_at(n, LAND_CHECK_TARGET);
}

static void check(struct night *n, bool of_result)
{
    struct night_attempt *attempt = &n->lander.attempt;
    struct night_commit checked = of_result ? attempt->result : attempt->base;
    bool is_remembered = night_has_passed_ahead(n, checked);
    if (n->check_is_down && checks(n, 0) && !is_remembered) {
        end_check(n, LAND_CHECK_BROKEN);
        return;
    }

    bool passes = night_commit_passes(checked);
    if (night_commit_has_task(checked, attempt->task))
        attempt->has_passed = passes;
    end_check(n, passes || is_remembered ? LAND_CHECK_PASSED : LAND_CHECK_FAILED);
}

static void record(struct night *n)
{
    const struct night_attempt *attempt = &n->lander.attempt;
    struct night_task *t = &n->tasks[attempt->task];
    t->base = attempt->base;
    t->result = attempt->result;
    t->recorded_token = attempt->token;
    night_record(n);
    answer(n, LAND_OK);
}

static void move_target(struct night *n)
{
    const struct night_attempt *attempt = &n->lander.attempt;
    if (!night_commit_is(n->git.target, attempt->base)) {
        hinder(n, LAND_AGAIN);
        return;
    }
    if (n->git.has_edits) {
        hinder(n, LAND_EDITS);
        return;
    }

    night_require(!night_target_has_task(n, attempt->task), "no task lands twice");
    night_require(attempt->has_passed, "the target moves only to a checked result");
    n->git.target = attempt->result;
    answer(n, LAND_OK);
}

static void end_task(struct night *n)
{
    night_require(n->lander.attempt.has_passed, "a task is done only after a check of its work");
    night_task_move(n, n->lander.attempt.task, STRATA_STAGE_DONE, ST_BY_LANDER);
    tell(n, LANDING_LANDED);
    answer(n, LAND_OK);
}

static void send_back(struct night *n)
{
    struct night_attempt *attempt = &n->lander.attempt;
    bool has_conflict = attempt->steps.order.reason == LANDING_CONFLICT;
    bool is_at_fault = has_conflict || n->tasks[attempt->task].work == WORK_IS_FLAWED;
    night_require(is_at_fault, "no task is blamed for the target or the machine");

    if (has_conflict)
        attempt->has_lost_race = night_race_send_back(n, attempt->task);
    else
        (void)night_task_use_attempt(n, attempt->task, ST_BY_LANDER);
    tell(n, LANDING_RETURNED);
    answer(n, LAND_OK);
}

static bool is_check(enum land_step step)
{
    return step == LAND_CHECK_RESULT || step == LAND_CHECK_TARGET;
}

static void obey_step(struct night *n, enum land_step step)
{
    switch (step) {
    case LAND_READ_TARGET:
        read_target(n);
        break;
    case LAND_FIND_WORK:
        find_work(n);
        break;
    case LAND_MERGE:
        merge(n);
        break;
    case LAND_CHECK_RESULT:
    case LAND_CHECK_TARGET:
        check(n, step == LAND_CHECK_RESULT);
        break;
    case LAND_RECORD:
        record(n);
        break;
    case LAND_MOVE:
        move_target(n);
        break;
    case LAND_END_TASK:
        end_task(n);
        break;
    case LAND_SEND_BACK:
        send_back(n);
        break;
    case LAND_FINISH:
        end_attempt(n);
        break;
    default:
        ST_ASSERT(step == LAND_TAKE_TURN || step == LAND_LOOK_AGAIN || step == LAND_UNPIN);
        answer(n, LAND_OK);
    }
}

/* --- plays ------------------------------------------------------------------------------------ */

/* A step tells at most one event. */
static bool can_step(const struct night *n, unsigned who)
{
    (void)who;
    const struct night_lander *lander = &n->lander;
    return lander->phase != LANDER_IS_GONE && n->now_ms >= lander->wakes_ms &&
           lander->pipe_count < NIGHT_PIPE_MAX && !night_lander_awaits_check(n);
}

static void step(struct night *n, unsigned who)
{
    (void)who;
    if (n->lander.phase != LANDER_ATTEMPTS) {
        look(n);
        return;
    }

    const struct land_order *order = &n->lander.attempt.steps.order;
    bool needs_token =
        order->step == LAND_RECORD || order->step == LAND_END_TASK || order->step == LAND_SEND_BACK;
    night_say("%s", step_words[order->step]);
    if (needs_token && !has_token(n))
        hinder(n, LAND_AGAIN);
    else
        obey_step(n, order->step);

    if (checks(n, who))
        tell(n, LANDING_CHECKING);
}

/* The others see only the end of a task, the cases, and that a check begins. Nothing hangs on the order
 * in which the leader hears of a check. */
static bool step_is_private(const struct night *n, unsigned who)
{
    (void)who;
    const struct land_order *order = &n->lander.attempt.steps.order;
    if (n->lander.phase != LANDER_ATTEMPTS || n->workspace.has_landing_case)
        return false;
    if (order->step == LAND_FINISH)
        return order->outcome <= LAND_AGAIN;
    return !is_check(order->step) && order->step != LAND_END_TASK && order->step != LAND_SEND_BACK;
}

void night_lander_start(struct night *n)
{
    struct night_lander *lander = &n->lander;
    night_say("starts a lander");
    night_require(lander->phase == LANDER_IS_GONE, "a run has one lander");

    struct land_queue queue = land_queue_begin(NULL, true, 0, n->now_ms);
    lander->queue.follows = queue.follows;
    lander->queue.until_ms = queue.until_ms;
    lander->queue.cap = NIGHT_TASKS_MAX;
    lander->phase = LANDER_LOOKS;
}

void night_lander_end(struct night *n)
{
    struct night_lander *lander = &n->lander;
    memset(&lander->queue, 0, sizeof lander->queue);
    memset(&lander->attempt, 0, sizeof lander->attempt);
    night_checks_end(n);
    lander->phase = LANDER_IS_GONE;
    lander->wakes_ms = 0;
    lander->shows_task = false;
    lander->leading = lander->lapsed = 0;
}

static bool is_alive(const struct night *n, unsigned who)
{
    (void)who;
    return n->lander.phase != LANDER_IS_GONE;
}

static void kill_lander(struct night *n, unsigned who)
{
    (void)who;
    night_lander_end(n);
    n->lander.has_died = true;
}

static bool merges_on_new_commits(const struct night *n, unsigned who)
{
    (void)who;
    const struct night_attempt *attempt = &n->lander.attempt;
    return is_at(n, LAND_MERGE) && attempt->base.changes != 0 &&
           !night_commit_has_task(attempt->base, attempt->task);
}

static void conflict(struct night *n, unsigned who)
{
    (void)who;
    answer(n, LAND_CONFLICT);
}

static void break_check(struct night *n, unsigned who)
{
    (void)who;
    end_check(n, LAND_CHECK_BROKEN);
}

static void break_check_for_good(struct night *n, unsigned who)
{
    n->check_is_down = true;
    break_check(n, who);
}

const struct night_play night_lander_steps[] = {
    {"the lander", NIGHT_ONCE, can_step, step, step_is_private},
    {0},
};

const struct night_play night_lander_mishaps[] = {
    {"the merge conflicts", NIGHT_ONCE, merges_on_new_commits, conflict, NULL},
    {"the check cannot run", NIGHT_ONCE, checks, break_check, NULL},
    {"the check cannot run any more", NIGHT_ONCE, checks, break_check_for_good, NULL},
    {"the lander is killed", NIGHT_ONCE, is_alive, kill_lander, NULL},
    {0},
};
