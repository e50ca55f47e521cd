/*
 * night_checks.c - carries out the plans of runner/merge_queue/land_speculative.h and runner/merge_queue/land_retries.h in the model.
 *
 * A check ahead takes two steps: it merges, and it ends. A night has all this only if its plan has check
 * jobs, so that the other searches keep their size.
 */
#include "night.h"

/* Of the queue, so that checks that were dropped still find room. */
#define ENTRIES_MAX (NIGHT_AHEAD_MAX - 2)

/* All that land_ahead_decide() has seen, and its plan. */
struct night_outlook {
    uint8_t tasks[ENTRIES_MAX];
    uint64_t queue[ENTRIES_MAX];
    struct land_ahead_check checks[NIGHT_AHEAD_MAX];
    struct land_ahead_plan plan;
};

static bool are_played(const struct night *n)
{
    return n->plan->check_jobs > 0;
}

static bool lander_checks(const struct night *n, unsigned who)
{
    (void)who;
    enum land_step step = n->lander.attempt.steps.order.step;
    return are_played(n) && n->lander.phase == LANDER_ATTEMPTS &&
           (step == LAND_CHECK_RESULT || step == LAND_CHECK_TARGET);
}

static struct night_commit subject_of(const struct night_attempt *attempt)
{
    return attempt->steps.order.step == LAND_CHECK_RESULT ? attempt->result : attempt->base;
}

/* --- the memory of passed trees --------------------------------------------------------------- */

static void note_pass(struct night_checks *checks, struct night_commit commit)
{
    memmove(checks->passed + 1, checks->passed, sizeof checks->passed - sizeof commit);
    checks->passed[0] = commit;
}

/* An empty place reads as the first commit of the target, which no check may have seen. */
bool night_has_passed_ahead(const struct night *n, struct night_commit commit)
{
    for (size_t i = 0; are_played(n) && commit.changes != 0 && i < NIGHT_AHEAD_MAX; i++)
        if (night_commit_is(n->checks.passed[i], commit))
            return true;
    return false;
}

/* --- the lander's side ------------------------------------------------------------------------ */

static uint64_t work_of(unsigned task, unsigned token)
{
    return (uint64_t)token * NIGHT_TASKS_MAX + task;
}

static uint64_t tree_of(struct night_commit commit)
{
    return 1 + commit.changes + commit.flaws * UINT64_C(0x9e3779b97f4a7c15);
}

static struct land_ahead_check as_seen(const struct night_ahead *ahead)
{
    bool has_result = ahead->result.changes != 0;
    return (struct land_ahead_check){.work = work_of(ahead->task, ahead->token),
                                     .base = tree_of(ahead->base),
                                     .result = has_result ? tree_of(ahead->result) : 0,
                                     .state = (enum land_ahead_state)ahead->state};
}

static bool runs(const struct night_ahead *ahead)
{
    return land_ahead_runs(
        &(struct land_ahead_check){.state = (enum land_ahead_state)ahead->state});
}

static void look_ahead(const struct night *n, struct night_outlook *out)
{
    const struct night_attempt *attempt = &n->lander.attempt;
    size_t count = 0;
    for (unsigned i = 0; i < n->workspace.queue_count && count < ENTRIES_MAX; i++) {
        uint8_t task = n->workspace.queue[i];
        if (task == attempt->task || night_is_held_back(n, task))
            continue;

        out->tasks[count] = task;
        out->queue[count++] = work_of(task, n->tasks[task].token);
    }

    for (size_t i = 0; i < n->checks.count; i++)
        out->checks[i] = as_seen(&n->checks.ahead[i]);

    out->plan =
        land_ahead_decide(&(struct land_ahead_view){.jobs = n->plan->check_jobs,
                                                    .stacks = true,
                                                    .work = work_of(attempt->task, attempt->token),
                                                    .target = tree_of(attempt->base),
                                                    .result = tree_of(subject_of(attempt)),
                                                    .queue = out->queue,
                                                    .queue_count = count,
                                                    .checks = out->checks,
                                                    .check_count = n->checks.count});
    if (n->checks.count == NIGHT_AHEAD_MAX)
        out->plan.starts = false;
}

static void forget(struct night_checks *checks, size_t index)
{
    checks->count--;
    checks->ahead[index] = checks->ahead[checks->count];
    memset(&checks->ahead[checks->count], 0, sizeof checks->ahead[0]);
}

static void start(struct night *n, const struct night_outlook *outlook)
{
    const struct land_ahead_start *order = &outlook->plan.start;
    struct night_checks *checks = &n->checks;
    struct night_ahead *ahead = &checks->ahead[checks->count++];
    ahead->task = outlook->tasks[order->entry];
    ahead->token = n->tasks[ahead->task].token;
    ahead->state = LAND_AHEAD_MERGING;
    night_say("starts a check of task %u", ahead->task);

    if (order->on == LAND_ON_CHECK)
        ahead->base = checks->ahead[order->check].result;
    else if (order->on == LAND_ON_RESULT)
        ahead->base = subject_of(&n->lander.attempt);
    else
        ahead->base = n->lander.attempt.base;

    unsigned jobs = 1;
    for (size_t i = 0; i < checks->count; i++)
        jobs += runs(&checks->ahead[i]) && checks->ahead[i].task != n->lander.attempt.task;
    night_require(jobs <= n->plan->check_jobs, "no more checks run than allowed");
}

static bool has_to_tend(const struct night *n, unsigned who)
{
    if (!lander_checks(n, who))
        return false;

    struct night_outlook outlook;
    look_ahead(n, &outlook);
    for (size_t i = 0; i < n->checks.count; i++)
        if (outlook.plan.drops[i] && n->checks.ahead[i].state != LAND_AHEAD_STOPPING)
            return true;
    return outlook.plan.starts;
}

static void tend(struct night *n, unsigned who)
{
    (void)who;
    struct night_outlook outlook;
    look_ahead(n, &outlook);

    size_t planned_count = n->checks.count;
    if (outlook.plan.starts)
        start(n, &outlook);

    for (size_t i = planned_count; i-- > 0;) {
        if (!outlook.plan.drops[i])
            continue;

        night_say("drops that of task %u", n->checks.ahead[i].task);
        if (runs(&n->checks.ahead[i]))
            n->checks.ahead[i].state = LAND_AHEAD_STOPPING;
        else
            forget(&n->checks, i);
    }
}

bool night_lander_awaits_check(const struct night *n)
{
    if (!lander_checks(n, 0))
        return false;

    struct night_outlook outlook;
    look_ahead(n, &outlook);
    return outlook.plan.lander_waits;
}

void night_checks_end(struct night *n)
{
    if (!are_played(n))
        return;

    while (n->checks.count > 0)
        forget(&n->checks, 0);
    memset(&n->checks.repeats, 0, sizeof n->checks.repeats);
}

/* --- the lander's own check ------------------------------------------------------------------- */

static struct land_repeats repeats_of(const struct night *n)
{
    const struct land_repeats *so_far = &n->checks.repeats;
    bool is_repeat = are_played(n) && (so_far->has_failed || so_far->upsets > 0);
    return is_repeat ? *so_far : (struct land_repeats){.retries = n->plan->check_retries};
}

void night_check_end_run(struct night *n, enum land_verdict verdict, enum land_upset upset)
{
    struct night_attempt *attempt = &n->lander.attempt;
    for (size_t i = 0; are_played(n) && i < n->checks.count; i++) {
        const struct night_ahead *ahead = &n->checks.ahead[i];
        bool is_twin = ahead->state == LAND_AHEAD_CHECKING && ahead->token == attempt->token &&
                       ahead->task == attempt->task &&
                       night_commit_is(ahead->result, subject_of(attempt));
        night_require(!is_twin || verdict == LAND_CHECK_BROKEN,
                      "no result is checked twice at once");
    }

    struct land_repeats repeats = repeats_of(n);
    if (land_repeats_next(&repeats, verdict, upset)) {
        night_say("repeats it");
        n->checks.repeats = repeats;
        return;
    }

    if (are_played(n))
        memset(&n->checks.repeats, 0, sizeof n->checks.repeats);
    (void)land_steps_next(&attempt->steps, (struct land_step_event){.answer = LAND_CHECK_ENDED,
                                                                    .verdict = repeats.verdict});
}

static bool lander_runs_check(const struct night *n, unsigned who)
{
    return lander_checks(n, who) && !night_lander_awaits_check(n) &&
           !night_has_passed_ahead(n, subject_of(&n->lander.attempt));
}

/* A check that fails more often than the rule allows is the task's fault, as far as anyone can know. */
static bool has_retry(const struct night *n, unsigned who)
{
    return lander_runs_check(n, who) && repeats_of(n).retries > 0;
}

/* So is a disk that fills up each time. */
static bool has_free_repeat(const struct night *n, unsigned who)
{
    return lander_runs_check(n, who) && repeats_of(n).upsets < LAND_UPSETS_MAX;
}

static void fail_by_chance(struct night *n, unsigned who)
{
    (void)who;
    night_check_end_run(n, LAND_CHECK_FAILED, LAND_NOT_UPSET);
}

static void sleep_in_check(struct night *n, unsigned who)
{
    (void)who;
    n->now_ms += NIGHT_LONG_MS;
    night_check_end_run(n, LAND_CHECK_TIMED_OUT, LAND_SLEPT);
}

static void fill_disk(struct night *n, unsigned who)
{
    (void)who;
    night_check_end_run(n, LAND_CHECK_FAILED, LAND_DISK_WAS_FULL);
}

/* --- a check ahead ---------------------------------------------------------------------------- */

/* NIGHT_AHEAD_MAX: none runs. */
static size_t running_check_of(const struct night *n, unsigned task)
{
    for (size_t i = 0; are_played(n) && i < n->checks.count; i++)
        if (n->checks.ahead[i].task == task && runs(&n->checks.ahead[i]))
            return i;
    return NIGHT_AHEAD_MAX;
}

static bool is_checked_ahead(const struct night *n, unsigned task)
{
    return running_check_of(n, task) < NIGHT_AHEAD_MAX;
}

static void fail_ahead(struct night *n, unsigned task)
{
    size_t index = running_check_of(n, task);
    if (n->checks.ahead[index].state == LAND_AHEAD_STOPPING)
        forget(&n->checks, index);
    else
        n->checks.ahead[index].state = LAND_AHEAD_FAILED;
}

static void go_on_ahead(struct night *n, unsigned task)
{
    struct night_ahead *ahead = &n->checks.ahead[running_check_of(n, task)];
    bool is_present = (n->git.merged_by_hand >> task & 1) != 0;
    bool merges = ahead->state == LAND_AHEAD_MERGING && ahead->token == n->tasks[task].token &&
                  !is_present && !night_race_conflicts(n, task, ahead->base);
    bool passes = ahead->state == LAND_AHEAD_CHECKING && !n->check_is_down &&
                  night_commit_passes(ahead->result);

    if (merges) {
        night_say("merges");
        ahead->result = night_commit_with_work(ahead->base, task, n->tasks[task].work);
        ahead->state = LAND_AHEAD_CHECKING;
    } else if (passes) {
        night_say("passes");
        note_pass(&n->checks, ahead->result);
        ahead->state = LAND_AHEAD_PASSED;
    } else {
        night_say("ends without a pass");
        fail_ahead(n, task);
    }
}

const struct night_play night_check_steps[] = {
    {"the lander looks ahead", NIGHT_ONCE, has_to_tend, tend, NULL},
    {"its check ahead", NIGHT_EACH_TASK, is_checked_ahead, go_on_ahead, NULL},
    {0},
};

const struct night_play night_check_mishaps[] = {
    {"the check fails by chance", NIGHT_ONCE, has_retry, fail_by_chance, NULL},
    {"the machine sleeps during the check", NIGHT_ONCE, lander_runs_check, sleep_in_check, NULL},
    {"the disk fills up during the check", NIGHT_ONCE, has_free_repeat, fill_disk, NULL},
    {"its check ahead fails by chance", NIGHT_EACH_TASK, is_checked_ahead, fail_ahead, NULL},
    {0},
};
