/*
 * uncommitted.h - what is an agent's uncommitted work in a work tree.
 *
 * strata_uncommitted_each() is the one judge: `done` refuses what it finds, and `run` commits that, and
 * removes no tree that has any. It leaves a changed file out only if nothing of the change can get lost.
 */
#ifndef ST_UNCOMMITTED_H
#define ST_UNCOMMITTED_H

#include "api/files/files.h"

/* --- uncommitted.c ---------------------------------------------------------------------------- */

/* Appends "a.c, b.c and 3 more", or nothing. Files whose text is recorded do not count. */
int st_uncommitted_names(strata *s, struct st_buf *names);
/* Git's paths begin at the top of the repository, and Strata's may begin below. NULL: it is outside. */
const char *st_path_for_strata(const strata *s, const char *git_root, const char *path);

/* --- own_changes.c: under the lock of the work tree; both record edits first ------------------ */

/* Whether the file differs from the committed text only by lines that the state has. */
bool st_views_explain(strata *s, const char *path, struct st_str committed);
/* Whether the state has the text of this tracked file. */
bool st_document_is_recorded(strata *s, struct st_file_entry *e);

#endif
