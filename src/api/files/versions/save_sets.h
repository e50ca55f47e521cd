/* save_sets.h - see save_sets.c. */
#ifndef ST_SAVE_SETS_H
#define ST_SAVE_SETS_H

#include "api/files/versions/saves.h"

/* `flags` has one byte for each age from `first` on, and is released. The set also has all older saves. */
struct st_save_set st_saves_set(struct st_saves *h, size_t first, struct st_buf *flags);
bool st_set_has(struct st_save_set set, size_t age);
bool st_set_is_empty(struct st_save_set set);
bool st_sets_equal(struct st_save_set a, struct st_save_set b);
struct st_save_set st_saves_union(struct st_saves *h, struct st_save_set a, struct st_save_set b);
struct st_save_set st_saves_common(struct st_saves *h, struct st_save_set a, struct st_save_set b);
uint64_t st_saves_count_edits(struct st_saves *h, struct st_save_set set);
/* The saves that any replica had made by a time. Fails if that version is dropped. */
struct st_save_set st_saves_as_of(struct st_saves *h, uint64_t time_ms);
/* The saves that `set` has and `other` lacks. */
struct st_save_list st_saves_beyond(struct st_saves *h, struct st_save_set set,
                                    struct st_save_set other);

/* A save with all its ancestors. */
struct st_save_set st_saves_ancestry(struct st_saves *h, size_t age);
/* The ancestors alone. */
struct st_save_set st_saves_ancestors(struct st_saves *h, size_t age);
/* The saves of a set that have no child in it. The next save names these as its parents. */
struct st_save_list st_saves_tips(struct st_saves *h, struct st_save_set set);
/* The same, as if there were no repairs, and without those that lack a text. These are the sides of a merge. */
struct st_save_list st_saves_heads(struct st_saves *h, struct st_save_set set);

#endif
