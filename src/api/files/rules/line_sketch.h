/* line_sketch.h - tells from a small sketch of one text whether another text was made from it. */
#ifndef ST_LINE_SKETCH_H
#define ST_LINE_SKETCH_H

#include "base/util/hash_map.h"

#define ST_SKETCH_LINES 16
/* Unrelated texts often have less than this in common, such as a heading. Bytes. */
#define ST_COMMON_SIZE 24

/* The highest keys of a text's lines, in descending order; 0: unused. So equal lines are sampled in all texts. */
struct st_sketch {
    uint64_t keys[ST_SKETCH_LINES];
};

/* A set of lines is a map whose scopes are their keys. This adds the lines of a text, or removes them. */
void st_line_set_mark(struct st_map *set, struct st_str text, bool is_member);
bool st_line_set_covers(const struct st_map *set, struct st_str text);

struct st_sketch st_sketch_of(struct st_str text);
/* Whether the set has most of the sketched text. The lines of `ignored` do not count. */
bool st_sketch_is_within(const struct st_sketch *sketch, const struct st_map *set,
                         const struct st_map *ignored);
/* Whether `whole` has most of `part`, as a text has that has grown since it was copied. */
bool st_sketch_is_part_of(const struct st_sketch *part, const struct st_sketch *whole,
                          const struct st_map *ignored);

#endif
