/*
 * merge_items.h - how the attributes begin that hold what a merge of a tracked file has left for an
 * operator (api/files/versions/item_values.h). They are stored in records, and can never change.
 */
#ifndef ST_CORE_MERGE_ITEMS_H
#define ST_CORE_MERGE_ITEMS_H

#include "base/pure/buffer.h"

/* A JSON pointer follows. */
#define ST_ITEM_JSON "json:"
/* A hash follows each of these. Only 0.7.0 writes the last. */
#define ST_ITEM_LINES   "lines:"
#define ST_ITEM_FILE    "text-of-file:"
#define ST_ITEM_HEADING "heading:"

static inline bool st_has_item_prefix(struct st_str attribute)
{
    return st_take_text(&attribute, ST_ITEM_JSON) || st_take_text(&attribute, ST_ITEM_LINES) ||
           st_take_text(&attribute, ST_ITEM_FILE) || st_take_text(&attribute, ST_ITEM_HEADING);
}

/* The first line of a value that is an outcome. */
#define ST_ITEM_OUTCOME "! left\n"

/* The agent of a repair, and of a version that the merge has made. It is stored too. */
#define ST_REPAIR_AGENT "strata-merge"

#endif
