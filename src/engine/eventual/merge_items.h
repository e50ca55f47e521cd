/*
 * merge_items.h - how the attributes begin that hold what a merge of a tracked file has left for an
 * operator (api/files/merges/tracked_items.h). They are stored in records, and can never change.
 */
#ifndef ST_CORE_MERGE_ITEMS_H
#define ST_CORE_MERGE_ITEMS_H

/* A JSON pointer follows. */
#define ST_ITEM_JSON "json:"
/* A hash follows. */
#define ST_ITEM_HEADING "heading:"

#endif
