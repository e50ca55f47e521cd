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
    /* Since 0.7.0. */
    const char *reuse_trees; /* "yes", "none" or "" */
    const char *hold_added;  /* the same */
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
    /* Since 0.7.0. Names of members, such as "guard", one on each line. */
    const char *missing;   /* the parts that this machine lacks */
    const char *from_file; /* those that it has from the approved rules file */
    /* Since 0.7.0. "yes": the worktree of a landed task serves a later one. */
    const char *reuse_trees;
    /* Since 0.7.0. "yes": a task that this task's agent adds during `strata run` waits for approval. */
    const char *hold_added;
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
    /* The last move that the merge queue has recorded, even for an earlier hand-in, and the commit of that one. */
    const char *base, *result, *result_of;
} strata_landing;

/* Whether a task that the library has filled in is landing. A hold with the same word is not. */
bool strata_task_is_landing(const strata_task *t);

/* Visits the landing tasks by priority, then the oldest first. */
int strata_landing_each(strata *s, int (*visit)(void *arg, const strata_landing *l), void *arg);
/* How many these are. Since 0.6.0. */
int strata_landing_count(strata *s, uint64_t *count);
/* STRATA_CONFLICT: the task is not landing. */
int strata_landing_get(strata *s, const char *id, strata_landing *out);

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

#endif
