/* fork_find.c - finds out whether a log of this copy has forked, and where. See fork_repair.h. */
#include "engine/store/log/fork_internal.h"

#include "engine/store/log/snapshot_file.h"

enum st_code st_fork_refuse(struct st_fault *fault)
{
    st_fail(fault, ST_CONFLICT,
            "this replica was rolled back, and written to afterwards; the records that a repair "
            "needs are archived, so it cannot be merged");
    return st_hint(fault, "nothing was exchanged; save this replica's writes with `strata export`, "
                          "and import them in a new clone");
}

static bool published_differs(struct st_log *log, const char *published, struct st_snapshot_end end)
{
    struct st_walk walk;
    st_walk_open(&walk, log, published, end.dot);
    bool found = st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD);
    st_walk_close_at_break(&walk, ST_OK);
    return found && walk.tail.checksum != end.checksum;
}

/* The first record that both forms of a log may have, and that the local snapshot does not cover. */
static enum st_code first_shared(struct st_fork *m, const char *published, struct st_dot *first)
{
    struct st_log *log = m->log;
    struct st_pathname dir = st_writer_dir(published, first->writer);
    struct st_snapshot_end covered;
    enum st_code code = st_snapshot_end(log, first->writer, &covered);
    for (uint64_t at = UINT64_MAX; code == ST_OK && at > 0;) {
        first->counter = at;
        code = st_segment_find(log->env, dir.text, at - 1, &at, &log->fault);
    }
    if (first->counter <= covered.dot.counter) {
        first->counter = covered.dot.counter + 1;
        m->hidden = published_differs(log, published, covered);
    }
    return code;
}

/* Compares a local log with its published form. Sets *forked if they differ at record cut->keep
 * + 1. Then m->high is the highest number that the published log knows. */
static enum st_code compare(struct st_fork *m, const char *published, struct st_fork_cut *cut,
                            bool *forked)
{
    struct st_walk ours, theirs;
    struct st_dot first = {cut->writer, 1};
    enum st_code code = first_shared(m, published, &first);
    if (code != ST_OK || m->hidden || first.counter > cut->end)
        return code;
    cut->keep = first.counter - 1;
    st_walk_open(&ours, m->log, m->log->dir, first);
    st_walk_open(&theirs, m->log, published, first);
    while (st_walk_next(&theirs, cut->end, ST_DECODE_HEAD) &&
           st_walk_next(&ours, cut->end, ST_DECODE_HEAD)) {
        *forked = ours.tail.checksum != theirs.tail.checksum;
        if (*forked)
            break;
        cut->keep++;
        m->low = ours.tail.number;
    }
    m->hidden = *forked && first.counter > 1 && cut->keep < first.counter;
    while (*forked && st_walk_next(&theirs, UINT64_MAX, ST_DECODE_HEAD))
        ;
    m->high = theirs.tail.number > m->low ? theirs.tail.number : m->low;
    st_walk_close_at_break(&theirs, ST_OK);
    return st_walk_close(&ours, ST_OK);
}

static bool is_published(struct st_log *log, const char *published, struct st_writer w)
{
    struct st_walk walk;
    st_walk_open(&walk, log, published, (struct st_dot){w, UINT64_MAX});
    bool yes = st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD);
    st_walk_close_at_break(&walk, ST_OK);
    return yes;
}

/* Finds the epoch that a local log continues, and its end: the log's first record names it. The
 * counter is 0 if that record names no such epoch, or several. */
static enum st_code predecessor(struct st_fork *m, struct st_writer w, struct st_dot *out)
{
    struct st_walk walk;
    size_t found = 0;
    st_walk_open(&walk, m->log, m->log->dir, (struct st_dot){w, 1});
    bool has_first = st_walk_next(&walk, 1, ST_DECODE_WHOLE);
    const struct st_record first = walk.record;
    for (size_t i = 0; has_first && i < first.op_count; i++)
        for (size_t n = 0; first.ops[i].kind == ST_OP_SEEN && n < first.ops[i].vector.count; n++) {
            const struct st_vector_entry *e = &first.ops[i].vector.entries[n];
            if (e->writer.replica != w.replica ||
                st_epoch_ordinal(e->writer.epoch) + 1 != st_epoch_ordinal(w.epoch))
                continue;
            *out = (struct st_dot){e->writer, e->counter};
            found++;
        }
    if (found != 1)
        out->counter = 0;
    if (walk.code == ST_NOT_FOUND)
        walk.code = ST_OK;
    return st_walk_close(&walk, ST_OK);
}

/* Goes back from the current epoch to the last published one. Only that can have forked. */
enum st_code st_fork_find(struct st_fork *m, const char *published, uint64_t tail)
{
    struct st_dot end = {st_log_writer(m->log), tail};
    enum st_code code = ST_OK;
    bool forked = false;
    while (code == ST_OK && end.counter > 0 && m->count < ST_FORK_LOGS_MAX) {
        memmove(m->cuts + 1, m->cuts, m->count++ * sizeof *m->cuts);
        m->cuts[0] = (struct st_fork_cut){.writer = end.writer, .end = end.counter};
        if (is_published(m->log, published, end.writer)) {
            code = compare(m, published, &m->cuts[0], &forked);
            break;
        }
        code = predecessor(m, end.writer, &end);
    }
    if (!forked || m->hidden)
        m->count = 0;
    return code;
}
