/*
 * git_tree.h - which commits a work tree of Git has.
 *
 * Starting git costs more than a whole command. So we read Git's files where they have the answer.
 */
#ifndef ST_GIT_TREE_H
#define ST_GIT_TREE_H

#include "base/git/git.h"
#include "strata.h"

struct st_git_tree {
    char root[STRATA_PATH_SIZE], common[ST_PATH_SIZE];
    struct st_git git;
    struct st_fault fault;
    char head[ST_OBJECT_ID_SIZE], branch[STRATA_NAME_SIZE_MAX + 1]; /* "": none */
};

/* False: dir is not in a work tree of Git. A member of a task's worktree counts as a folder of that. */
bool st_git_tree_open(const char *dir, struct st_git_tree *t);
/* Sets t->head and t->branch. */
void st_git_tree_read_head(struct st_git_tree *t);
/* Sets t->head to the commit of a revision. Runs git. */
bool st_git_tree_resolve(struct st_git_tree *t, const char *revision);
/* Whether t->branch was reset or made anew after it had this commit. */
bool st_git_tree_was_reset(struct st_git_tree *t, const struct st_env *env, const char *id);
/* Whether HEAD has the commit, or its changes after a rebase, a cherry-pick or a squash. *fetched: the
 * repository has the commit. Runs git. */
bool st_git_tree_has(struct st_git_tree *t, const char *id, bool *fetched);

#endif
