/* preflight.h - what a person should hear about the repository before they leave a run alone. */
#ifndef ST_RUN_PREFLIGHT_H
#define ST_RUN_PREFLIGHT_H

#include "runner/scheduler/run.h"
#include "runner/worktrees/task_worktree.h"

#define RUN_NO_TARGET_HINT                                                                         \
    "`git branch --all` lists the branches; a new repository needs a first "                       \
    "commit. To name another: strata rules --land BRANCH"

/* Sets t->start. With `fetches`, it first fetches a target that is a remote's. */
bool run_target_exists(struct own_tree *t, bool fetches);
/* After that has said no. See host_format(). */
const char *run_why_no_target(struct host *h, struct own_tree *t);

/* Where the person has called us, below the top `root`: "packages/web" or "". See host_format(). */
const char *run_current_folder(struct host *h, const char *root);

/* Sentences from host_format(); NULL: there is no such work. */
struct unseen_work {
    const char *commits, *files;
};

/* After run_target_exists(). */
struct unseen_work run_unseen_work(struct host *h, struct own_tree *t);

#define RUN_SHARED_FILES_HINT "commit them first, and push them if the target branch is a remote's"

/* Sentences from host_format() on what the target branch lacks of the shared files; NULL: nothing. */
struct shared_gaps {
    const char *code; /* it stops a run */
    const char *others, *edits_of_code;
};

/* `target` is the name of `ref`. */
struct shared_gaps run_shared_gaps(struct host *h, const char *root, const char *target,
                                   const char *ref);
/* For a caller without a trial: refuses a target branch that lacks shared code. Returns 0 or an exit code. */
int run_need_shared_code(struct host *h, const char *root, const char *target, const char *ref);

/* Refuses a target that does not exist, and names the person's work that no agent would see.
 * Returns 0 or an exit status. */
int run_preflight(struct host *h, const struct work_settings *settings, bool is_dry_run);

#endif
