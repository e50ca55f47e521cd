/* publish.c - from the log to a commit on our own reference. */
#include "engine/sync/sync_internal.h"

#include "base/util/alloc.h"
#include "engine/store/log/lanes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- what is to be published ------------------------------------------------------------------ */

static int compare_targets(const struct st_target *t, const struct st_piece *p)
{
    return st_piece_compare(&(struct st_piece){.kind = t->kind, .writer = t->writer}, p);
}

/* Whether the published pieces of a writer stay. Those that our logs lack always do, except those of a
 * ledger that ours has replaced. A renewal makes the others again, at least up to the same end. */
static enum st_code pieces_stay(struct st_publication *k, const struct st_piece *last,
                                struct st_target *t, bool *stay)
{
    struct st_sync *y = k->y;
    bool has = false;
    *stay = !y->renewed;
    if (last->kind == ST_LOG_STRONG)
        *stay = y->ledger != NULL ? *stay && t->end > 0 : !k->redacted;
    if (*stay || !st_log_kind_has_records(last->kind))
        return ST_OK;
    enum st_code code = st_sync_has(y, last, &has);
    *stay = !has;
    if (has && t->end < last->last)
        t->end = last->last;
    return code;
}

/* `pieces`: the `had` that the writer has in y->base. */
static enum st_code writer_assemble(struct st_publication *k, struct st_target t,
                                    const struct st_piece *pieces, size_t had)
{
    struct st_sync *y = k->y;
    bool stay = true;
    enum st_code code = had > 0 ? pieces_stay(k, &pieces[had - 1], &t, &stay) : ST_OK;
    k->changed = k->changed || !stay;
    had = stay ? had : 0;
    if (code == ST_OK && had > 0)
        code = st_catalog_add(&k->next, pieces, had, &y->fault);
    if (code != ST_OK || t.end == 0)
        return code;
    return st_pieces_extend(k, &t, had);
}

/* Walks the published pieces and the targets together; both are sorted. */
static enum st_code assemble(struct st_publication *k)
{
    const struct st_catalog *base = &k->y->base;
    enum st_code code = ST_OK;
    for (size_t at = 0, t = 0; code == ST_OK && (at < base->piece_count || t < k->targets.count);) {
        const struct st_piece *p = at < base->piece_count ? &base->pieces[at] : NULL;
        int order = p == NULL               ? -1
                    : t == k->targets.count ? 1
                                            : compare_targets(&k->targets.list[t], p);
        size_t had = order >= 0 ? st_catalog_end(base, at) - at : 0;
        struct st_target target = order <= 0 ? k->targets.list[t++]
                                             : (struct st_target){p->kind, k->y->log, p->writer, 0};
        code = writer_assemble(k, target, p, had);
        at += had;
    }
    return code == ST_OK && k->y->renewed && k->covers->count > 0 ? st_renewal_add_snapshot(k)
                                                                  : code;
}

/* The receive lock keeps an archive or a redaction from changing the segments meanwhile. */
static enum st_code pieces_make(struct st_publication *k)
{
    struct st_sync *y = k->y;
    enum st_code code = st_sync_log_code(y, st_log_take(y->log, ST_LOCK_RECEIVE, y->log->wait_ms));
    if (code != ST_OK)
        return code;
    code = st_targets_find(y, &k->targets);
    if (code == ST_OK)
        code = st_renewal_decide(k);
    if (code == ST_OK)
        code = assemble(k);
    st_log_drop(y->log, ST_LOCK_RECEIVE);
    return code;
}

/* --- the commit ------------------------------------------------------------------------------- */

/* Git takes a missing index for an empty one. With all entries under a prefix, it fails instead. */
#define INDEX_PREFIX "root/"

static void index_add(struct st_buf *entries, const char *id, const char *path)
{
    char line[ST_OBJECT_ID_SIZE + ST_ENTRY_SIZE + 16];
    snprintf(line, sizeof line, "100644 %s\t" INDEX_PREFIX "%s\n", id, path);
    st_buf_add_text(entries, line);
}

/* Leaves an empty entry out. */
static enum st_code index_add_text(struct st_sync *y, struct st_buf *entries, struct st_str text,
                                   const char *path)
{
    char id[ST_OBJECT_ID_SIZE];
    enum st_code code = text.n > 0 ? st_sync_blob_make(y, text, id) : ST_OK;
    if (code == ST_OK && text.n > 0)
        index_add(entries, id, path);
    return code;
}

/* Git keeps a received pack only if it has so many objects (transfer.unpackLimit). Otherwise the server
 * compresses the blobs again, and searches them for deltas for each copy that fetches them. */
#define PACK_OBJECTS_MIN 100
/* For less, that costs no more than the padding. Bytes. */
#define PADDED_SIZE_MIN (4u * 1024 * 1024)

/* Adds small directories that no earlier commit had, so that Git keeps the pack of a large push. */
static void index_pad(struct st_buf *entries, const struct st_catalog *c)
{
    char path[ST_ENTRY_SIZE];
    uint64_t mark = st_checksum(entries->p, entries->n);
    for (int i = 0; i < PACK_OBJECTS_MIN; i++) {
        snprintf(path, sizeof path, "padding/%d/%016" PRIx64 "-%d", i, mark, i);
        index_add(entries, c->manifest, path);
    }
}

static enum st_code index_fill(struct st_sync *y, const struct st_catalog *c, struct st_str taken,
                               struct st_buf *entries)
{
    char path[ST_ENTRY_SIZE];
    bool has_others = false;
    index_add(entries, c->board, "board");
    index_add(entries, c->manifest, "strata");
    for (size_t i = 0; i < c->piece_count; i++) {
        st_piece_path(&c->pieces[i], path);
        index_add(entries, c->pieces[i].id, path);
        has_others = has_others || c->pieces[i].kind == ST_LOG_RELAYED ||
                     c->pieces[i].kind == ST_LOG_SNAPSHOT;
    }
    if (y->blobs_size >= PADDED_SIZE_MIN)
        index_pad(entries, c);
    char *names =
        has_others ? st_file_read(st_path_in(y->log->dir, "names").text, ST_MANIFEST_SIZE_MAX, NULL)
                   : NULL;
    enum st_code code = index_add_text(y, entries, st_str_of(names), "names");
    free(names);
    return code == ST_OK ? index_add_text(y, entries, taken, "taken") : code;
}

/* Git makes the trees from an index of our own, in <state>/sync/out. */
static enum st_code tree_make(struct st_sync *y, const struct st_catalog *c, struct st_str taken,
                              char root[ST_OBJECT_ID_SIZE])
{
    char dir[ST_PATH_SIZE], variable[ST_PATH_SIZE + 32];
    const char *const environment[] = {variable, NULL};
    const char *const fill[] = {"update-index", "--index-info", NULL};
    const char *const make[] = {"write-tree", "--prefix", INDEX_PREFIX, NULL};
    enum st_code code = st_sync_directory(y, "out", dir);
    if (code != ST_OK)
        return code;
    snprintf(variable, sizeof variable, "GIT_INDEX_FILE=%s/index", dir);
    ST_AUTO(st_buf_release) struct st_buf entries = {.alloc = y->log->alloc};
    code = index_fill(y, c, taken, &entries);
    struct st_git_call call = {.args = fill, .environment = environment};
    if (code == ST_OK)
        code = st_sync_feed(y, call, &entries);
    call.args = make;
    return code == ST_OK ? st_git_make(&y->git, call, root) : code;
}

static enum st_code commit_make(struct st_sync *y, const char *root, uint64_t records)
{
    const struct st_identity *id = &y->log->identity;
    char message[64], author[128], committer[128];
    const char *args[10] = {"commit-tree", root, "-m", message};
    size_t n = 4;
    snprintf(message, sizeof message, "strata: %" PRIu64 " records", records);
    snprintf(author, sizeof author, "GIT_AUTHOR_NAME=%s", id->name);
    snprintf(committer, sizeof committer, "GIT_COMMITTER_NAME=%s", id->name);
    struct st_git_email address = st_git_fallback_email(id->replica);
    const char *const environment[] = {author, committer, address.variable, NULL};
    if (y->remote_ahead) {
        args[n++] = "-p";
        args[n++] = y->remote_own;
    }
    if (y->local[0] != '\0') {
        args[n++] = "-p";
        args[n++] = y->local;
    }
    struct st_git_call call = {.args = args, .environment = environment};
    enum st_code code = st_git_make(&y->git, call, y->commit);
    st_point(y->log, "sync.committed");
    return code;
}

static enum st_code ref_update(struct st_sync *y)
{
    const char *const args[] = {"update-ref", "--no-deref",   y->own_ref,
                                y->commit,    y->local_value, NULL};
    struct st_git_call call = {.args = args};
    enum st_code code = st_git_must(&y->git, &call);
    if (code == ST_OK)
        memcpy(y->local_value, y->commit, sizeof y->local_value);
    st_point(y->log, "sync.referenced");
    return code;
}

/* Commits the pieces of k->next, unless the last commit says the same. */
static enum st_code publish(struct st_publication *k)
{
    struct st_sync *y = k->y;
    const struct st_identity *id = &y->log->identity;
    char root[ST_OBJECT_ID_SIZE], text[ST_MANIFEST_TEXT_SIZE], before[ST_MANIFEST_TEXT_SIZE];
    ST_AUTO(st_buf_release) struct st_buf taken = {.alloc = y->log->alloc};
    bool changed = st_sync_taken_entry(y, &taken) || k->changed || y->renewed;
    if (y->renewed)
        st_sync_turn_to(y, y->generation + 1);

    /* No job will be there to delete an earlier ref when the last replica has received this one. */
    bool is_ephemeral = st_log_is_ephemeral(y->log);
    if (k->redacted || is_ephemeral)
        y->kept_from = y->generation;
    struct st_manifest m = {id->workspace, id->replica, "", y->ledger_head, y->kept_from};
    snprintf(m.name, sizeof m.name, "%s", is_ephemeral ? ST_EPHEMERAL_NAME : id->name);
    st_manifest_format(&m, text);
    st_manifest_format(&y->mine.manifest, before);
    snprintf(y->commit, sizeof y->commit, "%s", y->local);
    /* A workspace without records is published, too: so that a clone can join it. */
    if (!changed && !y->remote_ahead && strcmp(text, before) == 0)
        return ST_OK;
    enum st_code code = st_sync_blob_make(y, st_str_of(text), k->next.manifest);
    if (code == ST_OK)
        code = st_sync_board_make(y, k->next.board);
    st_point(y->log, "sync.hashed");
    if (code == ST_OK)
        code = tree_make(y, &k->next, st_buf_str(&taken), root);
    if (code == ST_OK)
        code = commit_make(y, root, k->records);
    return code == ST_OK ? ref_update(y) : code;
}

enum st_code st_sync_publish(struct st_sync *y)
{
    struct st_publication k = {.y = y};
    st_point(y->log, "sync.taken-in");
    st_sync_say(y, "packing");
    y->blobs_size = 0;
    y->partial = false;
    enum st_code code = pieces_make(&k);
    if (code == ST_OK)
        code = publish(&k);
    if (code == ST_OK && (y->renewed || y->base.piece_count == 0))
        st_renewal_keep(&k);
    free(k.targets.list);
    st_snapshot_release(&k.snapshot);
    st_catalog_release(&k.next);
    return code;
}
