/*
 * uncommitted.h - what is an agent's uncommitted work in a work tree.
 *
 * st_uncommitted_each() is the one judge: `done` refuses what it finds, and `run` commits that, and
 * removes no tree that has any. It leaves a changed file out only if nothing of the change can get lost.
 */
#ifndef ST_UNCOMMITTED_H
#define ST_UNCOMMITTED_H

#include "api/files/list/worktree.h"
#include "api/internal/uncommitted_work.h"

/* As st_uncommitted_each(), but it does not even judge some of the views and tracked files. */
int st_uncommitted_each_but(strata *s, bool (*is_left_out)(strata *s, const char *path),
                            int (*visit)(void *arg, const struct st_uncommitted *file), void *arg);
/* Appends "a.c, b.c and 3 more", or nothing. Files whose text is recorded do not count. */
int st_uncommitted_names(strata *s, struct st_buf *names);
/* Fails if st_ignored_sources() finds any, unless it has done so before in this worktree. */
int st_ignored_sources_refuse_once(strata *s, const char *tree);
/* Git's paths begin at the top of the repository, and Strata's may begin below. NULL: it is outside. */
const char *st_path_for_strata(const strata *s, const char *git_root, const char *path);

#endif
