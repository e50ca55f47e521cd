/* overview.h - the board of tasks, the past of a tracked file, and what stops a copy. Include it
 * through strata.h. */
#ifndef STRATA_OVERVIEW_H
#define STRATA_OVERVIEW_H

/* Counts the tasks of each column (STRATA_COLUMN_... in strata_limits.h), and visits its first `limit` (0: all): by priority and place,
 * but closed ones from the highest number. `text` (NULL: any) has to occur in the number, title,
 * state, agent or holder. */
int strata_task_board(strata *s, const char *text, size_t limit, uint64_t counts[STRATA_COLUMNS],
                      int (*visit)(void *arg, int column, const strata_task *t), void *arg);

/* Visits a task, what it waits for and what waits for it, the nearest first. Leaves out what is
 * done or cancelled. `steps` is negative for the tasks that come before it. */
int strata_task_chain(strata *s, const char *id,
                      int (*visit)(void *arg, int steps, const strata_task *t), void *arg);

/* A line of a tracked file, without its end; lent while it is visited. */
typedef struct strata_line {
    const char *text;
    size_t size;
    const char *agent;
    uint64_t time_ms;
} strata_line;

/* Visits the lines of a tracked file as it was at that time (0: now). */
int strata_file_lines(strata *s, const char *path, uint64_t as_of_ms,
                      int (*visit)(void *arg, const strata_line *line), void *arg);
/* Records an edit that brings back the lines of that time, and writes the file. */
int strata_file_revert(strata *s, const char *path, uint64_t as_of_ms, bool *changed);

/* The states in which a whole copy refuses work until a person acts. Later versions may add some. */
enum strata_stop_kind {
    STRATA_STOP_DAMAGED,         /* the log is damaged: no writes */
    STRATA_STOP_EPOCHS,          /* no further epoch can begin: no writes */
    STRATA_STOP_DISK_FULL,       /* no writes */
    STRATA_STOP_NEW_KEYS,        /* see strata_coordinator_clear() */
    STRATA_STOP_SEALED,          /* the ledger is sealed for another copy */
    STRATA_STOP_SEALED_FOR_HERE, /* see strata_coordinator_accept() */
    STRATA_STOP_ROLE_LOST,       /* this copy decided, until its state was copied or restored */
    STRATA_STOP_SERVICE_DOWN,    /* this machine is in a cluster, and its service does not run */
    STRATA_STOPS
};

typedef struct strata_stop {
    int kind;
    uint64_t since_ms; /* an estimate, from the times of files */
} strata_stop;

int strata_stop_each(strata *s, int (*visit)(void *arg, const strata_stop *stop), void *arg);

/* A restart of a machine begins an epoch, and so does each new copy. */
typedef struct strata_epochs {
    uint64_t used, limit;
    uint64_t copies; /* so many of the used epochs began with a new copy */
    bool folded;     /* always true */
    char text[256];  /* the above, as a sentence for people */
} strata_epochs;

/* Whether half of the limit is used. Only then does it fill *out. */
int strata_epochs_run_low(strata *s, bool *low, strata_epochs *out);

/* Has no effect, since old epochs fold by themselves. */
int strata_epochs_fold(strata *s);

#endif
