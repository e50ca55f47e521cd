/*
 * tracked_text_old_edit.c - the runs that an old version adds, and the lines that it takes out. See
 * tracked_text_old.c.
 *
 * Each place that was changed makes one operation, as in engine/markdown/text_edit.c; they are counted
 * from ST_RECORD_OPS_MAX on.
 */
#include "engine/eventual/v0_1/tracked_text_old_internal.h"

/* As in engine/markdown/text_edit.h when this was written. Bytes. */
#define RUN_SIZE 8192

/* Whether the version takes out a line, by the rules in tracked_text_old.c. */
static bool is_out(const struct st_old *v, unsigned state)
{
    unsigned had = 0;
    if (v->texts == 1 || (v->merged && v->written))
        had = ST_OLD_ALL;
    else if (!v->merged && (v->as_parent || v->written))
        had = ST_OLD_ANY;
    return (state & had) != 0 && (state & ST_OLD_KEPT) == 0;
}

/* Adds lines of the first parent to v->cuts, and marks them so that they are cut only once. */
static void cut_lines(struct st_old *v, size_t from, size_t end)
{
    const struct st_old_line *lines = v->first.lines;
    for (size_t i = from, next; i < end; i = next) {
        next = i + 1;
        if (!is_out(v, *st_old_state(v, lines[i])))
            continue;
        *st_old_state(v, lines[i]) = 0;
        for (; next < end && lines[next].run == lines[i].run &&
               lines[next].line == lines[i].line + (next - i) &&
               is_out(v, *st_old_state(v, lines[next]));
             next++)
            *st_old_state(v, lines[next]) = 0;
        uint32_t first = lines[i].line, last = first + (uint32_t)(next - i) - 1;
        st_lines_add(&v->cuts, (struct st_lines_id){v->d.runs[lines[i].run].id, first, last});
    }
}

/* --- names ------------------------------------------------------------------------------------ */

/* The name of lines that were found in a file when it was tracked follows from them and their
 * place: copies that track the same text, neither knowing of the other, add the same lines. */
static struct st_run_id name_found(struct st_str place, struct st_str text)
{
    struct st_writer writer = {st_old_hash(st_old_hash(1, place), text) | 1,
                               st_old_hash(st_old_hash(2, place), text) | 1};
    return (struct st_run_id){{writer, 1}, ST_RECORD_OPS_MAX};
}

/* Names the run that an operation adds. */
static void name_run(struct st_old *v, uint32_t number, struct st_op *op)
{
    struct st_run_id id = {v->c->r->dot, number};
    if (v->found && op->place.n > 0) {
        id = name_found(op->place, op->value);
        st_buf_reset(&v->name);
        st_run_id_add(&v->name, id);
        op->found = st_buf_str(&v->name);
    }
    st_buf_add(&v->runs, &id, sizeof id);
}

/* --- operations ------------------------------------------------------------------------------- */

/* Adds lines (none: from == end), and takes out what v->cuts names. */
static void change(struct st_old *v, size_t from, size_t end)
{
    const struct st_str *lines = v->now.texts;
    uint32_t made = (uint32_t)(v->runs.n / sizeof(struct st_run_id));
    struct st_op op = {
        .kind = ST_OP_EDIT, .entity = v->c->op->entity, .cuts = st_buf_str(&v->cuts)};
    struct st_change c = *v->c;
    if (from < end) {
        op.place = st_buf_str(&v->place);
        op.value = (struct st_str){lines[from].p,
                                   (size_t)(lines[end - 1].p + lines[end - 1].n - lines[from].p)};
    }
    c.op = &op;
    c.index = ST_RECORD_OPS_MAX + made;
    name_run(v, c.index, &op);
    for (size_t j = from; j < end; j++)
        v->now.lines[j] =
            (struct st_old_line){(uint32_t)v->d.run_count + made, (uint32_t)(j - from)};
    st_document_change(&c, v->edit);
    st_buf_reset(&v->cuts);
}

/* How many lines make one run. */
static size_t run_length(const struct st_str *lines, size_t count)
{
    size_t n = 1;
    while (n < count && (size_t)(lines[n].p + lines[n].n - lines[0].p) <= RUN_SIZE)
        n++;
    return n;
}

/* The next run hangs on the one that was added last. */
static void hang_on_last(struct st_old *v, size_t line_count)
{
    struct st_line_place place = {ST_SIDE_RIGHT, {.line = (uint32_t)line_count - 1}};
    if (v->runs.n == 0)
        return;
    memcpy(&place.line.run, v->runs.p + v->runs.n - sizeof place.line.run, sizeof place.line.run);
    st_buf_reset(&v->place);
    st_line_place_add(&v->place, place);
}

/* Found lines hang one run on the other, so that each place has one name. Others all hang at the
 * same place; at the left of a line, what is added first stands next to it. */
static void add_lines(struct st_old *v, size_t from, size_t end, bool left)
{
    size_t *starts = st_work_array(v->c->w, end - from + 1, sizeof *starts), runs = 0;
    if (starts == NULL)
        return;
    for (size_t j = from; j < end; j += run_length(v->now.texts + j, end - j))
        starts[runs++] = j;
    starts[runs] = end;
    for (size_t k = 0; k < runs; k++) {
        size_t number = left ? runs - 1 - k : k;
        change(v, starts[number], starts[number + 1]);
        if (v->found)
            hang_on_last(v, starts[number + 1] - starts[number]);
    }
}

static struct st_line_id id_of(const struct st_old *v, struct st_old_line line)
{
    return (struct st_line_id){v->d.runs[line.run].id, line.line};
}

/* New lines `from` to `end`. `next`: the line of the first parent that stood there; NULL: none. */
static void insert(struct st_old *v, size_t from, size_t end, const struct st_old_line *next)
{
    const struct st_old_line *now = v->now.lines;
    struct st_line_id before, after;
    if (next == NULL && end < v->now.count)
        next = &now[end];
    if (from > 0)
        before = id_of(v, now[from - 1]);
    if (next != NULL)
        after = id_of(v, *next);
    struct st_line_place place =
        st_document_place(&v->d, from > 0 ? &before : NULL, next != NULL ? &after : NULL);
    st_buf_reset(&v->place);
    st_line_place_add(&v->place, place);
    add_lines(v, from, end, place.side == ST_SIDE_LEFT);
}

/* Handles one gap between matched lines: lines i to i_end of the first parent became lines j to
 * j_end. */
static void change_piece(struct st_old *v, size_t i, size_t i_end, size_t j, size_t j_end)
{
    const struct st_old_line *next = i < v->first.count ? &v->first.lines[i] : NULL;
    cut_lines(v, i, i_end);
    while (j < j_end) {
        size_t end = st_old_new_end(v, j);
        if (end > j)
            insert(v, j, end, next);
        next = NULL;
        j = end + 1;
    }
    if (v->cuts.n > 0)
        change(v, 0, 0);
}

/* Takes out the remaining lines, which belong to further parents. */
static void cut_rest(struct st_old *v)
{
    for (size_t i = 0; i < v->d.run_count; i++) {
        const struct st_run *r = &v->d.runs[i];
        for (uint32_t line = 0, first; line < r->line_count; line++) {
            for (first = line; line < r->line_count && is_out(v, r->states[line]);)
                line++;
            if (line > first)
                st_lines_add(&v->cuts, (struct st_lines_id){r->id, first, line - 1});
        }
    }
    if (v->cuts.n > 0)
        change(v, 0, 0);
}

void st_old_edit(struct st_old *v)
{
    const uint32_t *match = v->first.match;
    size_t i = 0, j = 0, count = v->now.count;
    while (j <= count) {
        size_t j_end = j, i_end = v->first.count;
        while (j_end < count && (!v->first.found || match[j_end] == ST_NO_OLD_LINE))
            j_end++;
        if (j_end < count)
            i_end = match[j_end];
        change_piece(v, i, i_end, j, j_end);
        i = i_end + 1;
        j = j_end + 1;
    }
    cut_rest(v);
}
