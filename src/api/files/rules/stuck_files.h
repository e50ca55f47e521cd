/*
 * stuck_files.h - the files that were changed under a grant, and could not be recorded before its release.
 *
 * They are the members of one set in "file:.strata/stuck", which travels with the release:
 *
 *   PATH \t REASON \t WORKTREE \t UNTIL_MS \t GRANT
 *
 * WORKTREE is a hash of the replica and the worktree. That worktree removes the member when the file is no longer
 * stuck. It may be gone by then, so a member also ends at UNTIL_MS. GRANT names the grants that get a warning.
 * If such a grant depends on the file, the member lasts until a command has run under that grant again.
 */
#ifndef ST_STUCK_FILES_H
#define ST_STUCK_FILES_H

#include "api/files/list/worktree.h"

/* Why the file on disk and the shared text cannot be brought together now; NULL: they can. */
const char *st_entry_why_stuck(const struct st_file_entry *e);

/* The reason of a member whose file has no edit to send. It gives a warning, but stops no command. */
#define ST_SET_BACK_REASON "set back by Git"

/* Collects the operation that adds a member. Writing it needs no lock. False: out of memory. */
bool st_stuck_files_collect(strata *s, const char *path, const char *reason, const char *grant,
                            bool is_needed, struct st_file_ops *ops);
/* A command has run under this grant in spite of them. So this collects the operations that remove the members
 * of other worktrees which would otherwise stay: those of CI jobs, and the needed ones. */
int st_stuck_files_collect_passed(strata *s, const char *grant, struct st_file_ops *ops);
/* Under the lock: removes the members that have ended. */
int st_stuck_files_prune(strata *s);

struct st_stuck_file {
    struct st_str member, path, reason, grant;
    uint64_t replica, time_ms;
    bool is_own; /* of this worktree */
    bool is_needed, has_expired;
};

/* Borrows the file, and may use the handle. */
typedef void st_stuck_file_visit(void *arg, const struct st_stuck_file *file);
/* Visits the members that have not expired. */
int st_stuck_file_each(strata *s, st_stuck_file_visit *visit, void *arg);

#endif
