/*
 * publish_commit.c - writes the blobs and the commit of a publication, with one `git fast-import`.
 *
 * A new piece has no id at first. Its blob is in k->script, under the mark of its place in k->next. Only
 * if the script grows large are its blobs stored ahead of the commit.
 */
#include "engine/sync/sync_internal.h"

#include "base/git/git_import.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Git keeps a received pack only if it has so many objects (transfer.unpackLimit). Otherwise the server
 * compresses the blobs again, and searches them for deltas for each copy that fetches them. */
#define PACK_OBJECTS_MIN 100
/* For less, that costs little, and is better than one more pack in each repository. Bytes. */
#define PADDED_SIZE_MIN ((uint64_t)256 * 1024)

enum { COMMIT_MARK = 1, MANIFEST_MARK, FIRST_PIECE_MARK };

/* Pieces have little in common, so no deltas are searched. A large pack is not unpacked again. */
static struct st_git_call import_call(const struct st_sync *y)
{
    static const char *const small[] = {"fast-import", "--quiet",   "--force",
                                        "--done",      "--depth=0", NULL};
    static const char *const large[] = {"-c",          "fastimport.unpackLimit=0",
                                        "fast-import", "--quiet",
                                        "--force",     "--done",
                                        "--depth=0",   NULL};
    return (struct st_git_call){.args = y->blobs_size < PADDED_SIZE_MIN ? small : large};
}

static void add_data(struct st_buf *script, struct st_str bytes)
{
    st_buf_printf(script, "data %zu\n", bytes.n);
    st_buf_add_str(script, bytes);
    st_buf_add_char(script, '\n');
}

static void add_blob(struct st_buf *script, size_t mark, struct st_str bytes)
{
    st_buf_printf(script, "blob\nmark :%zu\n", mark);
    add_data(script, bytes);
}

static enum st_code take_id(struct st_sync *y, struct st_str *lines, char id[ST_OBJECT_ID_SIZE])
{
    struct st_str line = st_take_until(lines, '\n');
    (void)snprintf(id, ST_OBJECT_ID_SIZE, "%.*s", (int)line.n, line.p);
    return st_object_id_valid(id)
               ? ST_OK
               : st_fail(&y->fault, ST_IO, "git fast-import has not stored all records");
}

/* Runs the script, which prints the ids into *ids, and releases it. */
static enum st_code import(struct st_sync *y, struct st_buf *script, struct st_buf *ids)
{
    struct st_git_call call = import_call(y);
    call.out = ids;
    st_buf_add_text(script, "done\n");
    enum st_code code = st_sync_feed(y, call, script);
    *script = st_buf_new();
    return code;
}

/* --- pieces ----------------------------------------------------------------------------------- */

static enum st_code store_blobs(struct st_publication *k)
{
    struct st_sync *y = k->y;
    struct st_catalog *next = &k->next;
    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    st_git_joint_push_end(&y->joint, ST_GIT_UNREACHED); /* it is too large for that */
    for (size_t i = 0; i < next->piece_count; i++)
        if (next->pieces[i].id[0] == '\0')
            st_buf_printf(&k->script, "get-mark :%zu\n", FIRST_PIECE_MARK + i);
    enum st_code code = import(y, &k->script, &ids);

    struct st_str rest = st_buf_str(&ids);
    for (size_t i = 0; code == ST_OK && i < next->piece_count; i++)
        if (next->pieces[i].id[0] == '\0')
            code = take_id(y, &rest, next->pieces[i].id);
    return code;
}

enum st_code st_publication_add_piece(struct st_publication *k, struct st_piece piece,
                                      struct st_str bytes)
{
    struct st_sync *y = k->y;
    add_blob(&k->script, FIRST_PIECE_MARK + k->next.piece_count, bytes);
    y->blobs_size += bytes.n;
    st_progress_show(&y->git.progress);

    piece.id[0] = '\0';
    enum st_code code = st_catalog_add(&k->next, &piece, 1, &y->fault);
    bool is_full = k->script.n >= st_git_import_size(y->blobs_size);
    return code == ST_OK && is_full ? store_blobs(k) : code;
}

/* --- the commit ------------------------------------------------------------------------------- */

static void add_text_file(struct st_buf *script, const char *path, struct st_str text)
{
    st_buf_printf(script, "M 100644 inline %s\n", path);
    add_data(script, text);
}

static void add_pieces(struct st_publication *k)
{
    char path[ST_ENTRY_SIZE];
    for (size_t i = 0; i < k->next.piece_count; i++) {
        const struct st_piece *piece = &k->next.pieces[i];
        st_piece_path(piece, path);
        if (piece->id[0] != '\0')
            st_buf_printf(&k->script, "M 100644 %s %s\n", piece->id, path);
        else
            st_buf_printf(&k->script, "M 100644 :%zu %s\n", FIRST_PIECE_MARK + i, path);
    }
}

/* Adds small directories that no earlier commit had, so that Git keeps the pack of a large push. */
static void add_padding(struct st_buf *script)
{
    uint64_t name = st_checksum(script->p, script->n);
    for (int i = 0; i < PACK_OBJECTS_MIN; i++)
        st_buf_printf(script, "M 100644 :%d padding/%d/%016" PRIx64 "-%d\n", MANIFEST_MARK, i, name,
                      i);
}

static void add_names(struct st_publication *k)
{
    bool has_others = false;
    for (size_t i = 0; i < k->next.piece_count; i++) {
        enum st_log_kind kind = k->next.pieces[i].kind;
        has_others |= kind == ST_LOG_RELAYED || kind == ST_LOG_SNAPSHOT;
    }
    if (!has_others)
        return;

    char *names =
        st_file_read(st_path_in(k->y->log->dir, "names").text, ST_MANIFEST_SIZE_MAX, NULL);
    if (names != NULL && names[0] != '\0')
        add_text_file(&k->script, "names", st_str_of(names));
    free(names);
}

static void add_tree(struct st_publication *k, struct st_str taken)
{
    ST_AUTO(st_buf_release) struct st_buf board = st_buf_new();
    st_sync_board_format(k->y, &board);
    st_buf_printf(&k->script, "deleteall\nM 100644 :%d strata\n", MANIFEST_MARK);
    add_text_file(&k->script, "board", board.failed ? ST_STR("") : st_buf_str(&board));
    add_pieces(k);
    add_names(k);
    if (taken.n > 0)
        add_text_file(&k->script, "taken", taken);
    if (k->y->blobs_size >= PADDED_SIZE_MIN)
        add_padding(&k->script);
}

static void add_parents(struct st_sync *y, struct st_buf *script)
{
    const char *keyword = "from";
    if (y->remote_ahead) {
        st_buf_printf(script, "from %s\n", y->remote_own);
        keyword = "merge";
    }
    if (y->local[0] != '\0')
        st_buf_printf(script, "%s %s\n", keyword, y->local);
}

enum st_code st_publication_commit(struct st_publication *k, struct st_str manifest,
                                   struct st_str taken)
{
    struct st_sync *y = k->y;
    struct st_buf *script = &k->script;
    add_blob(script, MANIFEST_MARK, manifest);
    st_buf_printf(script, "commit %s\nmark :%d\n", y->own_ref, COMMIT_MARK);
    st_git_add_people(&y->config, y->log->identity.name, script);
    st_buf_printf(script, "data <<END\nstrata: %" PRIu64 " records\nEND\n", k->records);
    add_parents(y, script);
    add_tree(k, taken);
    st_buf_printf(script, "\nget-mark :%d\n", COMMIT_MARK);

    bool is_joint = y->joint.turn != NULL;
    if (is_joint)
        st_buf_add_str(script, st_buf_str(&y->joint.script));

    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    st_point(y->log, "sync.hashed");
    enum st_code code = import(y, script, &ids);
    struct st_str rest = st_buf_str(&ids);
    if (code == ST_OK)
        code = take_id(y, &rest, y->commit);
    if (code == ST_OK)
        memcpy(y->local_value, y->commit, sizeof y->local_value);
    if (code == ST_OK && is_joint)
        code = take_id(y, &rest, y->joint.commit);
    st_point(y->log, "sync.referenced");
    return code;
}

void st_sync_commit_joint(struct st_sync *y)
{
    if (y->joint.turn == NULL || y->joint.commit[0] != '\0')
        return;

    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    enum st_code code = import(y, &y->joint.script, &ids);
    struct st_str rest = st_buf_str(&ids);
    if (code != ST_OK || take_id(y, &rest, y->joint.commit) != ST_OK)
        st_git_joint_push_end(&y->joint, ST_GIT_UNREACHED);
}
