/*
 * night_leader.c - carries out the orders of runner/scheduler/leader.h in the model.
 *
 * One step answers the leader's open question, and carries out the orders that follow. Only the removal
 * of a tree takes steps of its own.
 */
#include "night.h"

static struct leader *state_of(struct night *n)
{
    return (struct leader *)(void *)n->leader_state;
}

const struct leader *night_leader_state(const struct night *n)
{
    return (const struct leader *)(const void *)n->leader_state;
}

static void decide(struct night *n, struct leader_event event);

/* --- orders ----------------------------------------------------------------------------------- */

static unsigned count_jobs_at_work(const struct night *n)
{
    unsigned count = 0;
    for (unsigned job = 0; job < n->plan->jobs; job++)
        count += n->jobs[job].phase > JOB_IS_IDLE;
    return count;
}

/* While a usage limit lasts, no job is allowed. After it, one job tries whether it is over. */
static unsigned count_allowed_jobs(const struct night *n)
{
    const struct night_workspace *w = &n->workspace;
    if (n->now_ms < w->limit_ends_ms || w->has_stop_case)
        return 0;
    return w->limit_ends_ms != 0 ? 1 : n->plan->jobs;
}

static void ask_job(struct night *n, const struct leader_order *order)
{
    night_say("asks job %u", order->job);
    night_require(order->job < n->plan->jobs && count_jobs_at_work(n) < count_allowed_jobs(n),
                  "no more jobs run than allowed");

    struct night_job *job = &n->jobs[order->job];
    if (job->has_died)
        return;

    night_require(job->phase == (order->is_new ? JOB_IS_GONE : JOB_IS_IDLE),
                  "only a free job is asked");
    job->phase = JOB_TAKES;
    job->named = (uint8_t)order->task;
    job->is_choosy = order->is_choosy;
}

static void end_jobs_and_lander(struct night *n)
{
    for (unsigned job = 0; job < n->plan->jobs; job++) {
        night_job_end(n, job);
        memset(&n->jobs[job], 0, sizeof n->jobs[job]);
    }

    night_lander_end(n);
    memset(&n->lander, 0, sizeof n->lander);
}

static void refund(struct night *n, unsigned task, unsigned count)
{
    struct night_task *t = &n->tasks[task];
    t->attempts = (uint8_t)(t->attempts > count ? t->attempts - count : 0);
    if (t->stage == STRATA_STAGE_FAILED)
        night_task_move(n, task, STRATA_STAGE_READY, ST_BY_PLANNER);
}

static void fail_task(struct night *n, unsigned task)
{
    if (n->tasks[task].stage != STRATA_STAGE_READY)
        return;

    night_task_move(n, task, STRATA_STAGE_FAILED, ST_BY_PLANNER);
    decide(n, (struct leader_event){.kind = LEADER_TASK_FAILED, .task = task + 1});
}

static void begin_removal(struct night *n, unsigned task, bool only_remains)
{
    struct night_tree *tree = &n->tasks[task].tree;
    bool has_directory = (tree->parts & TREE_DIRECTORY) != 0;
    bool loses_nothing = tree->work == WORK_IS_ABSENT || night_target_has_task(n, task);
    bool is_spare = has_directory && night_task_is_finished(n, task) && loses_nothing;

    ST_ASSERT(n->leader.removes == 0);
    bool may_go = only_remains ? !has_directory : is_spare;
    if (!may_go || !night_tree_lock(tree))
        return;

    night_task_read_watch(n, task);
    n->leader.removes = (uint8_t)(task + 1);
}

static void obey(struct night *n, const struct leader_order *order)
{
    switch (order->kind) {
    case LEADER_ASK_JOB:
        ask_job(n, order);
        break;
    case LEADER_START_LANDER:
        night_lander_start(n);
        break;
    case LEADER_END_PRECEDENCE:
        night_race_lapse(n, order->task - 1);
        break;
    case LEADER_DISMISS_ALL:
        night_say("dismisses all");
        night_require(count_jobs_at_work(n) == 0, "the run ends only when its jobs have finished");
        end_jobs_and_lander(n);
        break;
    case LEADER_STORE_LIMIT:
        n->workspace.limit_ends_ms = order->ms;
        n->workspace.waits_since_ms = order->since_ms;
        night_record(n);
        break;
    case LEADER_STOP:
    case LEADER_RESUME:
        night_require(order->kind == LEADER_RESUME || !n->workspace.has_stop_case,
                      "a run stops with one case");
        n->workspace.has_stop_case = order->kind == LEADER_STOP;
        night_record(n);
        break;
    case LEADER_REFUND:
        refund(n, order->task - 1, order->count);
        break;
    case LEADER_FAIL_TASK:
        fail_task(n, order->task - 1);
        break;
    case LEADER_REMOVE_TREE:
    case LEADER_REMOVE_REMAINS:
        begin_removal(n, order->task - 1, order->kind == LEADER_REMOVE_REMAINS);
        break;
    case LEADER_TELL:
        break;
    default:
        ST_ASSERT(order->kind >= LEADER_LIST_TREES);
        n->leader.question = order->kind;
        n->leader.wakes_ms =
            order->kind == LEADER_WAIT && order->ms > 0 ? n->now_ms + order->ms : 0;
        n->leader.listed = 0;
    }
}

static void decide(struct night *n, struct leader_event event)
{
    struct leader_orders orders;
    leader_decide(state_of(n), &event, (struct leader_time){n->now_ms, n->now_ms}, &orders);
    for (size_t i = 0; i < orders.count; i++)
        obey(n, &orders.list[i]);
}

void night_leader_start(struct night *n)
{
    const struct night_plan *plan = n->plan;
    struct leader_settings settings;
    memset(&settings, 0, sizeof settings);
    settings.jobs = plan->jobs;
    settings.first_pause_ms = LEADER_LOOK_MS;
    settings.is_run = settings.has_trees = settings.knows_not_now = settings.lands = true;

    ST_ASSERT(leader_size(plan->jobs, plan->tasks) <= sizeof n->leader_state);
    memset(&n->leader, 0, sizeof n->leader);
    leader_init(state_of(n), &settings, plan->tasks);
    decide(n, (struct leader_event){.kind = LEADER_BEGIN});
}

/* --- answers ---------------------------------------------------------------------------------- */

/* A folder shows a tree's directory and its lock, but not Git's entry. */
static void list_trees(struct night *n)
{
    night_say("lists the trees");
    while (n->leader.listed < n->plan->tasks && n->leader.removes == 0) {
        unsigned task = n->leader.listed++;
        unsigned parts = n->tasks[task].tree.parts;
        if ((parts & (TREE_DIRECTORY | TREE_LOCK)) != 0)
            decide(n, (struct leader_event){.kind = LEADER_TREE_FOUND,
                                            .task = task + 1,
                                            .has_directory = (parts & TREE_DIRECTORY) != 0});
    }

    if (n->leader.removes == 0)
        decide(n, (struct leader_event){.kind = LEADER_TURN});
}

static void look(struct night *n)
{
    for (unsigned task = 0; task < n->plan->tasks; task++)
        if (leader_has_precedence(state_of(n), task + 1))
            decide(n, (struct leader_event){.kind = LEADER_LEADING_SEEN,
                                            .task = task + 1,
                                            .stage = n->tasks[task].stage,
                                            .attempts = n->tasks[task].attempts});

    const struct night_workspace *w = &n->workspace;
    struct leader_sight sight = {.has_work_to_land = w->queue_count > 0,
                                 .queue_is_halted = w->has_landing_case,
                                 .lander_has_task = n->lander.shows_task,
                                 .is_stopped = w->has_stop_case,
                                 .has_no_limit = w->limit_ends_ms == 0,
                                 .has_changed = n->leader.has_news,
                                 .limit_ends_ms = w->limit_ends_ms,
                                 .waits_since_ms = w->waits_since_ms};
    n->leader.saw_halt = sight.queue_is_halted && sight.has_work_to_land;

    night_say("looks");
    decide(n, (struct leader_event){.kind = LEADER_SAW, .sight = sight});
}

static void read_outlook(struct night *n)
{
    struct leader_outlook outlook = {.ready = night_count_tasks(n, STRATA_STAGE_READY),
                                     .claimed = night_count_tasks(n, STRATA_STAGE_CLAIMED),
                                     .waiting = night_count_tasks(n, STRATA_STAGE_WAITING)};
    outlook.claimed_anywhere = outlook.claimed;
    n->leader.has_news = false;

    night_say("reads the outlook");
    decide(n, (struct leader_event){.kind = LEADER_OUTLOOK, .outlook = outlook});
}

static void hear_job(struct night *n, unsigned index)
{
    struct night_job *job = &n->jobs[index];
    struct leader_event report = {
        .kind = LEADER_JOB_REPORTED, .job = index, .task = job->task + 1u};

    if (job->has_begun) {
        job->has_begun = false;
        report.outcome.news = JOB_BEGAN;
        decide(n, report);
    }
    if (job->has_ended) {
        job->has_ended = false;
        report.outcome = job->verdict.outcome;
        decide(n, report);
    }
    if (job->has_died) {
        job->has_died = false;
        decide(n, (struct leader_event){.kind = LEADER_JOB_DIED, .job = index});
    }

    /* What is over must not tell two states apart. */
    if (job->phase <= JOB_IS_IDLE) {
        memset(&job->verdict, 0, sizeof job->verdict);
        job->task = 0;
    }
}

static void hear_lander(struct night *n)
{
    struct night_lander *lander = &n->lander;
    for (unsigned i = 0; i < lander->pipe_count; i++) {
        const struct night_news *news = &lander->pipe[i];
        unsigned attempts = news->has_conflict ? n->tasks[news->task - 1].attempts : 0;
        decide(n, (struct leader_event){.kind = LEADER_LANDER_SAID,
                                        .landing = news->kind,
                                        .task = news->task,
                                        .has_conflict = news->has_conflict,
                                        .attempts = attempts});
    }
    memset(lander->pipe, 0, sizeof lander->pipe);
    lander->pipe_count = 0;

    if (lander->has_died) {
        lander->has_died = false;
        decide(n, (struct leader_event){.kind = LEADER_LANDER_ENDED});
    }
}

static void wake(struct night *n)
{
    night_say("wakes");
    for (unsigned job = 0; job < n->plan->jobs; job++)
        hear_job(n, job);
    hear_lander(n);
    decide(n, (struct leader_event){.kind = LEADER_TURN});
}

/* --- plays ------------------------------------------------------------------------------------ */

static bool has_mail(const struct night *n)
{
    for (unsigned i = 0; i < n->plan->jobs; i++)
        if (n->jobs[i].has_begun || n->jobs[i].has_ended || n->jobs[i].has_died)
            return true;
    return n->lander.pipe_count > 0 || n->lander.has_died;
}

static bool can_step(const struct night *n, unsigned who)
{
    (void)who;
    return n->leader.removes != 0 || n->now_ms >= n->leader.wakes_ms || has_mail(n);
}

static void step(struct night *n, unsigned who)
{
    (void)who;
    struct night_leader *leader = &n->leader;
    if (leader->removes != 0) {
        night_say("removes a part of tree %d", leader->removes - 1);
        if (night_tree_remove_part(&n->tasks[leader->removes - 1].tree))
            leader->removes = 0;
    } else if (leader->question == LEADER_LIST_TREES) {
        list_trees(n);
    } else if (leader->question == LEADER_LOOK) {
        look(n);
    } else if (leader->question == LEADER_READ_OUTLOOK) {
        read_outlook(n);
    } else {
        ST_ASSERT(leader->question == LEADER_WAIT);
        wake(n);
    }
}

/* Nobody else wants the tree of a finished task. */
static bool step_is_private(const struct night *n, unsigned who)
{
    (void)who;
    return n->leader.removes != 0 && night_task_is_finished(n, n->leader.removes - 1u);
}

static bool is_running(const struct night *n, unsigned who)
{
    (void)who;
    return !night_is_over(n);
}

static void kill_run(struct night *n, unsigned who)
{
    (void)who;
    if (n->leader.removes != 0)
        n->tasks[n->leader.removes - 1].tree.is_locked = false;
    end_jobs_and_lander(n);
    night_leader_start(n);
}

const struct night_play night_leader_steps[] = {
    {"the leader", NIGHT_ONCE, can_step, step, step_is_private},
    {0},
};

const struct night_play night_leader_mishaps[] = {
    {"the run is killed, and started again", NIGHT_ONCE, is_running, kill_run, NULL},
    {0},
};
