/*
 * repairs.h - all that the versions of files need because of releases before 0.9.0.
 *
 * Those write saves without a header. They show the CRDT's lines, and record a *repair* where their merge differs.
 * They also list the conflicts that the CRDT finds by itself. Unless a function says otherwise, call it within a read.
 */
#ifndef ST_REPAIRS_H
#define ST_REPAIRS_H

#include "api/files/versions/merge_sides.h"
#include "api/files/versions/saves.h"

struct st_older_merge {
    struct st_save_set set;
    struct st_save_list heads;
    struct st_merge_sides *sides;
    struct st_str text; /* by our rules */
};

/* Whether an older release wrote this edit. Then the history has the CRDT's lines after it, and the repair as a version. */
bool st_older_wrote_edit(const struct st_tracked *t, uint64_t edit);
/* Whether the heads are too uncertain to merge them again. */
bool st_older_lines_stand(struct st_saves *h, struct st_save_set set, struct st_save_list heads);
/* The text that stands. If an older release has overruled ours, adds a conflict, unless the list is NULL. */
struct st_str st_older_merge_text(struct st_saves *h, const struct st_older_merge *ours,
                                  struct st_conflicts *conflicts);
/* A repair stores the conflicts of saves that may since have children. Marks those, so that the merge decides anew. */
void st_older_conflicts_mark_outdated(struct st_saves *h, struct st_save_list heads,
                                      struct st_conflicts *conflicts);
/* Whether a replica of this release has recorded the merge of the file's heads. */
bool st_older_merge_is_recorded(struct st_saves *h, struct st_save_list heads);

#endif
