/*
 * creating.h - creates many files with one flush.
 *
 * A file gets its name only when its text is on disk. Otherwise a power cut could leave it empty, which would look
 * like an edit. So the texts of many files are prepared beside them (file_replace.h), flushed together, and then named.
 * That displaces nothing, so it needs no recovery. Only the prepared texts of a process that has died must go.
 * For that, <home>/creating lists the paths of the files, each with a NUL.
 */
#ifndef ST_CREATING_H
#define ST_CREATING_H

#include "api/files/versions/tracked.h"

/* Call it before the first file is prepared. False: none may be. */
bool st_creating_begin(strata *s, struct st_str paths);
/* Call it when no prepared text is left. */
void st_creating_end(strata *s);
/* Removes the texts that a process has left. The recovery of replacing.c must have succeeded. */
void st_creating_recover(strata *s);

/* Sets t->prepared, and appends the text's path to `unflushed`, for st_paths_flush(). False: it has failed. */
bool st_creating_prepare(struct st_tracked *t, struct st_str text, struct st_buf *unflushed);
/* Names the prepared and flushed `text`, and sets the entry's content and stamp. False: that has
 * failed, perhaps because the file has appeared. In any case, nothing is prepared afterwards. */
[[nodiscard]] bool st_creating_finish(struct st_tracked *t, struct st_str text);
/* Removes the prepared text, if there is one. */
void st_creating_discard(struct st_tracked *t);

#endif
