/*
 * compat.h - kept for compatibility: the private protocol of Strata's merge queue and runner.
 * Include it through strata.h.
 *
 * 0.5.0 and 0.6.0 exported these functions, so they keep working. New programs should use landing.h,
 * `strata land` and `strata pending` instead. Nothing is added here: what only Strata's own programs
 * need is declared in src/api/internal/, which is not installed.
 */
#ifndef STRATA_COMPAT_H
#define STRATA_COMPAT_H

/* --- the work that is handed in ---------------------------------------------------------------- */

/* The commit of a landing task is pinned by this reference and its full id, also on the remote of a
 * target such as "origin/main". */
#define STRATA_LANDING_PINS "refs/strata-landing/"
/* Attributes of a task that was handed in, since 0.6.0. The first has commits of the target on which its
 * work stands, with spaces between, and "FROM..TO" for each part of the work that the target has already.
 * The second has its commit if the work has to land as one commit. */
#define STRATA_LANDING_BASES  "work_bases"
#define STRATA_LANDING_AS_ONE "as_one"

typedef struct strata_uncommitted {
    const char *path; /* from the top of the repository; with a slash at its end, a repository */
    bool is_staged, is_in_conflict;
    bool is_recorded; /* a tracked file whose text the workspace has, so it cannot get lost */
} strata_uncommitted;

/* Records the edits of views and tracked files, then visits the uncommitted work in the handle's work
 * tree. Left out are files whose whole change is in lines of views, and what the set-up of a task's tree
 * has left. Runs git. */
int strata_uncommitted_each(strata *s, int (*visit)(void *arg, const strata_uncommitted *file),
                            void *arg);
/* Those that are not recorded, as "a.c, b.c and 3 more", or "". Lent. */
int strata_uncommitted_files(strata *s, const char **names);

/* --- the steps of the merge queue -------------------------------------------------------------- */

/* These three return STRATA_CONFLICT unless the task is still landing with this token. */

/* The second look. */
int strata_landing_verify(strata *s, const char *id, uint64_t token);
/* The second look, and a durable note that the target is about to move from `base` to `result`. */
int strata_landing_record(strata *s, const char *id, uint64_t token, const char *base,
                          const char *result);
/* A task can leave the queue while the target moves, and then no strata_landing_end() tells of its code. If
 * the target has the recorded result, this makes it a part of the task's change. It needs no token. */
int strata_landing_note_move(strata *s, const char *id);

enum {
    STRATA_LANDED,       /* the task is done */
    STRATA_LANDING_BACK, /* it opens again, or has failed if this was its last attempt */
    /* The same, but it uses no attempt, since other work has only landed first. Since 0.6.0. */
    STRATA_LANDING_OVERTAKEN,
};
/* STRATA_LANDED: `commit` is what later tasks build on; NULL keeps the task's own.
 * STRATA_LANDING_BACK: the agent and the next holder read `text`. Its first line says what went
 * wrong; the rest has the files or the end of the output, and the commands to go on. */
int strata_landing_end(strata *s, const char *id, uint64_t token, int outcome, const char *commit,
                       const char *text);

/* As STRATA_LANDED. Also records `checked`, the commit on whose files the check has passed, for
 * `strata audit --landing`. Since 0.6.0. */
int strata_landing_end_checked(strata *s, const char *id, uint64_t token, const char *commit,
                               const char *checked);

/* --- holding the queue ------------------------------------------------------------------------ */

enum {
    STRATA_HOLD_RED,    /* the target itself fails the check */
    STRATA_HOLD_CANNOT, /* the check cannot run, or Git fails */
    STRATA_HOLD_EDITS,  /* a person's edits are in the way */
};

typedef struct strata_landing_halt {
    size_t size;
    const char *target; /* "": the tasks that are only checked */
    int kind;
    const char *task, *commit, *text; /* task and commit: NULL or "" if there is none */
    uint64_t since_ms;                /* only when it is read */
    /* Of STRATA_HOLD_CANNOT: the remote can be read, but refuses the push. Since 0.6.0. */
    bool push_refused;
    /* Of STRATA_HOLD_CANNOT: the remote cannot be fetched, as without a network. Since 0.6.0. */
    bool fetch_failed;
} strata_landing_halt;

/* Opens the one case of this target in `pending`, or updates it. A repeat writes nothing. */
int strata_landing_hold(strata *s, const strata_landing_halt *halt);
/* Closes that case. If there is none, writes nothing. A person's answer "retry" does the same. */
int strata_landing_resume(strata *s, const char *target);
int strata_landing_hold_each(strata *s, int (*visit)(void *arg, const strata_landing_halt *h),
                             void *arg);

/* --- agents that have moved a target. Since 0.6.0 ---------------------------------------------- */

enum {
    STRATA_BYPASS_UNCHECKED, /* the check could not run */
    STRATA_BYPASS_PASSES,
    STRATA_BYPASS_FAILS,
    STRATA_BYPASS_NO_CHECK, /* the rule has none */
};

/* A line of `commits` may begin with one of these. The first: the commit was made in a work tree that was
 * added while the agent ran. The second: the target has lost it meanwhile. Both may be a person's doing. */
#define STRATA_BYPASS_UNSURE "?"
#define STRATA_BYPASS_LOST   "-"

/* Commits that the agent of a task has put on the target, without a lander. */
typedef struct strata_landing_bypass {
    size_t size;
    const char *task, *agent, *target;
    const char *commits; /* a line "HASH SUBJECT" for each, the newest first */
    const char *commit;  /* of the target, when this was noticed */
    int check;           /* on that commit */
    const char *output;  /* its end; NULL or "": none */
    uint64_t since_ms;   /* only when it is read */
} strata_landing_bypass;

/* Opens the one such case of this task in `pending`, or adds the commits to it. */
int strata_landing_bypass_open(strata *s, const strata_landing_bypass *bypass);
/* The caller must have made sure that a person asks for this. */
int strata_landing_bypass_close(strata *s, const char *id, bool *was_open);
int strata_landing_bypass_each(strata *s,
                               int (*visit)(void *arg, const strata_landing_bypass *bypass),
                               void *arg);

/* --- work that touches guarded files. Since 0.6.0 ---------------------------------------------- */

/* Such a task stays landing, and landers pass over it until a person answers. Strings that are read
 * are lent. */
typedef struct strata_landing_guarded {
    size_t size;
    const char *task;
    uint64_t token;
    const char *content; /* a Git hash of the paths, modes and contents of these files */
    const char *files;   /* one line */
    const char *diff;
    uint64_t since_ms; /* only when it is read */
} strata_landing_guarded;

/* Opens the task's case in `pending`, unless a person has allowed that content.
 * STRATA_CONFLICT: the task is not landing with this token. */
int strata_landing_guarded_open(strata *s, const strata_landing_guarded *work);
int strata_landing_guarded_is_allowed(strata *s, const char *id, const char *content, bool *out);
/* STRATA_NOT_FOUND: the task has no such case. A new hand-in or a change of the guards also ends one. */
int strata_landing_guarded_get(strata *s, const char *id, strata_landing_guarded *out);
int strata_landing_guarded_each(strata *s,
                                int (*visit)(void *arg, const strata_landing_guarded *work),
                                void *arg);
/* The caller must have made sure that a person asks for this. `text` becomes a comment. A no needs
 * one, and opens the task again without using an attempt. STRATA_CONFLICT: it has no such case. */
int strata_landing_guarded_answer(strata *s, const char *id, bool allows, const char *person,
                                  const char *text);

/* --- pull requests. Since 0.6.0 ---------------------------------------------------------------- */

enum {
    STRATA_REQUEST_NONE,        /* the task has none, or has given its last one up */
    STRATA_REQUEST_QUEUED,      /* it gets one when fewer are open */
    STRATA_REQUEST_PUSHED,      /* the forge has not answered since the push or the hand-in */
    STRATA_REQUEST_WAITING,     /* for the forge */
    STRATA_REQUEST_CHANGES,     /* the task goes back for them */
    STRATA_REQUEST_CLOSED,      /* a case */
    STRATA_REQUEST_UNCONFIRMED, /* a case: the forge says "merged", but the target lacks the change */
    STRATA_REQUEST_MERGED,
};

#define STRATA_ADDRESS_SIZE 512

/* The last pull request of a task. Texts are "" when there is nothing. */
typedef struct strata_landing_request {
    size_t size;
    char task[STRATA_TASK_SIZE];
    int state;
    uint64_t token;   /* of the hand-in for which the state holds */
    uint64_t retired; /* how many branches the task has used up; each has had one pull request */
    bool is_answered; /* the task has gone back once for `commit` */
    char target[STRATA_NAME_SIZE_MAX + 1], branch[STRATA_NAME_SIZE_MAX + 1];
    char address[STRATA_ADDRESS_SIZE];
    /* Full ids. The branch is at `commit`, which has the task's commit `work` on top of the target's
     * `base`. `own` is the same without what people have pushed to the branch. */
    char work[65], base[65], own[65], commit[65];
    /* Only when it is read. */
    bool is_current; /* the task is landing with this token, and its rule asks for pull requests */
    uint64_t since_ms;
} strata_landing_request;

/* Such as "waiting". Static. */
const char *strata_landing_request_word(int state);
/* A task that never had one gets STRATA_REQUEST_NONE. */
int strata_landing_request_get(strata *s, const char *id, strata_landing_request *out);
/* A repeat writes nothing. STRATA_CONFLICT: the task is not landing with request->token. */
int strata_landing_request_set(strata *s, const strata_landing_request *request);
/* Visits those that are neither NONE nor MERGED, whatever has become of their tasks. `visit` may call
 * the library. */
int strata_landing_request_each(strata *s,
                                int (*visit)(void *arg, const strata_landing_request *request),
                                void *arg);
/* A pull request with earlier work of the task has landed, as the commits from `base` to `result`. They
 * become a part of its change, and it goes on landing. STRATA_CONFLICT: as for strata_landing_record(). */
int strata_landing_record_part(strata *s, const char *id, uint64_t token, const char *base,
                               const char *result);
/* A person's answer to its case: the task gets a new pull request. STRATA_CONFLICT: it has no such case. */
int strata_landing_request_renew(strata *s, const char *id);

/* --- landers ---------------------------------------------------------------------------------- */

/* Says that this process lands, until strata_lander_end(), strata_close() or its death. */
int strata_lander_begin(strata *s);
/* Says what it does, such as "merging" or "checking". id NULL: it is idle. A check's output belongs
 * in strata_output_begin(), under the task. */
void strata_lander_step(strata *s, const char *id, const char *step);
void strata_lander_end(strata *s);

typedef struct strata_lander {
    bool runs;                             /* on this machine */
    char task[STRATA_TASK_SIZE], step[32]; /* "": it is idle */
    uint64_t since_ms;
} strata_lander;

int strata_lander_get(strata *s, strata_lander *out);

/* --- a worker's attempts ----------------------------------------------------------------------- */

/* Gives back the last attempt of a task, whose failure was not its own. The task is ready at once,
 * even if it had failed for good. Call it once for each such attempt. Does nothing to a task that is
 * done, cancelled or in review. */
int strata_task_refund(strata *s, const char *id, const char *reason);
/* For a worker whose command has ended, before it ends the task. If the task was put on hold, deferred
 * or made to wait meanwhile, or asks a person, this gives the claim back without using an attempt.
 * Then *why says so ("is on hold"; static), and the worker must not end the task. Else it is NULL. */
int strata_task_set_aside(strata *s, const char *id, uint64_t token, const char **why);

#endif
