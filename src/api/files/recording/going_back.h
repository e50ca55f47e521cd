/*
 * going_back.h - merges the inverse of earlier saves with the present file.
 *
 * That serves `revert`, restoring a removal, and undoing a join. docs/internals/going-back.md has the design.
 * Call these functions outside a read. They need t->text.
 */
#ifndef ST_GOING_BACK_H
#define ST_GOING_BACK_H

#include "api/files/versions/tracked.h"

enum st_undone_kind {
    ST_UNDONE_JOIN,
    ST_UNDONE_CUT,
    ST_UNDONE_DELETION,
};

struct st_undone {
    enum st_undone_kind kind;
    /* The edits that the file had, as this replica counts. After a deletion, all later ones are searched. */
    uint64_t edits_before, edits_after;
    uint64_t before_ms; /* the line endings and mode of this time return; 0: they stay */
};

/* Sets `out` to the lines that st_tracked_undo() would record. */
int st_tracked_preview_undo(struct st_tracked *t, struct st_undone undone, struct st_buf *out);
/* Records the file without those saves. Other changes stay. Writes no file. */
[[nodiscard]] int st_tracked_undo(struct st_tracked *t, struct st_undone undone);

/* The inverse of all saves since a time needs no merge: it gives the `lines` of that time. Collects the operations
 * for those, and for the line endings and mode unless the time is 0. They restore a deleted file. */
void st_tracked_collect_past(struct st_tracked *t, struct st_str lines, uint64_t as_of_ms);
/* Also records them. */
[[nodiscard]] int st_tracked_put_back(struct st_tracked *t, struct st_str lines, uint64_t as_of_ms);

#endif
