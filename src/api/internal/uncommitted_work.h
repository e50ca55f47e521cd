/* uncommitted_work.h - the files of a worktree that differ from its last commit. */
#ifndef ST_UNCOMMITTED_WORK_H
#define ST_UNCOMMITTED_WORK_H

#include "strata.h"

struct st_uncommitted {
    const char *path; /* from the top of the repository; with a slash at its end, a repository */
    bool is_staged, is_in_conflict;
    bool is_recorded; /* a tracked file whose text the workspace has, so it cannot get lost */
};

/* Records the edits of views and tracked files, then visits the uncommitted work in the handle's work
 * tree. Left out are files whose whole change is in lines of views, and what the set-up of a task's tree
 * has left. Runs git. */
int st_uncommitted_each(strata *s, int (*visit)(void *arg, const struct st_uncommitted *file),
                        void *arg);
/* Those that are not recorded, as "a.c, b.c and 3 more", or "". Lent. */
int st_uncommitted_files(strata *s, const char **names);
/* The same for the source files that an agent has written into a worktree of `run`, and that Git ignores. */
int st_ignored_sources(strata *s, const char **names);
/* In Git's directory of that worktree: a hand-in has found some, and has told the agent. */
#define ST_IGNORED_SOURCES_TOLD "strata-ignored"

#endif
