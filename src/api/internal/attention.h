/* attention.h - what Strata's own programs read to tell news from routine. An `int` is a code of strata.h. */
#ifndef ST_ATTENTION_H
#define ST_ATTENTION_H

#include "base/pure/buffer.h"
#include "strata.h"

/* Each command that strata_commands() visits is the first member of this. */
struct st_command_details {
    strata_command command;
    const char *machine; /* "": the ledger was not shared */
    int exit_code;       /* in the result of `once`; else 0 */
};

/* As strata_history() for one attribute, but it opens no archive, and does not set `current`. */
int st_recent_history(strata *s, const char *entity, const char *attribute,
                      int (*visit)(void *arg, const strata_event *e), void *arg);
/* Whether all claims, locks and reservations of the agent expire within that time. */
bool st_agent_leases_end_within(strata *s, const char *agent, uint64_t span_ms);

/* Appends the entities of the ready tasks to `all`, each with a NUL, and those that are for a certain agent to
 * `assigned` too. It reads no attribute, so it is much cheaper than strata_task_each(). */
int st_ready_tasks_list(strata *s, struct st_buf *all, struct st_buf *assigned);

/* The claims of all tasks at one moment. All zero: they are not read yet. The caller frees `list`. */
struct st_known_claims {
    struct st_held_one *list;
    size_t count;
    bool are_read;
};
/* strata_task_waits_for() reads all claims. This does so only in the first of many calls, and keeps them. */
int st_task_waits_for_among(strata *s, struct st_known_claims *claims, const char *id,
                            int (*visit)(void *arg, const strata_task *t), void *arg);

/* A ready task whose last attempt has lost its lease. Its holder can still finish it, but a new claim fails it. */
struct st_lapsed_attempt {
    const strata_task *task;
    const char *holder;
    uint64_t claimed_ms;
    uint64_t
        position; /* in the ledger, of the task's last outcome, reopening or checkpoint; 0: none */
};
/* `ready` has the tasks' entities, each with a NUL. A run follows up its own jobs, so those are left out. The
 * task is lent until the visitor calls the handle. */
int st_lapsed_attempt_each(strata *s, struct st_str ready,
                           int (*visit)(void *arg, const struct st_lapsed_attempt *a), void *arg);

/* Counts the entries of `pending --unseen` that are more than ordinary edits of a file. */
int st_unseen_count_losses(strata *s, uint64_t *count);

#endif
