/* publish.c - from the log to a commit on our own reference. */
#include "engine/sync/sync_internal.h"

#include "base/util/text_scan.h"
#include "engine/store/log/lanes.h"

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

/* Commits the pieces of k->next, unless the last commit says the same. */
static enum st_code publish(struct st_publication *k)
{
    struct st_sync *y = k->y;
    const struct st_identity *id = &y->log->identity;
    char text[ST_MANIFEST_TEXT_SIZE], before[ST_MANIFEST_TEXT_SIZE];
    ST_AUTO(st_buf_release) struct st_buf taken = {.alloc = y->log->alloc};
    bool changed = st_sync_taken_entry(y, &taken) || k->changed || y->renewed;
    if (y->renewed)
        st_sync_turn_to(y, y->generation + 1);

    /* No job will be there to delete an earlier ref when the last replica has received this one. */
    bool is_ephemeral = st_log_is_ephemeral(y->log);
    if (k->redacted || is_ephemeral)
        y->kept_from = y->generation;
    struct st_manifest m = {id->workspace,  id->replica,  "",
                            y->ledger_head, y->kept_from, id->format};
    snprintf(m.name, sizeof m.name, "%s", is_ephemeral ? ST_EPHEMERAL_NAME : id->name);
    st_manifest_format(&m, text);
    st_manifest_format(&y->mine.manifest, before);
    snprintf(y->commit, sizeof y->commit, "%s", y->local);
    /* A workspace without records is published, too: so that a clone can join it. */
    if (!changed && !y->remote_ahead && strcmp(text, before) == 0)
        return ST_OK;
    return taken.failed ? st_sync_no_memory(y)
                        : st_publication_commit(k, st_str_of(text), st_buf_str(&taken));
}

enum st_code st_sync_publish(struct st_sync *y)
{
    struct st_publication k = {.y = y, .script = st_buf_new()};
    st_point(y->log, "sync.taken-in");
    st_sync_say(y, "packing");
    y->blobs_size = 0;
    y->partial = false;
    enum st_code code = pieces_make(&k);
    if (code == ST_OK)
        code = publish(&k);
    if (code == ST_OK)
        st_sync_note_published(y);
    if (code == ST_OK && (y->renewed || y->base.piece_count == 0))
        st_renewal_keep(&k);
    free(k.targets.list);
    st_buf_release(&k.script);
    st_snapshot_release(&k.snapshot);
    st_catalog_release(&k.next);
    return code;
}
