/*
 * land_scratch.h - the work tree in which the lander merges and checks.
 *
 * Each target has a directory <common Git directory>/strata-landing/NAME, with:
 *
 *   tree/    the scratch work tree. What Git ignores stays there between runs, so builds stay warm
 *   guard    locked by the lander and its calls of Git. Whoever gets it has the directory alone
 *   passed   notes: the trees that have passed a check
 *   landed   notes: the result that was made from a commit
 *   pins     notes: the commits with which a task has come back
 */
#ifndef ST_CLI_LAND_SCRATCH_H
#define ST_CLI_LAND_SCRATCH_H

#include "cli/landing/land_git.h"

struct land_scratch {
    struct st_pathname home, tree;
};

enum land_guard { LAND_GUARD_HELD, LAND_GUARD_BUSY, LAND_GUARD_FAILED };

/* Tries to get the guard of the target's directory, and sets g->guard_fd. */
enum land_guard land_scratch_enter(struct land_git *g, const char *target,
                                   struct land_scratch *out);
void land_scratch_leave(struct land_git *g);

/* Gives the tree exactly the files of the commit, apart from those that Git ignores. Makes the tree
 * if it is missing or broken, and clears away what a killed Git has left. */
bool land_scratch_show(struct land_git *g, const struct land_scratch *scratch, const char *commit);

bool land_scratch_has_passed(struct land_git *g, const struct land_scratch *scratch,
                             const char *tree, const char *check);
void land_scratch_note_pass(struct land_git *g, const struct land_scratch *scratch,
                            const char *tree, const char *check);

#endif
