/*
 * document_apply.c - what an operation "edit" changes: the row of the run that it adds, and those
 * of the runs that it takes lines out of. Its cost does not depend on how long the text is.
 */
#include "core/document_internal.h"

/* Whether the author knew that operation. Copies with 0.1.0 receive edits, but do not show them. */
static bool is_known(const struct st_change *c, struct st_run_id by)
{
    if (st_lines_unaware(c->op->cuts))
        return st_dot_compare(by.dot, c->r->dot) == 0;
    if (c->index >= ST_RECORD_OPS_MAX && by.op < ST_RECORD_OPS_MAX)
        return false;
    return st_dot_compare(by.dot, c->r->dot) == 0 || st_change_knows(c, by.dot);
}

/* --- taking lines out ------------------------------------------------------------------------- */

/* The removals of a run, being written anew. */
struct removals {
    struct st_buf *list;
    bool overlap; /* two authors took out the same line, and neither knew of the other */
};

/* Lines `first` up to `end` of a removal. */
static void add_part(struct removals *out, const struct st_removal *r, uint32_t first, uint32_t end)
{
    if (first < end)
        st_removal_add(out->list, &(struct st_removal){r->by, r->run, first, end - first});
}

/* Adds a removal to those of a row. Where it overlaps a removal that its author knew, it replaces
 * that one. */
static enum st_code add_removal(const struct st_change *c, struct st_str list,
                                const struct st_removal *more, struct removals *out)
{
    bool added = false;
    uint32_t end = more->first + more->count;
    struct st_removal r;
    while (list.n > 0) {
        if (!st_removal_take(&list, &r))
            return ST_DAMAGED;
        int order = st_run_id_compare(r.by, more->by);
        if (!added && (order > 0 || (order == 0 && r.first > more->first))) {
            add_part(out, more, more->first, end);
            added = true;
        }
        uint32_t r_end = r.first + r.count;
        bool meet = r.first < end && more->first < r_end;
        if (meet && is_known(c, r.by)) {
            add_part(out, &r, r.first, more->first);
            add_part(out, &r, end, r_end);
        } else {
#ifndef ST_DEFECT_OVERLAP_UNSEEN
            out->overlap = out->overlap || meet;
#endif
            add_part(out, &r, r.first, r_end);
        }
    }
    if (!added)
        add_part(out, more, more->first, end);
    return out->list->failed ? ST_NO_MEMORY : ST_OK;
}

/* Appends the cuts of a row, then the lines of `more` that were not yet gone. */
static enum st_code add_cuts(struct st_cuts cuts, struct st_cut more, struct st_buf *out)
{
    uint32_t end = more.first + more.count, next;
#ifndef ST_DEFECT_CUT_FORGOTTEN
    st_buf_add_str(out, cuts.list);
#endif
    for (; more.first < end; more.first = next) {
        bool gone = st_cuts_have(cuts, more.first, &next);
        next = next < end ? next : end;
        more.count = next - more.first;
        if (!gone)
            st_cut_add(out, &more);
    }
    return out->failed ? ST_NO_MEMORY : ST_OK;
}

static enum st_code put_run(const struct st_change *c, const struct st_run *r)
{
    st_buf_reset(&c->s->value);
    st_run_encode(&c->s->value, r);
    return st_kv_put(c->s->kv, &c->s->key, &c->s->value);
}

/* Reads the row of a run; it is lent by the state's `copy`, and its key stays in `key`. */
static enum st_code get_run(const struct st_change *c, struct st_run_id id, struct st_run *out,
                            bool *found)
{
    struct st_state *s = c->s;
    st_buf_reset(&s->key);
    st_run_key(&s->key, ST_ROW_RUN, c->op->entity, id);
    enum st_code code = st_kv_get(s->kv, &s->key, &s->copy, found);
    out->id = id;
    if (code == ST_OK && *found && !st_run_decode(st_buf_str(&s->copy), out))
        code = ST_DAMAGED;
    return code;
}

static enum st_code take_out(const struct st_change *c, uint64_t edit,
                             const struct st_lines_id *lines)
{
    struct st_state *s = c->s;
    struct removals removals = {&s->rows, false};
    struct st_run r;
    bool found;
    enum st_code code = get_run(c, lines->run, &r, &found);
    /* A line that does not exist needs no removal. */
    if (code != ST_OK || !found || lines->first >= r.line_count)
        return code;
    uint32_t last = lines->last < r.line_count ? lines->last : r.line_count - 1;
    struct st_run_id by = {c->r->dot, c->index}, run = by;
    if (c->op->place.n > 0 && c->op->found.n > 0 && !st_run_id_parse(c->op->found, &run))
        return ST_INVALID;
    struct st_removal removal = {by, run, lines->first, last - lines->first + 1};
    st_buf_reset(&s->rows);
    st_buf_reset(&s->held);
    code = add_removal(c, r.removals, &removal, &removals);
    if (code == ST_OK)
        code = add_cuts(r.cuts, (struct st_cut){removal.first, removal.count, edit}, &s->held);
    if (code != ST_OK)
        return code;
    r.removals = st_buf_str(&s->rows);
    r.cuts.list = st_buf_str(&s->held);
    code = put_run(c, &r);
    if (code != ST_OK || !removals.overlap)
        return code;
    st_buf_reset(&s->key);
    st_run_key(&s->key, ST_ROW_OVERLAP, c->op->entity, r.id);
    return st_kv_mark(s->kv, &s->key, true);
}

/* --- adding lines ----------------------------------------------------------------------------- */

static uint32_t count_lines(struct st_str text)
{
    uint32_t n = 1;
    for (size_t i = 0; i < text.n; i++)
        n += text.p[i] == '\n';
    return n;
}

static enum st_code add_run(const struct st_change *c, uint64_t edit)
{
    const struct st_op *op = c->op;
    struct st_run r, had;
    bool found;
    struct st_run_id id = {c->r->dot, c->index};
    struct st_line_place place;
    if (!st_line_place_parse(op->place, &place) ||
        (op->found.n > 0 && !st_run_id_parse(op->found, &id)))
        return ST_INVALID;
    r = (struct st_run){.id = id,
                        .place = place,
                        .found = op->found.n > 0,
                        .time = c->r->time,
                        .agent = c->r->agent,
                        .edit = edit,
                        .text = op->value,
                        .line_count = count_lines(op->value)};
    enum st_code code = get_run(c, id, &had, &found);
    if (code != ST_OK)
        return code;
    if (!found)
        return put_run(c, &r);
    /* Several copies found the same text: the earliest counts, and what was taken out of it stays
     * out. */
    int order = st_hlc_compare(r.time, had.time);
    if (order > 0 || (order == 0 && st_str_compare(r.agent, had.agent) >= 0))
        return ST_OK;
    had.time = r.time;
    had.agent = r.agent;
    return put_run(c, &had);
}

/* --- the register row ------------------------------------------------------------------------- */

uint64_t st_edits_parse(struct st_str value)
{
    uint64_t n = 0;
    for (size_t i = 0; i < value.n; i++)
        n = n * 10 + (uint64_t)(value.p[i] - '0');
    return n;
}

enum st_code st_document_note(const struct st_change *c, uint64_t *edit)
{
    struct st_state *s = c->s;
    bool found;
    uint64_t members;
    struct st_items list = {&s->items, &s->items_cap, 0, s->alloc};
    struct st_item now = {.kind = ST_ITEM_VALUE,
                          .dot = c->r->dot,
                          .op = c->index,
                          .time = c->r->time,
                          .agent = c->r->agent};
    st_buf_reset(&s->key);
    st_key_register(&s->key, c->op->entity, ST_STR(ST_DOCUMENT_TEXT));
    enum st_code code = st_kv_get(s->kv, &s->key, &s->copy, &found);
    if (code == ST_OK && found)
        code = st_register_decode(st_buf_str(&s->copy), &list, &members);
    if (code != ST_OK)
        return code;
    *edit = 1 + (list.n > 0 ? st_edits_parse(s->items[0].value) : 0);
    if (list.n > 0 && st_item_compare_time(&s->items[0], &now) > 0)
        now = s->items[0];
    st_buf_reset(&s->rows);
    st_buf_add_u64(&s->rows, *edit);
    now.value = st_buf_str(&s->rows);
    st_buf_reset(&s->value);
    st_register_encode(&s->value, &now, 1, 0);
    code = s->rows.failed ? ST_NO_MEMORY : st_kv_put(s->kv, &s->key, &s->value);
    return code == ST_OK ? st_kv_touch(c, st_buf_str(&s->key)) : code;
}

/* Lists lines of other agents that the operation took out, and that its author may not have
 * seen. */
static enum st_code note_unseen(const struct st_change *c)
{
    struct st_state *s = c->s;
    struct st_str cuts = c->op->cuts;
    struct st_unseen_row row = {.entity = c->op->entity,
                                .attribute = ST_STR(ST_DOCUMENT_TEXT),
                                .agent = c->r->agent,
                                .time = c->r->time,
                                .lost_kind = ST_ITEM_VALUE};
    struct st_lines_id lines;
    enum st_code code = ST_OK;
    st_buf_reset(&s->value);
    while (code == ST_OK && cuts.n > 0 && st_lines_take(&cuts, &lines)) {
        struct st_run r;
        bool found;
        code = get_run(c, lines.run, &r, &found);
        if (code != ST_OK || !found || st_str_equal(r.agent, c->r->agent))
            continue;
        row.lost_count += lines.last - lines.first + 1;
        row.lost = lines.run.dot;
        row.lost_agent = r.agent;
        row.lost_time = r.time;
        row.lost_value = r.text;
        st_buf_reset(&s->value);
        st_unseen_encode(&s->value, &row);
    }
    if (code != ST_OK || row.lost_count == 0)
        return code;
    st_buf_reset(&s->key);
    st_unseen_key(&s->key, c->r->dot, c->index);
    return st_kv_put(s->kv, &s->key, &s->value);
}

enum st_code st_document_change(const struct st_change *c, uint64_t edit)
{
    struct st_str cuts = c->op->cuts;
    struct st_lines_id lines;
    enum st_code code = ST_OK;
    while (code == ST_OK && cuts.n > 0)
        code = st_lines_take(&cuts, &lines) ? take_out(c, edit, &lines) : ST_INVALID;
    if (code == ST_OK && c->op->dot.counter != 0)
        code = note_unseen(c);
    if (code == ST_OK && c->op->place.n > 0)
        code = add_run(c, edit);
    if (code == ST_OK && c->op->cuts.n > 0)
        code = st_document_follow_cases(c);
    return code;
}

enum st_code st_document_edit(const struct st_change *c)
{
    uint64_t edit = 0;
    enum st_code code = st_document_note(c, &edit);
    return code == ST_OK ? st_document_change(c, edit) : code;
}
