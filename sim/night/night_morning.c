/* night_morning.c - what must hold when the run has exited. */
#include "night.h"

/* A leader starts no further lander after so many have died in a row. */
#define LANDER_DEATHS_MAX 3

/*
 * A leader gives the lander of a halted queue two seconds to begin with a task. A slower one may still
 * land it while the run closes. The tasks after that one are then left for the next run.
 */
static bool has_given_up_landing(const struct night *n)
{
    return n->leader.saw_halt || night_leader_state(n)->lander.deaths >= LANDER_DEATHS_MAX;
}

static void check_task(const struct night *n, unsigned task)
{
    const struct night_task *t = &n->tasks[task];
    bool has_given_up = night_leader_state(n)->status != 0 || n->workspace.has_stop_case;

    night_require(t->stage != STRATA_STAGE_CLAIMED && !t->tree.is_locked,
                  "no job outlives the run");
    if (t->stage == STRATA_STAGE_DONE) {
        night_require(t->tree.parts == 0, "no landed task's tree or entry is left");
        night_require(!t->has_unseen_bypass, "an agent's move of the target opens a case");
    }
    if (t->stage == STRATA_STAGE_READY)
        night_require(has_given_up || n->leader.saw_halt, "a ready task is left only for a reason");
    if (t->stage == STRATA_STAGE_LANDING)
        night_require(has_given_up_landing(n), "work is left in the queue only for a reason");
}

void night_check_morning(const struct night *n)
{
    for (unsigned task = 0; task < n->plan->tasks; task++)
        check_task(n, task);
}
