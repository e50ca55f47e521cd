/* index_snapshot.c - loads a snapshot into an index, and serves the making of the next one. */
#include "engine/store/index/index_snapshot.h"

#include "engine/core/ephemeral.h"
#include "engine/store/index/index_internal.h"
#include "engine/store/log/log_internal.h"

/* Passes the index's fault on to the log. */
static enum st_code told(struct st_index *x, enum st_code code)
{
    if (code != ST_OK && (x->fault.code != code || x->fault.message[0] == '\0'))
        return st_fail(&x->log->fault, code, "cannot read the workspace's data in %s: %s",
                       x->log->dir, st_code_text(code));
    if (code != ST_OK)
        x->log->fault = x->fault;
    return code;
}

/* --- loading ---------------------------------------------------------------------------------- */

static enum st_code load_head(struct st_index *x, const struct st_snapshot_head *head)
{
    struct st_position *p = &x->position;
    struct st_snapshot_end own = st_snapshot_head_end(head, st_log_writer(x->log));
    for (size_t i = 0; i < head->covers.count; i++)
        p->totals.records += head->ends[i].dot.counter;
    p->totals.base.events = head->events;
    p->totals.base.until_ms = head->until_ms;
    p->last = own.dot;
    p->checksum = own.checksum;
    enum st_code code = st_index_state_load(x);
    return code == ST_OK ? st_snapshot_apply_head(&x->state, head) : code;
}

static enum st_code load_line(struct st_index *x, const struct st_snapshot_reader *from)
{
    const struct st_record *r = &from->parser.record;
    size_t slot;
    enum st_code code = st_history_prepare(x, r);
    if (code == ST_OK)
        code = st_snapshot_apply(&x->state, from->parser.kind, r);
    if (code == ST_OK)
        code = st_file_sizes_add(x, r);
    if (code != ST_OK || (r->previous == 0 && from->parser.kind != ST_SNAPSHOT_EMPTIED))
        return code;
    code = st_index_writer(x, r->dot.writer, &slot);
    if (code == ST_OK)
        code = st_history_push(x, x->writers[slot].no, r, 0, from->line_offset);
    return code == ST_OK ? st_index_spill(x) : code;
}

static enum st_code load(struct st_index *x, const char *path, uint64_t generation)
{
    ST_AUTO(st_snapshot_reader_close) struct st_snapshot_reader r = {0};
    if (generation == 0)
        return ST_OK;

    /* A draft does not have the name of its generation yet, so parts are read from this path. */
    st_snapshot_reader_close(&x->part_reader.snapshot);
    enum st_code code = st_snapshot_reader_open(&x->part_reader.snapshot, x->log, path, &x->fault);
    if (code == ST_OK)
        code = st_snapshot_reader_open(&r, x->log, path, &x->fault);
    if (code == ST_OK)
        code = st_snapshot_reader_head(&r);
    if (code == ST_OK)
        code = load_head(x, &r.parser.head);
    while (code == ST_OK && (code = st_snapshot_reader_next(&r)) == ST_OK)
        code = load_line(x, &r);
    x->position.totals.base.generation = generation;
    x->position.totals.base.entries = x->position.totals.entries;
    return r.parser.ended ? ST_OK : code;
}

enum st_code st_index_load_snapshot(struct st_index *x)
{
    ST_AUTO(st_snapshot_release) struct st_snapshot s = {0};
    if (st_snapshot_current(x->log, &s) == ST_OK)
        return load(x, s.path.text, s.generation);
    x->fault = x->log->fault;
    return x->fault.code;
}

/* Joins what a writer had seen before its first record after the snapshot. That is in `segment`. */
static enum st_code context_before(struct st_log *log, struct st_dot first, uint64_t segment,
                                   struct st_op *seen)
{
    struct st_tail before = {.counter = first.counter - 1, .segment = segment};
    *seen = (struct st_op){ST_OP_SEEN, .vector.alloc = log->alloc};
    return st_context_read(log, first.writer, NULL, &before, &seen->vector);
}

enum st_code st_index_resume(struct st_index *x, struct st_log_reader *r,
                             const struct st_writer_state *known)
{
    struct st_op seen;
    struct st_record line = {{r->writer, known->counter + 1}, .ops = &seen, .op_count = 1};
    enum st_code code = st_log_reader_find(r, line.dot.counter);
    if (code != ST_OK) {
        x->fault = r->fault;
        return code != ST_NOT_FOUND ? code
                                    : st_fail(&x->fault, ST_DAMAGED,
                                              "the log in %s does not continue where the snapshot "
                                              "ends; run `strata doctor`",
                                              r->dir);
    }
    st_log_reader_seek(r, r->segment, r->offset, known->counter, known->checksum);
    code = context_before(x->log, line.dot, r->segment, &seen);
    if (code == ST_OK)
        code = st_snapshot_apply(&x->state, ST_SNAPSHOT_CONTEXT, &line);
    else
        x->fault = x->log->fault;
    st_vector_release(&seen.vector);
    return code;
}

enum st_code st_index_of_snapshot(struct st_index **out, struct st_log *log, const char *path,
                                  uint64_t generation)
{
    enum st_code code = st_index_open(out, log, &log->fault);
    if (code != ST_OK)
        return code;
    struct st_index *x = *out;
    code = st_index_anew(x);
    if (code == ST_OK)
        code = st_index_write_begin(x, 0);
    return told(x, code == ST_OK ? st_index_write_end(x, load(x, path, generation)) : code);
}

/* --- the order of records --------------------------------------------------------------------- */

/* Finds the last old entry before the first young one. */
static enum st_code find_cut(struct st_index *x, uint64_t until_ms, uint64_t *last)
{
    const struct st_index_totals *t = &x->position.totals;
    *last = until_ms == UINT64_MAX ? t->entries : t->base.entries;
    for (uint64_t n = *last + 1; n <= t->entries; n++) {
        struct st_index_entry e;
        struct st_record r;
        enum st_code code = st_index_entry(x, n, &e);
        if (code == ST_OK)
            code = st_index_record(x, &e, &r);
        if (code != ST_OK)
            return code;

        /* An ephemeral clone has received everything just now, so its own records tell no age. */
        if (st_writer_stays_local(r.dot.writer))
            continue;
        if (st_log_is_young(x->log, r.time.ms, until_ms))
            return ST_OK;
        if (r.time.ms <= until_ms)
            *last = n;
    }
    return ST_OK;
}

static enum st_code read_order(struct st_index *x, uint64_t last, struct st_record_order *out)
{
    ST_AUTO(st_vector_release) struct st_vector later = {.alloc = x->alloc}; /* counts of records */
    enum st_code code = st_index_state_load(x);
    out->count = 0;
    for (uint64_t n = x->position.totals.entries; code == ST_OK && n > 0; n--) {
        struct st_index_entry e;
        if ((code = st_index_entry(x, n, &e)) != ST_OK || e.segment == 0)
            break;
        if (e.op > 0)
            continue;
        uint64_t count = st_vector_get(&later, e.writer);
        if (!st_grow(&out->dots, &out->cap, out->count + 1, sizeof *out->dots) ||
            !st_vector_raise(&later, e.writer, count + 1))
            return st_index_no_memory(x);
        if (n > last)
            continue;
        if (out->count == 0 || st_writer_compare(out->dots[out->count - 1].writer, e.writer) != 0)
            out->dots[out->count++] =
                (struct st_dot){e.writer, st_vector_get(&x->state.applied, e.writer) - count};
    }
    return code;
}

enum st_code st_index_order(struct st_index *shared, uint64_t until_ms, struct st_record_order *out)
{
    uint64_t last;
    enum st_code code = st_index_begin(shared);
    if (code == ST_OK)
        code = find_cut(shared, until_ms, &last);
    if (code == ST_OK)
        code = read_order(shared, last, out);
    st_index_end(shared);
    return told(shared, code);
}

enum st_code st_index_follow(struct st_index *x, const struct st_record_order *order)
{
    enum st_code code = st_index_write_begin(x, 0);
    if (code == ST_OK)
        code = st_index_state_load(x);
    for (size_t i = order->count; code == ST_OK && i-- > 0;)
        code = st_index_apply_until(x, order->dots[i]);
    return told(x, st_index_write_end(x, code));
}

/* --- what an index has applied ---------------------------------------------------------------- */

enum st_code st_index_each_record(struct st_index *x, uint64_t after, st_record_visit *visit,
                                  void *arg)
{
    const struct st_index_totals *t = &x->position.totals;
    enum st_code code = ST_OK;
    for (uint64_t n = st_entry_of_cursor(t->base, after) + 1; code == ST_OK && n <= t->entries;) {
        struct st_index_entry e;
        struct st_record r;
        if ((code = st_index_entry(x, n, &e)) != ST_OK ||
            (code = st_index_record(x, &e, &r)) != ST_OK)
            return told(x, code);
        r.previous = st_cursor_of_entry(t->base, n);
        n += st_event_count(&r);
        code = visit(arg, &r, x->reader.line);
    }
    return code;
}

struct applied_records {
    struct st_index *x;
    struct st_vector begun; /* the writers that had a record in the logs */
    st_snapshot_visit *visit;
    void *arg;
};

static enum st_code give_record(void *arg, const struct st_record *r, struct st_str line)
{
    struct applied_records *s = arg;
    struct st_op seen;
    enum st_code code = ST_OK;
    (void)line;
    if (st_vector_get(&s->begun, r->dot.writer) == 0) {
        if (!st_vector_raise(&s->begun, r->dot.writer, 1))
            return ST_NO_MEMORY;
        code = context_before(s->x->log, r->dot, s->x->reader.segment, &seen);
        if (code == ST_OK)
            code = s->visit(s->arg, ST_SNAPSHOT_CONTEXT,
                            &(struct st_record){r->dot, .ops = &seen, .op_count = 1});
        st_vector_release(&seen.vector);
    }
    return code == ST_OK ? s->visit(s->arg, ST_SNAPSHOT_RECORD, r) : code;
}

static enum st_code give_all(void *ctx, st_snapshot_visit *visit, void *arg)
{
    struct st_index *x = ctx;
    struct applied_records s = {x, {.alloc = x->alloc}, visit, arg};
    struct st_index_base base = x->position.totals.base;
    struct st_pathname path = st_snapshot_path(x->log->dir, base.generation);
    enum st_code code =
        base.generation > 0 ? st_snapshot_each(x->log, path.text, visit, arg) : ST_OK;
    if (code == ST_OK)
        code = st_index_each_record(x, base.events, give_record, &s);
    st_vector_release(&s.begun);
    return code;
}

struct st_snapshot_source st_index_source(struct st_index *x)
{
    return (struct st_snapshot_source){give_all, x};
}

/* --- the next shared index -------------------------------------------------------------------- */

/* Other processes keep their rows in memory while the generation stays, so it must be a new one. */
static enum st_code make_ready(struct st_index *x)
{
    enum st_code code = st_index_write_begin(x, 0);
    if (code != ST_OK)
        return code;
    x->changed = true;
    code = st_index_write_end(x, st_random_id(x->log, &x->position.generation));
    return code == ST_OK ? st_sql_run(x, "VACUUM", "pack") : code;
}

enum st_code st_index_install(struct st_index *shared, struct st_index *from)
{
    enum st_code code = told(from, make_ready(from));
    if (code == ST_OK)
        code = st_log_take(shared->log, ST_LOCK_INDEX, shared->log->wait_ms);
    if (code != ST_OK)
        return code;
    sqlite3_backup *copy = sqlite3_backup_init(shared->sql.db, "main", from->sql.db, "main");
    bool done = copy != NULL && sqlite3_backup_step(copy, -1) == SQLITE_DONE;
    sqlite3_backup_finish(copy);
    st_index_remove_old(shared); /* 0.11.0 may have made its index again */
    st_log_drop(shared->log, ST_LOCK_INDEX);
    return done ? ST_OK : told(shared, st_sql_fail(shared, "replace"));
}

/* The lock is free between two tries, so other processes can go on. */
#define READERS_POLL_MS 20

bool st_index_await_readers(struct st_index *shared)
{
    struct st_log *log = shared->log;
    bool gone = shared->sql.private;
    int target = -1, written, copied;
    sqlite3_busy_timeout(shared->sql.db, 0);
    for (uint64_t ms = 0; !gone && ms < log->wait_ms; ms += READERS_POLL_MS) {
        if (st_log_take(log, ST_LOCK_INDEX, log->wait_ms) != ST_OK)
            break;
        int result = sqlite3_wal_checkpoint_v2(shared->sql.db, "main", SQLITE_CHECKPOINT_TRUNCATE,
                                               &written, &copied);
        st_log_drop(log, ST_LOCK_INDEX);
        /* SQLite copies a page back, or empties the WAL, only after the earlier readers. */
        target = target < 0 ? written : target;
        gone = result == SQLITE_OK || (written >= 0 && (copied >= target || written < target));
        if (!gone)
            log->env->sleep_ns(log->env->ctx, READERS_POLL_MS * ST_NS_PER_MS);
    }
    sqlite3_busy_timeout(shared->sql.db, ST_INDEX_WAIT_MS);
    return gone;
}
