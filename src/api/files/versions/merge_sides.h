/* merge_sides.h - merges the texts that several authors saved concurrently. */
#ifndef ST_MERGE_SIDES_H
#define ST_MERGE_SIDES_H

#include "api/files/versions/tracked.h"

struct st_merge_side {
    struct st_author author;
    struct st_str text;
    struct st_str base;     /* of this side and those before it; empty: they have none */
    struct st_str proposal; /* for the merge of the same; see text_merge.h */
    bool is_order_merged, is_independent; /* of the sides before it; see text_merge.h */
    bool lacks_base; /* it is dropped, so an operator has to choose between the whole texts */
};

/* The earliest comes first. */
struct st_merge_sides {
    const char *path;
    bool is_whole; /* see st_name_is_code() */
    struct st_merge_side *list;
    size_t count;
    uint64_t rules;
    bool have_conflict; /* the merge sets it */
};

/* Neither data nor code: any order of its lines is a valid text. */
bool st_sides_are_prose(const struct st_merge_sides *sides);
/* Returns the merged text; check `failed`. Adds its conflicts to `conflicts`, unless that is NULL. */
struct st_buf st_sides_merge(struct st_merge_sides *sides, struct st_conflicts *conflicts);
/* The same for two texts of a file that are not both recorded. Replaces `out`. */
int st_tracked_merge_sides(struct st_tracked *t, struct st_merge_side list[2],
                           struct st_conflicts *conflicts, struct st_buf *out);

#endif
