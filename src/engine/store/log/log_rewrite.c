/* log_rewrite.c - see log_rewrite.h. */
#include "engine/store/log/log_rewrite.h"

#include "base/os/trace.h"
#include "engine/store/log/log_internal.h"

#include <inttypes.h>
#include <stdio.h>

enum st_code st_log_rewrite_begin(struct st_log_rewrite *r, struct st_log *log)
{
    struct st_tail old; /* so that the handle sees an epoch that another process began */
    enum st_code code = st_log_tail(log, &old);
    *r = (struct st_log_rewrite){.log = log,
                                 .old_epoch = log->identity.epoch,
                                 .writer = st_log_writer(log),
                                 .tail.segment = 1,
                                 .lines.alloc = log->alloc};
    if (code == ST_OK)
        code = st_epoch_advance(log, &r->writer.epoch);
    return code == ST_OK ? st_writer_create(log, r->writer) : code;
}

enum st_code st_log_rewrite_flush(struct st_log_rewrite *r)
{
    struct st_log *log = r->log;
    if (r->lines.failed)
        return st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    enum st_code code = st_segment_open(log, r->writer, r->tail.segment, ST_OPEN_CREATE);
    if (code == ST_OK)
        code = st_segment_write(log, st_buf_str(&r->lines), r->tail.offset - r->lines.n);
    if (code == ST_OK)
        code = st_segment_flush(log);
    st_segment_close(log);
    st_buf_reset(&r->lines);
    st_point(log, "rewrite.written");
    return code;
}

enum st_code st_log_rewrite_add(struct st_log_rewrite *r, struct st_record *record)
{
    struct st_log *log = r->log;
    struct st_hlc last = {r->tail.time_ms, (uint32_t)r->tail.time_logical};
    enum st_code code = ST_OK;
    if (r->tail.offset >= ST_SEGMENT_SIZE) {
        code = st_log_rewrite_flush(r);
        r->tail.segment = r->tail.counter + 1;
        r->tail.offset = 0;
    }
    record->time = st_hlc_tick(last, log->env->wall_ms(log->env->ctx));
    if (code == ST_OK)
        code = st_line_encode(log, r->writer, &r->tail, record);
    if (code != ST_OK)
        return code;
    st_buf_add_str(&r->lines, st_buf_str(&log->line));
    st_tail_after(&r->tail, record, r->tail.offset + log->line.n);
    return ST_OK;
}

enum st_code st_log_rewrite_commit(struct st_log_rewrite *r)
{
    struct st_log *log = r->log;
    struct st_identity id = log->identity;
    ST_ASSERT(log->locked[ST_LOCK_APPEND] && r->tail.counter > 0);
    /* The old epoch may have lost records that the new one has. */
    if (id.epoch != r->old_epoch) {
        st_fail(&log->fault, ST_UNAVAILABLE,
                "a new epoch began in %s (as after a restart or repair) while its log was being "
                "rewritten",
                log->dir);
        return st_hint(&log->fault, "that log is as it was; try again");
    }
    enum st_code code = st_log_rewrite_flush(r);
    if (code == ST_OK)
        code = st_flush_all(log);
    if (code != ST_OK)
        return code;
    st_page_freeze(log, id.epoch);
    st_point(log, "rewrite.frozen");
    id.epoch = r->writer.epoch;
    snprintf(id.reason, sizeof id.reason, "rewrite");
    code = st_identity_store(log, &id);
    st_point(log, "rewrite.stored");
    if (code != ST_OK)
        return code;
    ST_TRACE("epoch: %016" PRIx64
             " begins (rewrite: the ledger was shrunk, redacted or replaced) in %s",
             id.epoch, log->dir);
    log->identity = id;
    st_witness_advance(log, st_mark(id.epoch, r->tail.counter));
    st_page_begin(log, &r->tail);
    return ST_OK;
}

void st_log_rewrite_release(struct st_log_rewrite *r)
{
    st_buf_release(&r->lines);
}

static enum st_code remove_segment(struct st_log *log, const char *path, const void *arg)
{
    (void)arg;
    st_point(log, "rewrite.removing");
    return st_io(log, log->env->unlink(log->env->ctx, path), "remove", path);
}

static enum st_code remove_if_unnamed(struct st_log *log, struct st_writer w, void *arg)
{
    struct st_pathname dir = st_writer_dir(log->dir, w);
    if (st_vector_get(arg, w) > 0 || st_writer_compare(w, st_log_writer(log)) == 0)
        return ST_OK;
    enum st_code code = st_dir_change(log, dir.text, remove_segment, NULL);
    (void)log->env->rmdir(log->env->ctx, dir.text);
    return code;
}

enum st_code st_log_remove_unnamed(struct st_log *log)
{
    ST_AUTO(st_vector_release) struct st_vector named = {.alloc = log->alloc};
    enum st_code code = st_log_lock(log); /* so no epoch is about to begin */
    if (code == ST_OK)
        code = st_log_context(log, &named);
    if (code == ST_OK)
        code = st_writers_each(log, log->dir, remove_if_unnamed, &named);
    st_log_unlock(log);
    return code;
}
