/* copy_holds.h - see copy_holds.c. */
#ifndef ST_COPY_HOLDS_H
#define ST_COPY_HOLDS_H

#include "api/files/list/worktree.h"

/* Outside a read: judges a text that would replace `shared`, which is empty for a new file. *refusal has the verdict
 * of the screen so far. For a hold, this changes *refusal, and fails with STRATA_DENIED and the reason. */
int st_copy_screen(strata *s, const struct st_file_entry *e, struct st_str text,
                   struct st_str shared, enum st_file_refusal *refusal);

/* The operator shares this held file, by an answer about `where`, which is the file or a DIR/ above it. */
[[nodiscard]] int st_copy_allow(strata *s, const struct st_file_entry *e, const char *where);

#endif
