/* presence.h - see presence.c. */
#ifndef ST_PRESENCE_H
#define ST_PRESENCE_H

#include "api/files/versions/tracked.h"

bool st_tracked_was_created(const struct st_tracked *t);
/* Needs the text. */
bool st_tracked_is_deleted(const struct st_tracked *t);
/* Reads whether the file exists on the replicas that track its directory. */
bool st_tracked_is_present(struct st_tracked *t);
/* What an operator has to know of a file that is not deleted. */
enum st_file_problem st_tracked_presence_problem(const struct st_tracked *t);
/* The same, or else the pending item of a join. */
enum st_file_problem st_tracked_shared_problem(const struct st_tracked *t);

/* Within a read: appends each path with records that begins with `prefix`, and a NUL. "./": all. */
enum st_code st_tracked_paths_below(strata *s, const char *prefix, struct st_buf *out);
/* The same outside a read, for a file, or for a folder with or without its slash. */
int st_recorded_paths_covered(strata *s, const char *name, struct st_buf *out);

#endif
