/*
 * json_merge.h - three-way merge of JSON texts. Pure, except for memory.
 *
 * Objects merge by key. Arrays merge by element: an object with an "id" is known by that, any other
 * element by its value and position. Where both sides changed one value in different ways, the
 * preferred side wins, and that is a conflict. The result is valid JSON, and is made of the bytes of
 * the two sides. So layout, key order and the spelling of numbers survive.
 */
#ifndef ST_JSON_MERGE_H
#define ST_JSON_MERGE_H

#include "engine/merge/line_merge.h"

/* The pointer of a conflict becomes part of the name of an attribute. Bytes. */
#define ST_JSON_POINTER_SIZE_MAX 200

/*
 * Appends the merged text to `out`. Both sides must be valid; an invalid base counts as none.
 *
 * Appends one line to `conflicts` for each conflict: its pointer (json_parts.h). For a conflict in an
 * array, or below a key that no name can hold, that is the pointer of the value around it. So a line
 * may repeat. Check `failed` of both buffers.
 */
void st_json_merge(struct st_str base, struct st_str a, struct st_str b,
                   enum st_lines_prefer prefer, struct st_buf *out, struct st_buf *conflicts);

#endif
