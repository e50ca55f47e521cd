/* archive_receive.c - merges the snapshot of another copy into this one's. See archive.h. */
#include "engine/store/archive/archive_internal.h"

#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_search.h"

#include <inttypes.h>
#include <sys/param.h>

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

/* After a rollback, a copy gives out counters again. A merge would take such records for dead ones.
 * So the longer side must have the last record of the shorter one. */
static enum st_code has_forked(struct st_archiving *n, const struct st_writer_state *w,
                               bool *forked)
{
    struct st_snapshot_end theirs = st_snapshot_head_end(&n->other->head, w->writer);
    uint64_t ours = 0;
    if (theirs.dot.counter == 0)
        return ST_OK;
    if (w->counter <= theirs.dot.counter)
        return st_snapshot_differs(n->log, n->other, (struct st_dot){w->writer, w->counter},
                                   w->checksum, forked);
    if (st_vector_has(&n->old.head.covers, theirs.dot))
        return st_snapshot_differs(n->log, &n->old, theirs.dot, theirs.checksum, forked);
    enum st_code code = st_log_checksum_at(n->log, theirs.dot, &ours);
    *forked = ours > ST_CHECKSUM_LOST && ours != theirs.checksum;
    return code;
}

#define HINT_SAVE                                                                                  \
    "to save its own writes, find them with `strata log`, and run `strata export` (for tasks, "    \
    "with --format beads); then `strata import` what you need into a fresh replica"

static enum st_code check_forks(struct st_archiving *n, const struct st_state *state)
{
    struct st_fault *fault = &n->log->fault;
    struct st_writer own = st_log_writer(n->log);
    for (size_t i = 0; i < state->writer_count; i++) {
        struct st_writer w = state->writers[i].writer;
        bool forked = false;
        enum st_code code = has_forked(n, &state->writers[i], &forked);
        if (code != ST_OK)
            return code;
        if (!forked)
            continue;
        st_fail(fault, ST_CONFLICT,
                "this replica is too old to merge: since a rollback, the log %016" PRIx64
                "-%016" PRIx64 " differs between the two replicas, and the other one has archived "
                "the records that a repair needs",
                w.replica, w.epoch);
        return st_hint(fault, "nothing was changed; " HINT_SAVE);
    }
    if (st_vector_get(&n->other->head.covers, own) <= st_vector_get(&state->applied, own))
        return ST_OK;
    st_fail(fault, ST_CONFLICT,
            "this replica was rolled back, and the other replica has archived its later records");
    return st_hint(fault, "nothing was changed; if this replica has not written since the "
                          "rollback, run `strata restored` and try again; otherwise, " HINT_SAVE);
}

static enum st_code note_format(void *arg, enum st_snapshot_line kind, const struct st_record *r)
{
    uint32_t *highest = arg;
    for (size_t i = 0; kind == ST_SNAPSHOT_RECORD && i < r->op_count; i++)
        *highest = MAX(*highest, r->ops[i].format);
    return ST_OK;
}

/* Also verifies each line of the snapshot. */
static enum st_code check_fit(struct st_archiving *n)
{
    const struct st_state *state;
    if (st_index_state(n->cut, &state) != ST_OK)
        return st_fail(&n->log->fault, ST_NO_MEMORY, "out of memory");

    uint32_t format = 0;
    enum st_code code = st_snapshot_each(n->log, n->other->path.text, note_format, &format);
    if (code == ST_OK)
        code = check_forks(n, state);
    if (code == ST_OK)
        code = st_folds_admit(n->log, &state->applied, &n->other->head.covers);
    return code == ST_OK ? st_log_raise_format(n->log, format) : code;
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
        code = st_folds_shorten(log, &log->identity, &ops[0].vector);
    if (code == ST_OK)
        code = st_log_append(log, &r, (struct st_hlc){other->until_ms + 1, 0});
    st_vector_release(&ops[0].vector);
    st_point(log, "archive.named");
    return code == ST_OK ? st_flush_all(log) : code;
}

/* No record may come between the cut and the one that names the snapshot. */
static enum st_code merge_locked(struct st_archiving *n)
{
    enum st_code code = st_flush_all(n->log);
    if (code == ST_OK)
        code = st_archiving_cut(n, UINT64_MAX);
    if (code == ST_OK)
        code = st_archiving_pack(n);
    if (code == ST_OK)
        code = st_archiving_write(n);
    if (code == ST_OK)
        code = name_it(n->log, &n->other->head);
    if (code == ST_OK) /* if this fails, the next reader rebuilds the index */
        (void)st_index_install(n->shared, n->next);
    return code;
}

static enum st_code merge(struct st_log *log, const struct st_snapshot *other)
{
    ST_AUTO(st_archiving_end) struct st_archiving n = {.log = log, .other = other};
    enum st_code code = st_archiving_begin(&n);
    if (code == ST_OK)
        code = st_archiving_cut(&n, UINT64_MAX);
    if (code == ST_OK)
        code = check_fit(&n);
    if (code == ST_OK)
        code = st_archiving_prepare(&n);
    if (code == ST_OK) /* most of the work, before writers have to wait */
        code = st_archiving_pack(&n);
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
    if (code != ST_OK || !log->identity.allows_snapshots ||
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
