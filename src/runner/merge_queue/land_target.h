/* land_target.h - the branch on which commits land, here or on a remote: reading it and moving it. */
#ifndef ST_LANDING_LAND_TARGET_H
#define ST_LANDING_LAND_TARGET_H

#include "runner/merge_queue/land_scratch.h"

/* The texts come from land_format(). */
struct land_target {
    const char *name;   /* as in the rule: "main", "origin/main" */
    const char *remote; /* NULL: the branch is local */
    const char *branch; /* "refs/heads/main" */
    const char *ref;    /* what shows it in this repository */
    struct land_hash tip, tree;
    const char *work_dir; /* the worktree in which the move's work was made; may be NULL or gone */
    bool is_pull;         /* the move only brings commits of others, and the reflog says so */
};

enum land_moved {
    LAND_MOVED,
    LAND_MOVE_OVERTAKEN, /* the target is no longer at its tip */
    LAND_MOVE_WAITS,     /* for a person's work; g->trouble says which */
    LAND_MOVE_REFUSED,   /* the remote can be read, but does not take the push */
    LAND_MOVE_TROUBLE,
};

/* Sets all of *out. Asks a remote for its branch. */
bool land_target_read(struct land_git *g, const char *name, struct land_target *out);
/* Makes sure that this repository has the commit of a task. */
bool land_target_fetch(struct land_git *g, const struct land_target *target, const char *commit);
/* For a local branch. LAND_MOVED: nothing is in the way of the next function. */
enum land_moved land_target_look(struct land_git *g, const struct land_scratch *scratch,
                                 const struct land_target *target, const char *result);
/* Moves the branch from its tip to a descendant, unless it has moved since it was read. */
enum land_moved land_target_move(struct land_git *g, const struct land_scratch *scratch,
                                 const struct land_target *target, const char *result);
/* After a remote's branch has moved: fast-forwards the local branch of that name, if it is checked out. */
bool land_target_follow(strata *s, struct land_git *g, const struct land_scratch *scratch,
                        const struct land_target *target, const char *result);
/* Notes that the task comes back with this commit, whose pin stays until the task has landed. */
void land_target_note_pin(struct land_git *g, const struct land_scratch *scratch, const char *task,
                          const char *commit);
/* Removes the pins of the commit, and of the task's earlier ones. A failure only leaves one behind. */
void land_target_unpin(struct land_git *g, const struct land_scratch *scratch,
                       const struct land_target *target, const char *task, const char *commit);

#endif
