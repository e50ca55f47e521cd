/*
 * tracked_merge.h - keeps the meaning of a tracked file when its edits are concurrent.
 *
 * The CRDT merges lines, which can break JSON or put a line under another heading. So Strata merges
 * the texts that the authors saved (tracked_saves.h, engine/entries/text_merge.h). If the shared text
 * differs from the result, it records a repair. What needs an operator becomes a pending item.
 *
 * The result depends only on the authors' saves, and the lines of a repair are named after their text.
 * So concurrent repairs coincide, and a repair is never a side of a conflict.
 *
 * These functions need t->text, and may read it anew.
 */
#ifndef ST_TRACKED_MERGE_H
#define ST_TRACKED_MERGE_H

#include "api/files/tracked/tracked.h"

/* Merges what has arrived. Call it before the file is written. An edit counts as having seen all that
 * this replica has, so also call it before one is recorded. */
int st_tracked_reconcile(struct st_tracked *t);

struct st_saves;
/* The text of a version, with its concurrent saves merged. See tracked_saves.h. */
struct st_str st_saves_merged_text(struct st_saves *h, const bool *version);

/* Whether the edit with this number is part of a repair. False after an error. */
bool st_tracked_is_repair(struct st_tracked *t, uint64_t edit);

/* --- tracked_rebase.c: before a save is recorded; operations go into t->ops ------------------- */

/*
 * If the `base` of a saved `text` is not the current text, or is not `known`, merges the save with the
 * current text, which becomes the base. JSON is merged from `json_base`, which gets the text of the base
 * if it is empty.
 */
int st_tracked_rebase(struct st_tracked *t, bool known, struct st_document *base,
                      struct st_buf *json_base, struct st_buf *text);
/* The same for the text of a joining replica, whose base is a text, and may be empty. */
int st_tracked_merge_joining(struct st_tracked *t, struct st_str base, struct st_buf *text);
/* Lets the open conflicts follow a save that turns the current text into `text`, and may edit that. */
int st_tracked_follow_conflicts(struct st_tracked *t, struct st_buf *text);

/* Closes the conflicts about removals since that time, because those are being undone. */
int st_tracked_close_removal_conflicts(struct st_tracked *t, uint64_t since_ms);

/* Whether the file had this text later than edit `after`: here, or lately on another replica.
 * False after an error. */
bool st_tracked_was_saved(struct st_tracked *t, struct st_str text, uint64_t after);

/* Closes the items that a replica has opened while an operator settled them on another one. Call it
 * once after records have arrived. */
int st_tracked_close_settled(strata *s);

#endif
