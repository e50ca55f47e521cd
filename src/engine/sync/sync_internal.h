/*
 * sync_internal.h - what the files of this folder share. sync.h has the overview.
 */
#ifndef ST_SYNC_SYNC_INTERNAL_H
#define ST_SYNC_SYNC_INTERNAL_H

#include "base/git/git_layout.h"
#include "engine/store/log/snapshot_file.h"
#include "engine/sync/sync.h"

/* What a replica publishes, and where it is kept once it was fetched. */
#define ST_REF_PREFIX    "refs/strata/"
#define ST_REMOTE_PREFIX "refs/strata-remote/"

/* The ledger's ref goes only with a push up to this size. The machine cannot renew a lease meanwhile, and
 * after a lost race or a missed deadline the records have to go again. Bytes. */
#define ST_JOINT_SIZE_MAX ((size_t)2 * 1024 * 1024)

/* The end of a reference's name: <replica>, or <replica>-<generation, 8 digits>. */
struct st_ref_name {
    char text[40];
};
struct st_ref_name st_ref_name(uint64_t replica, uint64_t generation);
bool st_ref_name_parse(const char *text, uint64_t *replica, uint64_t *generation);
/* Turns to a generation of our own reference, of which nothing is known yet. */
void st_sync_turn_to(struct st_sync *y, uint64_t generation);
/* Deletes the references of the clone that later generations have replaced. */
[[nodiscard]] enum st_code st_sync_drop_leftovers(struct st_sync *y);

static inline enum st_code st_sync_no_memory(struct st_sync *y)
{
    st_fail(&y->fault, ST_NO_MEMORY, "out of memory");
    return ST_NO_MEMORY;
}

/* Passes the result of a call on y->log through. */
static inline enum st_code st_sync_log_code(struct st_sync *y, enum st_code code)
{
    if (code != ST_OK)
        y->fault = y->log->fault;
    return code;
}

/* Lends a small entry of a commit, with a NUL behind it. Empty if it cannot be read. */
struct st_str st_sync_entry(struct st_sync *y, const char *commit, const char *name);
/* "<state>/sync/<name>". */
enum st_code st_sync_path(struct st_sync *y, const char *name, char out[ST_PATH_SIZE]);
/* Makes the directory <state>/sync/<name> anew and empty. */
enum st_code st_sync_directory(struct st_sync *y, const char *name, char out[ST_PATH_SIZE]);
/* Where records are laid out: two places, as a sync may wait for its remote meanwhile. */
static inline const char *st_sync_stage_name(const struct st_sync *y)
{
    return y->here ? "fetched" : "in";
}
/* The URL y->remote, with the login that is stored for it, if any. */
void st_sync_stored_login(const struct st_sync *y, char out[ST_REMOTE_SIZE]);
/* Forgets what was found of one remote. */
void st_sync_forget(struct st_sync *y);
/* Notes an unusable reference, with the reason in y->fault. ST_NO_MEMORY. */
enum st_code st_sync_refuse(struct st_sync *y, struct st_remote_ref *ref);
/* The caller releases out->text, also after a failure. */
enum st_code st_sync_listing_ask(struct st_sync_listing *out, struct st_git *git,
                                 const struct st_log *log, const char *address);
/* Asks what the remote has, and reads what of it is here. */
enum st_code st_sync_list(struct st_sync *y);
/* The same with one fetch, after which all is here. */
enum st_code st_sync_list_by_fetch(struct st_sync *y);
/* Fetches all of Strata's refs into y->space, and removes those that the remote no longer has. */
[[nodiscard]] enum st_code st_sync_fetch(struct st_sync *y);
/* Adds the way out to the fault of a fetch or a listing. */
void st_sync_advise(struct st_sync *y, enum st_code code);
/* Whether the log has the record that a piece ends with. If the record is archived, its
 * fingerprint in the snapshot decides. If a segment has it, the reader stands behind it. */
enum st_code st_sync_has_end(struct st_sync *y, struct st_log_reader *r,
                             const struct st_piece *piece, bool *yes);
/* The same, with a reader of its own on y->log. */
enum st_code st_sync_has(struct st_sync *y, const struct st_piece *piece, bool *yes);
/* st_git_must() with `input` as standard input. Releases the input. */
[[nodiscard]] enum st_code st_sync_feed(struct st_sync *y, struct st_git_call call,
                                        struct st_buf *input);

/* --- known_commits.c -------------------------------------------------------------------------- */

struct st_known_commits {
    char *taken;                 /* from one remote; may be NULL */
    char own[ST_OBJECT_ID_SIZE]; /* "": not known */
};
struct st_known_commits st_known_commits_read(const struct st_log *log, const char *space);
bool st_known_commits_have(const struct st_known_commits *known, const char *id);
void st_known_commits_release(struct st_known_commits *known);
/* Marks the references that were fully received before. */
void st_sync_taken_read(struct st_sync *y);
/* Notes y->commit. */
void st_sync_note_published(struct st_sync *y);

/* --- laying out ------------------------------------------------------------------------------- */

/* Empties the stage, and makes <root>/log in it. */
enum st_code st_layout_begin(struct st_sync *y, const char *name, char root[ST_PATH_SIZE]);
/* Writes the pieces as logs under `root`, as in a state directory. Each writer but the first must
 * begin with a segment. ST_DAMAGED: a blob is not what it should be. */
[[nodiscard]] enum st_code st_layout_write(struct st_sync *y, const char *root,
                                           const struct st_catalog *c);
/* Whether these logs are whole and end as they should. ST_DAMAGED. */
enum st_code st_layout_verify(struct st_sync *y, const char *root, const struct st_catalog *c);
/* Writes the catalog's snapshot to `path`, and verifies it. ST_DAMAGED. */
enum st_code st_layout_snapshot(struct st_sync *y, const char *path, const struct st_catalog *c);
/* Lays out what this copy lacks of all references. Refuses those that turn out to be unusable. */
[[nodiscard]] enum st_code st_sync_stage_news(struct st_sync *y);

/* --- publishing ------------------------------------------------------------------------------- */

/* One writer, up to where it is published. */
struct st_target {
    enum st_log_kind kind;
    struct st_log *log;
    struct st_writer writer;
    uint64_t end;
};

struct st_targets {
    struct st_target *list; /* in the order of a catalog; the caller frees it */
    size_t count, cap;
};
enum st_code st_targets_find(struct st_sync *y, struct st_targets *out);

/* Each number changes when the logs lose something: segments, a value, old entries of the ledger. */
struct st_losses {
    uint64_t archived, redactions, rewritten;
};

struct st_publication {
    struct st_sync *y;
    struct st_targets targets;
    struct st_snapshot snapshot; /* of this copy */
    struct st_losses losses;
    bool redacted;                  /* that is a reason for the renewal */
    struct st_catalog next;         /* of the next commit */
    const struct st_vector *covers; /* of its snapshot */
    bool changed;                   /* its pieces differ from those of y->base */
    uint64_t records;               /* that it adds */
    struct st_buf script;           /* for Git: see publish_commit.c */
};

/* Commits what is new, up to y->push_size_max, and moves our own reference here. */
[[nodiscard]] enum st_code st_sync_publish(struct st_sync *y);
/* Pushes our own reference if the remote lacks y->commit, and with it y->joint, which it ends. */
[[nodiscard]] enum st_code st_sync_push(struct st_sync *y);

/* Sets y->renewed if a new generation is due. The receive lock is held. */
enum st_code st_renewal_decide(struct st_publication *k);
/* Adds the parts of our snapshot to k->next. */
[[nodiscard]] enum st_code st_renewal_add_snapshot(struct st_publication *k);
/* Notes that our reference lacks what the logs have lost. */
void st_renewal_keep(const struct st_publication *k);

/* Publishes a writer's new records after its `had` existing pieces. If our log differs from those:
 * for the ledger, our log wins; for records, the publication wins (a new epoch has begun, or
 * will). */
enum st_code st_pieces_extend(struct st_publication *k, const struct st_target *t, size_t had);
/* Appends a piece with these bytes to k->next. */
[[nodiscard]] enum st_code st_publication_add_piece(struct st_publication *k, struct st_piece piece,
                                                    struct st_str bytes);
/* Commits k->next, moves our own reference here, and sets y->commit. */
[[nodiscard]] enum st_code st_publication_commit(struct st_publication *k, struct st_str manifest,
                                                 struct st_str taken);
/* Makes the commit of y->joint, unless a publication has made it. */
void st_sync_commit_joint(struct st_sync *y);
/* Appends our heartbeats. */
void st_sync_board_format(struct st_sync *y, struct st_buf *out);
/* Appends the entry `taken` of the next commit. Returns whether our last commit says less. */
bool st_sync_taken_entry(struct st_sync *y, struct st_buf *out);

/* Whether the remote has an earlier reference of ours that waits for a copy. */
bool st_sync_is_held_back(struct st_sync *y);

/* Pushes one reference: "FROM:TO", or ":TO" to delete it. */
enum st_code st_sync_push_spec(struct st_sync *y, const char *spec);
/* No replica has this ID or the next. A remote may still have refs with them, which hold no records. */
#define ST_SIGNPOST_FIRST (UINT64_MAX - 1)

#endif
