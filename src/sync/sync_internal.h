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
/* Whether a log has the record that a piece ends with; then the reader stands behind it. Errors are
 * in r->fault. */
enum st_code st_sync_has_end(struct st_log_reader *r, const struct st_piece *piece, bool *yes);
/* st_git_must() with `input` as standard input. Releases the input. */
enum st_code st_sync_feed(struct st_sync *y, struct st_git_call call, struct st_buf *input);
/* Reads our own reference and those fetched from the remote, as they are here now. */
enum st_code st_sync_local_refs(struct st_sync *y);
/* Marks the references that were fully received before. */
enum st_code st_sync_taken_read(struct st_sync *y);

/* --- laying out ------------------------------------------------------------------------------- */

/* Writes the pieces as logs under `root`, as in a state directory. Each writer must begin with a
 * segment. ST_DAMAGED: a blob is not what it should be. */
enum st_code st_layout_write(struct st_sync *y, const char *root, const struct st_catalog *c);
/* Whether these logs are whole and end as they should. If not, removes them. ST_DAMAGED. */
enum st_code st_layout_verify(struct st_sync *y, const char *root, const struct st_catalog *c);

/* --- publishing ------------------------------------------------------------------------------- */

struct st_publication {
    struct st_sync *y;
    struct st_catalog next; /* of the next commit */
    bool changed;           /* its pieces differ from those of y->base */
};

/* One writer, up to where it is published. */
struct st_target {
    enum st_log_kind kind;
    struct st_log *log;
    struct st_writer writer;
    uint64_t end;
};

/* Publishes a writer's new records after its `had` existing pieces. If our log differs from those:
 * for the ledger, our log wins; for records, the publication wins (a new epoch has begun, or
 * will). */
enum st_code st_pieces_extend(struct st_publication *k, const struct st_target *t, size_t had);
enum st_code st_sync_blob_make(struct st_sync *y, struct st_str bytes, char id[ST_OBJECT_ID_SIZE]);
/* Makes the blob of our heartbeats. */
enum st_code st_sync_board_make(struct st_sync *y, char id[ST_OBJECT_ID_SIZE]);

#endif
