/* night_job.c - a job in the model: it takes a task, lets an agent work, and obeys runner/scheduler/attempt_verdict.h. */
#include "night.h"

/* The end of a usage limit, if the client names it. A short one needs few moves to pass. */
#define NAMED_LIMIT_MS 1000

static struct night_task *task_of(struct night *n, unsigned job)
{
    return &n->tasks[n->jobs[job].task];
}

static bool has_claim(const struct night *n, unsigned job)
{
    return n->tasks[n->jobs[job].task].claimant == job + 1;
}

static void give_back(struct night *n, unsigned job)
{
    if (has_claim(n, job))
        night_task_move(n, n->jobs[job].task, STRATA_STAGE_READY, ST_BY_WORKER);
}

/* --- the verdict ------------------------------------------------------------------------------ */

static void decide(struct night *n, unsigned index, struct verdict_event event)
{
    struct night_job *job = &n->jobs[index];
    event.stop = job->stop;
    struct verdict_orders orders = verdict_decide(&job->verdict, &event, n->now_ms);

    bool gives_back = false;
    for (size_t i = 0; i < orders.count; i++) {
        gives_back |= orders.list[i].kind == VERDICT_GIVE_BACK;
        if (orders.list[i].kind == VERDICT_OPEN_BYPASS)
            night_task_open_bypass(n, job->task);
    }

    const struct verdict_order *last = &orders.list[orders.count - 1];
    ST_ASSERT(!last->is_fatal && (!gives_back || last->kind == VERDICT_END));
    night_require(last->reason != REASON_UNCHANGED || !night_target_has_task(n, job->task),
                  "an agent that has moved the target has changed something");

    job->question = last->kind;
    if (last->kind != VERDICT_END)
        job->phase = JOB_ASKS;
    else
        job->phase = gives_back ? JOB_GIVES_BACK : JOB_LEAVES;
}

static enum claim_standing standing_of(struct night *n, unsigned job)
{
    enum strata_stage stage = task_of(n, job)->stage;
    if (has_claim(n, job))
        return WORK_CLAIMED;
    if (stage == STRATA_STAGE_LANDING || stage == STRATA_STAGE_DONE)
        return WORK_HANDED_IN;
    return stage == STRATA_STAGE_ASKING ? WORK_ASKS : WORK_TAKEN_AWAY;
}

static struct verdict_event finish(struct night *n, unsigned job, bool hands_in)
{
    struct verdict_event event = {.kind = VERDICT_FINISHED, .answer = VERDICT_ACCEPTED};
    if (!has_claim(n, job))
        event.answer = VERDICT_CONFLICT;
    else if (hands_in)
        night_task_hand_in(n, n->jobs[job].task);
    else
        event.gets_retry = night_task_use_attempt(n, n->jobs[job].task, ST_BY_WORKER);
    return event;
}

static struct verdict_event answer(struct night *n, unsigned job)
{
    switch (n->jobs[job].question) {
    case VERDICT_LOOK_AT_TARGET:
        night_say("looks at the target");
        return (struct verdict_event){.kind = VERDICT_TARGET_SEEN,
                                      .has_bypassed = task_of(n, job)->has_unseen_bypass};
    case VERDICT_READ_STANDING:
        night_say("reads its standing");
        return (struct verdict_event){.kind = VERDICT_STANDING, .standing = standing_of(n, job)};
    case VERDICT_SET_ASIDE:
        night_say("finds its task not held");
        return (struct verdict_event){.kind = VERDICT_ASIDE};
    case VERDICT_COMMIT:
        night_say("commits");
        return (struct verdict_event){.kind = VERDICT_COMMITTED,
                                      .has_changes = task_of(n, job)->tree.work != WORK_IS_ABSENT,
                                      .has_bypassed = task_of(n, job)->has_bypass_case};
    case VERDICT_HAND_IN:
        night_say("hands in");
        return finish(n, job, true);
    default:
        ST_ASSERT(n->jobs[job].question == VERDICT_FAIL);
        night_say("fails its attempt");
        return finish(n, job, false);
    }
}

/* --- agents ----------------------------------------------------------------------------------- */

static void end_command(struct night *n, unsigned job, struct verdict_command command)
{
    decide(n, job, (struct verdict_event){.kind = VERDICT_COMMAND_ENDED, .command = command});
}

static void agent_does_nothing(struct night *n, unsigned job)
{
    end_command(n, job, (struct verdict_command){0});
}

static void agent_finishes(struct night *n, unsigned job)
{
    task_of(n, job)->tree.work = WORK_IS_SOUND;
    end_command(n, job, (struct verdict_command){0});
}

static void agent_leaves_flaw(struct night *n, unsigned job)
{
    task_of(n, job)->tree.work = WORK_IS_FLAWED;
    end_command(n, job, (struct verdict_command){0});
}

static void agent_hands_in(struct night *n, unsigned job)
{
    task_of(n, job)->tree.work = WORK_IS_SOUND;
    night_task_hand_in(n, n->jobs[job].task);
    end_command(n, job, (struct verdict_command){0});
}

static void move_target(struct night *n, unsigned job, enum night_work work)
{
    night_merge_by_hand(n, n->jobs[job].task, work);
    task_of(n, job)->has_unseen_bypass = true;
}

/* It goes on working, so any end may follow. */
static void agent_moves_target(struct night *n, unsigned job)
{
    move_target(n, job, WORK_IS_SOUND);
}

static void agent_breaks_target(struct night *n, unsigned job)
{
    move_target(n, job, WORK_IS_FLAWED);
}

static void agent_fails(struct night *n, unsigned job)
{
    end_command(n, job, (struct verdict_command){.status = 1});
}

static void agent_hangs(struct night *n, unsigned job)
{
    n->now_ms += NIGHT_LONG_MS;
    n->jobs[job].stop = WORK_SILENT;
    end_command(n, job, (struct verdict_command){.status = 143, .signal = 15});
}

static void agent_asks(struct night *n, unsigned job)
{
    night_task_move(n, n->jobs[job].task, STRATA_STAGE_ASKING, ST_BY_WORKER);
    end_command(n, job, (struct verdict_command){0});
}

static void agent_releases(struct night *n, unsigned job)
{
    give_back(n, job);
    end_command(n, job, (struct verdict_command){0});
}

static void agent_hits_limit(struct night *n, unsigned job)
{
    end_command(n, job,
                (struct verdict_command){.status = 1,
                                         .cause = CAUSE_USAGE_LIMIT,
                                         .limit_ends_ms = n->now_ms + NAMED_LIMIT_MS});
}

static void fail_for(struct night *n, unsigned job, enum job_cause cause)
{
    end_command(n, job,
                (struct verdict_command){.status = 1, .client_failed = true, .cause = cause});
}

static void service_is_down(struct night *n, unsigned job)
{
    fail_for(n, job, CAUSE_SERVICE);
}

static void login_is_refused(struct night *n, unsigned job)
{
    fail_for(n, job, CAUSE_LOGIN);
}

static void credit_is_spent(struct night *n, unsigned job)
{
    fail_for(n, job, CAUSE_CREDIT);
}

static void disk_is_full(struct night *n, unsigned job)
{
    fail_for(n, job, CAUSE_DISK);
}

static void agent_says_not_now(struct night *n, unsigned job)
{
    end_command(n, job, (struct verdict_command){.status = VERDICT_STATUS_NOT_NOW});
}

static void agent_is_called_off(struct night *n, unsigned job)
{
    n->jobs[job].stop = WORK_CALLED_OFF;
    end_command(n, job, (struct verdict_command){.status = 143, .signal = 15});
}

/* --- the job's own steps ---------------------------------------------------------------------- */

static bool may_take(const struct night *n, const struct night_job *job, unsigned task)
{
    return n->tasks[task].stage == STRATA_STAGE_READY &&
           (job->named == 0 || job->named == task + 1);
}

static unsigned least_suspect_from(const struct night *n, const struct night_job *job,
                                   unsigned first)
{
    const struct leader *l = night_leader_state(n);
    unsigned least = first;
    for (unsigned task = first + 1; task < n->plan->tasks; task++)
        if (may_take(n, job, task) &&
            leader_suspicion(l, task + 1) < leader_suspicion(l, least + 1))
            least = task;
    return least;
}

static void take_task(struct night *n, unsigned index)
{
    struct night_job *job = &n->jobs[index];
    unsigned task = 0;
    while (task < n->plan->tasks && !may_take(n, job, task))
        task++;

    if (job->is_choosy)
        task = least_suspect_from(n, job, task);

    job->named = 0;
    job->is_choosy = false;
    if (task == n->plan->tasks) {
        night_say("finds nothing");
        job->has_ended = true;
        job->phase = JOB_IS_IDLE;
        return;
    }

    night_task_move(n, task, STRATA_STAGE_CLAIMED, ST_BY_WORKER);
    n->tasks[task].claimant = (uint8_t)(index + 1);
    job->task = (uint8_t)task;
    job->has_begun = true;
    job->phase = JOB_LOCKS_TREE;

    struct verdict_attempt *attempt = &job->verdict.attempt;
    attempt->began_ms = n->now_ms;
    attempt->has_claim = attempt->has_tree = attempt->watches_target = attempt->retries = true;
    attempt->has_leader = attempt->gives_brief = attempt->knows_not_now = true;
}

static void run_agent(struct night *n, unsigned job)
{
    bool always_releases = (n->plan->releasers >> n->jobs[job].task & 1) != 0;
    night_say(always_releases ? "its agent releases, as always" : "its agent finishes");
    if (always_releases)
        agent_releases(n, job);
    else
        agent_finishes(n, job);
}

static void become(struct night_job *job, enum night_job_phase phase)
{
    job->phase = phase;
    job->question = 0;
    job->named = 0;
    job->stop = WORK_NOT_STOPPED;
}

static void leave(struct night *n, unsigned index)
{
    struct night_job *job = &n->jobs[index];
    night_say("reports");
    night_require(!has_claim(n, index), "a verdict ends its claim");
    night_require(!task_of(n, index)->has_unseen_bypass,
                  "an agent's move of the target opens a case");
    night_require(job->verdict.command.cause == CAUSE_NONE ||
                      job->verdict.outcome.news != JOB_FAILED,
                  "only a task's own faults use its attempts");
    night_tree_unlock(&task_of(n, index)->tree);

    /* Only the outcome is still needed. */
    memset(&job->verdict.attempt, 0, sizeof job->verdict.attempt);
    memset(&job->verdict.command, 0, sizeof job->verdict.command);
    job->has_ended = true;
    become(job, JOB_IS_IDLE);
}

static void step(struct night *n, unsigned index)
{
    struct night_job *job = &n->jobs[index];
    struct night_tree *tree = &task_of(n, index)->tree;
    switch (job->phase) {
    case JOB_TAKES:
        take_task(n, index);
        break;
    case JOB_LOCKS_TREE:
        night_say("locks its tree");
        if (night_tree_lock(tree))
            job->phase = JOB_MAKES_TREE;
        break;
    case JOB_MAKES_TREE:
        night_say("makes its tree");
        night_task_read_watch(n, job->task);
        night_race_catch_up(n, job->task);
        tree->parts |= TREE_DIRECTORY | TREE_ENTRY;
        job->phase = JOB_RUNS_AGENT;
        break;
    case JOB_RUNS_AGENT:
        run_agent(n, index);
        break;
    case JOB_ASKS:
        decide(n, index, answer(n, index));
        break;
    case JOB_GIVES_BACK:
        give_back(n, index);
        job->phase = JOB_LEAVES;
        break;
    default:
        ST_ASSERT(job->phase == JOB_LEAVES);
        leave(n, index);
    }
}

static bool can_step(const struct night *n, unsigned index)
{
    const struct night_job *job = &n->jobs[index];
    if (job->phase == JOB_LOCKS_TREE)
        return !n->tasks[job->task].tree.is_locked;
    return job->phase > JOB_IS_IDLE;
}

/* With the claim, a job is alone with its task and its tree, until it ends that claim. */
static bool step_is_private(const struct night *n, unsigned index)
{
    const struct night_job *job = &n->jobs[index];
    bool only_reads = job->phase == JOB_ASKS && job->question < VERDICT_HAND_IN;
    bool prepares = job->phase == JOB_LOCKS_TREE || job->phase == JOB_MAKES_TREE;
    return has_claim(n, index) && (only_reads || prepares);
}

/* --- kills ------------------------------------------------------------------------------------ */

/* Its claim and its lock end with it. */
void night_job_end(struct night *n, unsigned index)
{
    struct night_job *job = &n->jobs[index];
    if (job->phase > JOB_LOCKS_TREE)
        task_of(n, index)->tree.is_locked = false;
    if (has_claim(n, index))
        night_task_move(n, job->task, STRATA_STAGE_READY, ST_BY_STRATA);

    if (!job->has_ended)
        memset(&job->verdict, 0, sizeof job->verdict);
    become(job, JOB_IS_GONE);
}

static void kill_job(struct night *n, unsigned job)
{
    night_job_end(n, job);
    n->jobs[job].has_died = true;
}

/* --- plays ------------------------------------------------------------------------------------ */

static bool is_alive(const struct night *n, unsigned job)
{
    return n->jobs[job].phase != JOB_IS_GONE;
}

static bool agent_works(const struct night *n, unsigned job)
{
    return n->jobs[job].phase == JOB_RUNS_AGENT && has_claim(n, job);
}

static bool agent_may_move_target(const struct night *n, unsigned job)
{
    return agent_works(n, job) && !night_target_has_task(n, n->jobs[job].task);
}

static bool agent_works_in_vain(const struct night *n, unsigned job)
{
    return n->jobs[job].phase == JOB_RUNS_AGENT && !has_claim(n, job);
}

const struct night_play night_job_steps[] = {
    {"goes on", NIGHT_EACH_JOB, can_step, step, step_is_private},
    {"stops its agent", NIGHT_EACH_JOB, agent_works_in_vain, agent_is_called_off, NULL},
    {0},
};

const struct night_play night_job_mishaps[] = {
    {"its agent leaves work that fails the check", NIGHT_EACH_JOB, agent_works, agent_leaves_flaw,
     NULL},
    {"its agent changes nothing", NIGHT_EACH_JOB, agent_works, agent_does_nothing, NULL},
    {"its agent hands in by itself", NIGHT_EACH_JOB, agent_works, agent_hands_in, NULL},
    {"its agent commits on the target", NIGHT_EACH_JOB, agent_may_move_target, agent_moves_target,
     NULL},
    {"its agent commits a flaw on the target", NIGHT_EACH_JOB, agent_may_move_target,
     agent_breaks_target, NULL},
    {"its agent fails", NIGHT_EACH_JOB, agent_works, agent_fails, NULL},
    {"its agent hangs", NIGHT_EACH_JOB, agent_works, agent_hangs, NULL},
    {"its agent asks a person", NIGHT_EACH_JOB, agent_works, agent_asks, NULL},
    {"its agent releases at once", NIGHT_EACH_JOB, agent_works, agent_releases, NULL},
    {"its agent hits a usage limit", NIGHT_EACH_JOB, agent_works, agent_hits_limit, NULL},
    {"its agent says \"not now\"", NIGHT_EACH_JOB, agent_works, agent_says_not_now, NULL},
    {"its agent finds the service down", NIGHT_EACH_JOB, agent_works, service_is_down, NULL},
    {"its agent's login is refused", NIGHT_EACH_JOB, agent_works, login_is_refused, NULL},
    {"its agent's credit is spent", NIGHT_EACH_JOB, agent_works, credit_is_spent, NULL},
    {"its agent finds the disk full", NIGHT_EACH_JOB, agent_works, disk_is_full, NULL},
    {"is killed", NIGHT_EACH_JOB, is_alive, kill_job, NULL},
    {0},
};
