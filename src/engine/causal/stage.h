/*
 * stage.h - the stages of a task, and the moves between them. See docs/concepts/tasks.md.
 *
 * The log stores a task's state as a free word. That word alone says little. An open task is ready,
 * waiting, deferred or claimed. And a person may hold a task with any word, even "deferred" or "landing".
 * So st_stage_of() derives the stage, and only stage.c compares a state with a string.
 *
 * One table gives each stage its word, its column, and who may move a task from it to which stage.
 * st_lib_append() refuses a record that makes any other move. An end in the ledger cannot be taken
 * back, so strata_task_finish() asks the table before it asks the ledger. The record that repeats
 * that end is the only one that does not pass st_lib_append().
 */
#ifndef ST_CORE_STAGE_H
#define ST_CORE_STAGE_H

#include "engine/causal/task.h"
#include "strata_limits.h"

#define ST_STAGES (STRATA_STAGE_UNKNOWN + 1)

/* In which role a task is moved. One agent may act in several. */
enum st_mover {
    ST_BY_WORKER = 1 << 0,   /* claims the task, gives it back, asks, or ends it */
    ST_BY_PLANNER = 1 << 1,  /* changes it from outside: update, cancel, reopen, reply */
    ST_BY_REVIEWER = 1 << 2, /* accepts or rejects its work */
    ST_BY_LANDER = 1 << 3,   /* checks and merges its work */
    ST_BY_STRATA = 1 << 4,   /* follows other tasks and the clock */
    /* Repeats what was decided elsewhere, so it may make any move: an import, the edit of a file, or a
     * person who settles a case. */
    ST_BY_DECREE = 1 << 5,
};

struct st_stage_row {
    const char *word;
    int column;               /* STRATA_COLUMN_... */
    uint8_t moves[ST_STAGES]; /* by the stage that a move leads to: who may make it */
};

extern const struct st_stage_row st_stages[ST_STAGES];

/* Staying in a stage is no move, so anyone may. */
bool st_stage_may_move(enum strata_stage from, enum strata_stage to, enum st_mover by);
/* Whether this role can move a task out of the stage at all. */
bool st_stage_has_move(enum strata_stage from, enum st_mover by);

/* What a stage depends on, beside the task's summary. */
struct st_stage_facts {
    /* For an open task. */
    bool claimed;
    uint64_t now_ms;

    /* For a task that is neither open nor finished. Without them, a question, a schedule and a landing
     * count as a plain hold. */
    struct st_str word;  /* its stored state */
    bool marked_landing; /* the record that wrote this word wrote `landing` too */
    bool has_schedule;
};

enum strata_stage st_stage_of(const struct st_task *t, const struct st_stage_facts *facts);

/* The stage that has this word; STRATA_STAGE_HELD if none has. Use it only where nothing but the word is
 * left, as in JSON or in an event: it takes a hold with the word "ready" for that stage. */
enum strata_stage st_stage_named(struct st_str word);

/* The words with which imports and task lists hold a task. All of them have the stage "held". */
enum st_hold {
    ST_HOLD_UNKNOWN,     /* any other word, whether it holds a task or not */
    ST_HOLD_PLAIN,       /* "held" */
    ST_HOLD_IN_PROGRESS, /* someone works on it without a claim */
    ST_HOLD_IF_FAILED,   /* it opens if other tasks fail */
};
enum st_hold st_hold_named(struct st_str word);

/* A strata_task cannot grow. If its word does not tell its stage, the values behind its dependencies
 * have the stage's word under this name (api/tasks/task_read.c). */
#define ST_STAGE_VALUE "(stage)"

/* Why a caller of a server gets no task. A worker passes this reason on. */
#define ST_TASKS_NEED_TREE                                                                         \
    "tasks under a rule of landing are ready, but their work cannot be handed in through a server"

#endif
