/*
 * landing.h - layer 2: tasks that are done only after a check, or on a branch. Include it through
 * strata.h. Since 0.5.0.
 *
 * Under a rule with a target or a check, finished work gets the state "landing", after its review if
 * it needs one. A *lander* takes it from there. The library keeps the state of that work; it never
 * runs a check, and never moves a branch.
 */
#ifndef STRATA_LANDING_H
#define STRATA_LANDING_H

#define STRATA_STATE_LANDING "landing"
/* The commit of a landing task is pinned by this reference and its full id, also on the remote of a
 * target such as "origin/main". */
#define STRATA_LANDING_PINS "refs/strata-landing/"
/* Attributes of a task that was handed in, since 0.6.0. The first has commits of the target on which its
 * work stands, with spaces between, and "FROM..TO" for each part of the work that the target has already.
 * The second has its commit if the work has to land as one commit. */
#define STRATA_LANDING_BASES  "work_bases"
#define STRATA_LANDING_AS_ONE "as_one"
/* Unless a rule says otherwise, a check is stopped after this time. */
#define STRATA_CHECK_TIMEOUT_MS (30u * 60 * 1000)
/* A check that needs more repeats proves nothing, and each further job needs a work tree. Since 0.6.0. */
#define STRATA_CHECK_RETRIES_MAX 10
#define STRATA_CHECK_JOBS_MAX    32
/* Unless a rule says otherwise, no further pull request is opened while so many are open: about what a
 * team reviews in a morning. Since 0.6.0. */
#define STRATA_OPEN_REQUESTS     10
#define STRATA_OPEN_REQUESTS_MAX 1000
/* As the rule `confine`: Strata starts bubblewrap itself. Since 0.6.0. */
#define STRATA_BUBBLEWRAP "bubblewrap"

/* --- rules ------------------------------------------------------------------------------------ */

/* NULL keeps a part. "" removes it, so the part is inherited again. For any text but the method,
 * "none" exempts from an inherited one. */
typedef struct strata_landing_change {
    size_t size;
    const char *channel, *task; /* at most one of them; neither: the workspace */
    const char *target;         /* a branch, or REMOTE/BRANCH */
    const char *check;          /* a command for the shell */
    const char *method;         /* "rebase", "merge" or "squash" */
    uint64_t check_timeout_ms;  /* 0 keeps it; STRATA_RULE_REMOVE */
    /* Since 0.6.0; see strata_landing_settings. */
    const char *setup, *setup_when, *folder, *message;
    uint64_t check_retries, check_jobs; /* 0 keeps it; STRATA_RULE_REMOVE */
    const char *confine, *confine_read, *confine_write, *confine_env, *guard, *guard_existing;
    const char *from, *via;
    const char *auto_merge; /* "yes", "none" or "" */
    uint64_t open_requests; /* 0 keeps it; STRATA_RULE_REMOVE */
} strata_landing_change;

/* The caller must have made sure that a person asks for this. All texts but the method go to the
 * user's configuration on this machine. The log learns only that they exist. */
int strata_landing_rule_set(strata *s, const strata_landing_change *change);

/* Strings are lent; "" when there is nothing. */
typedef struct strata_landing_rule {
    bool lands, checks;         /* the rule has a target; it has a check */
    bool known;                 /* this machine has all parts; otherwise it must land nothing */
    const char *target, *check; /* as this machine has them */
    const char *method;
    uint64_t check_timeout_ms;
} strata_landing_rule;

/* The rule that applies to a task, with the defaults filled in. id NULL: that of the workspace. */
int strata_landing_rule_get(strata *s, const char *id, strata_landing_rule *out);
/* Visits the workspace (both names ""), each channel and each task that sets a part itself. The other
 * parts are empty, and an exemption reads "none". */
int strata_landing_rule_each(strata *s,
                             int (*visit)(void *arg, const char *channel, const char *task,
                                          const strata_landing_rule *r),
                             void *arg);

/* A rule with all its parts. Since 0.6.0. Strings are lent; "" when there is nothing. */
typedef struct strata_landing_settings {
    size_t size;
    strata_landing_rule rule;
    const char *setup;      /* a command for the shell, which prepares a work tree */
    const char *setup_when; /* Git's pathspecs, one on each line: only their changes repeat it */
    const char *folder;     /* below the top of a work tree; commands start there */
    const char *message;    /* a template for the messages of commits */
    uint64_t check_retries; /* how often a failed check is repeated */
    uint64_t check_jobs;    /* how many checks may run at once; 0: not set, so one */
    /* If it `confines` and `confine` is "", this machine lacks the wrapper, and must run nothing. */
    bool confines;
    const char *confine; /* STRATA_BUBBLEWRAP, or a command for the shell */
    /* These have one entry on each line. */
    const char *confine_read, *confine_write; /* further paths: absolute, or beginning with ~/ */
    const char *confine_env;                  /* names of further variables */
    const char *guard, *guard_existing;       /* patterns of files whose change needs a person */
    const char *from; /* REMOTE/BRANCH, from which the target is made and kept up to date */
    const char *via;  /* "github", "gitea" or a command for the shell: it opens pull requests */
    const char *auto_merge; /* "yes": that command may ask the forge for auto-merge */
    uint64_t open_requests; /* how many may be open at once; 0: not set, so STRATA_OPEN_REQUESTS */
} strata_landing_settings;

/* As strata_landing_rule_get() and strata_landing_rule_each(). Since 0.6.0. */
int strata_landing_settings_get(strata *s, const char *id, strata_landing_settings *out);
int strata_landing_settings_each(strata *s,
                                 int (*visit)(void *arg, const char *channel, const char *task,
                                              const strata_landing_settings *settings),
                                 void *arg);

/* --- the queue -------------------------------------------------------------------------------- */

/* Strings are lent; "" when there is nothing. */
typedef struct strata_landing {
    const char *id, *title;
    const char *agent; /* that handed it in */
    int priority;
    uint64_t since_ms;
    uint64_t token;              /* differs each time that the task is handed in */
    const char *commit, *branch; /* no commit: only `dir` can be checked */
    const char *dir;             /* where it was handed in, if that was in this copy's project */
    strata_landing_rule rule;    /* neither target nor check: a person has lifted it; just end it */
    /* The last strata_landing_record(), even from an earlier hand-in, and the commit of that one. */
    const char *base, *result, *result_of;
} strata_landing;

/* Whether a task that the library has filled in is landing. A hold with the same word is not. */
bool strata_task_is_landing(const strata_task *t);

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

/* Visits the landing tasks by priority, then the oldest first. */
int strata_landing_each(strata *s, int (*visit)(void *arg, const strata_landing *l), void *arg);
/* How many these are. Since 0.6.0. */
int strata_landing_count(strata *s, uint64_t *count);
/* STRATA_CONFLICT: the task is not landing. */
int strata_landing_get(strata *s, const char *id, strata_landing *out);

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

/* --- the change of a task. Since 0.6.0 --------------------------------------------------------- */

/* What `git diff FROM TO` shows. */
typedef struct strata_span {
    char from[65], to[65];          /* full ids of commits */
    uint64_t files, added, removed; /* the last two count lines; no files: not counted */
} strata_span;

/* A task has a span for each landing, and for each part that its agent put on the target by itself. */
#define STRATA_SPANS_MAX 32

typedef struct strata_range {
    size_t size;
    bool has_landed;   /* otherwise the spans have work that is not on the target */
    size_t span_count; /* 0: no change is known */
    strata_span spans[STRATA_SPANS_MAX]; /* the oldest first */
    char undone_by[STRATA_TASK_SIZE];    /* the task that takes the landed spans off; "": none */
} strata_range;

enum { STRATA_RANGE_ASK_GIT = 1 };

/* What the task has landed, as the records say. With STRATA_RANGE_ASK_GIT, it may run git. It then gives
 * the task's commits instead if those have not landed, as in review or after a failure. */
int strata_task_range(strata *s, const char *id, unsigned flags, strata_range *out);

/* --- undoing a task. Since 0.6.0 -------------------------------------------------------------- */

/* Holds a task that is undone and dropped, so that the tasks after it do not start. */
#define STRATA_STATE_UNDONE "undone"

enum {
    STRATA_UNDO_PLANNED,   /* only a dry run */
    STRATA_UNDO_LANDING,   /* the revert waits to land */
    STRATA_UNDO_CONFLICTS, /* later work is in its way, so the new task may need an agent */
    STRATA_UNDO_NEEDLESS,  /* the target lacks that code, so the new task is done */
    STRATA_UNDO_REPEATED,  /* an earlier call has added the task */
};

/* What an undo means for a task. */
enum {
    STRATA_UNDO_TAKEN_OFF = 1,
    STRATA_UNDO_SHARES,    /* it has landed the same commits or lines; see `with_dependents` */
    STRATA_UNDO_STAYS,     /* it depends on an undone task, and its code stays */
    STRATA_UNDO_WAITS,     /* it depends on one, and now waits */
    STRATA_UNDO_UNDER_WAY, /* the same, but it is claimed or handed in, and goes on */
};

typedef struct strata_undo {
    size_t size;
    const char *id;
    bool with_dependents; /* also undo the landed tasks that depend on it */
    bool again;           /* the tasks open again; otherwise they are dropped */
    bool dry_run;
    const char *comment; /* for each undone task; NULL: none */
    const char *subject; /* of the commit; NULL: the title of the new task */
    /* out */
    int outcome;
    char task[STRATA_TASK_SIZE]; /* the new one */
} strata_undo;

/* Adds a task whose commit reverts what this one has landed, and takes "done" from this one, in one record.
 * Then visits the tasks that this concerns, the named one first; `visit` may be NULL, and may call the
 * library. The caller must have made sure that a person asks for this. Runs git. */
int strata_landing_undo(strata *s, strata_undo *undo,
                        void (*visit)(void *arg, const char *id, int role), void *arg);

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

/* --- tasks that did not land ------------------------------------------------------------------ */

/* Visits the tasks that an older program has finished under a rule. */
int strata_landing_skipped_each(strata *s,
                                int (*visit)(void *arg, const strata_task *t, uint64_t done_ms),
                                void *arg);
/* A person's answer: puts such a task into the queue, or lets it stay done.
 * STRATA_CONFLICT: it is no such task. */
int strata_landing_skipped_settle(strata *s, const char *id, bool land);
/* A person's decision: a task that waits to land is done, although its commit has not landed. The commit
 * stays pinned. STRATA_CONFLICT: the task is not landing. Since 0.6.0. */
int strata_landing_waive(strata *s, const char *id);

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

#endif
