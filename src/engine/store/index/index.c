/* index.c - the index: the handle, transactions, the position, what it has applied. See index.h. */
#include "engine/store/index/index_internal.h"

#include <stdlib.h>
#include <string.h>

/* If a commit leaves more pages in the WAL, we empty it. SQLite's own checkpoint is not enough. A
 * command often runs alone, and the first connection reads the whole WAL (5 microseconds a page)
 * without knowing which pages were already copied back. This size adds little to a command's start,
 * and lasts for about 20 writing commands. */
#define WAL_PAGES_MAX 64
/* The service keeps the index of a cluster's ledger open, so no command reads that WAL anew. */
#define WAL_PAGES_CLUSTER_MAX 1024

#define POSITION_KEY ST_STR("~p")

/* --- the handle ------------------------------------------------------------------------------- */

enum st_code st_index_open(struct st_index **out, struct st_log *log, struct st_fault *fault)
{
    struct st_index *x = calloc(1, sizeof *x);
    if (x == NULL)
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    x->log = log;
    x->alloc = log->alloc;
    st_rows_init(x);
    st_record_scratch_init(&x->scratch, x->alloc);
    st_record_scratch_init(&x->reader.scratch, x->alloc);
    st_record_scratch_init(&x->part_reader.scratch, x->alloc);
    st_buf_init(&x->value, x->alloc);
    enum st_code code = st_index_open_shared(x);
    /* If the file cannot be used, build an index in memory from the log. */
    if (code != ST_OK)
        code = st_index_open_private(x);
    if (code != ST_OK) {
        *fault = x->fault;
        st_index_close(x);
        return code;
    }
    *out = x;
    return ST_OK;
}

void st_index_set_machine(struct st_index *x, struct st_machine machine)
{
    x->machine = machine;
}

void st_index_close(struct st_index *x)
{
    if (x == NULL)
        return;
    if (x->writing)
        (void)st_index_write_end(x, ST_UNAVAILABLE);
    st_index_forget(x);
    st_sql_close(&x->sql);
    st_record_scratch_release(&x->scratch);
    st_record_scratch_release(&x->reader.scratch);
    st_record_scratch_release(&x->part_reader.scratch);
    st_buf_release(&x->value);
    free(x->writers);
    free(x->previous);
    free(x);
}

const struct st_fault *st_index_fault(const struct st_index *x)
{
    return &x->fault;
}

void st_index_set_fault(struct st_index *x, const struct st_fault *fault)
{
    x->fault = *fault;
}

/* --- transactions ----------------------------------------------------------------------------- */

static void close_files(struct st_entry_reader *r)
{
    if (r->is_log_open)
        st_log_reader_close(&r->log);
    r->is_log_open = false;
    st_snapshot_reader_close(&r->snapshot);
}

void st_index_forget(struct st_index *x)
{
    st_rows_free(&x->rows);
    if (x->state_loaded)
        st_state_release(&x->state);
    x->state_loaded = false;
    for (size_t i = 0; i < x->writer_count; i++)
        if (x->writers[i].reader_open)
            st_log_reader_close(&x->writers[i].reader);
    x->writer_count = 0;
    close_files(&x->reader);
    close_files(&x->part_reader);
    x->behind = false;
    x->deferred = 0;
    x->loaded = false;
}

enum st_code st_index_position_load(struct st_index *x)
{
    sqlite3_stmt *s;
    /* It always gives a row, so it can stay open; see read_begin(). */
    enum st_code code =
        st_sql_query(x, &s, "SELECT (SELECT v FROM kv WHERE k=?)", "b", POSITION_KEY);
    struct st_position p = {0};
    if (code == ST_OK && st_sql_column(s, 0).n == sizeof p)
        memcpy(&p, st_sql_column(s, 0).p, sizeof p);
    if (!x->reading)
        sqlite3_reset(s);
    if (code != ST_OK)
        return code;
    /* If the rows in memory belong to another commit, or are ahead of the database, drop them. */
    if (!x->loaded || p.generation != x->position.generation || x->behind)
        st_index_forget(x);
    if (x->deferred == 0)
        x->position = p;
    x->loaded = true;
    return ST_OK;
}

/* If nothing was applied, the position stays, so other processes keep their rows in memory. */
static enum st_code position_store(struct st_index *x)
{
    if (!x->changed)
        return ST_OK;
    x->position.generation++;
    return st_rows_store(x, POSITION_KEY,
                         (struct st_str){(const char *)&x->position, sizeof x->position});
}

enum st_code st_index_write_begin(struct st_index *x, uint64_t wait_ms)
{
    enum st_code code = ST_OK;
    if (!x->sql.private) {
        code = st_log_take(x->log, ST_LOCK_INDEX, wait_ms);
        if (code != ST_OK) {
            x->fault = x->log->fault;
            return code;
        }
    }
    code = st_sql_run(x, "BEGIN IMMEDIATE", "write");
    x->writing = code == ST_OK;
    if (code == ST_OK)
        code = st_index_position_load(x);
    return code == ST_OK ? ST_OK : st_index_write_end(x, code);
}

/* The index lock is held. Does not wait for readers of older pages: the next commit tries again. An
 * error here does not fail the commit. */
static void checkpoint(struct st_index *x)
{
    bool in_cluster = x->machine.apply != NULL && x->log->identity.is_shared_ledger;
    if (x->wal_pages <= (in_cluster ? WAL_PAGES_CLUSTER_MAX : WAL_PAGES_MAX))
        return;
    sqlite3_busy_timeout(x->sql.db, 0);
    sqlite3_wal_checkpoint_v2(x->sql.db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    sqlite3_busy_timeout(x->sql.db, ST_INDEX_WAIT_MS);
    x->wal_pages = 0;
}

enum st_code st_index_write_end(struct st_index *x, enum st_code code)
{
    if (x->writing && code == ST_OK) {
        if (x->state_loaded)
            code = st_state_save(&x->state);
        x->changed |= x->rows.dirty_count > 0;
        if (code == ST_OK)
            code = st_rows_flush(x);
        if (code == ST_OK)
            code = position_store(x);
        if (code == ST_OK)
            code = st_sql_run(x, "COMMIT", "write");
        if (code == ST_OK) {
            x->behind = false;
            x->deferred = 0;
            checkpoint(x);
        }
    }
    if (x->writing && code != ST_OK) {
        struct st_fault keep = x->fault;
        st_sql_run(x, "ROLLBACK", "write");
        x->fault = keep;
        st_index_forget(x);
    }
    x->writing = x->changed = false;
    if (!x->sql.private)
        st_log_drop(x->log, ST_LOCK_INDEX);
    return code;
}

enum st_code st_index_clear(struct st_index *x)
{
    st_index_forget(x);
    uint64_t generation = x->position.generation;
    memset(&x->position, 0, sizeof x->position);
    x->position.generation = generation;
    x->loaded = x->changed = true;
    return st_sql_run(x, "DELETE FROM kv; DROP TABLE IF EXISTS fts;", "empty");
}

/* --- results ---------------------------------------------------------------------------------- */

struct st_dot st_index_applied(const struct st_index *x)
{
    return x->position.last;
}

struct st_index_base st_index_base(const struct st_index *x)
{
    return x->position.totals.base;
}

uint64_t st_index_cursor(const struct st_index *x)
{
    return st_cursor_of_entry(st_index_base(x), x->position.totals.entries);
}

enum st_code st_index_tell_context(struct st_index *x)
{
    struct st_writer own = st_log_writer(x->log);
    enum st_code code = st_index_state_open(x);
    if (code == ST_OK && !st_state_is_informed(&x->state, own))
        code = st_index_state_load(x);
    if (code != ST_OK || st_state_writer(&x->state, own) == NULL)
        return code;

    /* Not st_index_writer(): a read must not give the writer a number. */
    struct st_writer_place place = {0};
    bool found = false;
    for (uint64_t no = x->position.totals.writers; no > 0 && code == ST_OK && !found; no--) {
        code = st_index_place(x, no, &place);
        found = code == ST_OK && st_writer_compare(place.writer, own) == 0;
    }
    if (!found || place.segment == 0)
        return code;

    code = st_state_load_context(&x->state, own);
    const struct st_writer_state *w = st_state_writer(&x->state, own);
    struct st_tail at = {.counter = w->counter,
                         .segment = place.segment,
                         .offset = place.offset,
                         .checksum = w->checksum};
    if (code == ST_OK)
        st_log_tell_context(x->log, &at, &w->seen);
    return code;
}

const struct st_kv *st_index_kv(struct st_index *x)
{
    return &x->kv;
}

enum st_code st_index_state(struct st_index *x, const struct st_state **out)
{
    enum st_code code = st_index_state_load(x);
    *out = &x->state;
    return code;
}

enum st_code st_index_load_context(struct st_index *x, struct st_writer w)
{
    return st_state_load_context(&x->state, w);
}

enum st_code st_index_each_replica(struct st_index *x, st_replica_visit *visit, void *arg)
{
    enum st_code code = st_index_state_open(x);
    return code == ST_OK ? st_state_each_replica(&x->state, visit, arg) : code;
}

void st_index_totals(struct st_index *x, struct st_index_totals *out)
{
    *out = x->position.totals;
    out->behind = x->behind;
    out->private = x->sql.private;
    st_rows_digest(x, out->digest);
}
