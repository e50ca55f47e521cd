/* index.c - the index: the handle, transactions, the position, what it has applied. See index.h. */
#include "store/index/index_internal.h"

#include "store/log/log_internal.h"

#include <stdlib.h>
#include <string.h>

/* If a commit leaves more pages in the WAL, we empty it. SQLite's own checkpoint is not enough. A
 * command often runs alone, and the first connection reads the whole WAL (5 microseconds a page)
 * without knowing which pages were already copied back. This size adds little to a command's start,
 * and lasts for about 15 writing commands. */
#define WAL_PAGES_MAX 128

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
    st_record_scratch_init(&x->read_scratch, x->alloc);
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
    st_index_database_close(x);
    if (x->history_reader_open)
        st_log_reader_close(&x->history_reader);
    st_record_scratch_release(&x->scratch);
    st_record_scratch_release(&x->read_scratch);
    st_buf_release(&x->value);
    free(x->writers);
    free(x->tail);
    free(x);
}

const struct st_fault *st_index_fault(const struct st_index *x)
{
    return &x->fault;
}

/* --- transactions ----------------------------------------------------------------------------- */

void st_index_forget(struct st_index *x)
{
    st_rows_free(&x->rows);
    st_history_forget(x);
    if (x->state_loaded)
        st_state_release(&x->state);
    x->state_loaded = false;
    for (size_t i = 0; i < x->writer_count; i++)
        if (x->writers[i].reader_open)
            st_log_reader_close(&x->writers[i].reader);
    x->writer_count = 0;
    x->writers_loaded = false;
    x->behind = false;
    x->loaded = false;
}

enum st_code st_index_position_load(struct st_index *x)
{
    sqlite3_stmt *s = st_index_sql(x, ST_SQL_META_GET);
    if (s == NULL)
        return x->fault.code;
    struct st_position p = {0};
    int r = sqlite3_step(s);
    if (r == SQLITE_ROW && sqlite3_column_bytes(s, 0) == (int)sizeof p)
        memcpy(&p, sqlite3_column_blob(s, 0), sizeof p);
    if (r != SQLITE_ROW)
        return st_index_sql_fail(x, "read");
    if (!x->reading)
        sqlite3_reset(s);
        /* If the rows in memory belong to another commit, or are ahead of the database, drop
         * them. */
#ifdef ST_DEFECT_STALE_ROWS
    if (!x->loaded || x->behind)
#else
    if (!x->loaded || p.generation != x->position.generation || x->behind)
#endif
        st_index_forget(x);
    x->position = p;
    x->stored = p;
    x->loaded = true;
    return ST_OK;
}

/* If nothing was applied, the position stays, so other processes keep their rows in memory. */
static enum st_code position_store(struct st_index *x)
{
    if (memcmp(&x->position, &x->stored, sizeof x->position) == 0)
        return ST_OK;
    sqlite3_stmt *s = st_index_sql(x, ST_SQL_META_PUT);
    if (s == NULL)
        return x->fault.code;
    x->position.generation++;
    sqlite3_bind_blob(s, 1, &x->position, sizeof x->position, SQLITE_STATIC);
    int r = sqlite3_step(s);
    sqlite3_reset(s);
    return r == SQLITE_DONE ? ST_OK : st_index_sql_fail(x, "write");
}

enum st_code st_index_write_begin(struct st_index *x, uint64_t wait_ms)
{
    enum st_code code = ST_OK;
    if (!x->private) {
        code = st_log_take(x->log, ST_LOCK_INDEX, wait_ms);
        if (code != ST_OK) {
            x->fault = x->log->fault;
            return code;
        }
    }
    code = st_index_run(x, "BEGIN IMMEDIATE", "write");
    x->writing = code == ST_OK;
    if (code == ST_OK)
        code = st_index_position_load(x);
    return code == ST_OK ? ST_OK : st_index_write_end(x, code);
}

/* The index lock is held. Does not wait for readers of older pages: the next commit tries again. An
 * error here does not fail the commit. */
static void checkpoint(struct st_index *x)
{
    if (x->wal_pages <= WAL_PAGES_MAX)
        return;
    sqlite3_busy_timeout(x->db, 0);
    sqlite3_wal_checkpoint_v2(x->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    sqlite3_busy_timeout(x->db, ST_INDEX_WAIT_MS);
    x->wal_pages = 0;
}

enum st_code st_index_write_end(struct st_index *x, enum st_code code)
{
    if (x->writing && code == ST_OK) {
        if (x->state_loaded)
            code = st_state_save(&x->state);
        if (code == ST_OK)
            code = st_rows_flush(x);
        if (code == ST_OK)
            code = st_history_flush(x);
        if (code == ST_OK)
            code = st_index_writers_flush(x);
        if (code == ST_OK)
            code = position_store(x);
        if (code == ST_OK)
            code = st_index_run(x, "COMMIT", "write");
        if (code == ST_OK) {
            x->behind = false;
            x->stored = x->position;
            checkpoint(x);
        }
    }
    if (x->writing && code != ST_OK) {
        struct st_fault keep = x->fault;
        st_index_run(x, "ROLLBACK", "write");
        x->fault = keep;
        st_index_forget(x);
    }
    x->writing = false;
    if (!x->private)
        st_log_drop(x->log, ST_LOCK_INDEX);
    return code;
}

enum st_code st_index_clear(struct st_index *x)
{
    st_index_forget(x);
    uint64_t generation = x->position.generation;
    memset(&x->position, 0, sizeof x->position);
    x->position.generation = generation;
    x->loaded = true;
    return st_index_run(x,
                        "DELETE FROM kv; DELETE FROM hist; DELETE FROM writers; DELETE FROM meta;"
                        "DROP TABLE IF EXISTS fts; DROP TABLE IF EXISTS fts_row;",
                        "empty");
}

/* --- results ---------------------------------------------------------------------------------- */

struct st_dot st_index_applied(const struct st_index *x)
{
    const struct st_position *p = &x->position;
    return (struct st_dot){{p->replica, p->epoch}, p->counter};
}

enum st_code st_index_tell_context(struct st_index *x)
{
    enum st_code code = st_index_state_load(x);
    const struct st_position *p = &x->position;
    struct st_writer own = {p->replica, p->epoch};
    const struct st_writer_state *w = code == ST_OK ? st_state_writer(&x->state, own) : NULL;
    struct st_tail at = {
        .counter = p->counter, .segment = p->segment, .offset = p->offset, .checksum = p->checksum};
    if (w != NULL && st_writer_compare(own, st_log_writer(x->log)) == 0)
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

void st_index_totals(struct st_index *x, struct st_index_totals *out)
{
    *out = (struct st_index_totals){
        .entries = x->position.entries,
        .records = x->position.records,
        .attributes = x->position.attributes,
        .pending = x->position.pending,
        .unseen = x->position.unseen,
        .digest = {x->position.digest[0], x->position.digest[1]},
        .behind = x->behind,
        .private = x->private,
    };
    st_rows_digest(x, out->digest);
}
