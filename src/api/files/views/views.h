/* views.h - see views.c. */
#ifndef ST_VIEWS_H
#define ST_VIEWS_H

#include "api/files/list/worktree.h"

/* Records an edit, and rewrites the view if its meaning changed. */
[[nodiscard]] int st_view_update(strata *s, struct st_file_entry *e, unsigned why);
/* The same for a displaced text that a process did not read before it died. */
int st_view_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now);
/* The same for any text that is to count in place of the file's. `adoption` may be NULL. */
[[nodiscard]] int st_view_update_from(strata *s, struct st_file_entry *e, struct st_str text,
                                      struct st_str file, strata_adoption *adoption);
/* What a view is rendered from, and edits are applied to; between begin and end of a read. */
struct st_view_source st_view_source(strata *s, const char *subject);
/* Begins a read of what the view shows. */
int st_view_begin(strata *s, const struct st_view *view);
/* Turns edits of a view into operations. */
[[nodiscard]] int st_view_apply(strata *s, const struct st_view *view, const char *subject,
                                const struct st_edits *edits, struct st_file_ops *ops);
/* Records any edit, then removes the block from its file. */
int st_view_take_out(strata *s, struct st_file_entry *e);

#endif
