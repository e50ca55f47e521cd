/*
 * worker.h - one process that takes tasks and runs a command for each: `work`, or a job of `run`.
 *
 * Each task is claimed for a short term, which is renewed while the command lives, and with the
 * worker's run file, which the command inherits: when both have died, the task is free at once;
 * when the worker is stopped, as soon as the term has passed. A command whose worker died, or whose
 * term could not be renewed, is ended before the term is (watchdog.h).
 *
 * Each `int` is an exit status. If it is not 0, the worker has said why, and ends.
 */
#ifndef ST_RUN_WORKER_H
#define ST_RUN_WORKER_H

#include "base/os/file_replace.h"
#include "runner/clients/headless_result.h"
#include "runner/host/child.h"
#include "runner/scheduler/job_link.h"
#include "runner/scheduler/run.h"
#include "runner/scheduler/worker_budget.h"
#include "runner/scheduler/worker_record.h"
#include "runner/worktrees/task_worktree.h"

/* Of a text in the command's environment. Bytes, with the NUL. */
#define WORK_TEXT_SIZE 4097

/* A model that has handed in its task still writes its answer, and its client reports the cost. */
#define WORK_LAST_WORDS_MS (2ull * 60 * 1000)

/* The reason with which the workspace ends an attempt under the rule --timeout. */
#define WORK_TIMED_OUT "timed out"

struct work_attempt {
    strata_task_taken task;
    bool is_review;
    struct child_term term; /* of the task's claim; an assigned task has no token and no term */
    uint64_t timeout_ms;    /* of a task without a claim */
    bool retries;           /* a failure gives the task back */
    uint64_t used_before;   /* the task's attempts before this one */
    char title[WORK_TEXT_SIZE], key[WORK_TEXT_SIZE];
    char last_result[WORK_TEXT_SIZE];      /* of a recurring task */
    char target[STRATA_NAME_SIZE_MAX + 1]; /* "": its work does not land */
    const char *check;                     /* NULL: none */
    struct tree_rules rules;               /* only if it has a target or a check */
    struct own_tree tree;                  /* the command runs in it, if it is locked */
    struct tree_environment environment;   /* of that tree */
    const char *git_variable;              /* overrides that for the agent */

    /* On ST_CLOCK_BOOT. */
    uint64_t renewed_ms, looked_ms;
    uint64_t retries_end_ms; /* from then on, a client's own retries are cut short; 0: never */
    uint64_t dismissed_ms;   /* when a look at the target first noticed that; 0: it has not */
    uint64_t
        let_go_ms; /* when the command itself handed in its task, or gave it up; 0: it has not */
    /* On ST_CLOCK_AWAKE. */
    uint64_t began_ms, sign_ms;
    uint64_t finished_ms;   /* when the client ended its turn; 0: it is at work */
    uint64_t began_wall_ms; /* when the command started, on the wall clock */

    struct child child; /* the command */
    struct reach_output output;
    struct headless_result result;
    struct work_record record;
    enum work_stop stop;
    bool saw_full_disk;
    unsigned repeats;  /* of steps in its tree that have lacked room */
    bool begins_again; /* with the same claim, because its tree has lacked room */
    strata_error why;  /* the task was taken away */
    struct job_report report;
};

struct worker {
    struct host *h;
    const struct work_settings *settings;
    const char *agent;
    struct task_trees trees;
    const char *author;     /* GIT_AUTHOR_NAME=..., if Git knows no name for commits; else NULL */
    const char *program;    /* the command's, as the person's PATH finds it; NULL: not found */
    uint64_t tried_wrapper; /* a checksum of the last one that has worked */
    bool has_named_missing_sandbox;
    int link; /* to the leader; -1: it has none */
    uint64_t run;
    int run_fd;
    const char *checkpoint;      /* path of the file */
    struct st_file_stamp stored; /* of that file, when it was stored last */
    uint64_t stored_checksum;    /* of its text then */
    const char *attempt_note;    /* path; see worker_checkpoint.c */
    struct work_attempt attempt;
    uint64_t attempts; /* that have ended, and count */
    uint64_t spends;
    uint64_t asleep_ms; /* work_asleep_ms() before it last asked for a task */
    struct work_budget budget;
    unsigned login_restarts; /* in a row */
    bool shares_budget;      /* other jobs have set money aside, and may give some back */
    bool has_named_not_now, has_named_out_of_reach;
};

/* --- worker_attempt.c ------------------------------------------------------------------------- */

/* Does the task or the review that w->attempt has claimed, and fills in its report. */
int work_attempt_run(struct worker *w);

/* --- worker_named.c --------------------------------------------------------------------------- */

/* Claims the order's task. STRATA_TIMEOUT: this job cannot take it now. */
int work_take_named(struct worker *w, const struct job_order *order);

/* --- worker_worktree.c ---------------------------------------------------------------------------- */

/* Reads the task's rule for landing into the attempt. */
int work_read_landing(struct worker *w);
/* Makes or updates the task's work tree, if it gets one. Appends to `advice` what the agent has to know
 * about it. False: see the tree's error. */
bool work_enter_tree(struct worker *w, const char *commit, struct st_buf *advice);
void work_leave_tree(struct worker *w);
/* The two steps of task_worktree_watch.c, for a command that has ended in whatever way. */
bool work_find_bypass(struct worker *w, struct tree_bypass *bypass);
void work_open_bypass(struct worker *w, const struct tree_bypass *bypass);
/* The newest commit that the task's open case of a bypass names. False: it has no such case. */
bool work_bypassed_commit(struct worker *w, char commit[ST_OBJECT_ID_SIZE]);

/* --- worker_checkpoint.c ---------------------------------------------------------------------- */

/* Gives the task's checkpoint to the command. Until the end, the file outlives a kill of the worker. */
void work_begin_checkpoint(struct worker *w, struct st_str text);
void work_end_checkpoint(struct worker *w);
/* Stores what the command has written since the last look. False: the disk is full, so try again. */
[[nodiscard]] bool work_store_checkpoint(struct worker *w);
/* The same, if that is cheap enough for each tick. */
void work_store_small_checkpoint(struct worker *w);
/* Stores what a killed worker has left for the attempt's task. */
void work_recover_checkpoint(struct worker *w);
/* Removes what killed workers have left, unless a task still needs it. */
void work_drop_useless_checkpoints(struct worker *w);

/* --- worker_lease_renewal.c --------------------------------------------------------------------------- */

/* For a claim that the workspace ends after this time. Sets the attempt's `retries_end_ms`. */
void work_note_timeout(struct worker *w, uint64_t timeout_ms);
/* The `tick` of the worker's child: renews the claim, and stops the command if there is a reason. */
void work_tick(void *worker);
/* After the command has ended: renews the claim if that is due, and the task is still the worker's. */
void work_keep_claim(struct worker *w);
bool work_has_lapsed(const struct worker *w);
/* For a claim that was taken away. */
bool work_has_timed_out(struct worker *w);
bool work_is_dismissed(const struct worker *w);

enum claim_standing work_standing(struct worker *w);
/* Ends the claim without using an attempt. Returns a code of strata.h. */
int work_give_back(struct worker *w, const char *why);

/* --- worker_machine.c ------------------------------------------------------------------------- */

/* Sets the attempt's `saw_full_disk` if a disk that the worker writes to is full now. */
void work_look_at_disk(struct worker *w);
/* The same after a step has failed with this error. Returns `saw_full_disk`. */
bool work_lacked_room(struct worker *w, const char *error);
/* Pauses at least once, and keeps the claim meanwhile. False: the worker has to end. */
bool work_wait_for_room(struct worker *w);
/* After a step in the attempt's tree has failed: if it lacked room, waits for that. */
bool work_should_repeat_step(struct worker *w);
/* How long the machine has slept since it started. */
uint64_t work_asleep_ms(void);
/* Before a task is taken. After a sleep, it leaves the other workers time for work_excuse_lapse(). */
void work_let_others_wake(struct worker *w);
/* After an attempt: if the machine has made its claim lapse, sees to it that this does not count. */
void work_excuse_lapse(struct worker *w);

/* --- worker_last_words.c ---------------------------------------------------------------------- */

/* Call them around an attempt. The first returns a lock or -1, which the second takes. */
int work_last_words_begin(struct worker *w);
void work_last_words_end(struct worker *w, int lock);
/* Makes the words the result of the attempt's task, if that is handed in and has none. */
void work_last_words_keep(struct worker *w, struct st_str words);
/* Waits for the results that the attempt's brief will show, while their agents still speak. */
void work_last_words_await(struct worker *w);

/* --- worker_denials.c ------------------------------------------------------------------------- */

/* If the client has denied its agent commands, shows them, and notes them for the report. */
void work_denials_tell(struct worker *w);
/* Ends the claim with a question about them. Returns a code of strata.h. */
int work_denials_ask(struct worker *w);

/* --- worker_verdict.c ------------------------------------------------------------------------- */

/* After the command has ended: finishes the task, or gives it back. */
int work_conclude(struct worker *w);
/* Ends the attempt because its work tree could not be prepared, or sets `begins_again`. */
int work_conclude_unprepared(struct worker *w);
bool work_is_not_now(const struct worker *w);
/* Shows an event of the attempt, if the worker is a job of `run`. */
void work_show(struct worker *w, enum run_event_kind kind, const char *text);
void work_count(struct worker *w, enum work_outcome outcome);

/* --- worker_spend.c --------------------------------------------------------------------------- */

int work_check_new_keys(struct worker *w);
int work_check_budget(struct worker *w);
/* Sets the budget's share for the attempt, but nothing aside. Returns a code of strata.h. */
int work_find_share(struct worker *w);
/* Whether another running attempt has money set aside, of which some may come back. */
bool work_budget_is_in_use(struct worker *w);
/* Sets money aside. *granted false: the task has been dealt with, and the command must not run. */
int work_spend_begin(struct worker *w, bool *granted);
/* Call it once, when the command has ended: what to book. STRATA_AMOUNT_NONE: that is unknown. */
uint64_t work_spend_cost(struct worker *w);
[[nodiscard]] int work_spend_end(struct worker *w, uint64_t cost, bool succeeded);
/* Records the cost of an attempt that no budget counts, so that the screens can show it. */
void work_count_cost(struct worker *w);

#endif
