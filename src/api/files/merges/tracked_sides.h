/* tracked_sides.h - merges the texts that several authors saved concurrently. Within a read. */
#ifndef ST_TRACKED_SIDES_H
#define ST_TRACKED_SIDES_H

#include "api/files/merges/tracked_items.h"

struct st_merge_side {
    struct st_candidate saved;
    struct st_str base; /* of this side and those before it; empty: they have none */
};

/* The earliest comes first. In a conflict, the last one wins. */
struct st_merge_sides {
    struct st_merge_side *list;
    size_t count;
};

bool st_sides_are_json(struct st_merge_sides sides);
/* Returns the merged text; check `failed`. */
struct st_buf st_sides_merge_json(struct st_merge_sides sides);
/* Collects the operations that list its conflicts in t->ops. */
enum st_code st_sides_list_conflicts(struct st_tracked *t, struct st_merge_sides sides);
/* Keeps both versions of lines that two sides changed, and then sets *overlap. */
struct st_buf st_sides_merge_lines(struct st_merge_sides sides, bool is_prose, bool *overlap);

#endif
