/*
 * conflict_items.h - the open conflicts of tracked files (engine/entries/conflicts.h), as pending items.
 *
 * The merge of a file's heads finds a conflict, and no record has it until a save carries it as an *item*
 * (item_values.h). So the pending rows of the index are not the open conflicts: some of those have no row, and
 * some rows are settled.
 */
#ifndef ST_CONFLICT_ITEMS_H
#define ST_CONFLICT_ITEMS_H

#include "api/files/versions/tracked.h"

/* Within a read. For the lists of operations, see st_file_merge.items. */

/* Lists the file's pending items. *stamp changes with each write to one of them. */
enum st_code st_items_list(const struct st_tracked *t, struct st_file_ops *out, uint64_t *stamp);
enum st_code st_items_load(const struct st_tracked *t, const struct st_file_ops *listed,
                           struct st_conflicts *out);
enum st_code st_items_encode(const struct st_tracked *t, const struct st_conflicts *all,
                             struct st_file_ops *out);
/* Leaves out the conflicts that are settled. */
enum st_code st_items_decode(const struct st_tracked *t, const struct st_file_ops *items,
                             struct st_conflicts *out);
/* Collects the operations that carry the open t->conflicts, and settle all others. */
enum st_code st_items_store(struct st_tracked *t);

/* The number in the id of any pending row. */
uint32_t st_conflict_id(struct st_str entity, struct st_str attribute);
/* One of t->conflicts; NULL: it is not open. */
struct st_conflict *st_tracked_conflict(const struct st_tracked *t, uint32_t id);

/* The number in the id of one of t->conflicts. */
uint32_t st_tracked_conflict_id(const struct st_tracked *t, size_t index);

#endif
