/*
 * index_begin.c - catching up with the log in the file or in memory, and beginning to read from one
 * of the two. See index.h.
 */
#include "engine/store/index/index_internal.h"

#include "engine/store/index/index_defer.h"
#include "engine/store/log/log_internal.h"

/* Reads the end of the log. A failure becomes the index's fault. */
static enum st_code tail_of(struct st_index *x, struct st_tail *tail)
{
    enum st_code code = st_log_tail(x->log, tail);
    if (code != ST_OK)
        x->fault = x->log->fault;
    return code;
}

/* In batches, each its own transaction. The log moves on meanwhile: `tail` is what was there
 * at the start, so this ends. */
static enum st_code catch_up_writing(struct st_index *x, struct st_tail *tail, uint64_t wait_ms)
{
    bool done = false, rebuilt = false;
    while (!done) {
        enum st_code code = st_index_write_begin(x, wait_ms);
        if (code != ST_OK)
            return code;
        /* If the log was replaced meanwhile (log_rewrite.h), the old one must not come back. */
        if (!x->sql.private && !st_page_valid(x->log) && (code = tail_of(x, tail)) != ST_OK)
            return st_index_write_end(x, code);
        code = st_index_compare(x, tail);
        if (code == ST_UNAVAILABLE)
            code = st_index_apply(x, tail, ST_INDEX_BATCH, &done);
        else
            done = true;
        if (code == ST_DAMAGED && !rebuilt) {
            /* The index is not of this log, or ahead of it. If the log is what is damaged, the
             * transaction fails, and the index keeps the values that a repair needs. */
            rebuilt = true;
            done = false;
            code = st_index_clear(x);
            if (code == ST_OK && tail->counter > 0)
                code = st_index_apply(x, tail, ST_INDEX_BATCH, &done);
        }
        code = st_index_write_end(x, code);
        if (code != ST_OK)
            return code;
    }
    return ST_OK;
}

static enum st_code catch_up_alone(struct st_index *x, const struct st_tail *tail)
{
    enum st_code code = st_index_compare(x, tail);
    if (code == ST_UNAVAILABLE) {
        bool done;
        x->behind = true;
        code = st_index_apply(x, tail, UINT64_MAX, &done);
    }
    /* No message means that the index does not fit. Other damage comes with its own message. */
    if (code == ST_DAMAGED && x->fault.message[0] == '\0') {
        st_fail(&x->fault, ST_DAMAGED, "the index of %s does not match its log", x->log->dir);
        return st_hint(&x->fault, "it is rebuilt as soon as the index lock is free");
    }
    return code;
}

/* SQLite keeps the first statement's snapshot until the last statement is reset. So the position's
 * statement stays open until st_index_end(). That costs a third of BEGIN and COMMIT. */
static enum st_code read_begin(struct st_index *x)
{
    x->reading = true;
    return st_index_position_load(x);
}

static bool recoverable(enum st_code code)
{
    return code == ST_UNAVAILABLE || code == ST_READ_ONLY || code == ST_NO_SPACE ||
           code == ST_DAMAGED || code == ST_IO;
}

/* Begins a read. If the database lacks records, writes them first. */
static enum st_code begin_current(struct st_index *x, uint64_t wait_ms)
{
    struct st_tail tail;
    enum st_code code = tail_of(x, &tail);
    if (code == ST_OK)
        code = read_begin(x);
    if (code != ST_OK || st_index_compare(x, &tail) == ST_OK)
        return code;
    st_index_end(x);
    code = catch_up_writing(x, &tail, wait_ms);
    if (code == ST_OK)
        code = read_begin(x);
    /* Another process may have begun to rebuild the index since. */
    return code == ST_OK ? catch_up_alone(x, &tail) : code;
}

static enum st_code begin_in_memory(struct st_index *x)
{
    struct st_tail tail;
    enum st_code code = tail_of(x, &tail);
    if (code == ST_OK)
        code = read_begin(x);
    return code == ST_OK ? catch_up_alone(x, &tail) : code;
}

static enum st_code begin_once(struct st_index *x)
{
    enum st_code code = begin_current(x, ST_INDEX_WAIT_MS);
    return recoverable(code) ? begin_in_memory(x) : code;
}

/* The index file is unusable here, but the log can still be read. This takes no lock. */
static enum st_code begin_without_file(struct st_index *x)
{
    st_index_end(x);
    st_index_forget(x);
    enum st_code code = st_index_open_private(x);
    return code == ST_OK ? begin_once(x) : code;
}

/* Tries the file again. A handle may live for days (the MCP server), and its error may have passed:
 * a full disk, a stopped process. ST_OK: a read of the file has begun. Otherwise nothing
 * changes. A caller that can wait need not pause between tries. */
static enum st_code rejoin(struct st_index *x, uint64_t wait_ms)
{
    const struct st_env *env = x->log->env;
    if (!x->sql.private || x->left ||
        (wait_ms == 0 && env->boot_ns(env->ctx) - x->private_ns < ST_INDEX_RETRY_MS * ST_NS_PER_MS))
        return ST_UNAVAILABLE;
    struct st_database memory = x->sql;
    x->sql = (struct st_database){.db = NULL};
    st_index_forget(x);
    enum st_code code = st_index_open_shared(x);
    if (code == ST_OK)
        code = begin_current(x, wait_ms);
    if (code == ST_OK) {
        st_sql_close(&memory);
        return ST_OK;
    }
    st_index_end(x);
    st_index_forget(x);
    st_sql_close(&x->sql);
    x->sql = memory;
    x->private_ns = x->log->env->boot_ns(x->log->env->ctx);
    return code;
}

enum st_code st_index_begin(struct st_index *x)
{
    if (rejoin(x, 0) == ST_OK)
        return ST_OK;
    enum st_code code = begin_once(x);
    if (code != ST_OK && x->sql.corrupt && !x->sql.private) {
        st_index_end(x);
        code = x->sql.corrupt ? st_index_replace_corrupt(x) : ST_OK;
        if (code == ST_OK)
            code = begin_once(x);
    }
    if (code != ST_OK && recoverable(code) && !x->sql.private)
        code = begin_without_file(x);
    if (code != ST_OK)
        st_index_end(x);
    return code;
}

enum st_code st_index_begin_alone(struct st_index *x)
{
    enum st_code code = begin_in_memory(x);
    if (code == ST_DAMAGED && !x->sql.private) /* the log may just have been replaced */
        code = begin_without_file(x);
    if (code != ST_OK)
        st_index_end(x);
    return code;
}

bool st_index_defer(struct st_index *x)
{
    struct st_tail tail;
    if (x->sql.private || x->deferred == ST_INDEX_DEFERRED_MAX || tail_of(x, &tail) != ST_OK)
        return false;
    struct st_dot before = {st_log_writer(x->log), tail.counter - 1};
    bool applied = read_begin(x) == ST_OK && st_dot_compare(x->position.last, before) == 0 &&
                   catch_up_alone(x, &tail) == ST_OK;
    if (applied) {
        x->behind = false;
        x->deferred++;
    }
    st_index_end(x);
    return applied;
}

void st_index_end(struct st_index *x)
{
    for (size_t i = 0; x->reading && x->sql.texts[i] != NULL; i++)
        sqlite3_reset(x->sql.statements[i]);
    x->reading = false;
    /* Replace a damaged file for the next read. */
    if (x->sql.corrupt && !x->sql.private && !x->log->read_only && !x->log->locked[ST_LOCK_APPEND])
        (void)st_index_replace_corrupt(x);
}

enum st_code st_index_catch_up(struct st_index *x, uint64_t wait_ms)
{
    struct st_tail tail;
    if (rejoin(x, wait_ms) == ST_OK)
        st_index_end(x);
    enum st_code code = tail_of(x, &tail);
    return code == ST_OK ? catch_up_writing(x, &tail, wait_ms) : code;
}

enum st_code st_index_rebuild(struct st_index *x)
{
    enum st_code code = st_index_write_begin(x, x->log->wait_ms);
    if (code == ST_OK) {
        code = st_index_clear(x);
        code = st_index_write_end(x, code);
    }
    if (code == ST_OK)
        code = st_index_begin(x);
    st_index_end(x);
    return code;
}
