/*
 * checkboxes.h - compares and merges texts whose checkboxes are ticked as the work goes on. Pure, except for
 * memory.
 *
 * A checkbox is "[ ]", "[x]" or "[X]" at the start of a line, or behind the marker of a list item, a quote or a
 * heading.
 */
#ifndef ST_CHECKBOXES_H
#define ST_CHECKBOXES_H

#include "base/pure/buffer.h"
#include "base/util/hash_map.h"

enum st_checkbox { ST_CHECKBOX_NONE, ST_CHECKBOX_OPEN, ST_CHECKBOX_TICKED };

enum st_checkbox st_line_checkbox(struct st_str line);
/* The line without its indentation, its marker and its box. */
struct st_str st_line_essence(struct st_str line);

bool st_same_but_ticks(struct st_str a, struct st_str b);
/* Equal for two such texts, and 0 for an empty one. Workspaces store it, so it must never change. */
uint64_t st_hash_but_ticks(struct st_str text);

/* Notes the boxes of a text, which the map borrows. */
void st_boxes_note(struct st_map *boxes, struct st_str text);
/* Whether `text` has an open box, and all its boxes are ticked among the noted ones. */
bool st_boxes_finish(const struct st_map *boxes, struct st_str text);

/* If one of the two sides differs from the base only by its ticks, appends the other side with these ticks.
 * False: neither does, the other side lacks one of those lines, or there is no memory. */
bool st_ticks_merge(struct st_str base, struct st_str a, struct st_str b, struct st_buf *out);

#endif
