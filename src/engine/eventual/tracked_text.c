/*
 * tracked_text.c - the text of a tracked file: its runs read from their rows, and their lines in order.
 *
 * Each run has a list of its children, in the order of the text. First come the children in front
 * of its lines, from the first line to the last. Then come those behind its lines, from the last to
 * the first. So one pass over the tree needs only one cursor for each level.
 */
#include "engine/core/record_internal.h"
#include "engine/eventual/tracked_text_internal.h"

void st_document_release(struct st_document *d)
{
    st_buf_release(&d->rows);
    st_buf_release(&d->list);
    st_buf_release(&d->lines);
    st_buf_release(&d->order);
}

/* --- reading the rows ------------------------------------------------------------------------- */

static enum st_code decode(struct st_document *d)
{
    struct st_str rows = st_buf_str(&d->rows), key, row;
    while (st_row_list_take(&rows, &key, &row)) {
        struct st_run r;
        if (!st_run_key_split(key, &r.id) || !st_run_decode(row, &r) || r.line_count > r.text.n + 1)
            return ST_DAMAGED;
        r.replica = r.id.dot.writer.replica;
        st_buf_add(&d->list, &r, sizeof r);
        d->line_count += r.line_count;
    }
    d->runs = (void *)d->list.p;
    d->run_count = d->list.n / sizeof *d->runs;
    return d->list.failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code find_states(struct st_run *r, uint64_t edits)
{
    r->is_absent = r->edit > edits;
    memset(r->states, r->is_absent ? ST_LINE_GONE : ST_LINE_SHOWN, r->line_count);
    struct st_cuts cuts = r->cuts;
    struct st_cut cut;
    while (cuts.list.n > 0) {
        if (!st_cut_take(&cuts, &cut) || cut.first >= r->line_count ||
            cut.count > r->line_count - cut.first)
            return ST_DAMAGED;
        if (cut.edit <= edits)
            memset(r->states + cut.first, ST_LINE_GONE, cut.count);
    }
    return ST_OK;
}

/* Finds where each line begins, and which lines were gone after `edits` edits. */
static enum st_code find_lines(struct st_run *r, uint64_t edits)
{
    uint32_t line = 0;
    r->starts[0] = 0;
    for (const char *p = r->text.p, *end = p + r->text.n;
         p < end && (p = memchr(p, '\n', (size_t)(end - p))) != NULL;) {
        if (++line == r->line_count)
            return ST_DAMAGED;
        r->starts[line] = (uint32_t)(++p - r->text.p);
    }
    r->starts[line + 1] = (uint32_t)r->text.n + 1;
    return line + 1 == r->line_count ? find_states(r, edits) : ST_DAMAGED;
}

void st_document_rewind(struct st_document *d, uint64_t edits)
{
    for (size_t i = 0; i < d->run_count; i++)
        (void)find_states(&d->runs[i], edits);
}

const struct st_run *st_document_run(const struct st_document *d, struct st_run_id id)
{
    size_t low = 0, high = d->run_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = st_run_id_compare(d->runs[middle].id, id);
        if (order == 0)
            return &d->runs[middle];
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return NULL;
}

/* --- the order -------------------------------------------------------------------------------- */

int st_run_compare_age(const struct st_run *a, const struct st_run *b)
{
    if (a->found != b->found)
        return a->found ? -1 : 1;
    int order = a->found ? 0 : st_hlc_compare(a->time, b->time);
    return order != 0 ? order : st_run_id_compare(a->id, b->id);
}

/* Sorts by parent, then in the order of the text. */
static int compare_runs(const struct st_run *a, const struct st_run *b)
{
    if (a->parent != b->parent)
        return a->parent < b->parent ? -1 : 1;
    bool left = a->place.side == ST_SIDE_LEFT;
    if (a->place.side != b->place.side)
        return left ? -1 : 1;
    uint32_t x = a->place.line.line, y = b->place.line.line;
    if (x != y)
        return (x < y) == left ? -1 : 1;
    int order = st_run_compare_age(a->oldest, b->oldest);
    return left ? -order : order;
}

/* Sorts in the order of arrival, so a parent comes before its children. */
static int compare_edits(const struct st_run *a, const struct st_run *b)
{
    if (a->edit != b->edit)
        return a->edit < b->edit ? -1 : 1;
    return st_run_id_compare(a->id, b->id);
}

/* Sorts the numbers of all runs: a merge sort, as the core has no other. */
static void sort_runs(const struct st_document *d, uint32_t *list, uint32_t *spare,
                      int (*compare)(const struct st_run *a, const struct st_run *b))
{
    const struct st_run *runs = d->runs;
    size_t count = d->run_count;
    for (size_t i = 0; i < count; i++)
        list[i] = (uint32_t)i;
    for (size_t width = 1; width < count; width *= 2) {
        for (size_t from = 0; from < count; from += 2 * width) {
            size_t middle = from + width < count ? from + width : count;
            size_t end = from + 2 * width < count ? from + 2 * width : count;
            size_t a = from, b = middle;
            for (size_t i = from; i < end; i++) {
                bool first =
                    b == end || (a < middle && compare(&runs[list[a]], &runs[list[b]]) <= 0);
                spare[i] = first ? list[a++] : list[b++];
            }
        }
        memcpy(list, spare, count * sizeof *list);
    }
}

void st_document_list_by_arrival(const struct st_document *d, uint32_t *list, uint32_t *spare)
{
    sort_runs(d, list, spare, compare_edits);
}

static int compare_ids(const struct st_run *a, const struct st_run *b)
{
    return st_run_id_compare(a->id, b->id);
}

/* A scan gives the runs in this order already. */
static enum st_code sort_by_id(struct st_document *d)
{
    size_t n = d->run_count, sorted_count = 1;
    while (sorted_count < n && compare_ids(&d->runs[sorted_count - 1], &d->runs[sorted_count]) < 0)
        sorted_count++;
    if (sorted_count >= n)
        return ST_OK;

    struct st_buf sorted = {.alloc = d->list.alloc};
    if (!st_buf_reserve(&d->order, 2 * n * sizeof(uint32_t)))
        return ST_NO_MEMORY;
    uint32_t *list = (void *)d->order.p;
    sort_runs(d, list, list + n, compare_ids);
    for (size_t i = 0; i < n; i++)
        st_buf_add(&sorted, &d->runs[list[i]], sizeof *d->runs);

    st_buf_release(&d->list);
    d->list = sorted;
    d->runs = (void *)sorted.p;
    return sorted.failed ? ST_NO_MEMORY : ST_OK;
}

/* One level of the pass over the tree. */
struct visit {
    uint32_t run, child, line; /* the next child, the next line */
};

static void add_lines(struct st_document *d, uint32_t root, struct visit *v, uint32_t until)
{
    for (; v->line < until; v->line++) {
        struct st_span *last = d->span_count > 0 ? &d->spans[d->span_count - 1] : NULL;
        uint32_t run = st_twins_show(d, v->run, v->line);
        if (run == ST_NO_RUN)
            continue;
        if (last != NULL && last->run == run && last->first + last->count == v->line)
            last->count++;
        else
            d->spans[d->span_count++] = (struct st_span){run, v->line, 1, root};
    }
}

/* list: the runs in order; firsts[i]: the first of them that hangs on run i. */
static void walk(struct st_document *d, const uint32_t *list, const uint32_t *firsts,
                 struct visit *stack)
{
    uint32_t count = (uint32_t)d->run_count;
    for (uint32_t root = firsts[count]; root < count; root++) {
        size_t depth = 0;
        stack[depth++] = (struct visit){list[root], firsts[list[root]], 0};
        while (depth > 0) {
            struct visit *v = &stack[depth - 1];
            const struct st_run *r = &d->runs[v->run];
            const struct st_run *child = v->child < count ? &d->runs[list[v->child]] : NULL;
            if (child != NULL && child->parent != v->run)
                child = NULL;
            bool in_front = child != NULL && child->place.side == ST_SIDE_LEFT;
            add_lines(d, list[root], v, in_front ? child->place.line.line : r->line_count);
            if (child != NULL) {
                uint32_t next = list[v->child++];
                stack[depth++] = (struct visit){next, firsts[next], 0};
            } else {
                depth--;
            }
        }
    }
}

/* Whether a run hangs on one that its own record adds later, or on itself. */
static bool is_ahead(const struct st_run *r, const struct st_run *parent)
{
    return st_dot_compare(r->id.dot, parent->id.dot) == 0 && parent->id.op >= r->id.op;
}

/* Finds the parent of each run. An unknown place, such as a line that was dropped, counts as the
 * beginning of the text. */
static void find_parents(struct st_document *d)
{
    for (size_t i = 0; i < d->run_count; i++) {
        struct st_run *r = &d->runs[i];
        const struct st_run *parent =
            r->place.side != ST_SIDE_START ? st_document_run(d, r->place.line.run) : NULL;
        bool is_known =
            parent != NULL && r->place.line.line < parent->line_count && !is_ahead(r, parent);
        d->is_irregular |= is_known ? compare_edits(parent, r) > 0 : r->place.side != ST_SIDE_START;
        if (!is_known)
            r->place = (struct st_line_place){.side = ST_SIDE_START};
        r->parent = r->place.side != ST_SIDE_START ? (uint32_t)(parent - d->runs) : ST_NO_RUN;
    }
}

struct st_line_place st_run_place_on_first_twin(const struct st_document *d, const struct st_run *r)
{
    struct st_line_place place = r->place;
    if (r->parent != ST_NO_RUN)
        place.line.run = d->runs[r->parent].id;
    return place;
}

/* What the pass over the tree needs, behind the spans in d->order. */
struct order {
    struct visit *stack;
    uint32_t *list, *firsts;
};

static struct order order_of(const struct st_document *d)
{
    struct visit *stack = (void *)(d->spans + d->line_count);
    uint32_t *list = (void *)(stack + d->run_count);
    return (struct order){stack, list, list + d->run_count};
}

void st_document_order(struct st_document *d)
{
    struct order o = order_of(d);
    d->span_count = 0;
    walk(d, o.list, o.firsts, o.stack);
}

static void sort_siblings(struct st_document *d)
{
    size_t n = d->run_count;
    struct order o = order_of(d);
    sort_runs(d, o.list, o.firsts, compare_runs);
    for (size_t i = 0; i <= n; i++)
        o.firsts[i] = (uint32_t)n;
    for (size_t i = n; i > 0; i--) {
        uint32_t parent = d->runs[o.list[i - 1]].parent;
        o.firsts[parent == ST_NO_RUN ? n : parent] = (uint32_t)i - 1;
    }
}

void st_document_sort(struct st_document *d)
{
    if (d->run_count == 0)
        return;
    if (st_document_find_oldest(d))
        sort_siblings(d);
    st_document_order(d);
}

static enum st_code put_in_order(struct st_document *d)
{
    size_t n = d->run_count;
    size_t tree_size = n * sizeof(struct visit) + (2 * n + 1) * sizeof(uint32_t);
    size_t size = d->line_count * sizeof *d->spans + tree_size;
    if (!st_buf_reserve(&d->order, size))
        return ST_NO_MEMORY;
    st_buf_advance(&d->order, size);
    d->spans = (void *)d->order.p;
    struct order o = order_of(d);
    find_parents(d);
    st_document_list_by_arrival(d, o.list, o.firsts);
    st_document_find_twins(d, o.list, (uint32_t *)o.stack);
    (void)st_document_find_oldest(d);
    sort_siblings(d);
    st_document_order(d);
    return ST_OK;
}

static enum st_code split_lines(struct st_document *d)
{
    size_t lines = d->line_count;
    size_t size = (lines + d->run_count) * sizeof(uint32_t) + lines;
    if (!st_buf_reserve(&d->lines, size))
        return ST_NO_MEMORY;
    st_buf_advance(&d->lines, size);
    uint32_t *starts = (void *)d->lines.p;
    unsigned char *states = (void *)(starts + lines + d->run_count);
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < d->run_count; i++) {
        struct st_run *r = &d->runs[i];
        r->starts = starts;
        r->states = states;
        starts += r->line_count + 1;
        states += r->line_count;
        code = find_lines(r, d->edits);
    }
    return code;
}

struct st_document st_document_empty(uint64_t edits, const struct st_alloc *alloc)
{
    struct st_buf empty = {.alloc = alloc};
    return (struct st_document){
        .edits = edits, .rows = empty, .list = empty, .lines = empty, .order = empty};
}

enum st_code st_document_build(struct st_document *d)
{
    if (d->rows.n == 0)
        return ST_OK;

    enum st_code code = decode(d);
    if (code == ST_OK)
        code = sort_by_id(d);
    if (code == ST_OK)
        code = split_lines(d);
    return code == ST_OK ? put_in_order(d) : code;
}

enum st_code st_document_read(const struct st_kv *kv, struct st_str entity, uint64_t edits,
                              const struct st_alloc *alloc, struct st_document *out)
{
    struct st_buf prefix = {.alloc = alloc};
    *out = st_document_empty(edits, alloc);
    st_key_begin(&prefix, ST_ROW_RUN, entity);
    enum st_code code = st_kv_each(kv, &prefix, st_row_list_add, &out->rows);
    st_buf_release(&prefix);
    return code == ST_OK ? st_document_build(out) : code;
}

enum st_code st_document_add_found(struct st_document *d, const struct st_op *edits, size_t count)
{
    struct st_buf key = {.alloc = d->rows.alloc}, row = key;
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < count; i++) {
        struct st_run r = {.found = true, .edit = UINT64_MAX - count + i, .text = edits[i].value};
        if (!st_run_id_parse(edits[i].found, &r.id) || st_document_run(d, r.id) != NULL)
            continue;

        (void)st_line_place_parse(edits[i].place, &r.place);
        r.line_count = st_run_count_lines(r.text);
        st_buf_reset(&key);
        st_buf_reset(&row);
        st_run_key(&key, ST_ROW_RUN, edits[i].entity, r.id);
        st_run_encode(&row, &r);
        code = key.failed || row.failed
                   ? ST_NO_MEMORY
                   : st_row_list_add(&d->rows, st_buf_str(&key), st_buf_str(&row));
    }
    st_buf_release(&key);
    st_buf_release(&row);

    st_buf_reset(&d->list);
    st_buf_reset(&d->lines);
    st_buf_reset(&d->order);
    d->run_count = d->span_count = d->line_count = 0;
    return code == ST_OK ? st_document_build(d) : code;
}

/* --- the text --------------------------------------------------------------------------------- */

struct st_str st_run_line(const struct st_run *r, uint32_t line)
{
    return (struct st_str){r->text.p + r->starts[line], r->starts[line + 1] - r->starts[line] - 1};
}

void st_document_text(const struct st_document *d, struct st_buf *out)
{
    for (size_t i = 0; i < d->span_count; i++) {
        const struct st_run *r = &d->runs[d->spans[i].run];
        uint32_t from = r->starts[d->spans[i].first];
        uint32_t end = r->starts[d->spans[i].first + d->spans[i].count];
        st_buf_add(out, r->text.p + from, end - from - 1);
        st_buf_add_char(out, '\n');
    }
}

static const struct st_run *first_twin(const struct st_document *d, struct st_run_id id)
{
    return &d->runs[st_document_run(d, id)->first_twin];
}

/* Whether b hangs at the right of a, at any depth. */
static bool is_right_below(const struct st_document *d, const struct st_line_id *a,
                           const struct st_line_id *b)
{
    const struct st_run *above = first_twin(d, a->run), *r = first_twin(d, b->run);
    uint32_t line = b->line;
    bool left = false;
    while (r != above) {
        left = r->place.side == ST_SIDE_LEFT;
        line = r->place.line.line;
        if (r->parent == ST_NO_RUN)
            return false;
        r = &d->runs[r->parent];
    }
    return line == a->line ? !left : line > a->line;
}

struct st_line_place st_document_place(const struct st_document *d, const struct st_line_id *before,
                                       const struct st_line_id *after)
{
    if (after != NULL && (before == NULL || is_right_below(d, before, after)))
        return (struct st_line_place){ST_SIDE_LEFT, *after};
    if (before != NULL)
        return (struct st_line_place){ST_SIDE_RIGHT, *before};
    return (struct st_line_place){.side = ST_SIDE_START};
}

enum st_code st_document_edits(const struct st_kv *kv, struct st_str entity,
                               struct st_read_scratch *scratch, uint64_t *edits,
                               struct st_edit_origin *latest)
{
    struct st_attribute a;
    enum st_code code = st_rows_read(kv, entity, ST_STR(ST_DOCUMENT_TEXT), scratch, &a);
    bool found = code == ST_OK && a.count > 0;
    struct st_str number = found ? a.items[0].value : ST_STR("0");
    (void)st_take_digits(&number, ST_U53_MAX, edits);
    if (found && latest != NULL)
        *latest = (struct st_edit_origin){{a.items[0].dot, a.items[0].op}, a.items[0].time.ms};
    return code;
}

/* Appends lines `first` to `last`, each with \n and `mark` in front. */
static void add_marked(struct st_buf *out, char mark, struct st_str text, uint32_t first,
                       uint32_t last)
{
    bool more = true;
    for (uint32_t i = 0; more && i <= last; i++) {
        size_t size = text.n;
        struct st_str line = st_take_until(&text, '\n');
        more = line.n < size;
        if (i < first)
            continue;
        if (out->n > 0)
            st_buf_add_char(out, '\n');
        st_buf_add_char(out, mark);
        st_buf_add_str(out, line);
    }
}

enum st_code st_edit_describe(const struct st_kv *kv, const struct st_op *op,
                              const struct st_alloc *alloc, struct st_buf *out)
{
    struct st_str cuts = op->cuts;
    struct st_lines_id lines;
    struct st_run r;
    struct st_work w;
    st_work_begin(&w, kv, alloc);
    while (st_lines_take(&cuts, &lines))
        if (st_run_load(&w, op->entity, lines.run, &w.row, &r))
            add_marked(out, '-', r.text, lines.first, lines.last);
    if (op->place.n > 0)
        add_marked(out, '+', op->value, 0, UINT32_MAX);
    st_work_note(&w, out->failed ? ST_NO_MEMORY : ST_OK);
    return st_work_end(&w);
}

bool st_document_is_text(struct st_str entity, struct st_str attribute)
{
    return st_str_equal(attribute, ST_STR(ST_DOCUMENT_TEXT)) &&
           st_entity_kind(entity) == ST_ENTITY_DOCUMENT;
}

enum st_code st_document_form(const struct st_kv *kv, struct st_str entity,
                              const struct st_alloc *alloc, unsigned *form)
{
    struct st_read_scratch scratch;
    struct st_attribute a;
    st_read_scratch_init(&scratch, alloc);
    enum st_code code = st_rows_read(kv, entity, ST_STR(ST_DOCUMENT_FORM), &scratch, &a);
    *form = code == ST_OK && a.shown < a.count ? st_form_read(a.items[a.shown].value) : 0;
    st_read_scratch_release(&scratch);
    return code;
}

enum st_code st_document_file(const struct st_kv *kv, struct st_str entity, uint64_t edits,
                              const struct st_alloc *alloc, struct st_buf *out)
{
    struct st_document d;
    struct st_buf lines;
    unsigned form = 0;
    st_buf_init(&lines, alloc);
    enum st_code code = st_document_read_recent(kv, entity, edits, edits, alloc, &d);
    if (code == ST_OK)
        code = st_document_form(kv, entity, alloc, &form);
    if (code == ST_OK) {
        st_document_text(&d, &lines);
        st_form_put_on(st_buf_str(&lines), form, out);
        code = lines.failed || out->failed ? ST_NO_MEMORY : ST_OK;
    }
    st_document_release(&d);
    st_buf_release(&lines);
    return code;
}
