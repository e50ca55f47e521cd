/*
 * rebase.h - what a new save means for concurrent edits and open conflicts.
 *
 * These functions need t->text. They change t->conflicts, which the next write stores.
 */
#ifndef ST_REBASE_H
#define ST_REBASE_H

#include "api/files/versions/tracked.h"

enum st_base_knowledge {
    ST_BASE_UNKNOWN,
    ST_BASE_ASSUMED, /* a tool has copied the text, or no save has its base */
    ST_BASE_EDITED,
};

struct st_author st_tracked_latest_author(const struct st_tracked *t);

/*
 * If the `base` of a saved `text` is not the current text, makes it the save's parent. Where that is not possible,
 * merges the save with the current text, which becomes the base. The merge starts from `base_text`, unless that is empty.
 */
int st_tracked_rebase(struct st_tracked *t, enum st_base_knowledge knowledge,
                      struct st_document *base, struct st_buf *base_text, struct st_buf *text);
/* The same for the text of a joining replica, whose base is a text, and may be empty. */
int st_tracked_merge_joining(struct st_tracked *t, struct st_str base, struct st_buf *text);
/* Lets the open conflicts follow a save that turns the current text into `text`, and may edit that. */
int st_tracked_follow_conflicts(struct st_tracked *t, struct st_buf *text);

/* Closes the conflicts about removals since that time, because those are being undone. */
[[nodiscard]] int st_tracked_close_removal_conflicts(struct st_tracked *t, uint64_t since_ms);

#endif
