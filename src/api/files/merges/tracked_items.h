/*
 * tracked_items.h - loads and stores the open conflicts of a tracked file (engine/entries/conflicts.h).
 *
 * A conflict is stored as a pending item (item_values.h). The line CRDT finds plain conflicts by itself,
 * in every release. Wherever one of those has the right lines, it stands in for the item.
 */
#ifndef ST_TRACKED_ITEMS_H
#define ST_TRACKED_ITEMS_H

#include "api/files/merges/item_values.h"
#include "api/files/tracked/tracked.h"
#include "api/internal/file_conflicts.h"

/* --- within a read; these need t->text -------------------------------------------------------- */

/* An empty list for this file. */
struct st_conflicts st_conflicts_of(const struct st_tracked *t);
/* Release *out in any case. */
enum st_code st_conflicts_load(struct st_tracked *t, struct st_conflicts *out);
/* Collects the operations that store what has changed in t->ops. */
enum st_code st_conflicts_store(struct st_tracked *t, struct st_conflicts *all);

/* --- within a read ---------------------------------------------------------------------------- */

/* Reads one item. Its texts live in `all`. */
enum st_code st_merge_item_load(strata *s, struct st_str entity, struct st_str attribute,
                                struct st_conflicts *all, struct st_conflict *out);
/* Copies the background into the handle's arena. */
enum st_code st_conflict_lend_background(strata *s, const struct st_conflict *c,
                                         struct st_conflict_background *out);
/* Replaces the stored attribute and values by those that an operator sees; lent. */
enum st_code st_merge_item_present(strata *s, strata_pending *p);
enum st_code st_merge_item_background(strata *s, struct st_str entity, struct st_str attribute,
                                      struct st_conflict_background *out);
/* Turns `op`, which sets or unsets the chosen text, into the settlement; lent. */
enum st_code st_merge_item_settle(strata *s, struct st_op *op);

/* --- tracked_cases.c: the conflicts of the line CRDT, within a read --------------------------- */

uint64_t st_case_name(struct st_str attribute);
enum st_code st_cases_load(struct st_tracked *t, struct st_conflicts *all);
/* After an edit of the text: notes which conflicts the CRDT no longer has. */
enum st_code st_cases_recheck(struct st_tracked *t, struct st_conflicts *all);
/* After a merge: lets the CRDT's conflicts stand in for new ones. Collects the end of all the others,
 * except for those that the list has open. */
enum st_code st_cases_adopt(struct st_tracked *t, struct st_conflicts *all);
/* Collects the end of those that the list has changed or taken over. */
enum st_code st_cases_hand_over(struct st_tracked *t, struct st_conflicts *all);
enum st_code st_case_background(strata *s, struct st_str entity, struct st_str attribute,
                                struct st_conflict_background *out);

/* --- tracked_choice.c: outside a read --------------------------------------------------------- */

/* Records the edit that puts an answer into the file. `text` is a version as an operator sees it, or the
 * operator's own. It can be retried. */
int st_merge_choice_apply(strata *s, const char *entity, const char *attribute, struct st_str text);

#endif
