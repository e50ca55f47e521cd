/*
 * run.h - the runner: it takes tasks, and runs a command for each. `work` and `run` are its two faces.
 *
 *     leader ---- job ---- command     A *worker* claims a task, runs the command in the task's tree,
 *        |  '---- job ---- command     and ends the claim. Plain `work` is one worker, on its own.
 *        '------- lander               A *job* is a worker that takes a task only when a leader asks.
 *
 * The *leader* has no claim and runs no agent. It asks one job at a time, as far as its brakes allow,
 * starts `strata land` beside them, and removes the trees of tasks that have landed. All that matters is
 * in the workspace and the trees, so a new leader continues where one was killed. Its jobs notice its
 * death, and give their tasks back.
 *
 * The two decisions are pure functions from a state, an event and the time to orders:
 *
 *     leader.h     whom to ask, when to pause, what to remove, and when the run is over
 *     attempt_verdict.h    what becomes of a task when its command has ended
 *
 * Thin code around them reads clocks and the workspace, and starts processes:
 *
 *     leader_process.h    the leader's side, with job_process.h, lander_process.h and unused_worktrees.h
 *     job_link.h          what a leader and a job tell each other
 *     worker.h            the worker's side: claim, tree, budget, command, verdict
 *     preflight.h, trial.h    what is tried before the first agent
 *
 * Nothing here reads options or prints. Each `int` is an exit status. If it is not 0, the host has been
 * told why.
 */
#ifndef ST_RUN_RUN_H
#define ST_RUN_RUN_H

#include "actions/output/run_records.h"
#include "engine/core/own_entities.h"
#include "runner/clients/headless_command.h"
#include "runner/host/host.h"
#include "runner/scheduler/attempt_verdict.h"

/* Each job is three processes and an agent. No machine or account bears more. */
#define WORK_JOBS_MAX 256

enum run_event_kind {
    RUN_STARTED,    /* a job began an attempt */
    RUN_REVIEWING,  /* a job began a review */
    RUN_HANDED_IN,  /* the work is in review, or is to land */
    RUN_DONE,       /* without a landing */
    RUN_CHECKING,   /* the landing began */
    RUN_LANDED,     /* text: the commit, or each repository with its own */
    RUN_SENT_BACK,  /* by the check, a conflict or a review; text: why */
    RUN_RETRY,      /* the attempt failed, and another follows; text: why */
    RUN_FAILED,     /* for good; text: why */
    RUN_GIVEN_BACK, /* no attempt was used; text: why */
    RUN_WAITS,      /* for a person, or for another task; text: why */
    RUN_PAUSED,     /* text: why; until_ms */
    RUN_RESUMED,
    RUN_NOTE, /* text */
    RUN_EVENT_KINDS
};

/* Strings are borrowed, and may be NULL. */
struct run_event {
    enum run_event_kind kind;
    const char *task, *agent, *text;
    uint64_t until_ms; /* on the wall clock; 0: no time is known */
};

/* What the person sees. Each function gets `screen`. */
struct run_display {
    void *screen;
    void (*show)(void *screen, const struct run_event *event);

    /* A leader calls these. It draws after each event, and about twice a second. */
    void (*begin)(void *screen);
    void (*draw)(void *screen);
    void (*end)(void *screen, const struct run_ending *ending);

    /* A worker calls these: after each attempt, before it tells its leader, and at its end. */
    void (*count)(void *screen, const char *task, enum work_outcome outcome);
    void (*flush)(void *screen);
    void (*sum_up)(void *screen);
};

struct budget_settings {
    const char *name;            /* NULL: costs count against none */
    const char *command;         /* what the ledger records as the spender */
    const struct client *client; /* that spends; NULL: any command */
    uint64_t up_to;              /* to set aside for each task; 0: the highest cost so far */
    uint64_t rate;               /* one US dollar in the budget's unit; 0: not given */
    bool is_declined;            /* with --budget none */
    const char *lack, *remedy;   /* for a trial: the user has yet to choose a budget; NULL: no */
};

/* Strings and lists live until the program ends. */
struct work_settings {
    const struct client *client;
    const char *const *arguments; /* for the client; without one, the whole command */
    const char *program;
    const char *const *models; /* each as CHANNEL=MODEL; only with a client */
    size_t model_count;

    bool is_run;     /* the command is `run`: it shows events, and not what its agents print */
    bool has_leader; /* the work is done by jobs */
    unsigned jobs;
    int link; /* to the leader of which this process is a job; -1: it is none */
    /* What each job is started with, before and after its name and its link. Both end with NULL. */
    const char *const *job_options, *const *job_arguments;

    const char *const *channels; /* none: all */
    size_t channel_count;
    const char *const *tasks; /* ends with NULL; NULL: all */
    bool awaits_assigned;     /* if another copy decides, tasks may still be assigned to this one */
    uint64_t limit;           /* of attempts; 0: none */
    uint64_t term_ms;
    bool follows;
    uint64_t wait_ms;     /* for a task, unless it follows */
    uint64_t patience_ms; /* with a busy workspace, while it has no task */

    bool has_trees;
    const char *setup;    /* NULL: none */
    bool gives_brief;     /* instead of JSON */
    const char *template; /* its text; NULL: the usual one */
    uint64_t attempts;    /* for a task without such a rule; 0: as `retries` says */
    bool retries;         /* a task that fails is given back, after retry_in_ms */
    uint64_t retry_in_ms;
    uint64_t silence_ms; /* 0: no limit */
    bool knows_not_now;
    bool lands;
    bool reviews;
    struct budget_settings budget;

    struct run_display display;
};

/* Leads jobs until the run is over. They are named after `name`. */
int run_lead(struct host *h, const struct work_settings *settings, const char *name);
/* Works alone or as a job, until there is a reason to end. */
int work_until_end(struct host *h, const struct work_settings *settings);

/* What a worker would do first. */
struct work_preview {
    char task[STRATA_TASK_SIZE];     /* "": none is ready */
    const char *input;               /* see host_format(); NULL without a task */
    struct headless_command command; /* the caller releases it, if the status is 0 */
};

int work_preview_make(struct host *h, const struct work_settings *settings,
                      struct work_preview *preview);

/* Whether a task is ready, or may become so without a person. */
bool run_may_get_work(struct host *h, const struct work_settings *settings);
/* The chosen tasks that are free, or assigned to `taker`. */
strata_task_query work_query(const struct work_settings *settings, const char *taker);

#endif
