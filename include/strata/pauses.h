/* pauses.h - layer 2: pausing the fleet, and tasks that cannot go on now. Include it through
 * strata.h. */
#ifndef STRATA_PAUSES_H
#define STRATA_PAUSES_H

/* --- pauses ----------------------------------------------------------------------------------- */

/*
 * While the workspace or a channel is paused, no agent gets a new task of it: taking one fails with
 * STRATA_TIMEOUT. Agents keep and finish the tasks that they hold. A pause is a record of the log, so
 * it binds each copy that has received it. The ledger does not know it.
 *
 * A pause with a `worker` says that this worker has stopped taking tasks by itself. It binds no agent,
 * and is a case for a person. The worker reads it, and goes on when it has ended.
 */
typedef struct strata_pause {
    size_t size;
    const char *channel; /* NULL: the whole workspace */
    const char *worker;  /* an agent's name, instead of a channel; NULL: none */
    const char *reason;  /* NULL or "": none */
    uint64_t until_ms;   /* 0: until it is resumed */
    const char
        *person; /* who pauses; NULL: the handle's agent. Only a person ends a person's pause */
    /* Set by the library. */
    const char *by; /* the person or the agent; may be "" */
    uint64_t since_ms;
} strata_pause;

/* Replaces an earlier pause of the same channel or worker. A notice names the copies whose version
 * ignores pauses. STRATA_DENIED: an agent would replace a person's pause. */
int strata_pause_begin(strata *s, const strata_pause *pause);
/* Reads `channel`, `worker` and `person`. *ended: there was such a pause.
 * STRATA_DENIED: an agent would end a person's pause. */
int strata_pause_end(strata *s, const strata_pause *pause, bool *ended);
/* Visits the pauses that are in force: that of the workspace, those of channels, those of workers.
 * They are lent. */
int strata_pause_each(strata *s, int (*visit)(void *arg, const strata_pause *pause), void *arg);

/* --- attempts --------------------------------------------------------------------------------- */

/* As strata_task_release(), but never uses an attempt. The task keeps its checkpoint, and is ready at
 * once. The next holder reads `why`, one short line (may be NULL). */
int strata_task_not_now(strata *s, const char *id, uint64_t token, const char *why);

/* --- questions to a person -------------------------------------------------------------------- */

/* The state that holds a task until its question is answered. */
#define STRATA_STATE_ASKING "asking"

/* Holds the task, and gives its claim back without using an attempt. The question becomes a comment.
 * STRATA_CONFLICT: another agent holds the task, it is finished, or it has an open question. */
int strata_task_ask(strata *s, const char *id, uint64_t token, const char *question);
/* Adds the answer as a comment, and ends the hold. person NULL: the handle's agent answers.
 * STRATA_CONFLICT: the task has no open question. */
int strata_task_answer(strata *s, const char *id, const char *person, const char *answer);

typedef struct strata_question {
    const char *task, *text, *agent; /* lent */
    uint64_t time_ms;
} strata_question;

/* Visits the questions that wait for an answer. */
int strata_question_each(strata *s, int (*visit)(void *arg, const strata_question *q), void *arg);

#endif
