/* tracked_sides.h - merges the texts that several authors saved concurrently. */
#ifndef ST_TRACKED_SIDES_H
#define ST_TRACKED_SIDES_H

#include "api/files/merges/tracked_items.h"

struct st_merge_side {
    struct st_author author;
    struct st_str text;
    struct st_str base;     /* of this side and those before it; empty: they have none */
    struct st_str proposal; /* for the merge of the same; see text_merge.h */
};

/* The earliest comes first. */
struct st_merge_sides {
    struct st_merge_side *list;
    size_t count;
};

/* Returns the merged text; check `failed`. Adds its conflicts to `conflicts`, unless that is NULL. */
struct st_buf st_sides_merge(const struct st_tracked *t, struct st_merge_sides sides,
                             struct st_conflicts *conflicts);
/* Merges two texts that are not both recorded, and collects the operations that list the conflicts.
 * Replaces `out`. Needs t->text. Outside a read. */
int st_sides_merge_unrecorded(struct st_tracked *t, struct st_merge_side list[2],
                              struct st_buf *out);

#endif
