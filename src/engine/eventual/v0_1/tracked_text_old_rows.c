/*
 * tracked_text_old_rows.c - the rows of old versions: which run has each line of them.
 *
 * Most versions differ little from the one before. So a row usually refers to that base, and only
 * sometimes has the whole list (v, dot: see state_rows.c):
 *   v form, v changes; unless changes is 0: dot of the base
 *   then ranges of lines, each in one of two forms:
 *     of the base: v count, byte 1, v first
 *     of a run:    v count, byte 0, dot, v operation, v first
 */
#include "engine/eventual/v0_1/tracked_text_old_internal.h"

/* How many rows are read for one list. */
#define CHANGES_MAX 32

static void version_key(struct st_buf *out, struct st_str entity, struct st_dot dot)
{
    st_key_begin(out, ST_ROW_VERSION, entity);
    st_key_add_dot(out, dot);
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool same_line(struct st_old_line a, struct st_old_line b)
{
    return a.run == b.run && a.line == b.line;
}

/* How many lines from j on are those of the base from i on. */
static size_t count_same(const struct st_old *v, size_t j, size_t i)
{
    size_t n = 0, count = v->now.count, had = v->first.count;
    while (j + n < count && i + n < had && same_line(v->now.lines[j + n], v->first.lines[i + n]))
        n++;
    return n;
}

static size_t add_run_lines(struct st_buf *out, const struct st_old *v, size_t j)
{
    const struct st_old_line *now = v->now.lines;
    uint32_t run = now[j].run, known = (uint32_t)v->d.run_count;
    size_t n = 1;
    while (j + n < v->now.count && now[j + n].run == run && now[j + n].line == now[j].line + n)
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

void st_old_write(const struct st_old *v)
{
    const uint32_t *match = v->first.match;
    bool based = v->first.found && v->first.changes < CHANGES_MAX;
    struct st_buf *row = st_work_value(v->c->w);
    version_key(st_work_key(v->c->w), v->c->op->entity, v->c->r->dot);
    st_buf_add_varint(row, v->now.form);
    st_buf_add_varint(row, based ? v->first.changes + 1 : 0);
    if (based)
        st_row_add_dot(row, v->first.dot);
    for (size_t j = 0, n; j < v->now.count; j += n) {
        n = based && match[j] != ST_NO_OLD_LINE ? count_same(v, j, match[j]) : 0;
        if (n == 0) {
            n = add_run_lines(row, v, j);
            continue;
        }
        st_buf_add_varint(row, n);
        st_buf_add_char(row, 1);
        st_buf_add_varint(row, match[j]);
    }
    st_work_put(v->c->w);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Appends the lines of the next range. False if the row is damaged. */
static bool take_range(struct st_str *row, const struct st_document *d,
                       const struct st_old_version *base, struct st_buf *out)
{
    struct st_run_id id;
    uint32_t count, first;
    unsigned based;
    if (!st_row_take_u32(row, &count) || !st_row_take_byte(row, 1, &based))
        return false;
    if (based) {
        if (!st_row_take_u32(row, &first) || first >= base->count || count > base->count - first)
            return false;
        st_buf_add(out, base->lines + first, count * sizeof *base->lines);
        return true;
    }
    if (!st_row_take_dot(row, &id.dot) || !st_row_take_u32(row, &id.op) ||
        !st_row_take_u32(row, &first))
        return false;
    const struct st_run *r = st_document_run(d, id);
    if (r == NULL || first >= r->line_count || count > r->line_count - first)
        return false;
    for (uint32_t i = 0; i < count; i++) {
        struct st_old_line line = {(uint32_t)(r - d->runs), first + i};
        st_buf_add(out, &line, sizeof line);
    }
    return true;
}

static struct st_old_version read_version(const struct st_old *v, struct st_dot dot, uint32_t depth)
{
    struct st_work *w = v->c->w;
    struct st_old_version out = {.dot = dot}, base = {.found = true};
    struct st_buf copy = {.alloc = &w->alloc}, lines = {.alloc = &w->alloc};
    version_key(st_work_key(w), v->c->op->entity, dot);
    if (!st_work_get(w, &copy))
        return out;

    struct st_str row = st_buf_str(&copy);
    bool intact = st_row_take_u32(&row, &out.form) && st_row_take_u32(&row, &out.changes) &&
                  out.changes <= depth && (out.changes == 0 || st_row_take_dot(&row, &base.dot));
    if (intact && out.changes > 0)
        base = read_version(v, base.dot, out.changes - 1);
    while (intact && row.n > 0)
        intact = take_range(&row, &v->d, &base, &lines);
    out.found = st_work_expect(w, intact && base.found);
    out.lines = (void *)lines.p;
    out.count = lines.n / sizeof *out.lines;
    st_alloc_free(&w->alloc, base.lines); /* early, as one work may read all versions */
    st_buf_release(&copy);
    return out;
}

struct st_old_version st_old_read(const struct st_old *v, struct st_dot dot)
{
    return read_version(v, dot, CHANGES_MAX);
}
