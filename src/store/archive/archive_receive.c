/* archive_receive.c - merges the snapshot of another copy into this one's. See archive.h. */
#include "store/archive/archive_internal.h"

#include <inttypes.h>
#include <stdlib.h>

/* --- whether it is needed, and fits ------------------------------------------------------------ */

/* How far the log in `dir` goes on after `from`, up to `limit`. */
static uint64_t reach(struct st_log *log, const char *dir, struct st_dot from, uint64_t limit)
{
    struct st_walk walk;
    if (from.counter >= limit)
        return from.counter;
    st_walk_open(&walk, log, dir, (struct st_dot){from.writer, from.counter + 1});
    while (st_walk_next(&walk, limit, ST_DECODE_HEAD))
        from.counter++;
    (void)st_walk_close_at_break(&walk, ST_OK);
    return from.counter;
}

/* Counts the records that the snapshot brings. 0 if the logs can bring them all. */
static enum st_code count_needed(struct st_log *log, const char *dir,
                                 const struct st_snapshot_head *other, uint64_t *records)
{
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = log->alloc};
    enum st_code code = st_log_context(log, &context);
    uint64_t lacking = 0;
    bool needed = false;
    for (size_t i = 0; code == ST_OK && i < other->covers.count; i++) {
        struct st_dot end = other->ends[i].dot;
        struct st_dot have = {end.writer, st_vector_get(&context, end.writer)};
        lacking += end.counter > have.counter ? end.counter - have.counter : 0;
        needed = needed || reach(log, dir, have, end.counter) < end.counter;
    }
    *records = needed ? lacking : 0;
    return code;
}

/* Reads the head of a record from this copy's logs. False: they lack it. */
static bool read_ours(struct st_log *log, struct st_dot dot, struct st_record *out)
{
    struct st_walk walk;
    st_walk_open(&walk, log, log->dir, dot);
    bool found = dot.counter > 0 && st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD);
    *out = walk.record;
    (void)st_walk_close_at_break(&walk, ST_OK);
    return found;
}

struct fork_search {
    struct st_renewal *n;
    const struct st_state *state;
    struct st_snapshot_end *shared; /* for each writer of the state: the last line that it covers */
};

static enum st_code note_shared(void *arg, enum st_snapshot_line kind, const struct st_record *r)
{
    struct fork_search *c = arg;
    const struct st_writer_state *w = st_state_writer(c->state, r->dot.writer);
    if (kind == ST_SNAPSHOT_RECORD && w != NULL && r->dot.counter <= w->counter &&
        !st_snapshot_is_lost(r))
        c->shared[w - c->state->writers] = (struct st_snapshot_end){r->dot, .time = r->time};
    return ST_OK;
}

/* After a rollback, a copy gives out counters again. A merge would take such records for dead ones. */
static bool has_forked(const struct fork_search *c, size_t i)
{
    struct st_log *log = c->n->log;
    const struct st_writer_state *w = &c->state->writers[i];
    struct st_snapshot_end theirs = st_snapshot_head_end(&c->n->other->head, w->writer);
    struct st_record ours;
    if (theirs.dot.counter == w->counter)
        return theirs.checksum != w->checksum;
    if (theirs.dot.counter < w->counter)
        return read_ours(log, theirs.dot, &ours) && ours.checksum != theirs.checksum;
    /* The snapshot has no checksum of our last record, so times have to tell. */
    if (read_ours(log, c->shared[i].dot, &ours) && ours.stands_for == 0 &&
        st_hlc_compare(ours.time, c->shared[i].time) != 0)
        return true;
    return w->writer.replica == log->identity.replica && w->time.ms > theirs.time.ms &&
           st_time_is_later(w->time.ms, theirs.time.ms, log->env->wall_ms(log->env->ctx));
}

#define HINT_SAVE                                                                                  \
    "to save its own writes, find them with `strata log`, and run `strata export` (for tasks, "    \
    "with "                                                                                        \
    "--format beads); then `strata import` what you need into a fresh copy"

static enum st_code check_forks(struct fork_search *c)
{
    struct st_fault *fault = &c->n->log->fault;
    struct st_writer own = st_log_writer(c->n->log);
#ifdef ST_DEFECT_FORK_IN_SNAPSHOT_UNSEEN
    return ST_OK;
#endif
    for (size_t i = 0; i < c->state->writer_count; i++) {
        struct st_writer w = c->state->writers[i].writer;
        if (!has_forked(c, i))
            continue;
        st_fail(fault, ST_CONFLICT,
                "this copy is too old to merge: since a rollback, the log %016" PRIx64
                "-%016" PRIx64
                " differs here and there, and the other copy has archived what a repair needs",
                w.replica, w.epoch);
        return st_hint(fault, "nothing was changed; " HINT_SAVE);
    }
    if (st_vector_get(&c->n->other->head.covers, own) <= st_vector_get(&c->state->applied, own))
        return ST_OK;
    st_fail(fault, ST_CONFLICT,
            "this copy was rolled back, and the other copy has archived its later records");
    return st_hint(fault,
                   "nothing was changed; if this copy has not written since the rollback, run "
                   "`strata restored` and try again; otherwise, " HINT_SAVE);
}

/* Also verifies each line of the snapshot. */
static enum st_code check_fit(struct st_renewal *n)
{
    struct fork_search c = {.n = n};
    if (st_index_state(n->cut, &c.state) != ST_OK ||
        (c.shared = calloc(c.state->writer_count + 1, sizeof *c.shared)) == NULL)
        return st_fail(&n->log->fault, ST_NO_MEMORY, "out of memory");
    enum st_code code = st_snapshot_each(n->log, n->other->path.text, note_shared, &c);
    if (code == ST_OK)
        code = check_forks(&c);
    free(c.shared);
    return code;
}

/* --- merging ---------------------------------------------------------------------------------- */

static enum st_code name_it(struct st_log *log, const struct st_snapshot_head *other)
{
    struct st_op ops[2] = {{ST_OP_SEEN, .vector.alloc = log->alloc}};
    struct st_record r = {.ops = ops, .op_count = 1, .number = other->number};
    enum st_code code = ST_OK;
    if (log->receive_op != NULL)
        ops[r.op_count++] = *log->receive_op;
    for (size_t i = 0; i < other->covers.count; i++) {
        struct st_dot end = other->ends[i].dot;
        if (st_writer_compare(end.writer, st_log_writer(log)) != 0 &&
            !st_vector_raise(&ops[0].vector, end.writer, end.counter))
            code = st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    }
    if (code == ST_OK)
        code = st_log_append(log, &r, (struct st_hlc){other->until_ms + 1, 0});
    st_vector_release(&ops[0].vector);
    st_point(log, "archive.named");
    return code == ST_OK ? st_flush_all(log) : code;
}

/* No record may come between the cut and the one that names the snapshot. */
static enum st_code merge_locked(struct st_renewal *n)
{
    enum st_code code = st_flush_all(n->log);
    if (code == ST_OK)
        code = st_renewal_cut(n, UINT64_MAX);
    if (code == ST_OK)
        code = st_renewal_pack(n);
    if (code == ST_OK)
        code = st_renewal_write(n);
    if (code == ST_OK)
        code = name_it(n->log, &n->other->head);
    if (code == ST_OK) /* if this fails, the next reader rebuilds the index */
        (void)st_index_install(n->shared, n->next);
    return code;
}

static enum st_code merge(struct st_log *log, const struct st_snapshot *other)
{
    ST_AUTO(st_renewal_end) struct st_renewal n = {.log = log, .other = other};
    enum st_code code = st_renewal_begin(&n);
    if (code == ST_OK)
        code = st_renewal_cut(&n, UINT64_MAX);
    if (code == ST_OK)
        code = check_fit(&n);
    if (code == ST_OK)
        code = st_renewal_prepare(&n);
    if (code == ST_OK) /* most of the work, before writers have to wait */
        code = st_renewal_pack(&n);
    if (code == ST_OK)
        code = st_log_lock(log);
    if (code == ST_OK)
        code = merge_locked(&n);
    st_log_unlock(log);
    return code == ST_OK ? st_tidy_covered(&n, 0, &(struct st_archived){0}) : code;
}

/* A snapshot that a dead process did not name must not come to count through later records. */
static enum st_code drop_unnamed(struct st_log *log)
{
    ST_AUTO(st_snapshot_release) struct st_snapshot current = {0};
    uint64_t newest;
    enum st_code code = st_identity_refresh(log);
    if (code != ST_OK || !log->identity.archived ||
        !st_snapshot_find(log->env, log->dir, UINT64_MAX, &newest))
        return code;
    code = st_snapshot_current(log, &current);
    return code == ST_OK && newest > current.generation ? st_tidy_unfinished(log, &current) : code;
}

enum st_code st_archive_receive(struct st_log *log, const char *dir, uint64_t *records)
{
    enum st_code code = drop_unnamed(log);
    uint64_t at = UINT64_MAX;
    *records = 0;
    while (code == ST_OK && dir != NULL && st_snapshot_find(log->env, dir, at - 1, &at) && at > 0) {
        ST_AUTO(st_snapshot_release) struct st_snapshot other = {0};
        uint64_t count = 0;
        code = st_snapshot_open(log, dir, at, &other);
        if (code == ST_OK)
            code = count_needed(log, dir, &other.head, &count);
        if (code == ST_OK && count > 0 && (code = merge(log, &other)) == ST_OK)
            *records += count;
    }
    return code;
}
