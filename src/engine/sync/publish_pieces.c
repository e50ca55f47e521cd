/*
 * publish_pieces.c - what is new of a log as pieces, in blobs.
 *
 * Published records never change. New records become new pieces, each within one segment. If a segment has
 * many small pieces, they are joined. So its listing stays short, and no byte is stored more than a
 * few times.
 */
#include "engine/sync/sync_internal.h"

#include "engine/core/ephemeral.h"

#include <inttypes.h>
#include <sys/param.h>

/* Git and each receiver hold a whole piece in memory. So a new one ends after so many bytes. */
#define PIECE_SIZE_ENOUGH ((uint64_t)512 * 1024)

struct reading {
    struct st_publication *k;
    const struct st_target *t;
    struct st_log_reader r;
    struct st_piece piece;
    struct st_buf bytes; /* of the piece */
};

static enum st_code read_failed(struct reading *g, enum st_code code)
{
    if (code == ST_NOT_FOUND)
        code = st_fail(&g->r.fault, ST_DAMAGED,
                       "the log in %s is damaged: it ends before record %" PRIu64, g->r.dir,
                       g->t->end);
    g->k->y->fault = g->r.fault;
    return code;
}

/* Reads records from `first` to `last` of the segment that has `first` into g->bytes; fewer when
 * the segment ends, or once the piece has `size_max` bytes. */
static enum st_code read_piece(struct reading *g, uint64_t first, uint64_t last, uint64_t size_max)
{
    struct st_str line;
    struct st_record head;
    enum st_code code = ST_OK;
    st_buf_reset(&g->bytes);
    g->piece = (struct st_piece){.kind = g->t->kind, .writer = g->t->writer, .first = first};
    bool found = g->r.counter + 1 != first;
    if (found)
        code = st_log_reader_find(&g->r, first);
    while (code == ST_OK && g->piece.last < last && g->piece.size < size_max) {
        g->r.one_segment = true;
        code = st_log_reader_next(&g->r, &line, &head);
        g->r.one_segment = false;
        if (code == ST_NOT_FOUND && g->piece.last != 0)
            break;
        if (code == ST_NOT_FOUND && !found) {
            /* The reader stands at the end of the segment before. */
            code = st_log_reader_find(&g->r, first);
            found = true;
            continue;
        }
        if (code != ST_OK)
            return read_failed(g, code);
        g->piece.segment = g->r.line_segment;
        g->piece.last = head.dot.counter;
        g->piece.checksum = head.checksum;
        g->piece.size += line.n;
        st_buf_add_str(&g->bytes, line);
    }
    if (code != ST_OK && (code != ST_NOT_FOUND || g->piece.last == 0))
        return read_failed(g, code);
    return g->bytes.failed ? st_fail(&g->k->y->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

/* Finds where the trailing pieces smaller than `limit` begin. SIZE_MAX: they are too few, even with
 * the new one. */
static size_t run_begins(const struct st_catalog *c, const struct st_piece *fresh, uint64_t limit)
{
    size_t i = c->piece_count;
    if (fresh->size >= limit)
        return SIZE_MAX;
    while (i > 0) {
        const struct st_piece *p = &c->pieces[i - 1];
        if (st_piece_compare(p, fresh) != 0 || p->segment != fresh->segment || p->size >= limit)
            break;
        i--;
    }
    return c->piece_count - i + 1 >= ST_PIECES_RUN ? i : SIZE_MAX;
}

/* Joins the new piece with the small ones before it, if there are enough. */
static enum st_code put_together(struct reading *g)
{
    struct st_catalog *next = &g->k->next;
    size_t from = run_begins(next, &g->piece, ST_PIECE_SMALL);
    struct st_piece whole = g->piece;
    if (from != SIZE_MAX)
        for (size_t i = from; i < next->piece_count; i++)
            whole.size += next->pieces[i].size;
    else
        from = next->piece_count;
    struct st_catalog before = {.pieces = next->pieces, .piece_count = from};
    size_t further = run_begins(&before, &whole, ST_PIECE_MEDIUM);
    if (further != SIZE_MAX)
        from = further;
    if (from == next->piece_count)
        return ST_OK;
    uint64_t first = next->pieces[from].first, last = g->piece.last;
    next->piece_count = from;
    return read_piece(g, first, last, UINT64_MAX);
}

/* The bytes that this commit may still take of a writer that is published up to `published`. An
 * archive may remove what the snapshot covers at any time, so those records cannot wait. */
static uint64_t room_for(const struct reading *g, uint64_t published)
{
    const struct st_sync *y = g->k->y;
    if (published < st_vector_get(g->k->covers, g->t->writer))
        return UINT64_MAX;
    return y->push_size_max > y->blobs_size ? y->push_size_max - y->blobs_size : 0;
}

/* A lane has a segment for each write of every job, so there is nothing to join. */
static enum st_code add_piece(struct reading *g)
{
    bool joins = !g->k->y->small_pieces && !st_writer_is_lane(g->piece.writer);
    enum st_code code = joins ? put_together(g) : ST_OK;
    return code == ST_OK ? st_publication_add_piece(g->k, g->piece, st_buf_str(&g->bytes)) : code;
}

enum st_code st_pieces_extend(struct st_publication *k, const struct st_target *t, size_t had)
{
    struct reading g = {.k = k, .t = t, .bytes.alloc = t->log->alloc};
    struct st_catalog *next = &k->next;
    uint64_t published =
        had > 0 ? next->pieces[next->piece_count - 1].last : st_vector_get(k->covers, t->writer);
    if (published >= t->end && (t->kind != ST_LOG_STRONG || had == 0))
        return ST_OK;
    bool goes_on = true;
    enum st_code code =
        st_log_reader_open(&g.r, t->log->env, t->log->alloc, t->log->dir, t->writer);
    if (code == ST_OK && had == 0 &&
        published > 0) { /* after a snapshot, too, segments are whole */
        code = st_log_reader_find(&g.r, published + 1);
        published = g.r.segment - 1;
    }
    if (code != ST_OK)
        code = read_failed(&g, code);
    else if (had > 0)
        code = st_sync_has_end(k->y, &g.r, &next->pieces[next->piece_count - 1], &goes_on);
    if (code == ST_OK && !goes_on && t->kind == ST_LOG_STRONG) {
        next->piece_count -= had;
        published = 0;
        goes_on = k->changed = true;
    }
    while (code == ST_OK && goes_on && published < t->end) {
        uint64_t room = room_for(&g, published);
        if (room == 0) {
            k->y->partial = true;
            break;
        }
        code = read_piece(&g, published + 1, t->end, MIN(room, PIECE_SIZE_ENOUGH));
        if (code != ST_OK)
            break;
        if (t->kind != ST_LOG_STRONG)
            k->records += g.piece.last - published;
        published = g.piece.last;
        k->changed = true;
        code = add_piece(&g);
    }
    st_buf_release(&g.bytes);
    st_log_reader_close(&g.r);
    return code;
}
