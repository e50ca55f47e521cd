/*
 * differences.h - where the files on disk differ from the shared texts, for the states of replicas.
 * Nothing here needs the lock, or changes a file. A reason is a static text that quotes nothing of the file.
 */
#ifndef ST_DIFFERENCES_H
#define ST_DIFFERENCES_H

#include "api/files/list/worktree.h"

/* Within a read: whether the shared text has edits that the file has never shown. */
bool st_entry_lacks_edits(strata *s, const struct st_file_entry *e);
/* Within a read, after st_files_list(): why this worktree lacks the shared text or deletion; NULL: it has it. */
const char *st_file_why_unwritten(strata *s, const char *path, bool is_deleted);

/* Appends the paths whose saves or deletions the next update will find, each with a NUL. Not within a read. */
int st_files_list_unrecorded(strata *s, struct st_buf *out);

#endif
