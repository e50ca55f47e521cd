/*
 * stuck_files.h - the files that were changed under a grant, and could not be recorded before its release.
 *
 * They are the members of one set in "file:.strata/stuck", which travels with the release:
 *
 *   PATH \t REASON \t WORKTREE \t UNTIL_MS \t GRANT
 *
 * WORKTREE is a hash of the replica and the worktree. That worktree removes the member when the file is no longer
 * stuck. It may be gone by then, so a member also ends at UNTIL_MS. GRANT names the grants that it concerns.
 */
#ifndef ST_STUCK_FILES_H
#define ST_STUCK_FILES_H

#include "api/files/list/worktree.h"

/* Why the file on disk and the shared text cannot be brought together now; NULL: they can. */
const char *st_entry_why_stuck(const struct st_file_entry *e);

/* Collects the operation that adds a member. Writing it needs no lock. False: out of memory. */
bool st_stuck_files_collect(strata *s, const char *path, const char *reason, const char *grant,
                            struct st_file_ops *ops);
/* Collects the operations that remove the members of other CI jobs for this grant. */
int st_stuck_files_collect_of_jobs(strata *s, const char *grant, struct st_file_ops *ops);
/* Under the lock: removes the members that have ended. */
int st_stuck_files_prune(strata *s);

/* Borrows its arguments, and runs within a read. */
typedef void st_stuck_file_visit(void *arg, struct st_str path, struct st_str reason,
                                 uint64_t replica);
/* Visits the members of other worktrees that concern this grant. */
int st_stuck_files_each_of_others(strata *s, const char *grant, st_stuck_file_visit *visit,
                                  void *arg);

#endif
