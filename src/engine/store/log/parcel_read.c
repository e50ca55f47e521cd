/* parcel_read.c - verifies a parcel, and compares it with the logs. See parcel.h. */
#include "engine/store/log/parcel_internal.h"

#include "engine/store/log/lanes.h"
#include "engine/store/log/log_search.h"
#include "engine/store/log/snapshot_file.h"
#include "engine/store/log/undo_replacements.h"

/* --- reading ---------------------------------------------------------------------------------- */

static bool follows(const struct st_walk *walk, uint64_t segment)
{
    const struct st_record *r = &walk->record;
    const struct st_tail *before = &walk->tail;
    int order = before->counter > 0 ? st_writer_compare(walk->reader.writer, r->dot.writer) : -1;
    if (order != 0)
        return order < 0 && segment > 0 && segment <= r->dot.counter;
    return r->dot.counter == before->counter + 1 && r->previous == before->checksum &&
           (segment == before->segment || segment == r->dot.counter);
}

bool st_parcel_next(struct st_walk *walk, struct st_str *rest, enum st_decode decode)
{
    struct st_record *r = &walk->record;
    uint64_t segment = walk->tail.segment;
    if (walk->code != ST_OK || rest->n == 0)
        return false;
    if (rest->p[0] != '{' && st_take_decimal(rest, ST_MARK_COUNTER, &segment))
        (void)st_take_text(rest, "\n");
    const char *newline = memchr(rest->p, '\n', rest->n);
    walk->line = st_take_front(rest, newline != NULL ? (size_t)(newline + 1 - rest->p) : rest->n);
    bool sealed = st_line_is_sealed(walk->line);
    if (sealed)
        walk->code = st_log_reader_decode(&walk->reader, walk->line,
                                          decode == ST_DECODE_WHOLE ? &walk->scratch : NULL, r);
    if (!sealed || (walk->code == ST_OK && !follows(walk, segment)))
        walk->code = st_fail(&walk->reader.fault, ST_DAMAGED,
                             "the records from the other replica arrived damaged");
    if (walk->code != ST_OK)
        return false;
    if (r->stands_for != 0)
        r->checksum = r->stands_for;
    walk->reader.writer = r->dot.writer;
    walk->tail.segment = segment;
    st_tail_after(&walk->tail, r, 0);
    return true;
}

/* --- comparing -------------------------------------------------------------------------------- */

/* The chain of checksums makes the last common record speak for all before it. */
static enum st_code compare_common(struct st_log *log, struct st_log_end theirs)
{
    uint64_t ours = 0;
    struct st_dot dot = {theirs.writer, theirs.counter};
    enum st_code code = dot.counter > 0 ? st_log_checksum_at(log, dot, &ours) : ST_OK;
    if (code == ST_OK && ours == 0 && dot.counter > 0 && st_writer_is_lane(dot.writer))
        code = st_lane_checksum(log, dot, &ours); /* the snapshot may end there */
    if (code != ST_OK || ours == 0 || ours == theirs.checksum)
        return code;
    return st_fail(&log->fault, ST_CONFLICT,
                   "the records belong to a diverged history of the same log: a replica was rolled "
                   "back or copied, and then written to");
}

enum st_code st_parcel_compare(struct st_log *log, struct st_str parcel,
                               const struct st_vector *context, bool *own_found)
{
    struct st_log_end common = {0};
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_open(&walk, log, log->dir, (struct st_dot){st_log_writer(log), 1});
    while (code == ST_OK && st_parcel_next(&walk, &parcel, ST_DECODE_HEAD)) {
        struct st_dot dot = walk.record.dot;
        uint64_t named = st_vector_get(context, dot.writer);
        if (st_writer_compare(dot.writer, common.writer) != 0) {
            code = compare_common(log, common);
            common = (struct st_log_end){.writer = dot.writer};
        }
        if (dot.counter <= named)
            common = (struct st_log_end){dot.writer, dot.counter, walk.record.checksum};
        if (dot.counter == named + 1) {
            common = (struct st_log_end){dot.writer, named, walk.record.previous};
            *own_found |= st_writer_compare(dot.writer, st_log_writer(log)) == 0;
        }
    }
    return st_walk_close(&walk, code == ST_OK ? compare_common(log, common) : code);
}

/* An archived record has no checksum. But it cannot be later than its writer's last one in the snapshot. */
static enum st_code has_record(struct st_log *log, const struct st_record *r, bool *out)
{
    struct st_snapshot_end end;
    enum st_code code = st_snapshot_end(log, r->dot.writer, &end);
    *out = st_hlc_compare(r->time, end.time) <= 0;
    if (code != ST_OK || r->dot.counter <= end.dot.counter)
        return code;

    uint64_t checksum = 0;
    code = st_log_checksum_at(log, r->dot, &checksum);
    *out = checksum == r->checksum;
    return code;
}

enum st_code st_parcel_list_missing(struct st_log *log, struct st_str parcel, struct st_buf *out)
{
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = log->alloc};
    struct st_walk walk;
    enum st_code code = parcel.n > 0 ? st_log_context(log, &context) : ST_OK;
    st_walk_open(&walk, log, log->dir, (struct st_dot){st_log_writer(log), 1});
    while (code == ST_OK && st_parcel_next(&walk, &parcel, ST_DECODE_WHOLE)) {
        bool is_here = st_vector_has(&context, walk.record.dot);

        /* A lasting replica repairs a fork of its own log. */
        if (is_here && st_writer_is_lane(walk.record.dot.writer))
            code = has_record(log, &walk.record, &is_here);
        if (!is_here)
            st_buf_add_str(out, walk.line);
    }
    if (out->failed)
        code = st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    return st_walk_close_at_break(&walk, code);
}
