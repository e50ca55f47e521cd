/* adopted_layout.h - see adopted_layout.c. */
#ifndef ST_ADOPTED_LAYOUT_H
#define ST_ADOPTED_LAYOUT_H

#include "api/files/list/worktree.h"
#include "engine/markdown/queue_layout.h"

/* False if Git carries the file's text: it was adopted with --committed, or is in a linked worktree. */
bool st_adopted_shares_layout(const strata *s, const struct st_file_entry *e);
/* Whether the entry is the adopted queue of a shared folder. */
bool st_adopted_is_shared(const strata *s, const struct st_file_entry *e);

struct st_layout_outcome {
    size_t dropped; /* lines of the text that were removed from the layout before */
    bool has_replaced;
};

/* Records an edit of the layout. `replaces_all` counts only if no other replica has a line in it.
 * STRATA_LIMIT: a line is too long, and nothing was recorded. */
[[nodiscard]] int st_adopted_layout_record(strata *s, const struct st_file_entry *e,
                                           struct st_layout_edit edit,
                                           struct st_layout_outcome *out);
/* Makes the layout a version. It first records the lines of `local` that the layout has never had,
 * so it may fail with STRATA_LIMIT too. */
int st_adopted_layout_compose(strata *s, const struct st_file_entry *e,
                              const struct st_queue_file *local, struct st_queue_version *out);

/* Writes an undo's operations on the layout, and makes the same change to the prose. */
[[nodiscard]] int st_adopted_layout_write(strata *s, const struct st_file_entry *e,
                                          const struct st_file_ops *ops);

#endif
