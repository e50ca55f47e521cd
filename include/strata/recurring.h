/* recurring.h - layer 2: recurring tasks. Include it through strata.h. */
#ifndef STRATA_RECURRING_H
#define STRATA_RECURRING_H

/*
 * A *rule* is a task with the field `every`, and maybe `tz` and `late_ms`; write them by name. No
 * agent gets the rule itself. For each of its times, the calls that read tasks make an *occurrence*:
 * a task with the rule's number and that time in UTC, such as "7@20261226T070000Z".
 *
 * A rule has this state while it runs. Any other word that holds a task pauses it, "open" lets it
 * run again, and a finished state ends it.
 */
#define STRATA_STATE_RECURRING "recurring"

#define STRATA_NEXT_TIMES 3

/* Only the library makes these, so a later version may add members. Strings are "" and times 0
 * when there is nothing. */
typedef struct strata_recurrence {
    bool is_rule;     /* otherwise the task is an occurrence, or a part of one */
    const char *rule; /* its name */
    uint64_t time_ms; /* of the occurrence; for a rule, of its last one */

    /* The last earlier occurrence that is done or has failed, with its result or reason. */
    const char *previous, *previous_state, *previous_result;

    /* Only for a rule. */
    const char *last, *last_state;       /* its last occurrence */
    uint64_t next_ms[STRATA_NEXT_TIMES]; /* none while it is paused */
    uint64_t skips;                      /* in a row, since an occurrence last ran */
    uint64_t skips_since_ms;             /* a time that differs for each such row */
    const char *skip_reason;             /* of the last of them */
    bool expired;                        /* that one has expired */
    bool unasked;                        /* its last occurrence has been ready for an hour */
    const char *fault;                   /* why this machine cannot tell its times */
    /* Since an occurrence last ran, agents have begun at least three, and ended none. This is the
     * first time that did not run. */
    uint64_t unfinished_since_ms;
} strata_recurrence;

/* For a task that the library has filled in, also within a listing. Lent, like the task's strings.
 * NULL: the task is neither a rule nor an occurrence. */
const strata_recurrence *strata_task_recurrence(const strata_task *t);

/* As strata_task_get(), but makes no occurrences and reads no claims. So it costs the same among
 * any number of rules. */
int strata_recurring_get(strata *s, const char *rule, strata_task *out);

/* Visits all rules, also the paused and ended ones. */
int strata_recurring_each(strata *s, int (*visit)(void *arg, const strata_task *t), void *arg);

/* Makes an occurrence for this moment, even if the rule is paused. If an earlier one is unfinished,
 * sets *existed and names that one. STRATA_CONFLICT: the task is no rule, or has ended. */
int strata_recurring_start(strata *s, const char *rule, char id[STRATA_TASK_SIZE], bool *existed);

#endif
