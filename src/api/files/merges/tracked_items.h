/*
 * tracked_items.h - the pending items that a merge of a tracked file opens.
 *
 * An item is a conflict between the values of one attribute of file:PATH. So every release lists and
 * exchanges it, and a new conflict at the same place supersedes the one before.
 *
 *   attribute   "json:POINTER (merge)", or "heading:HASH (merge)"
 *   candidate   "TEXT\n-- kept|other REPLICA TIME_MS CHECKSUM AGENT"
 *   settlement  "settled", and " CHECKSUM" for each candidate that was on offer, sorted
 *
 * TEXT is a JSON value, nothing for a removed one, or an excerpt (engine/markdown/outline.h). A candidate's
 * CHECKSUM is 0, unless TEXT is only the start of a long value, which a save has in full.
 *
 * Replicas that see the same merge write the same candidates, and these are listed once. A candidate
 * that a settlement names stays settled, however late it arrives.
 */
#ifndef ST_TRACKED_ITEMS_H
#define ST_TRACKED_ITEMS_H

#include "api/files/tracked/tracked.h"

/* Leaves room for the last line of a candidate. Bytes. */
#define ST_CANDIDATE_SIZE_MAX (ST_VALUE_SIZE_MAX - 256)

/* A text, and who saved it. */
struct st_candidate {
    struct st_str text, agent;
    uint64_t replica, time_ms; /* 0: unknown */
    bool is_kept;              /* the merge has put it into the file */
};

/* --- within a read ---------------------------------------------------------------------------- */

/* Collects the operations that open an item in t->ops, unless it is open or settled already. */
enum st_code st_merge_item_open(struct st_tracked *t, const char *prefix, struct st_str place,
                                const struct st_candidate *list, size_t count);
/* The same for the lines that `merged` has under another heading than the sides. */
enum st_code st_merge_items_of_headings(struct st_tracked *t, const struct st_str *sides,
                                        size_t count, struct st_str merged);

bool st_is_merge_item(struct st_str entity, struct st_str attribute);
/* Replaces the stored attribute and values by those that an operator sees; lent. */
enum st_code st_merge_item_present(strata *s, strata_pending *p);

/* What settling an item does to the file. */
struct st_merge_choice {
    struct st_buf text, kept; /* of the chosen candidate, and of the one in the file */
    uint64_t checksum;        /* of the chosen one, if its text is cut short */
    bool edits;
};

/* Turns `op`, which sets or unsets the chosen text, into the settlement; lent. `choice` may be NULL. */
enum st_code st_merge_item_settle(strata *s, struct st_op *op, struct st_merge_choice *choice);
void st_merge_choice_release(struct st_merge_choice *choice);

/* --- tracked_choice.c: outside a read --------------------------------------------------------- */

/* Records the edit that puts the choice into the file. It can be retried. */
int st_merge_choice_apply(strata *s, const char *entity, const char *attribute,
                          const struct st_merge_choice *choice);

#endif
