/*
 * night_race.c - the model of runner/merge_queue/land_precedence.c. All *racers* of a plan change one file, so a
 * racer conflicts with each one that has landed since its tree was last brought up to date.
 */
#include "night.h"

static uint32_t bit_of(unsigned task)
{
    return UINT32_C(1) << task;
}

static bool is_racer(const struct night *n, unsigned task)
{
    return (n->plan->racers & bit_of(task)) != 0;
}

static uint32_t racers_in(const struct night *n, struct night_commit commit)
{
    return (uint32_t)commit.changes & n->plan->racers;
}

void night_race_catch_up(struct night *n, unsigned task)
{
    if (is_racer(n, task))
        n->tasks[task].racers_seen = racers_in(n, n->git.target);
}

bool night_race_conflicts(const struct night *n, unsigned task, struct night_commit base)
{
    uint32_t unseen = racers_in(n, base) & ~n->tasks[task].racers_seen & ~bit_of(task);
    return is_racer(n, task) && unseen != 0;
}

bool night_race_send_back(struct night *n, unsigned task)
{
    struct night_task *t = &n->tasks[task];
    bool is_by_racer = night_race_conflicts(n, task, n->lander.attempt.base);
    bool is_unresolved = !is_by_racer && night_has_precedence(n, task);
    if (is_unresolved) {
        (void)night_task_use_attempt(n, task, ST_BY_LANDER);
        return false;
    }

    t->races_lost++;
    bool is_calm = n->mishaps == 0 && n->plan->releasers == 0;
    night_require(t->races_lost == 1 || !is_calm, "a task loses the race at most once");
    night_task_move(n, task, STRATA_STAGE_READY, ST_BY_LANDER);
    return true;
}

bool night_has_precedence(const struct night *n, unsigned task)
{
    return (n->lander.leading & bit_of(task)) != 0;
}

void night_set_precedence(struct night *n, unsigned task, bool has_it)
{
    night_say(has_it ? "task %u keeps its turn" : "the turn of task %u is over", task);
    n->lander.leading &= ~bit_of(task);
    if (has_it)
        n->lander.leading |= bit_of(task);
}

void night_race_lapse(struct night *n, unsigned task)
{
    night_say("lets the turn of task %u lapse", task);
    if (n->lander.phase == LANDER_IS_GONE)
        return;

    n->lander.lapsed |= bit_of(task);
    if (n->lander.phase == LANDER_RESTS)
        n->lander.wakes_ms = 0;
}

void night_race_read_lapses(struct night *n)
{
    n->lander.leading &= ~n->lander.lapsed;
    n->lander.lapsed = 0;
}

bool night_is_held_back(const struct night *n, unsigned task)
{
    bool a_racer_leads = (n->lander.leading & n->plan->racers) != 0;
    return a_racer_leads && is_racer(n, task) && !night_has_precedence(n, task);
}
