/*
 * state_writers.c - what is known of each writer: its rows, and when they are loaded.
 *
 * Every restart adds a writer, and the context of each names all earlier ones. So a process that
 * loaded them all would slow down with the square of the restarts. But the usual record comes from
 * the *informed* writer, whose context contains all that is applied. Such a record knows every dot
 * in the store, and needs neither its context nor any other writer.
 *
 *   'w' writer         counter, checksum and time of its last applied record
 *   'x' writer part    its context: a count, and up to CONTEXT_PART_SIZE dots
 *   'y' replica        the number of its records and their latest time, without the informed writer
 *   'z'                the informed writer, if there is one
 */
#include "engine/core/state_internal.h"

/* SQLite reads all of a long row whenever a search passes it. A row of so many dots is not long. */
#define CONTEXT_PART_SIZE 32

#define INFORMED_KEY ST_STR("z")

/* --- in memory -------------------------------------------------------------------------------- */

/* Index of the first known writer that is not less than w. */
static size_t writer_place(const struct st_state *s, struct st_writer w)
{
    size_t low = 0;
    size_t high = s->writer_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (st_writer_compare(s->writers[middle].writer, w) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct st_writer_state *writer_find(const struct st_state *s, struct st_writer w)
{
    size_t at = writer_place(s, w);
    bool found = at < s->writer_count && st_writer_compare(s->writers[at].writer, w) == 0;
    return found ? &s->writers[at] : NULL;
}

const struct st_writer_state *st_state_writer(const struct st_state *s, struct st_writer w)
{
    const struct st_writer_state *found = writer_find(s, w);
    return found != NULL && found->counter > 0 ? found : NULL;
}

enum st_code st_writer_make(struct st_state *s, struct st_writer w, struct st_writer_state **out)
{
    *out = writer_find(s, w);
    if (*out != NULL)
        return ST_OK;
    if (s->writer_count == ST_WRITERS_MAX)
        return ST_LIMIT;

    void *p = st_alloc_grow(s->alloc, s->writers, &s->writer_cap, s->writer_count + 1,
                            sizeof *s->writers);
    if (p == NULL)
        return ST_NO_MEMORY;
    s->writers = p;
    if (st_writer_is_fold(w) && !st_vector_raise(&s->folds, w, 1))
        return ST_NO_MEMORY;

    size_t at = writer_place(s, w);
    memmove(&s->writers[at + 1], &s->writers[at], (s->writer_count - at) * sizeof(s->writers[0]));
    s->writers[at] = (struct st_writer_state){.writer = w, .seen_loaded = true};
    st_vector_init(&s->writers[at].seen, s->alloc);
    s->writer_count++;
    *out = &s->writers[at];
    return ST_OK;
}

bool st_state_context_has(const struct st_state *s, const struct st_vector *seen, struct st_dot d)
{
    if (st_vector_has(seen, d))
        return true;
    for (size_t i = 0; s != NULL && i < s->folds.count; i++) {
        struct st_writer fold = s->folds.entries[i].writer;
        if (st_vector_get(seen, fold) > 0 && st_vector_has(&writer_find(s, fold)->seen, d))
            return true;
    }
    return false;
}

bool st_state_is_informed(const struct st_state *s, struct st_writer w)
{
    return s->has_informed && st_writer_compare(s->informed, w) == 0;
}

enum st_code st_state_advance(struct st_state *s, const struct st_record *r)
{
    bool informed = st_state_is_informed(s, r->dot.writer);
    struct st_writer_state *w;
    enum st_code code = informed ? ST_OK : st_state_load_writers(s);
    if (code == ST_OK)
        code = st_writer_make(s, r->dot.writer, &w);
    if (code != ST_OK)
        return code;
    if (!st_vector_raise(&s->applied, r->dot.writer, r->dot.counter))
        return ST_NO_MEMORY;

    w->counter = r->dot.counter;
    w->checksum = r->checksum;
    w->time = r->time;
    w->dirty = true;
    if (informed)
        return ST_OK;

    /* The row of its replica has left it out so far. */
    if (s->has_informed)
        writer_find(s, s->informed)->dirty = true;
    s->has_informed = false;
    s->last_writer = r->dot.writer;
    return ST_OK;
}

void st_state_release(struct st_state *s)
{
    for (size_t i = 0; i < s->writer_count; i++)
        st_vector_release(&s->writers[i].seen);
    st_alloc_free(s->alloc, s->writers);
    st_vector_release(&s->applied);
    st_vector_release(&s->folds);
    *s = (struct st_state){.kv = s->kv, .alloc = s->alloc};
}

/* --- loading ---------------------------------------------------------------------------------- */

static void writer_key(struct st_work *work, char kind, struct st_writer writer)
{
    st_buf_add_char(st_work_key(work), kind);
    st_row_add_writer(&work->key, writer);
}

static enum st_code load_writer(void *arg, struct st_str key, struct st_str row)
{
    struct st_state *s = arg;
    struct st_writer writer;
    if (!st_take_text(&key, "w") || !st_row_take_writer(&key, &writer) || key.n != 0)
        return ST_DAMAGED;
    if (st_state_is_informed(s, writer)) /* it is in memory, and may be ahead of its row */
        return ST_OK;

    struct st_writer_state *w;
    enum st_code code = st_writer_make(s, writer, &w);
    if (code != ST_OK)
        return code;

    w->seen_loaded = false;
    if (!st_take_varint(&row, &w->counter) || w->counter == 0 ||
        !st_row_take_u64(&row, &w->checksum) || !st_row_take_time(&row, &w->time) || row.n != 0)
        return ST_DAMAGED;
    return st_vector_raise(&s->applied, writer, w->counter) ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_state_load_writers(struct st_state *s)
{
    if (s->has_all_writers)
        return ST_OK;

    enum st_code code =
        s->kv->scan(s->kv->ctx, ST_STR("w"), (struct st_str){NULL, 0}, load_writer, s);
    for (size_t i = 0; code == ST_OK && i < s->folds.count; i++)
        code = st_state_load_context(s, s->folds.entries[i].writer);
    s->has_all_writers = code == ST_OK;
    return code;
}

static enum st_code load_informed(struct st_state *s)
{
    struct st_str row;
    enum st_code code = s->kv->get(s->kv->ctx, INFORMED_KEY, &row);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    if (!st_row_take_writer(&row, &s->informed) || row.n != 0)
        return ST_DAMAGED;

    struct st_work work;
    st_work_begin(&work, s->kv, s->alloc);
    writer_key(&work, 'w', s->informed);
    if (st_work_get(&work, &work.row)) {
        code = load_writer(s, st_buf_str(&work.key), st_buf_str(&work.row));
        s->has_informed = st_work_note(&work, code);
    }
    return st_work_end(&work);
}

enum st_code st_state_open(struct st_state *s, const struct st_kv *kv, const struct st_alloc *alloc)
{
    *s = (struct st_state){.kv = kv, .alloc = alloc};
    st_vector_init(&s->applied, alloc);
    st_vector_init(&s->folds, alloc);

    enum st_code code = load_informed(s);
    return code != ST_OK || s->has_informed ? code : st_state_load_writers(s);
}

enum st_code st_state_init(struct st_state *s, const struct st_kv *kv, const struct st_alloc *alloc)
{
    enum st_code code = st_state_open(s, kv, alloc);
    return code == ST_OK ? st_state_load_writers(s) : code;
}

static enum st_code load_context_part(void *arg, struct st_str key, struct st_str row)
{
    struct st_vector *seen = arg;
    uint64_t count;
    (void)key;
    if (!st_take_varint(&row, &count) || count > CONTEXT_PART_SIZE)
        return ST_DAMAGED;

    for (uint64_t i = 0; i < count; i++) {
        struct st_dot d;
        if (!st_row_take_dot(&row, &d))
            return ST_DAMAGED;
        if (!st_vector_raise(seen, d.writer, d.counter))
            return ST_NO_MEMORY;
    }
    return row.n == 0 ? ST_OK : ST_DAMAGED;
}

enum st_code st_state_load_context(struct st_state *s, struct st_writer writer)
{
    struct st_writer_state *w = writer_find(s, writer);
    if (w == NULL || w->seen_loaded)
        return ST_OK;

    struct st_work work;
    st_work_begin(&work, s->kv, s->alloc);
    writer_key(&work, 'x', writer);
    w->seen_loaded = st_work_note(&work, st_kv_each(s->kv, &work.key, load_context_part, &w->seen));
    return st_work_end(&work);
}

/* --- the sums of replicas --------------------------------------------------------------------- */

static void sum_add_writer(struct st_replica_sum *sum, const struct st_writer_state *w)
{
    sum->records += w->counter;
    if (w->time.ms > sum->last_ms)
        sum->last_ms = w->time.ms;
}

/* The sum of the replica whose writers begin at *at, without the informed writer. Moves *at behind
 * them. *changed: one of them is not saved. */
static struct st_replica_sum sum_next(const struct st_state *s, size_t *at, bool *changed)
{
    struct st_replica_sum sum = {.replica = s->writers[*at].writer.replica};
    *changed = false;
    for (; *at < s->writer_count && s->writers[*at].writer.replica == sum.replica; ++*at) {
        const struct st_writer_state *w = &s->writers[*at];
        *changed = *changed || w->dirty;
        if (!st_state_is_informed(s, w->writer))
            sum_add_writer(&sum, w);
    }
    return sum;
}

static bool sum_decode(struct st_str key, struct st_str row, struct st_replica_sum *sum)
{
    return st_take_text(&key, "y") && st_row_take_u64(&key, &sum->replica) &&
           st_take_varint(&row, &sum->records) && st_take_varint(&row, &sum->last_ms);
}

static enum st_code sum_visit(const struct st_state *s, struct st_replica_sum *sum,
                              st_replica_visit *visit, void *arg)
{
    if (s->has_informed && s->informed.replica == sum->replica)
        sum_add_writer(sum, writer_find(s, s->informed));
    return sum->records > 0 ? visit(arg, sum) : ST_OK;
}

enum st_code st_state_each_replica(const struct st_state *s, st_replica_visit *visit, void *arg)
{
    struct st_work work;
    struct st_replica_sum sum = {0};
    st_work_begin(&work, s->kv, s->alloc);

    if (s->has_all_writers) {
        /* The rows lack what is not saved yet. */
        for (size_t at = 0; at < s->writer_count && work.code == ST_OK;) {
            bool changed;
            sum = sum_next(s, &at, &changed);
            st_work_note(&work, sum_visit(s, &sum, visit, arg));
        }
        return st_work_end(&work);
    }

    st_buf_add_char(st_work_key(&work), 'y');
    struct st_str rows = st_work_list(&work), key, row;
    while (st_row_list_take(&rows, &key, &row) && st_work_expect(&work, sum_decode(key, row, &sum)))
        st_work_note(&work, sum_visit(s, &sum, visit, arg));
    return st_work_end(&work);
}

/* --- saving ----------------------------------------------------------------------------------- */

static bool knows_all(const struct st_state *s, const struct st_writer_state *w)
{
    for (size_t i = 0; i < s->applied.count; i++) {
        struct st_vector_entry e = s->applied.entries[i];
        bool own = st_writer_compare(e.writer, w->writer) == 0;
        if (!own && !st_state_context_has(s, &w->seen, (struct st_dot){e.writer, e.counter}))
            return false;
    }
    return true;
}

/* Records are applied in causal order, so only the writer of the last one can know all others. */
static void save_informed(struct st_state *s, struct st_work *work)
{
    const struct st_writer_state *last = st_state_writer(s, s->last_writer);
    s->has_informed = knows_all(s, last);
    s->informed = last->writer;

    st_buf_add_str(st_work_key(work), INFORMED_KEY);
    if (!s->has_informed) {
        st_work_mark(work, false);
        return;
    }
    st_row_add_writer(st_work_value(work), s->informed);
    st_work_put(work);
}

static void save_replicas(const struct st_state *s, struct st_work *work)
{
    for (size_t at = 0; at < s->writer_count;) {
        bool changed;
        struct st_replica_sum sum = sum_next(s, &at, &changed);
        if (!changed)
            continue;

        st_buf_add_char(st_work_key(work), 'y');
        st_row_add_u64(&work->key, sum.replica);
        st_buf_add_varint(st_work_value(work), sum.records);
        st_buf_add_varint(&work->value, sum.last_ms);
        st_work_put(work);
    }
}

/* A context only grows, so no part is ever left over. */
static void save_context(const struct st_writer_state *w, struct st_work *work)
{
    for (size_t first = 0; first < w->seen.count; first += CONTEXT_PART_SIZE) {
        size_t left = w->seen.count - first;
        size_t count = left < CONTEXT_PART_SIZE ? left : CONTEXT_PART_SIZE;
        writer_key(work, 'x', w->writer);
        st_row_add_u64(&work->key, first);

        struct st_buf *row = st_work_value(work);
        st_buf_add_varint(row, count);
        for (size_t i = first; i < first + count; i++)
            st_row_add_dot(row,
                           (struct st_dot){w->seen.entries[i].writer, w->seen.entries[i].counter});
        st_work_put(work);
    }
}

static void save_writer(struct st_writer_state *w, struct st_work *work)
{
    writer_key(work, 'w', w->writer);
    struct st_buf *row = st_work_value(work);
    st_buf_add_varint(row, w->counter);
    st_row_add_u64(row, w->checksum);
    st_row_add_time(row, w->time);
    st_work_put(work);

    if (w->seen_dirty)
        save_context(w, work);
    if (work->code == ST_OK)
        w->dirty = w->seen_dirty = false;
}

enum st_code st_state_save(struct st_state *s)
{
    struct st_work work;
    st_work_begin(&work, s->kv, s->alloc);

    const struct st_writer_state *last = st_state_writer(s, s->last_writer);
    if (!s->has_informed && last != NULL && last->dirty) {
        save_informed(s, &work);
        save_replicas(s, &work);
    }

    for (size_t i = 0; i < s->writer_count; i++)
        if (s->writers[i].dirty)
            save_writer(&s->writers[i], &work);
    return st_work_end(&work);
}
