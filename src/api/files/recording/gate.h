/* gate.h - see gate.c. */
#ifndef ST_GATE_H
#define ST_GATE_H

#include "api/files/versions/tracked.h"

/* Drops the entry. */
void st_tracked_forget(struct st_tracked *t);

/* Refuses what a stored text cannot have. The error calls the text `path`. */
int st_tracked_check(struct st_tracked *t, const char *path, struct st_str text);

/* The gate: the only way for text into the records of a file. Unless t->is_screened, it refuses
 * operations with a new secret. Does not flush. */
[[nodiscard]] int st_tracked_append(struct st_tracked *t, const struct st_file_ops *ops);
/* Writes the collected operations. The text has to be read anew then. */
[[nodiscard]] int st_tracked_write(struct st_tracked *t);
/* Its part after st_tracked_complete_ops(). */
[[nodiscard]] int st_tracked_write_complete(struct st_tracked *t);
/* Writes them, if there are any, and reads the text again. */
[[nodiscard]] int st_tracked_apply(struct st_tracked *t);

#endif
