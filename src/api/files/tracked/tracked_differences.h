/*
 * tracked_differences.h - where the files on disk differ from the shared texts, for the states of replicas.
 * Nothing here needs the lock, or changes a file. A reason is a static text that quotes nothing of the file.
 */
#ifndef ST_TRACKED_DIFFERENCES_H
#define ST_TRACKED_DIFFERENCES_H

#include "api/files/files.h"

/* Why the last update has held the file back; NULL: it has not. A file that is left out is not held back,
 * because no replica misses an edit of it. */
const char *st_entry_why_held_back(const struct st_file_entry *e);

/* Within a read, after st_files_list(): why this worktree lacks the shared text or deletion; NULL: it has it. */
const char *st_file_why_unwritten(strata *s, const char *path, bool is_deleted);

/* Appends the paths whose saves or deletions the next update will find, each with a NUL. Not within a read. */
int st_files_list_unrecorded(strata *s, struct st_buf *out);
/* Its part for the new files and folders (tracked_scan.c). May run Git. */
int st_folders_list_new(strata *s, struct st_buf *out);

/* Within a read: appends "PATH\tREASON" and a NUL for each file that the replica with this id says it holds
 * back (tracked_left_out.c). */
enum st_code st_held_back_read(strata *s, const char *replica, struct st_buf *out);

#endif
