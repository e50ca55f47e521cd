/* earlier_parent.h - see earlier_parent.c. */
#ifndef ST_EARLIER_PARENT_H
#define ST_EARLIER_PARENT_H

#include "api/files/versions/tracked.h"

/* If the file had `text`, after base->edits edits or as a recent save, makes that the parent of the next save, and
 * *base its lines. Then sets *is_parent. */
int st_tracked_start_from(struct st_tracked *t, struct st_str text, struct st_document *base,
                          bool *is_parent);
/* Sets `out` to the text of the save with that checksum, if one came after so many edits. */
int st_tracked_find_saved(struct st_tracked *t, uint64_t checksum, uint64_t after,
                          struct st_buf *out);

#endif
