/* leader_process.h - the process around the pure leader (leader.h): what its files share. */
#ifndef ST_RUN_LEADER_PROCESS_H
#define ST_RUN_LEADER_PROCESS_H

#include "runner/scheduler/job_process.h"
#include "runner/scheduler/lander_process.h"
#include "runner/scheduler/leader.h"
#include "runner/scheduler/unused_worktrees.h"

/* The words that belong to the last look. The pure leader has none, but its notices need them. */
struct leader_words {
    char pause[JOB_REASON_SIZE];
    uint64_t pause_ends_ms;
    char wait[JOB_REASON_SIZE]; /* the reason of the stored one */
    char stop[JOB_REASON_SIZE]; /* why it has stopped taking tasks */
    char refused_target[STRATA_NAME_SIZE_MAX + 1];
};

struct leader_process {
    struct host *h;
    const struct work_settings *settings;
    const char *name, *reviewer;
    const char *limit_attribute; /* of ST_USAGE_LIMIT_ENTITY */

    struct leader *leader;
    struct leader_order next; /* LEADER_LIST_TREES, LEADER_WAIT or LEADER_EXIT */
    /* The leader knows tasks by numbers from 1. */
    json_t *task_names, *task_numbers;

    struct run_job *jobs; /* as those of the leader */
    struct run_lander lander;
    bool lander_is_idle; /* that is what it has said last */
    struct task_trees trees;
    struct spare_trees spare;
    struct run_lander tidier;
    json_t *untidy; /* its keys are the tasks that wait for the tidier */
    bool is_closing;
    uint64_t busy_ms;        /* under --follow: when a job or the merge queue last had work */
    bool is_checked_afresh;  /* since the last landing */
    bool has_sought_fix;     /* likewise */
    bool has_failed_afresh;  /* the last time, or the check could not run */
    uint64_t watch_due_ms;   /* the next look at the branches that have failed */
    uint64_t unchecked_tips; /* a checksum of those that had moved at the last look */

    struct job_report report; /* the last one */
    struct leader_words words;
    uint64_t look_cursor;    /* the end of the records before the last look */
    uint64_t outlook_cursor; /* where the events ended before the last outlook */
    int status_of_deaths;
    struct host_failure first_failure; /* of a job that could not go on */
    bool
        has_worked; /* an attempt has begun, or a review or the merge queue has decided on a task */
};

/* --- leader_process.c ------------------------------------------------------------------------- */

/* Gives the event to the leader, and carries out its orders. */
void leader_hear(struct leader_process *p, struct leader_event event);
/* 0 for "". This may move p->leader. */
uint32_t leader_task_number(struct leader_process *p, const char *name);
/* "" for 0. */
const char *leader_task_name(const struct leader_process *p, uint32_t number);

/* --- leader_orders.c -------------------------------------------------------------------------- */

void leader_obey(struct leader_process *p, const struct leader_order *order);
void leader_show(struct leader_process *p, enum run_event_kind kind, const char *task,
                 const char *text);

/* --- leader_ending.c -------------------------------------------------------------------------- */

/* `signal_number`: the first signal that asked the run to end, or 0. */
struct run_ending leader_ending(const struct leader_process *p, int signal_number);

/* --- leader_fresh_check.c --------------------------------------------------------------------- */

/* For `run`: checks each target branch in a fresh worktree, if that is due (fresh_verdict.h). It stops when
 * goes_on(NULL) is false. */
void leader_check_afresh(struct leader_process *p, bool (*goes_on)(void *arg));
/* True once for each new tip of a branch whose failure stands. It looks only every few seconds. */
bool leader_failed_branch_has_moved(struct leader_process *p, bool (*goes_on)(void *arg));

/* --- leader_tidying.c ------------------------------------------------------------------------- */

/* Has the task's worktree removed if it is spare. It waits for that only after leader_tidy_close(). */
void leader_tidy(struct leader_process *p, const char *task);
/* Starts the next removal if the last one has ended. */
void leader_tidy_step(struct leader_process *p);
void leader_tidy_close(struct leader_process *p);

/* --- leader_sight.c --------------------------------------------------------------------------- */

/* Also sets p->words. */
struct leader_sight leader_sight_read(struct leader_process *p);
/* Its LEADER_LEADING_SEEN. A task that cannot be read counts as held. */
struct leader_event leader_task_read(struct leader_process *p, uint32_t task);

/* --- leader_outlook.c ------------------------------------------------------------------------- */

struct leader_outlook leader_outlook_read(struct host *h, const struct work_settings *settings,
                                          const char *taker, const char *reviewer);
/* Whether each task of the chosen channels is done or cancelled. */
bool run_all_is_done(struct host *h, const struct work_settings *settings);

#endif
