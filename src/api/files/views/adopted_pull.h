/* adopted_pull.h - see adopted_pull.c. */
#ifndef ST_ADOPTED_PULL_H
#define ST_ADOPTED_PULL_H

#include "api/files/list/worktree.h"

struct st_adopted_pull {
    bool has_recorded_file; /* so its text is no edit, and only the next version is left to write */
    bool keeps_file; /* it has the text of an unmerged branch, and is neither read nor written */
    bool has_moved;  /* the following differ from what was saved */
    uint64_t git_mark;
    char seen[ST_OBJECT_ID_SIZE], settled[ST_OBJECT_ID_SIZE];
    bool awaits_merge; /* HEAD has commits of the queue that the usual branch lacks */
};

/* In a shared folder: records the edits that Git has brought, or has mixed into the file's plain text. Call
 * the second function once the file is up to date. */
int st_adopted_pull(strata *s, struct st_file_entry *e, struct st_str file,
                    struct st_adopted_pull *out);
[[nodiscard]] int st_adopted_pull_end(strata *s, const struct st_file_entry *e,
                                      const struct st_adopted_pull *pull);
/* Whether the edit of a pulled commit waits for its records. Needs no lock. */
bool st_adopted_pull_waits(const strata *s, const struct st_file_entry *e);

#endif
