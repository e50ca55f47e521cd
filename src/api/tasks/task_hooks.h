/*
 * task_hooks.h - the only points at which tasks know of landing, recurring tasks and shared files.
 *
 * Those parts use tasks, so tasks cannot call them by name. strata_open() puts these
 * functions on the handle instead. None of them is NULL. Landing also refuses some records, of tasks or
 * not; for that, see `guard` in api/handle/handle.h.
 */
#ifndef ST_TASK_HOOKS_H
#define ST_TASK_HOOKS_H

#include "api/handle/handle.h"

struct st_task_draft;
struct st_task_now;

/* The most operations that `complete_record` adds. */
#define ST_RECURRING_OPS 3

struct st_task_hooks {
    /* --- landing: work is done only when it has passed a check, or has reached a branch --- */

    /* Within a read. False: no task has such a rule. */
    bool (*has_rules)(strata *s);
    /* Within a read: whether such a rule applies to the task. */
    enum st_code (*must_land)(strata *s, const char *entity, bool *out);
    /* Before the ledger hears that such a task is done: checks, pins and records its work. */
    int (*hand_in)(strata *s, const struct st_task_now *now, const strata_task_end *end);
    /* For such a task that is handed in or done already: takes a new commit in place of the first, or
     * refuses it. *is_repeat: there is none, and nothing was recorded. `text` is the result, or NULL. */
    int (*hand_in_again)(strata *s, const struct st_task_now *now, const strata_task_end *end,
                         const char *text, bool *is_repeat);
    /* Within a read, before a record says "done": the state that it gets instead, and an operation for
     * the same record. That has no attribute if no rule applies. It borrows `agent`. */
    enum st_code (*instead_of_done)(strata *s, const char *entity, const char *agent,
                                    const char **state, struct st_op *marker);
    /* Within a read, for a description: the task's rule. Without a target, `target` is "". */
    enum st_code (*read_target)(strata *s, const char *entity, strata_landing_rule *out);
    /* After that read: sets the Git commands of the description. May run git. */
    void (*advise_git)(strata *s, const char *entity, const strata_landing_rule *rule,
                       strata_task_details *d);

    /* --- recurring tasks: a task with a schedule makes other tasks --- */

    /* Before a task is added (entity NULL) or changed: checks and completes its schedule.
     * *recurs: it has one after the change. */
    int (*complete_draft)(struct st_task_draft *d, const char *entity, bool *recurs);
    /* Before a record about a recurring task is appended: adds what that needs. */
    void (*complete_record)(strata *s, const char *entity, struct st_record *r);
    /* Within a read of a whole task. *out is lent by the arena. ST_NOT_FOUND: it does not recur. */
    enum st_code (*read_recurrence)(strata *s, const strata_task *t, const strata_recurrence **out);
    /* Within a read, before a command looks at tasks: a number that changes with the schedules.
     * 0: there are none. */
    uint64_t (*schedules_stamp)(strata *s);
    /* After that read, if there are schedules: makes the occurrences that are due. */
    int (*make_due)(strata *s, uint64_t stamp);

    /* --- shared files: they carry work without a commit --- */

    /* After the read for a description: takes the commits whose work has arrived out of d->missing. */
    void (*drop_arrived)(strata *s, strata_task_details *d);
};

#endif
