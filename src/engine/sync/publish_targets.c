/*
 * publish_targets.c - which logs a copy publishes, and how far.
 *
 * The machines of a cluster exchange records without Git. If only one of them syncs, its records
 * depend on some that the remote lacks. So such a machine also relays those.
 */
#include "engine/sync/sync_internal.h"

#include "engine/core/ephemeral.h"
#include "engine/strong/ledger/git_ledger.h"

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
        if (code == ST_OK && tail.counter > 0)
            code = st_log_wait_durable(log, w.epoch, tail.counter);
        if (code == ST_OK)
            code = st_log_context(log, context);
        /* Another process may begin a new epoch meanwhile. */
    } while (code == ST_OK && st_writer_compare(w, st_log_writer(log)) != 0);
    *end = tail.counter;
    if (code != ST_OK)
        y->fault = log->fault;
    return code;
}

static enum st_code target_add(struct st_sync *y, struct st_targets *out, struct st_target t)
{
    if (!st_grow(&out->list, &out->cap, out->count + 1, sizeof *out->list))
        return st_sync_no_memory(y);
    out->list[out->count++] = t;
    return ST_OK;
}

static enum st_code relayed_add(struct st_sync *y, const struct st_vector *context,
                                struct st_targets *out)
{
    ST_AUTO(st_vector_release) struct st_vector there = {.alloc = y->log->alloc};
    uint64_t self = y->log->identity.replica;
    enum st_code code = ST_OK;
    for (size_t i = 0; i < y->ref_count; i++) {
        ST_AUTO(st_catalog_release) struct st_catalog c = {0};
        const struct st_remote_ref *r = &y->refs[i];
        if (r->replica != self && !r->refused &&
            st_catalog_read(&y->git, r->fetched, &c) == ST_OK && !st_catalog_vector(&c, &there))
            return st_sync_no_memory(y);
    }
    for (size_t i = 0; code == ST_OK && i < context->count; i++) {
        struct st_vector_entry e = context->entries[i];
        if (e.writer.replica != self && e.counter > st_vector_get(&there, e.writer))
            code =
                target_add(y, out, (struct st_target){ST_LOG_RELAYED, y->log, e.writer, e.counter});
    }
    return code;
}

/* Records that came with the ledger's entries outlast its time on the remote. */
static bool relays(const struct st_log *log)
{
    return st_exists(st_path_in(log->dir, "cluster/machine").text) ||
           st_exists(st_path_in(log->dir, ST_GIT_LEDGER_USED_FILE).text);
}

/* Adds one of our logs, including its earlier epochs. */
static enum st_code log_add(struct st_sync *y, enum st_log_kind kind, struct st_log *log,
                            struct st_targets *out)
{
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = log->alloc};
    uint64_t end = 0;
    enum st_code code = durable_end(y, log, &context, &end);
    for (size_t i = 0; code == ST_OK && i < context.count; i++) {
        struct st_vector_entry e = context.entries[i];
        bool current = st_writer_compare(e.writer, st_log_writer(log)) == 0;
        if (e.writer.replica == log->identity.replica && !st_writer_stays_local(e.writer))
            code = target_add(y, out,
                              (struct st_target){kind, log, e.writer, current ? end : e.counter});
    }
    if (code == ST_OK && kind == ST_LOG_MAIN && relays(log))
        code = relayed_add(y, &context, out);
    return code;
}

enum st_code st_targets_find(struct st_sync *y, struct st_targets *out)
{
    *out = (struct st_targets){0};
    enum st_code code = log_add(y, ST_LOG_MAIN, y->log, out);
    return code == ST_OK && y->ledger != NULL ? log_add(y, ST_LOG_STRONG, y->ledger, out) : code;
}
