/*
 * worktree_setup.h - makes a work tree fit for work: that of a task, of a check, or of a trial.
 *
 * Git checks out only what is committed, but a project needs more: packages, a file such as .env, the
 * folder of its hooks. All trees get that here, in one way. So a check that passes for the agent also
 * passes for the lander.
 *
 * The trees lie outside the project. Tools look for packages in the directories above, so a tree inside
 * it would borrow the person's, and a check would test the person's files instead of the result. For the
 * same reason, the environment must not point into the person's tree.
 */
#ifndef ST_TREE_PREPARE_H
#define ST_TREE_PREPARE_H

#include "api/commits/composed_worktree.h"
#include "runner/worktrees/worktree_call.h"

/* --- worktree_rules.c ----------------------------------------------------------------------------- */

struct task_trees {
    char folder
        [STRATA_PATH_SIZE]; /* the person's work tree, or the folder above their repositories */
    char root[STRATA_PATH_SIZE]; /* the same, or else the composed repository */
    struct st_pathname dir;      /* has all of Strata's trees for this workspace */
};

/* False: the user has no home directory. */
bool task_trees_find(struct host *h, struct task_trees *trees);
/* Their folder, if the workspace's state directory has this real path. */
bool task_trees_dir_of(strata *s, const char *state, struct st_pathname *dir);
/* A new array with the sorted names in a directory. */
json_t *tree_names_in(const char *dir);

/* A run of a named client sets this variable for its jobs and its merge queue; see sandbox_choose_default(). */
#define DEFAULT_SANDBOX_VARIABLE "STRATA_RUN_SANDBOX"
#define DEFAULT_SANDBOX_WORKS    "works"
#define DEFAULT_SANDBOX_MISSING  "missing"

/* A copy of a task's rule of landing. "" when there is nothing; see strata_landing_settings. */
struct tree_rules {
    strata_landing_rule rule;
    const char *setup, *setup_when, *folder, *message;
    unsigned check_retries, check_jobs;
    bool confines;
    bool wants_default_sandbox; /* no rule decides; it then `confines` if bubblewrap works */
    const char *confine, *confine_read, *confine_write, *confine_env;
    const char *guard, *guard_existing;
    const char *from, *via;
    const char *missing;
    bool auto_merge, reuses_trees;
    bool is_cold; /* a failed fresh check of the target stands, so no worktree is reused */
    unsigned open_requests; /* with the default filled in */
    bool merges_source;     /* the task merges `from` into the target */
    bool setup_runs_once;   /* in a tree, so only a fresh tree can get it again */
    struct st_arena texts;
};

/* "this machine lacks --guard of the landing rules", for a rule that is not known; see host_format(). */
const char *tree_rules_lack(struct host *h, const struct tree_rules *rules);
#define TREE_RULE_LACKING_HINT                                                                     \
    "`strata rules` shows what is missing. An operator sets it here, or approves the rules file "  \
    "with `strata rules --approve`"

/* Replaces *rules, which is zeroed or was read before. `task` NULL: the workspace's. `run_setup` is the
 * value of `run --setup`, or NULL; it takes the place of the rule's. Returns a code. */
int tree_rules_read(strata *s, const char *task, const char *run_setup, struct tree_rules *rules);
void tree_rules_release(struct tree_rules *rules);
/* Differs for rules under which the same files may pass or fail differently. */
uint64_t tree_rules_mark(const struct tree_rules *rules);
/* Where the agent, the set-up and the check start. A task may have removed it. */
struct st_pathname tree_start_dir(const char *tree, const struct tree_rules *rules);

/* --- worktree_setup.c --------------------------------------------------------------------------- */

/* The error of TREE_SETUP_FAILED begins so. */
#define TREE_SETUP_FAILURE "the setup command failed"

/* In Git's directory of the tree, so it goes with the tree. It exists once a set-up has begun there,
 * and has a stamp of the set-up's inputs while its results are whole. */
#define TREE_SETUP_FILE "strata-setup"

/* Call it between `git worktree add --no-checkout` and the checkout. A new tree inherits a sparse
 * checkout, unless it `is_full`. */
void tree_before_checkout(const char *tree, bool is_full);

/* All is borrowed. */
struct tree_preparation {
    struct tree_caller *caller;
    const char *root, *tree;
    const struct tree_rules *rules;
    struct st_str included; /* from tree_list_included() */
    bool gets_hooks;        /* commits will be made there */
    bool is_reused;         /* an earlier task has had it */
    /* Without rules->setup_when, the set-up runs again if this text differs. NULL: it always does. */
    const char *version;
    /* Runs rules->setup in `dir`, and returns whether it has passed. NULL: `caller` runs it. */
    bool (*run_setup)(void *arg, const char *dir);
    void *arg;
};

enum tree_prepared { TREE_PREPARED, TREE_SETUP_FAILED, TREE_TROUBLE };

/* Whether tree_prepare() would run the set-up. */
bool tree_setup_is_due(const struct tree_preparation *p);
bool tree_has_had_setup(const char *tree);
/* What the set-up has made is gone, so it is due again. False with errno: it would still be skipped. */
[[nodiscard]] bool tree_setup_forget(const char *tree);

/* Copies the ignored files that the tree needs, and runs the set-up if it is due. The tree must have no
 * uncommitted work, because changes to committed files are undone; an open merge stays as it is. Unless there is
 * trouble, caller->out then lists the new files that Git does not ignore, each with a NUL behind it.
 * caller->error has the reason of a failure. */
enum tree_prepared tree_prepare(const struct tree_preparation *p);

/* --- worktree_copy.c ------------------------------------------------------------------------------ */

#define TREE_INCLUDE_FILE ".worktreeinclude"

/* Appends the person's files that .worktreeinclude names, each with a NUL behind it. Needs no tree. */
bool tree_list_included(const struct tree_preparation *p, struct st_buf *names);

/* Such a list, as the keys of a new object. */
json_t *tree_name_set(struct st_str names);
void tree_name_set_add(json_t *set, const char *name);
/* "a, b and 3 more"; see host_format(). */
const char *tree_name_set_text(struct host *h, json_t *set);

/* Both copy from the person's tree, and set *copied if they have copied a file. */
bool tree_copy_included(const struct tree_preparation *p, bool *copied);
bool tree_copy_hooks(const struct tree_preparation *p, bool *copied);

/* --- worktree_members.c --------------------------------------------------------------------------- */

/* A check's worktree outlives many landings, and the check may ask for tags. So its members get the user's again. */
bool tree_renew_members(struct tree_caller *caller, const char *root, const char *tree);
/* st_composed_align(), which also makes missing repositories. It does nothing unless `root` is a composed one. */
bool tree_align_members(struct tree_caller *caller, const char *root, const char *tree,
                        enum st_leading leading);

/* --- worktree_conflicts.c ------------------------------------------------------------------------- */

/* `names` is empty, and gets the files that are in conflict. */
[[nodiscard]] bool tree_conflicts_save(const struct tree_preparation *p, struct st_buf *names);
[[nodiscard]] bool tree_conflicts_restore(const struct tree_preparation *p, struct st_str names);

/* --- worktree_environment.c ----------------------------------------------------------------------- */

#define TREE_VARIABLES_MAX 80

/* For all that runs in a tree; see st_process.environment. */
struct tree_environment {
    const char *list[TREE_VARIABLES_MAX + 1];
    size_t count;
    struct st_arena texts;
};

/* Replaces *environment, which is zeroed or was made before. It removes what points into
 * the person's tree. */
void tree_environment_make(struct host *h, const struct task_trees *trees,
                           struct tree_environment *environment);
/* The setting is borrowed. */
void tree_environment_add(struct tree_environment *environment, const char *setting);
/* For a Git that knows no name. `author` is "GIT_AUTHOR_NAME=...", and is borrowed; NULL: Strata. */
void tree_environment_add_identity(struct tree_environment *environment, const char *author);
/* The variable with Git's settings, and with one more KEY=VALUE unless that is NULL. The environment owns it. */
const char *tree_git_variable(struct tree_environment *environment, const char *setting);
void tree_environment_release(struct tree_environment *environment);

/* The search paths from which entries are removed: "PATH, VIRTUAL_ENV", or NULL. See host_format(). */
const char *tree_own_variables(struct host *h, const struct task_trees *trees);
/* Says how commands in a tree would reach the person's files, and what to do. NULL: they would not.
 * See host_format(). */
const char *tree_borrowing(struct host *h, const struct task_trees *trees);
void tree_warn_of_borrowing(struct host *h, const struct task_trees *trees);

/* --- worktree_port_slot.c ------------------------------------------------------------------------------ */

/* "STRATA_SLOT=N", with the lowest number from 1 that no other process of this user has. This process
 * keeps it until tree_slot_release(). If there is no place to agree on numbers, the text removes the
 * variable. */
const char *tree_slot_setting(void);
void tree_slot_release(void);

#endif
