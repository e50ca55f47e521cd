/* earlier_texts.h - see earlier_texts.c. */
#ifndef ST_EARLIER_TEXTS_H
#define ST_EARLIER_TEXTS_H

#include "api/files/versions/tracked.h"

/* Whether the file had this text later than edit `after`: here, or lately on another replica.
 * False after an error. */
bool st_tracked_was_saved(struct st_tracked *t, struct st_str text, uint64_t after);

/* Reads the file's history, and finds the latest edit after which it had this text; 0: it never had. */
int st_tracked_find(struct st_tracked *t, struct st_str text, uint64_t *edits);
/* The same among the edits up to `last`. */
int st_tracked_find_until(struct st_tracked *t, struct st_str text, uint64_t last, uint64_t *edits);

#endif
