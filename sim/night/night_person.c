/* night_person.c - what a person does during the night. */
#include "night.h"

static bool may_commit(const struct night *n, unsigned who)
{
    (void)who;
    return n->git.person_commits < NIGHT_PERSON_COMMITS_MAX;
}

/* It also mends what the person has broken before. */
static void commit(struct night *n, unsigned who)
{
    (void)who;
    n->git.target.flaws = 0;
    night_person_commit(n, false);
}

static void commit_flaw(struct night *n, unsigned who)
{
    (void)who;
    night_person_commit(n, true);
}

static bool may_merge(const struct night *n, unsigned task)
{
    bool is_being_landed = n->lander.phase == LANDER_ATTEMPTS && n->lander.attempt.task == task;
    return n->tasks[task].stage == STRATA_STAGE_LANDING && !is_being_landed &&
           !night_target_has_task(n, task);
}

/* Nobody has checked that work, and it may be flawed. */
static void merge(struct night *n, unsigned task)
{
    night_merge_by_hand(n, task, n->tasks[task].work);
}

static bool has_edits(const struct night *n, unsigned who)
{
    (void)who;
    return n->git.has_edits;
}

static bool has_no_edits(const struct night *n, unsigned who)
{
    return !has_edits(n, who);
}

static void edit_or_stash(struct night *n, unsigned who)
{
    (void)who;
    n->git.has_edits = !n->git.has_edits;
}

static bool may_retry(const struct night *n, unsigned who)
{
    (void)who;
    return n->workspace.has_landing_case;
}

static void retry(struct night *n, unsigned who)
{
    (void)who;
    n->check_is_down = false;
    n->workspace.has_landing_case = false;
    night_record(n);
}

/* A run that has begun to close does not notice new work any more. The next one does. */
static bool run_goes_on(const struct night *n)
{
    const struct leader *leader = night_leader_state(n);
    return !leader->is_last_ask && leader->phase != LEADER_TIDIES;
}

static bool may_reply(const struct night *n, unsigned task)
{
    return n->tasks[task].stage == STRATA_STAGE_ASKING && run_goes_on(n);
}

static void reply(struct night *n, unsigned task)
{
    night_task_move(n, task, STRATA_STAGE_READY, ST_BY_PLANNER);
}

static bool is_under_way(const struct night *n, unsigned task)
{
    enum strata_stage stage = n->tasks[task].stage;
    return stage == STRATA_STAGE_CLAIMED || stage == STRATA_STAGE_LANDING;
}

static void cancel(struct night *n, unsigned task)
{
    night_task_move(n, task, STRATA_STAGE_CANCELLED, ST_BY_PLANNER);
}

const struct night_play night_person_mishaps[] = {
    {"the person commits", NIGHT_ONCE, may_commit, commit, NULL},
    {"the person breaks the target", NIGHT_ONCE, may_commit, commit_flaw, NULL},
    {"the person merges its work by hand", NIGHT_EACH_TASK, may_merge, merge, NULL},
    {"the person edits in the target's tree", NIGHT_ONCE, has_no_edits, edit_or_stash, NULL},
    {"the person stashes the edits", NIGHT_ONCE, has_edits, edit_or_stash, NULL},
    {"the person asks for a new try at landing", NIGHT_ONCE, may_retry, retry, NULL},
    {"the person replies", NIGHT_EACH_TASK, may_reply, reply, NULL},
    {"the person cancels it", NIGHT_EACH_TASK, is_under_way, cancel, NULL},
    {0},
};
