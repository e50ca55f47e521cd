/* content.h - see content.c. */
#ifndef ST_CONTENT_H
#define ST_CONTENT_H

#include "api/files/versions/stored_text.h"
#include "api/files/versions/tracked.h"

/* If the screened file needs a pointer, records its bytes. Call it before the pointer is recorded. */
[[nodiscard]] int st_tracked_store_bytes(struct st_tracked *t, struct st_str file);
/* Records the bytes a second time, if the records have them. */
[[nodiscard]] int st_tracked_store_bytes_again(struct st_tracked *t, struct st_pointer pointer,
                                               bool *is_stored);
/* As st_tracked_apply(), for a save of an earlier version. Another replica may have dropped its bytes, so they go along. */
[[nodiscard]] int st_tracked_apply_past(struct st_tracked *t);

/* Whether the bit on disk, the one in the list and the shared one agree. Needs t->now. Without
 * `reads_disk`, the list stands for the disk. */
bool st_tracked_mode_is_current(const struct st_tracked *t, bool reads_disk);

enum st_mode_origin {
    ST_MODE_OF_STRATA, /* the text is no edit, so a missing bit is none either */
    ST_MODE_OF_WRITER,
    ST_MODE_OF_NEW_FILE, /* the bit of a deleted namesake does not count */
};

/* Collects the operation that sets or clears the shared bit. */
void st_tracked_collect_mode(struct st_tracked *t, bool is_executable);
/* Records a change of the bit, or else gives the file the shared one. The file is at t->path. */
[[nodiscard]] int st_tracked_update_mode(struct st_tracked *t, enum st_mode_origin origin);
/* Likewise for "only its owner may read it". Strata never gives a file more readers. If the file has them,
 * `may_open` says whether that is the user's choice. */
[[nodiscard]] int st_tracked_update_readers(struct st_tracked *t, bool may_open);

#endif
