/*
 * document_old_rows.c - the rows of old versions: which run has each line of them.
 *
 * Most versions differ little from the one before. So a row usually refers to that base, and only
 * sometimes has the whole list (v, dot: see state_rows.c):
 *   v form, v changes; unless changes is 0: dot of the base
 *   then ranges of lines, each in one of two forms:
 *     of the base: v count, byte 1, v first
 *     of a run:    v count, byte 0, dot, v operation, v first
 */
#include "core/document_old_internal.h"

/* How many rows are read for one list. */
#define CHANGES_MAX 32
/* A dot at the end of a key. */
#define DOT_SIZE 24

static void version_key(struct st_buf *out, struct st_str entity, struct st_dot dot)
{
    st_run_prefix(out, ST_ROW_VERSION, entity);
    st_row_add_writer(out, dot.writer);
    st_row_add_u64(out, dot.counter);
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool same_line(struct st_old_line a, struct st_old_line b)
{
    return a.run == b.run && a.line == b.line;
}

/* How many lines from j on are those of the base from i on. */
static size_t count_same(const struct st_old *v, size_t j, size_t i)
{
    size_t n = 0, count = st_old_now(v), had = st_old_count(&v->first);
    while (j + n < count && i + n < had &&
           same_line(st_old_lines(&v->now)[j + n], st_old_lines(&v->first)[i + n]))
        n++;
    return n;
}

static size_t add_run_lines(struct st_buf *out, const struct st_old *v, size_t j)
{
    const struct st_old_line *now = st_old_lines(&v->now);
    uint32_t run = now[j].run, known = (uint32_t)v->d.run_count;
    size_t n = 1;
    while (j + n < st_old_now(v) && now[j + n].run == run && now[j + n].line == now[j].line + n)
        n++;
    struct st_run_id id =
        run < known ? v->d.runs[run].id : ((struct st_run_id *)(void *)v->runs.p)[run - known];
    st_buf_add_varint(out, n);
    st_buf_add_char(out, 0);
    st_row_add_dot(out, id.dot);
    st_buf_add_varint(out, id.op);
    st_buf_add_varint(out, now[j].line);
    return n;
}

enum st_code st_old_write(const struct st_old *v)
{
    const uint32_t *match = (void *)v->first_match.p;
    bool based = v->first.found && v->first.changes < CHANGES_MAX;
    struct st_buf key, row;
    st_buf_init(&key, v->c->s->alloc);
    st_buf_init(&row, v->c->s->alloc);
    version_key(&key, v->c->op->entity, v->c->r->dot);
    st_buf_add_varint(&row, v->now.form);
    st_buf_add_varint(&row, based ? v->first.changes + 1 : 0);
    if (based)
        st_row_add_dot(&row, v->first_dot);
    for (size_t j = 0, n; j < st_old_now(v); j += n) {
        n = based && match[j] != ST_NO_OLD_LINE ? count_same(v, j, match[j]) : 0;
        if (n == 0) {
            n = add_run_lines(&row, v, j);
            continue;
        }
        st_buf_add_varint(&row, n);
        st_buf_add_char(&row, 1);
        st_buf_add_varint(&row, match[j]);
    }
    enum st_code code = st_kv_put(v->c->s->kv, &key, &row);
    st_buf_release(&key);
    st_buf_release(&row);
    return code;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Appends lines of a run. */
static enum st_code take_run_lines(struct st_str *row, const struct st_document *d, uint32_t count,
                                   struct st_buf *out)
{
    struct st_run_id id;
    uint32_t first;
    if (!st_row_take_dot(row, &id.dot) || !st_row_take_u32(row, &id.op) ||
        !st_row_take_u32(row, &first))
        return ST_DAMAGED;
    const struct st_run *r = st_document_run(d, id);
    if (r == NULL || first >= r->line_count || count > r->line_count - first)
        return ST_DAMAGED;
    for (uint32_t i = 0; i < count; i++) {
        struct st_old_line line = {(uint32_t)(r - d->runs), first + i};
        st_buf_add(out, &line, sizeof line);
    }
    return ST_OK;
}

static enum st_code take_ranges(struct st_str row, const struct st_document *d,
                                const struct st_old_version *base, struct st_buf *out)
{
    enum st_code code = ST_OK;
    while (code == ST_OK && row.n > 0) {
        uint32_t count, first;
        if (!st_row_take_u32(&row, &count) || row.n == 0)
            return ST_DAMAGED;
        bool based = row.p[0] != 0;
        row.p++;
        row.n--;
        if (!based) {
            code = take_run_lines(&row, d, count, out);
            continue;
        }
        if (!st_row_take_u32(&row, &first) || first > st_old_count(base) ||
            count > st_old_count(base) - first)
            return ST_DAMAGED;
        st_buf_add(out, st_old_lines(base) + first, count * sizeof(struct st_old_line));
    }
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

static enum st_code read_row(const struct st_kv *kv, struct st_str entity,
                             const struct st_document *d, struct st_str row, uint32_t depth,
                             struct st_old_version *out);

static enum st_code read_version(const struct st_kv *kv, struct st_str entity,
                                 const struct st_document *d, struct st_dot dot, uint32_t depth,
                                 struct st_old_version *out)
{
    struct st_buf key, row;
    st_buf_init(&key, out->lines.alloc);
    st_buf_init(&row, out->lines.alloc);
    version_key(&key, entity, dot);
    enum st_code code = st_kv_get(kv, &key, &row, &out->found);
    if (code == ST_OK && out->found)
        code = read_row(kv, entity, d, st_buf_str(&row), depth, out);
    st_buf_release(&key);
    st_buf_release(&row);
    return code;
}

static enum st_code read_row(const struct st_kv *kv, struct st_str entity,
                             const struct st_document *d, struct st_str row, uint32_t depth,
                             struct st_old_version *out)
{
    struct st_old_version base = {.found = true};
    struct st_dot dot;
    enum st_code code = ST_OK;
    if (!st_row_take_u32(&row, &out->form) || !st_row_take_u32(&row, &out->changes) ||
        out->changes > depth || (out->changes > 0 && !st_row_take_dot(&row, &dot)))
        return ST_DAMAGED;
    st_buf_init(&base.lines, out->lines.alloc);
    if (out->changes > 0)
        code = read_version(kv, entity, d, dot, out->changes - 1, &base);
    if (code == ST_OK)
        code = base.found ? take_ranges(row, d, &base, &out->lines) : ST_DAMAGED;
    st_buf_release(&base.lines);
    return code;
}

enum st_code st_old_read(const struct st_kv *kv, struct st_str entity, const struct st_document *d,
                         struct st_dot dot, struct st_old_version *out)
{
    st_buf_reset(&out->lines);
    return read_version(kv, entity, d, dot, CHANGES_MAX, out);
}

static enum st_code collect_dot(void *arg, struct st_str key, struct st_str value)
{
    struct st_buf *dots = arg;
    struct st_dot dot;
    (void)value;
    if (key.n < DOT_SIZE)
        return ST_DAMAGED;
    struct st_str tail = {key.p + key.n - DOT_SIZE, DOT_SIZE};
    if (!st_row_take_writer(&tail, &dot.writer) || !st_row_take_u64(&tail, &dot.counter))
        return ST_DAMAGED;
    st_buf_add(dots, &dot, sizeof dot);
    return dots->failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_old_list(const struct st_kv *kv, struct st_str entity, struct st_buf *dots)
{
    struct st_buf prefix;
    st_buf_init(&prefix, dots->alloc);
    st_run_prefix(&prefix, ST_ROW_VERSION, entity);
    enum st_code code = st_kv_each(kv, &prefix, collect_dot, dots);
    st_buf_release(&prefix);
    return code;
}
