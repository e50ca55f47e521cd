/* save_write.h - see save_write.c. */
#ifndef ST_SAVE_WRITE_H
#define ST_SAVE_WRITE_H

#include "api/files/versions/tracked.h"

/* Collects the edits that turn t->text into these lines. */
void st_tracked_collect_text(struct st_tracked *t, struct st_str text);

bool st_tracked_has_changes(const struct st_tracked *t);
/* Adds all that belongs to the collected operations: merge edits, conflicts and the header. */
int st_tracked_complete_ops(struct st_tracked *t);
/* Within a read: only the merge edits and the header. */
enum st_code st_tracked_frame_save(struct st_tracked *t);

#endif
