/* merge_queue.h - what the merge queue records in the workspace: its steps, its pauses and its process. */
#ifndef ST_MERGE_QUEUE_H
#define ST_MERGE_QUEUE_H

#include "strata.h"

/* --- the work that is handed in -------------------------------------------------------------- */

/* Attributes of a task that was handed in. The first has commits of the target on which its
 * work stands, with spaces between, and "FROM..TO" for each part of the work that the target has already.
 * The second has its commit if the work has to land as one commit. */
#define ST_LANDING_BASES  "work_bases"
#define ST_LANDING_AS_ONE "as_one"

/* --- the steps of the merge queue ------------------------------------------------------------ */

/* These three return STRATA_CONFLICT unless the task is still landing with this token. */

/* The second look. */
int st_landing_verify(strata *s, const char *id, uint64_t token);
/* The second look, and a durable note that the target is about to move from `base` to `result`. */
[[nodiscard]] int st_landing_record(strata *s, const char *id, uint64_t token, const char *base,
                                    const char *result);
/* A task can leave the queue while the target moves, and then nothing tells of its code. If
 * the target has the recorded result, this makes it a part of the task's change. It needs no token. */
[[nodiscard]] int st_landing_note_move(strata *s, const char *id);

/* The task opens again, or has failed if this uses its last attempt. The agent and the next holder read
 * `text`. Its first line says what went wrong; the rest has the files or the end of the output, and the
 * commands to go on. */
[[nodiscard]] int st_landing_send_back(strata *s, const char *id, uint64_t token, bool uses_attempt,
                                       const char *text);
/* The task is done. `commit` is what later tasks build on; NULL keeps the task's own. `checked` is the
 * commit on whose files the check has passed, for `strata audit --landing`, or NULL. */
[[nodiscard]] int st_landing_end_checked(strata *s, const char *id, uint64_t token,
                                         const char *commit, const char *checked);

/* --- holding the queue ----------------------------------------------------------------------- */

enum {
    ST_HOLD_RED,    /* the target itself fails the check */
    ST_HOLD_CANNOT, /* the check cannot run, or Git fails */
    ST_HOLD_EDITS,  /* a person's edits are in the way */
};

struct st_landing_halt {
    const char *target; /* "": the tasks that are only checked */
    int kind;
    const char *task, *commit, *text; /* task and commit: NULL or "" if there is none */
    uint64_t since_ms;                /* only when it is read */
    /* Of ST_HOLD_CANNOT: the remote can be read, but refuses the push. */
    bool push_refused;
    /* Of ST_HOLD_CANNOT: the remote cannot be fetched, as without a network. */
    bool fetch_failed;
};

/* Opens the one case of this target in `pending`, or updates it. A repeat writes nothing. */
int st_landing_hold(strata *s, const struct st_landing_halt *halt);
/* Closes that case. If there is none, writes nothing. A person's answer "retry" does the same. */
int st_landing_resume(strata *s, const char *target);
int st_landing_hold_each(strata *s, int (*visit)(void *arg, const struct st_landing_halt *h),
                         void *arg);

/* --- landers --------------------------------------------------------------------------------- */

/* Says that this process lands, until st_lander_end(), strata_close() or its death. */
int st_lander_begin(strata *s);
/* Says what it does, such as "merging" or "checking". id NULL: it is idle. A check's output belongs
 * in strata_output_begin(), under the task. */
void st_lander_step(strata *s, const char *id, const char *step);
void st_lander_end(strata *s);

struct st_lander {
    bool runs;                             /* on this machine */
    char task[STRATA_TASK_SIZE], step[32]; /* "": it is idle */
    uint64_t since_ms;
};

int st_lander_get(strata *s, struct st_lander *out);

#endif
