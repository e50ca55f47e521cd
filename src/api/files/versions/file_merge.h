/*
 * file_merge.h - what the heads of a tracked file come to: the parents of its next save, the edits that turn the
 * CRDT's lines into the merged text, and the open conflicts. All of it follows from the records.
 *
 * A merge is cached as a note of the index (index_notes.h), which says for which heads and items it holds.
 */
#ifndef ST_FILE_MERGE_H
#define ST_FILE_MERGE_H

#include "api/files/list/worktree.h"
#include "engine/eventual/tracked_text.h"

/* All zero: not read. */
struct st_file_merge {
    uint64_t edits;           /* it is the merge after so many */
    uint64_t ancestor_edits;  /* those of the next save's ancestors */
    struct st_buf parents;    /* sorted dots */
    struct st_file_ops lines; /* the merge edits */
    /* A `set` for each value of each open conflict (item_values.h), and an `unset` for each pending item. */
    struct st_file_ops items;
    bool has_merged;     /* the text is not simply that of the last save */
    bool has_older_head; /* see repairs.h for these two */
    bool is_recorded;
    /* After versions were dropped, here or elsewhere: */
    bool lacks_saves; /* the text is without some saves, which this replica cannot read */
    bool is_full;     /* the merge edits replace all lines */
    bool is_due; /* another replica may be unable to compute this merge, so it has to be recorded */
    bool is_dropped; /* the file was deleted, and no text of it is left */
};

struct st_tracked;

void st_file_merge_release(struct st_file_merge *merge);

/* --- within a read ---------------------------------------------------------------------------- */

/* Sets t->merge and t->conflicts, for t->now.edits. If that took a merge, appends its note to the row list
 * `notes`, which may be NULL. */
enum st_code st_file_merge_read(struct st_tracked *t, struct st_buf *notes);
/* Stores such a list. The read may see newer records afterwards. */
[[nodiscard]] enum st_code st_file_merge_store_notes(strata *s, struct st_buf *notes);
/* The merge after so many edits, without conflicts. Release it in any case. */
enum st_code st_file_merge_compute(const struct st_tracked *t, uint64_t edits,
                                   struct st_file_merge *out);
/* Makes the next save a full one, with t->text. With `covers_all`, the unreadable saves become its ancestors too. */
enum st_code st_file_merge_make_full(struct st_tracked *t, bool covers_all);
/* Turns the CRDT's lines after d->edits edits into the text that the file showed then. */
enum st_code st_file_merge_show(const struct st_tracked *t, struct st_document *d);

/* Sets t->text to what the history has after so many edits. */
enum st_code st_file_history_read(struct st_tracked *t, uint64_t edits);
/* Appends the same as the content of the file. It fits the handle's `file_text`. */
enum st_code st_file_merged_text(strata *s, const char *entity, uint64_t edits, struct st_buf *out);

#endif
