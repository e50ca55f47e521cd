/*
 * trial.h - finds out whether a run would work, before any agent is paid.
 *
 * A trial goes through *points*, such as the budget or the check. It uses one work tree beside those
 * of the tasks (task_worktree.h), and there it has
 *
 *     trial          the tree, on a branch like a task's. Both exist only during a trial, or after a kill
 *     trial.lock     locked by the one process that uses the tree
 *     trial.passed   one mark on each line, for the files, the hooks and the rule of a trial that has passed
 */
#ifndef ST_RUN_TRIAL_H
#define ST_RUN_TRIAL_H

#include "runner/scheduler/run.h"
#include "runner/worktrees/task_worktree.h"

#define SANDBOX_REMEDIES                                                                           \
    "`strata rules --confine-read PATH`, `--confine-write PATH` or `--confine-env NAME`, or turn " \
    "the sandbox off with `strata rules --no-confine`"

enum trial_result {
    TRIAL_OK,
    TRIAL_WARNING,
    TRIAL_FAILED,     /* but a task may be the fix */
    TRIAL_UNPREPARED, /* no worktree becomes ready, so tasks would only use up their attempts */
    TRIAL_HOPELESS,   /* no task can mend it, so no agent starts */
};

/* All strings are borrowed. */
struct trial_point {
    const char *name;
    enum trial_result result;
    const char *text;
    const char *remedy; /* may be NULL */
    const char *output; /* the first and last lines of a command; may be NULL */
    bool is_timed;
    uint64_t duration_ms;
};

/* A rule with a target. */
struct trial_rule {
    struct tree_rules parts;
    const char *task, *title; /* of an open task under this rule; borrowed; NULL: there is none */
};

struct trial {
    struct host *h;
    const struct work_settings *settings;
    bool is_asked_for;                /* by --try */
    bool names_commands;              /* in a note, while they run */
    struct trial_point of_rules_file; /* with --try; it has no text if there is nothing to say */
    /* Returns 0, or an exit status that ends the trial. */
    int (*show)(struct trial *t, const struct trial_point *point);
    void *arg;

    /* The caller zeroes the rest. */
    struct task_trees trees;
    const struct trial_rule *rule; /* the one that is being tried, or NULL */
    size_t failures, warnings;
    uint64_t check_ms; /* of the slowest check that has passed */
    bool hides_failures;
    bool has_named_borrowing, has_named_missing_sandbox;
    int status; /* not 0: the trial is over, and the run ends with this */
};

/* --- trial.c ---------------------------------------------------------------------------------- */

/* Goes through all points. Then see `status` and `failures`. */
void trial_run(struct trial *t);
void trial_tell(struct trial *t, struct trial_point point);

/* --- trial_client.c --------------------------------------------------------------------------- */

void trial_of_client(struct trial *t);
/* Starts the client in the sandbox of the current rule, and names what it cannot see there. */
void trial_of_sandboxed_client(struct trial *t);
void trial_of_budget(struct trial *t);

/* --- trial_target.c --------------------------------------------------------------------------- */

/* Sets tree->start. False: no work tree can be made from the target. */
bool trial_of_target(struct trial *t, struct own_tree *tree);

/* --- trial_variables.c ------------------------------------------------------------------------ */

void trial_of_variables(struct trial *t, struct own_tree *tree);

/* --- trial_worktree.c ----------------------------------------------------------------------------- */

/* The set-up, the check and the hooks. */
void trial_in_tree(struct trial *t, struct own_tree *tree);

/* --- trial_command.c -------------------------------------------------------------------------- */

struct trial_command {
    const char *name; /* "the check" */
    const char *line; /* for the shell */
    const char *dir;
    const char *const *environment;
    uint64_t timeout_ms;
    bool is_setup; /* its daemons stay, as in a run */
};

/* Until trial_signals_release(), a signal only sets this, so that the tree can be removed. */
void trial_signals_catch(void);
void trial_signals_release(void);
bool trial_is_interrupted(void);

/* The start and the end of what a command has printed, as valid text; see host_format(). */
const char *trial_last_lines(struct trial *t, struct st_str output);
/* Runs the command, and ends its process group. The caller adds the point's name and its remedy. */
struct trial_point trial_command_run(struct trial *t, const struct trial_command *command);

#endif
