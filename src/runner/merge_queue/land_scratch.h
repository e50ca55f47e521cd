/*
 * land_scratch.h - the work tree in which the lander merges and checks.
 *
 * Each target has such a tree beside those of the tasks (worktree_setup.h), as strata-landing/NAME. What Git
 * ignores stays there between runs, so builds stay warm.
 *
 * It also has a directory <common Git directory>/strata-landing/NAME, with:
 *
 *   guard    locked by the lander and its calls of Git. Whoever gets it has the directory and the tree
 *   passed   notes: the trees that have passed a check
 *   landed   notes: the result that was made from a commit
 *   pins     notes: the commits with which a task has come back
 *   warm     notes: see land_warm.h. Any process may append to these
 *
 * Checks ahead have the further trees NAME-ahead-N, each with a guard-ahead-N. They only read the other notes.
 */
#ifndef ST_LANDING_LAND_SCRATCH_H
#define ST_LANDING_LAND_SCRATCH_H

#include "runner/merge_queue/land_git.h"

struct land_scratch {
    struct st_pathname home, tree;
    /* Set if `tree` is only a member's folder. Then this commit is shown in place of the member's. */
    struct {
        struct land_git *git;
        const struct land_scratch *scratch;
        const char *commit;
    } whole;
};

enum land_guard { LAND_GUARD_HELD, LAND_GUARD_BUSY, LAND_GUARD_FAILED };

/* Tries to get the guard of the target's directory, and sets g->guard_fd. */
enum land_guard land_scratch_enter(struct land_git *g, const char *trees_dir, const char *target,
                                   struct land_scratch *out);
/* The same for the further tree with this number. */
enum land_guard land_scratch_enter_ahead(struct land_git *g, const char *trees_dir,
                                         const char *target, unsigned lane,
                                         struct land_scratch *out);
void land_scratch_leave(struct land_git *g);
/* Removes the target's worktrees, and its memory of passed trees. What another process uses stays. */
void land_scratch_forget(struct land_git *g, const char *trees_dir, const char *target,
                         unsigned lane_count);

/* Gives the tree exactly the files of the commit, apart from those that Git ignores. Makes the tree
 * if it is missing or broken, and clears away what a killed Git has left. */
bool land_scratch_show(struct land_git *g, const struct land_scratch *scratch, const char *commit);
/* The same, but nothing of the old tree stays. */
bool land_scratch_show_fresh(struct land_git *g, const struct land_scratch *scratch,
                             const char *commit);

/* `rules_mark`: see tree_rules_mark(). */
bool land_scratch_has_passed(struct land_git *g, const struct land_scratch *scratch,
                             const char *tree, uint64_t rules_mark);
void land_scratch_note_pass(struct land_git *g, const struct land_scratch *scratch,
                            const char *tree, uint64_t rules_mark);

#endif
