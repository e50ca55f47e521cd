/* publish.c - from the log to a commit on our own reference. */
#include "sync/sync_internal.h"

#include "store/system/alloc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- what is to be published ------------------------------------------------------------------ */

struct targets {
    struct st_target *list;
    size_t count, cap;
};

/* Sets *end to the durable end of one of our logs, in the epoch that *context names. */
static enum st_code durable_end(struct st_sync *y, struct st_log *log, struct st_vector *context,
                                uint64_t *end)
{
    struct st_tail tail;
    struct st_writer w;
    enum st_code code;
    do {
        code = st_log_tail(log, &tail);
        w = st_log_writer(log);
#ifndef ST_DEFECT_SYNC_UNDURABLE
        if (code == ST_OK && tail.counter > 0)
            code = st_log_wait_durable(log, w.epoch, tail.counter);
#endif
        if (code == ST_OK)
            code = st_log_context(log, context);
        /* Another process may begin a new epoch meanwhile. */
    } while (code == ST_OK && st_writer_compare(w, st_log_writer(log)) != 0);
    *end = tail.counter;
    if (code != ST_OK)
        y->fault = log->fault;
    return code;
}

/* Adds one of our logs, including its earlier epochs. */
static enum st_code targets_add(struct st_sync *y, enum st_log_kind kind, struct st_log *log,
                                struct targets *out)
{
    struct st_vector context;
    uint64_t end = 0;
    st_vector_init(&context, log->alloc);
    enum st_code code = durable_end(y, log, &context, &end);
    if (code == ST_OK &&
        !st_grow(&out->list, &out->cap, out->count + context.count, sizeof *out->list))
        code = st_fail(&y->fault, ST_NO_MEMORY, "out of memory");
    for (size_t i = 0; code == ST_OK && i < context.count; i++) {
        struct st_writer w = context.entries[i].writer;
        bool current = st_writer_compare(w, st_log_writer(log)) == 0;
        if (w.replica == log->identity.replica)
            out->list[out->count++] =
                (struct st_target){kind, log, w, current ? end : context.entries[i].counter};
    }
    st_vector_release(&context);
    return code;
}

static enum st_code targets_of(struct st_sync *y, struct targets *out)
{
    *out = (struct targets){0};
    enum st_code code = targets_add(y, ST_LOG_MAIN, y->log, out);
    return code == ST_OK && y->ledger != NULL ? targets_add(y, ST_LOG_STRONG, y->ledger, out)
                                              : code;
}

static int compare_targets(const struct st_target *t, const struct st_piece *p)
{
    return st_piece_compare(&(struct st_piece){.kind = t->kind, .writer = t->writer}, p);
}

/* Walks the published pieces and the targets together; both are sorted. */
static enum st_code assemble(struct st_publication *k, const struct targets *targets)
{
    const struct st_catalog *base = &k->y->base;
    enum st_code code = ST_OK;
    size_t at = 0, t = 0;
    while (code == ST_OK && (at < base->piece_count || t < targets->count)) {
        const struct st_target *target = t < targets->count ? &targets->list[t] : NULL;
        bool has = at < base->piece_count;
        int order = target == NULL ? 1 : !has ? -1 : compare_targets(target, &base->pieces[at]);
        size_t had = order >= 0 ? st_catalog_end(base, at) - at : 0;
        /* Pieces that our logs lack stay, except those of a ledger that ours has replaced. */
        if (order > 0 && base->pieces[at].kind == ST_LOG_STRONG && k->y->ledger != NULL)
            k->changed = true;
        else if (had > 0)
            code = st_catalog_add(&k->next, &base->pieces[at], had, &k->y->fault);
        at += had;
        if (code == ST_OK && order <= 0)
            code = st_pieces_extend(k, &targets->list[t++], had);
    }
    return code;
}

enum st_code st_sync_unpublished(struct st_sync *y, uint64_t *records, uint64_t *entries)
{
    struct targets targets;
    enum st_code code = targets_of(y, &targets);
    *records = *entries = 0;
    for (size_t i = 0; code == ST_OK && i < targets.count; i++) {
        const struct st_target *t = &targets.list[i];
        const struct st_piece *last = st_catalog_last(&y->base, t->kind, t->writer);
        uint64_t published = last != NULL ? last->last : 0;
        *(t->kind == ST_LOG_MAIN ? records : entries) +=
            t->end > published ? t->end - published : 0;
    }
    free(targets.list);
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

/* Git makes the trees from an index of our own, in <state>/sync/out. */
static enum st_code tree_make(struct st_sync *y, const struct st_catalog *c,
                              char root[ST_OBJECT_ID_SIZE])
{
    char dir[ST_PATH_SIZE], variable[ST_PATH_SIZE + 32], path[ST_ENTRY_SIZE];
    const char *const environment[] = {variable, NULL};
    const char *const fill[] = {"update-index", "--index-info", NULL};
    const char *const make[] = {"write-tree", "--prefix", INDEX_PREFIX, NULL};
    enum st_code code = st_sync_directory(y, "out", dir);
    if (code != ST_OK)
        return code;
    snprintf(variable, sizeof variable, "GIT_INDEX_FILE=%s/index", dir);
    struct st_buf entries = {.alloc = y->log->alloc};
    index_add(&entries, c->board, "board");
    index_add(&entries, c->manifest, "strata");
    for (size_t i = 0; i < c->piece_count; i++) {
        st_piece_path(&c->pieces[i], path);
        index_add(&entries, c->pieces[i].id, path);
    }
    struct st_git_call call = {.args = fill, .environment = environment};
    code = st_sync_feed(y, call, &entries);
    call.args = make;
    return code == ST_OK ? st_git_make(&y->git, call, root) : code;
}

static enum st_code commit_make(struct st_sync *y, const char *root)
{
    const struct st_identity *id = &y->log->identity;
    char message[64], variables[4][128];
    const char *args[10] = {"commit-tree", root, "-m", message};
    size_t n = 4;
    snprintf(message, sizeof message, "strata: %" PRIu64 " records", y->published);
    static const char *const roles[] = {"GIT_AUTHOR", "GIT_COMMITTER"};
    const char *environment[5] = {variables[0], variables[1], variables[2], variables[3], NULL};
    for (int i = 0; i < 2; i++) {
        snprintf(variables[2 * i], sizeof variables[0], "%s_NAME=%s", roles[i], id->name);
        snprintf(variables[2 * i + 1], sizeof variables[0], "%s_EMAIL=%016" PRIx64 "@strata",
                 roles[i], id->replica);
    }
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
    st_point(y->log, "sync.referenced");
    return code;
}

/* Commits the pieces of k->next, unless the last commit says the same. */
static enum st_code publish(struct st_publication *k)
{
    struct st_sync *y = k->y;
    const struct st_identity *id = &y->log->identity;
    char root[ST_OBJECT_ID_SIZE], text[ST_MANIFEST_TEXT_SIZE], before[ST_MANIFEST_TEXT_SIZE];
    struct st_manifest m = {id->workspace, id->replica, "", y->ledger_head};
    snprintf(m.name, sizeof m.name, "%s", id->name);
    st_manifest_format(&m, text);
    st_manifest_format(&y->mine.manifest, before);
    snprintf(y->commit, sizeof y->commit, "%s", y->local);
    /* A workspace without records is published, too: so that a clone can join it. */
    if (!k->changed && !y->remote_ahead && strcmp(text, before) == 0)
        return ST_OK;
    enum st_code code = st_sync_blob_make(y, st_str_of(text), k->next.manifest);
    if (code == ST_OK)
        code = st_sync_board_make(y, k->next.board);
    st_point(y->log, "sync.hashed");
    if (code == ST_OK)
        code = tree_make(y, &k->next, root);
    if (code == ST_OK)
        code = commit_make(y, root);
    return code == ST_OK ? ref_update(y) : code;
}

enum st_code st_sync_publish(struct st_sync *y)
{
    struct st_publication k = {.y = y};
    struct targets targets;
    st_point(y->log, "sync.taken-in");
    st_sync_say(y, "packing");
    y->published = y->ledger_published = 0;
    enum st_code code = targets_of(y, &targets);
    if (code == ST_OK)
        code = assemble(&k, &targets);
    if (code == ST_OK)
        code = publish(&k);
    free(targets.list);
    st_catalog_release(&k.next);
    return code;
}
