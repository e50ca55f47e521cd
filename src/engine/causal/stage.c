/* stage.c - see stage.h. */
#include "engine/causal/stage.h"

/* clang-format off */

#define TO(stage) [STRATA_STAGE_##stage]

/* No record says which kind of open a task is. So a move that opens a task leads to "ready" here, and the
 * task may then turn out to wait. */

/* The moves of every task whose work is not yet handed in. `worker` is 0 if no agent can end it. */
#define MOVES_BEFORE_THE_END(worker)                                   \
    TO(HELD)      = ST_BY_PLANNER,                                     \
    TO(ASKING)    = ST_BY_PLANNER | ST_BY_WORKER,                      \
    TO(RECURRING) = ST_BY_PLANNER | ST_BY_STRATA,                      \
    TO(REVIEW)    = ST_BY_PLANNER | ST_BY_STRATA | (worker),           \
    TO(LANDING)   = (worker),                                          \
    TO(DONE)      = ST_BY_PLANNER | ST_BY_STRATA | (worker),           \
    TO(FAILED)    = ST_BY_PLANNER | ST_BY_STRATA | (worker),           \
    TO(CANCELLED) = ST_BY_PLANNER | ST_BY_STRATA

/* A task with a schedule opens as "recurring". */
#define REOPENING(others)                                              \
    TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA | (others),           \
    TO(RECURRING) = ST_BY_PLANNER

const struct st_stage_row st_stages[ST_STAGES] = {
    [STRATA_STAGE_WAITING] = {"waiting", STRATA_COLUMN_WAITING, {
        TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA,
        TO(CLAIMED)   = ST_BY_WORKER,
        MOVES_BEFORE_THE_END(ST_BY_WORKER)}},
    [STRATA_STAGE_DEFERRED] = {"deferred", STRATA_COLUMN_WAITING, {
        TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA,
        TO(CLAIMED)   = ST_BY_WORKER,
        MOVES_BEFORE_THE_END(ST_BY_WORKER)}},
    [STRATA_STAGE_READY] = {"ready", STRATA_COLUMN_READY, {
        TO(CLAIMED)   = ST_BY_WORKER,
        MOVES_BEFORE_THE_END(ST_BY_WORKER)}},
    [STRATA_STAGE_CLAIMED] = {"claimed", STRATA_COLUMN_CLAIMED, {
        TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA | ST_BY_WORKER,
        MOVES_BEFORE_THE_END(ST_BY_WORKER)}},
    [STRATA_STAGE_DUPLICATE] = {"duplicate", STRATA_COLUMN_WAITING, {
        TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA,
        MOVES_BEFORE_THE_END(ST_BY_WORKER)}},

    [STRATA_STAGE_HELD] = {"held", STRATA_COLUMN_STOPPED, {
        TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA,
        MOVES_BEFORE_THE_END(ST_BY_WORKER)}},
    [STRATA_STAGE_ASKING] = {"asking", STRATA_COLUMN_STOPPED, {
        TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA,
        MOVES_BEFORE_THE_END(ST_BY_WORKER)}},
    [STRATA_STAGE_RECURRING] = {"recurring", STRATA_COLUMN_STOPPED, {
        TO(READY)     = ST_BY_PLANNER | ST_BY_STRATA,
        MOVES_BEFORE_THE_END(0)}},

    [STRATA_STAGE_REVIEW] = {"review", STRATA_COLUMN_STOPPED, {
        REOPENING(ST_BY_REVIEWER),
        TO(LANDING)   = ST_BY_REVIEWER,
        TO(DONE)      = ST_BY_REVIEWER,
        TO(FAILED)    = ST_BY_REVIEWER,
        TO(CANCELLED) = ST_BY_PLANNER | ST_BY_STRATA}},
    [STRATA_STAGE_LANDING] = {"landing", STRATA_COLUMN_STOPPED, {
        REOPENING(ST_BY_LANDER),
        TO(DONE)      = ST_BY_LANDER,
        TO(FAILED)    = ST_BY_LANDER,
        TO(CANCELLED) = ST_BY_PLANNER | ST_BY_STRATA}},

    [STRATA_STAGE_DONE] = {"done", STRATA_COLUMN_CLOSED, {
        REOPENING(0)}},
    [STRATA_STAGE_FAILED] = {"failed", STRATA_COLUMN_STOPPED, {
        REOPENING(0),
        TO(CANCELLED) = ST_BY_PLANNER | ST_BY_STRATA}},
    /* An agent may have finished an occurrence while another copy skipped it. */
    [STRATA_STAGE_CANCELLED] = {"cancelled", STRATA_COLUMN_CLOSED, {
        REOPENING(0),
        TO(DONE)      = ST_BY_STRATA}},

    [STRATA_STAGE_UNKNOWN] = {"unknown", STRATA_COLUMN_WAITING, {0}},
};

/* clang-format on */

bool st_stage_may_move(enum strata_stage from, enum strata_stage to, enum st_mover by)
{
    return from == to || by == ST_BY_DECREE || (st_stages[from].moves[to] & by) != 0;
}

bool st_stage_has_move(enum strata_stage from, enum st_mover by)
{
    for (enum strata_stage to = 0; to < ST_STAGES; to++)
        if ((st_stages[from].moves[to] & by) != 0)
            return true;
    return false;
}

enum strata_stage st_stage_named(struct st_str word)
{
    for (enum strata_stage stage = 0; stage < ST_STAGES; stage++)
        if (st_str_equal(word, st_str_of(st_stages[stage].word)))
            return stage;
    return STRATA_STAGE_HELD;
}

enum st_hold st_hold_named(struct st_str word)
{
    if (st_str_equal(word, ST_STR("held")))
        return ST_HOLD_PLAIN;
    if (st_str_equal(word, ST_STR("in_progress")))
        return ST_HOLD_IN_PROGRESS;
    if (st_str_equal(word, ST_STR("if_failed")))
        return ST_HOLD_IF_FAILED;
    return ST_HOLD_UNKNOWN;
}

enum st_task_state st_task_state_of(struct st_str value)
{
    if (value.n == 0 || st_str_equal(value, ST_STR("open")))
        return ST_TASK_OPEN;
    if (st_str_equal(value, ST_STR("done")))
        return ST_TASK_DONE;
    if (st_str_equal(value, ST_STR("failed")))
        return ST_TASK_FAILED;
    if (st_str_equal(value, ST_STR("cancelled")))
        return ST_TASK_CANCELLED;
    return ST_TASK_HELD;
}

static enum strata_stage stage_of_open(const struct st_task *t, const struct st_stage_facts *facts)
{
    if (facts->claimed)
        return STRATA_STAGE_CLAIMED;
    if (st_task_folded(t))
        return STRATA_STAGE_DUPLICATE;
    if (st_task_waits(t) > 0)
        return STRATA_STAGE_WAITING;
    return st_task_not_before(t) > facts->now_ms ? STRATA_STAGE_DEFERRED : STRATA_STAGE_READY;
}

/* Anyone can write these words, so each needs its evidence. Only a question needs none: `reply` opens any
 * task that says "asking". */
static enum strata_stage stage_of_held(const struct st_task *t, const struct st_stage_facts *facts)
{
    if (st_task_in_review(t))
        return STRATA_STAGE_REVIEW;

    enum strata_stage named = st_stage_named(facts->word);
    bool is_true = named == STRATA_STAGE_ASKING ||
                   (named == STRATA_STAGE_LANDING && facts->marked_landing) ||
                   (named == STRATA_STAGE_RECURRING && facts->has_schedule);
    return is_true ? named : STRATA_STAGE_HELD;
}

enum strata_stage st_stage_of(const struct st_task *t, const struct st_stage_facts *facts)
{
    switch (t->state) {
    case ST_TASK_OPEN:
        return stage_of_open(t, facts);
    case ST_TASK_DONE:
        return STRATA_STAGE_DONE;
    case ST_TASK_FAILED:
        return STRATA_STAGE_FAILED;
    case ST_TASK_CANCELLED:
        return STRATA_STAGE_CANCELLED;
    case ST_TASK_HELD:
        break;
    }
    return stage_of_held(t, facts);
}
