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

/* The agent of a repair, and of a version that the merge has made. It is stored too. */
#define ST_REPAIR_AGENT "strata-merge"

#endif
