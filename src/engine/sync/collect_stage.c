/*
 * collect_stage.c - chooses what this copy lacks of the publications, and lays it out in
 * <state>/sync/in like a state directory. The log receives it from there.
 *
 * Only pieces with new records are laid out, and the one before them. Records carry history, and are
 * cheaper to receive. So a snapshot is laid out only if the records of all references do not suffice.
 */
#include "engine/sync/sync_internal.h"

#include "engine/core/ephemeral.h"
#include "engine/store/log/fork_repair.h"
#include "engine/store/log/log_search.h"

#include <inttypes.h>

struct staging {
    struct st_sync *y;
    char root[ST_PATH_SIZE];
    struct st_vector context; /* what this copy has */
    struct st_vector reached; /* and what the stage adds to it, without gaps */
    uint64_t snapshot_count;
    bool may_take_snapshot;
    struct st_remote_ref *ref; /* the one that is being read */
};

/* Turns to a reference, and returns its catalog. Our local publication follows those of the remote:
 * after a rollback, it has records that the log lacks. */
static const struct st_catalog *turn_to(struct staging *k, size_t index)
{
    static const struct st_catalog nothing;
    struct st_sync *y = k->y;
    k->ref = index < y->ref_count ? &y->refs[index] : &y->mine;
    if (k->ref->refused)
        return &nothing;
    return k->ref == &y->mine && y->mine.own ? &y->base : &k->ref->catalog;
}

/* --- our own records -------------------------------------------------------------------------- */

enum st_code st_sync_has_end(struct st_sync *y, struct st_log_reader *r,
                             const struct st_piece *piece, bool *yes)
{
    struct st_str line;
    struct st_record head;
    ST_AUTO(st_snapshot_release) struct st_snapshot s = {0};
    struct st_dot end = {piece->writer, piece->last};
    bool differs = false;
    enum st_code code = st_log_reader_find(r, piece->last);
    if (code == ST_OK)
        code = st_log_reader_next(r, &line, &head);
    *yes = code == ST_OK && head.checksum == piece->checksum;
    if (code != ST_NOT_FOUND) {
        y->fault = r->fault;
        return code;
    }
    code = st_snapshot_current(y->log, &s);
    if (code == ST_OK)
        code = st_snapshot_differs(y->log, &s, end, piece->checksum, &differs);
    *yes = st_vector_has(&s.head.covers, end) && !differs;
    return st_sync_log_code(y, code);
}

enum st_code st_sync_has(struct st_sync *y, const struct st_piece *piece, bool *yes)
{
    struct st_log_reader r;
    enum st_code code =
        st_log_reader_open(&r, y->log->env, y->log->alloc, y->log->dir, piece->writer);
    *yes = false;
    if (code == ST_OK)
        code = st_sync_has_end(y, &r, piece, yes);
    else
        y->fault = r.fault;
    st_log_reader_close(&r);
    return code;
}

static bool is_later_epoch(const struct staging *k, struct st_writer other, struct st_writer w)
{
    return other.replica == w.replica &&
           st_epoch_ordinal(other.epoch) > st_epoch_ordinal(w.epoch) &&
           st_vector_get(&k->context, other) > 0;
}

/* Whether our log has a different record at the end of this piece. Then the state was rolled back, and
 * written to since. If a later epoch of ours is published, that is already known. */
static enum st_code is_forked(struct staging *k, const struct st_catalog *c,
                              const struct st_piece *last, bool *forked)
{
    bool same = !k->ref->own || last->writer.replica != k->ref->replica ||
                last->last > st_vector_get(&k->context, last->writer);
    for (size_t i = c->piece_count; !same && i > 0; i--)
        same = is_later_epoch(k, c->pieces[i - 1].writer, last->writer);
    enum st_code code = same ? ST_OK : st_sync_has(k->y, last, &same);
    *forked = !same;
    struct st_snapshot_end covered = {0};
    if (code == ST_OK && *forked)
        code = st_sync_log_code(k->y, st_snapshot_end(k->y->log, last->writer, &covered));
    return covered.dot.counter >= last->last ? st_fork_refuse(&k->y->fault) : code;
}

/* The repair of a fork needs the published records, which a snapshot no longer has. */
static enum st_code check_archived(struct staging *k, const struct st_catalog *c)
{
    enum st_code code = ST_OK;
    bool forked = false;
    for (size_t i = 0; code == ST_OK && !forked && i < c->snapshot.covers.count; i++) {
        const struct st_snapshot_end *e = &c->snapshot.ends[i];
        struct st_piece end = {
            .writer = e->dot.writer, .last = e->dot.counter, .checksum = e->checksum};
        code = is_forked(k, c, &end, &forked);
    }
    return code == ST_OK && forked ? st_fork_refuse(&k->y->fault) : code;
}

/* --- records ---------------------------------------------------------------------------------- */

/* A piece can be left out if the log has its segment up to a later piece. That does not hold beside a
 * snapshot, which may replace that segment before the pieces are received. */
static size_t skip_stored(struct staging *k, const struct st_catalog *c, size_t from, size_t end)
{
    struct st_dot stored = {c->pieces[from].writer,
                            st_vector_get(&k->context, c->pieces[from].writer)};
    size_t first = from;
    while (first + 1 < end && c->pieces[first + 1].first <= stored.counter)
        first++;

    uint64_t checksum = 0;
    bool is_in_log =
        first > from && st_log_checksum_at(k->y->log, stored, &checksum) == ST_OK && checksum != 0;
    return is_in_log ? first : from;
}

/* Lays out a writer's pieces that have new records; of our own log, all or none. */
static enum st_code stage_writer(struct staging *k, const struct st_catalog *c, size_t from,
                                 size_t end)
{
    struct st_sync *y = k->y;
    const struct st_piece *last = &c->pieces[end - 1];
    uint64_t known = st_vector_get(&k->reached, last->writer);
    bool ours = last->writer.replica == y->log->identity.replica, forked = false;
    ours = ours && !st_writer_is_lane(last->writer); /* other clones have written those */
    if (c->pieces[from].first > known + 1 || (ours && last->kind == ST_LOG_RELAYED))
        return ST_OK;
    enum st_code code = is_forked(k, c, last, &forked);
    if (code != ST_OK || (last->last <= known && !forked))
        return code;
    for (size_t i = from; !ours && i < end && c->pieces[i].first <= known + 1; i++)
        if (c->pieces[i].first == c->pieces[i].segment)
            from = i;
    if (!ours && !k->may_take_snapshot)
        from = skip_stored(k, c, from, end);
    if (!y->staged)
        st_sync_say(y, "unpacking");
    y->staged = true;
    const struct st_catalog wanted = {.pieces = &c->pieces[from], .piece_count = end - from};
    code = st_layout_write(y, k->root, &wanted);
    st_point(y->log, "sync.laid-out");
    if (code == ST_OK)
        code = st_layout_verify(y, k->root, &wanted);
    return st_vector_raise(&k->reached, last->writer, last->last) ? code : st_sync_no_memory(y);
}

static enum st_code stage_records(struct staging *k, const struct st_catalog *c)
{
    enum st_code code = ST_OK;
    for (size_t from = 0, end; code == ST_OK && from < c->piece_count; from = end) {
        end = st_catalog_end(c, from);
        if (st_log_kind_has_records(c->pieces[from].kind))
            code = stage_writer(k, c, from, end);
    }
    return code;
}

static enum st_code stage_names(struct staging *k, const struct st_catalog *c)
{
    struct st_str names =
        c->piece_count > 0 ? st_sync_entry(k->y, k->ref->fetched, "names") : ST_STR("");
    if (names.n > 0)
        (void)st_file_write(st_path_in(k->root, "names").text, ST_FILE_APPEND, names);
    return ST_OK;
}

static enum st_code check_gaps(struct staging *k, const struct st_catalog *c)
{
    for (size_t i = 0; i < c->piece_count; i = st_catalog_end(c, i))
        if (c->pieces[i].first > st_vector_get(&k->reached, c->pieces[i].writer) + 1)
            return st_fail(&k->y->fault, ST_DAMAGED, "its records before %" PRIu64 " are missing",
                           c->pieces[i].first);
    return ST_OK;
}

/* --- snapshots -------------------------------------------------------------------------------- */

static uint64_t news_in(const struct staging *k, const struct st_vector *covers)
{
    uint64_t count = 0;
    for (size_t i = 0; i < covers->count; i++) {
        uint64_t known = st_vector_get(&k->reached, covers->entries[i].writer);
        count += covers->entries[i].counter > known ? covers->entries[i].counter - known : 0;
    }
    return count;
}

static enum st_code note_snapshot(struct staging *k, const struct st_catalog *c)
{
    k->may_take_snapshot |= news_in(k, &c->snapshot.covers) > 0;
    return ST_OK;
}

/* Lays out the snapshot that brings the most. ST_SCAN_STOP: none brings anything. */
static enum st_code stage_snapshot(struct staging *k)
{
    uint64_t most = 0;
    size_t best = 0;
    for (size_t i = 0; i <= k->y->ref_count; i++) {
        uint64_t count = news_in(k, &turn_to(k, i)->snapshot.covers);
        if (count > most) {
            most = count;
            best = i;
        }
    }
    if (most == 0)
        return ST_SCAN_STOP;
    const struct st_catalog *c = turn_to(k, best);
    st_sync_say(k->y, "unpacking a snapshot");
    k->y->staged = true;
    if (!st_vector_join(&k->reached, &c->snapshot.covers))
        return st_sync_no_memory(k->y);
    return st_layout_snapshot(k->y, st_snapshot_path(k->root, ++k->snapshot_count).text, c);
}

/* --- all of it -------------------------------------------------------------------------------- */

static enum st_code
each_catalog(struct staging *k, enum st_code (*step)(struct staging *k, const struct st_catalog *c))
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i <= k->y->ref_count; i++)
        code = step(k, turn_to(k, i));
    return code;
}

static enum st_code stage_all(struct staging *k)
{
    struct st_sync *y = k->y;
    enum st_code code = st_sync_log_code(y, st_log_context(y->log, &k->context));
    if (code == ST_OK && !st_vector_join(&k->reached, &k->context))
        code = st_sync_no_memory(y);
    if (code == ST_OK)
        code = st_layout_begin(y, "main", k->root);
    if (code == ST_OK)
        code = each_catalog(k, check_archived);
    if (code == ST_OK)
        code = each_catalog(k, note_snapshot);
    while (code == ST_OK && (code = each_catalog(k, stage_records)) == ST_OK)
        code = stage_snapshot(k);
    if (code == ST_SCAN_STOP)
        code = each_catalog(k, check_gaps);
    return code == ST_OK && y->staged ? each_catalog(k, stage_names) : code;
}

/* Nothing of an unusable reference may stay. So after a refusal, the stage begins again. */
enum st_code st_sync_stage_news(struct st_sync *y)
{
    for (;;) {
        struct staging k = {.y = y, .context.alloc = y->log->alloc, .reached.alloc = y->log->alloc};
        y->staged = false;
        enum st_code code = stage_all(&k);
        st_vector_release(&k.context);
        st_vector_release(&k.reached);
        if ((code != ST_DAMAGED && code != ST_VERSION) || k.ref == NULL)
            return code;
        k.ref->refused = true;
        if (k.ref != &y->mine && (code = st_sync_refuse(y, k.ref)) != ST_OK)
            return code;
    }
}
