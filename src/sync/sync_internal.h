/*
 * sync_internal.h - what the files of this folder share. sync.h has the overview.
 */
#ifndef ST_SYNC_SYNC_INTERNAL_H
#define ST_SYNC_SYNC_INTERNAL_H

#include "store/log/log.h"
#include "sync/sync.h"

/* What a replica publishes, and where it is kept once it was fetched. */
#define ST_REF_PREFIX    "refs/strata/"
#define ST_REMOTE_PREFIX "refs/strata-remote/"

/* "<state>/sync/<name>". */
enum st_code st_sync_path(struct st_sync *y, const char *name, char out[ST_PATH_SIZE]);
/* Makes the directory <state>/sync/<name> anew and empty. */
enum st_code st_sync_directory(struct st_sync *y, const char *name, char out[ST_PATH_SIZE]);
/* Where records are laid out: two places, as a sync may wait for its remote meanwhile. */
static inline const char *st_sync_stage_name(const struct st_sync *y)
{
    return y->here ? "fetched" : "in";
}
/* Forgets what was found of one remote. */
void st_sync_forget(struct st_sync *y);
void st_sync_say(struct st_sync *y, const char *step);
/* Notes an unusable reference, with the reason in y->fault. ST_NO_MEMORY. */
enum st_code st_sync_refuse(struct st_sync *y, struct st_remote_ref *ref);
/* The first part of st_sync_look(): what the remote has, and what of it is here. */
enum st_code st_sync_list(struct st_sync *y);
/* Fetches what is listed, not here, and not received. References whose objects are gone are
 * dropped. */
enum st_code st_sync_fetch(struct st_sync *y);
/* One blob of at most ST_MANIFEST_SIZE_MAX, with a NUL behind it. */
enum st_code st_sync_blob(struct st_sync *y, const char *id, struct st_buf *out);
/* Whether a log has the record that a piece ends with; then the reader stands behind it. Errors are
 * in r->fault. */
enum st_code st_sync_has_end(struct st_log_reader *r, const struct st_piece *piece, bool *yes);
/* What is published of our heartbeats (publish_heartbeats.c). */
void st_sync_board_text(struct st_sync *y, struct st_buf *out);
/* Reads our own reference and those fetched from the remote, as they are here now. */
enum st_code st_sync_local_refs(struct st_sync *y);
/* Marks the references that were fully received before. */
enum st_code st_sync_taken_read(struct st_sync *y);

/* Gets the last published text of `strata`, if it is the blob `id`. This saves one call of Git when
 * nothing has changed. <state>/sync/manifest has <id> newline <text>; it may be missing or old. */
bool st_sync_manifest_known(struct st_sync *y, const char *id, char text[ST_MANIFEST_TEXT_SIZE]);
void st_sync_manifest_remember(struct st_sync *y, const char *id, const char *text);

#endif
