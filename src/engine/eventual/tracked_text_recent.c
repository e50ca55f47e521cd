/* tracked_text_recent.c - keeps and reads the rows of tracked_text_recent.h. */
#include "engine/eventual/tracked_text_recent.h"

/* --- rows ------------------------------------------------------------------------------------- */

bool st_recent_load(struct st_work *w, struct st_str entity, uint64_t edits, struct st_buf *row,
                    struct st_recent *out)
{
    struct st_recent r = {0};
    unsigned knows_heads = 0;
    st_key_begin(st_work_key(w), ST_ROW_RECENT, entity);
    if (!st_work_get(w, row))
        return false;

    struct st_str rest = st_buf_str(row);
    bool is_intact = st_take_varint(&rest, &r.edits) && st_take_varint(&rest, &r.horizon) &&
                     st_take_varint(&rest, &r.pruned_at) && st_take_varint(&rest, &r.due) &&
                     st_take_varint(&rest, &r.read_whole) && st_take_varint(&rest, &r.full) &&
                     st_take_varint(&rest, &r.next_full) &&
                     st_row_take_byte(&rest, 1, &knows_heads) && st_row_take_bytes(&rest, &r.heads);
    if (!st_work_expect(w, is_intact) || r.edits != edits)
        return false;

    r.knows_heads = knows_heads != 0;
    r.added = rest;
    *out = r;
    return true;
}

static void store(struct st_work *w, struct st_str entity, const struct st_recent *r)
{
    const uint64_t numbers[] = {r->edits,      r->horizon, r->pruned_at, r->due,
                                r->read_whole, r->full,    r->next_full};
    struct st_buf *row = st_work_value(w);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
        st_buf_add_varint(row, numbers[i]);
    st_buf_add_char(row, (char)r->knows_heads);
    st_row_add_bytes(row, r->heads);
    st_buf_add_str(row, r->added);

    st_key_begin(st_work_key(w), ST_ROW_RECENT, entity);
    st_work_put(w);
}

struct kept_run {
    struct st_run_id id;
    struct st_line_place place;
    bool is_stub;
};

void st_kept_run_add(struct st_buf *out, struct st_run_id id, struct st_line_place place,
                     bool is_stub)
{
    st_row_add_run_id(out, id);
    st_buf_add_char(out, (char)place.side);
    st_row_add_line_of(out, place);
    st_buf_add_char(out, (char)is_stub);
}

static bool take_kept_run(struct st_work *w, struct st_str *list, struct kept_run *out)
{
    unsigned side = 0, is_stub = 0;
    *out = (struct kept_run){0};
    if (list->n == 0)
        return false;

    bool has_side =
        st_row_take_run_id(list, &out->id) && st_row_take_byte(list, ST_SIDE_LEFT, &side);
    out->place.side = side;
    bool is_intact =
        has_side && st_row_take_line_of(list, &out->place) && st_row_take_byte(list, 1, &is_stub);
    out->is_stub = is_stub != 0;
    return st_work_expect(w, is_intact);
}

static bool take_added_run(struct st_work *w, struct st_str *list, struct st_run_id *out)
{
    return list->n > 0 && st_work_expect(w, st_row_take_run_id(list, out));
}

/* FNV-1a. Two runs with one hash only cost a reading of all runs. */
static uint64_t hash_bytes(uint64_t hash, struct st_str bytes)
{
    for (size_t i = 0; i < bytes.n; i++)
        hash = (hash ^ (unsigned char)bytes.p[i]) * UINT64_C(0x100000001b3);
    return hash;
}

void st_dropped_run_key(struct st_buf *out, struct st_str entity, const struct st_document *d,
                        const struct st_run *r)
{
    st_kept_run_add(out, (struct st_run_id){0}, st_run_place_on_first_twin(d, r), false);
    uint64_t hash = hash_bytes(UINT64_C(0xcbf29ce484222325), st_buf_str(out));
    hash = hash_bytes(hash, r->text);

    st_buf_reset(out);
    st_key_begin(out, ST_ROW_DROPPED, entity);
    st_row_add_u64(out, hash);
}

/* --- following the edits ---------------------------------------------------------------------- */

/* Returns the heads after the edit, and sets *is_full if it has seen all earlier ones. */
static struct st_str follow_heads(const struct st_change *c, struct st_str heads, bool *is_full)
{
    struct st_buf next = {.alloc = &c->w->alloc};
    struct st_dot head;
    while (heads.n > 0 && st_work_expect(c->w, st_row_take_dot(&heads, &head)))
        if (st_dot_compare(head, c->r->dot) != 0 && !st_change_knows(c, head))
            st_row_add_dot(&next, head);

    *is_full = next.n == 0;
    st_row_add_dot(&next, c->r->dot);
    return st_buf_str(&next);
}

static void note_full_edit(struct st_recent *r, uint64_t edit)
{
    if (r->next_full != 0 && edit < r->next_full + ST_PRUNE_PERIOD)
        return;
    r->full = r->next_full;
    r->next_full = edit;
}

void st_recent_follow(const struct st_change *c, uint64_t edit, struct st_dot earlier,
                      const struct st_run_id *added)
{
    struct st_work *w = c->w;
    struct st_buf row = {.alloc = &w->alloc}, first_head = row, all_added = row;
    if (edit == 1)
        return;

    struct st_recent r = {0};
    if (edit == 2 || !st_recent_load(w, c->op->entity, edit - 1, &row, &r)) {
        st_row_add_dot(&first_head, earlier);
        r = (struct st_recent){
            .due = 2 * ST_RECENT_EDITS, .knows_heads = edit == 2, .heads = st_buf_str(&first_head)};
    }

    /* An author who had all that this replica has needs no list of heads. */
    bool is_full = false;
    r.edits = edit;
    r.knows_heads |= c->seen == NULL;
    r.heads = follow_heads(c, r.knows_heads ? r.heads : ST_STR(""), &is_full);
    if (is_full && r.knows_heads)
        note_full_edit(&r, edit);

    if (r.horizon > 0 && added != NULL) {
        st_buf_add_str(&all_added, r.added);
        st_row_add_run_id(&all_added, *added);
        r.added = st_buf_str(&all_added);
    }
    if (edit >= r.due)
        st_recent_prune(w, c->op->entity, &r);
    store(w, c->op->entity, &r);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Appends the run's row as a scan would. `place` replaces its own, unless it is NULL. */
static void add_row(struct st_work *w, struct st_str entity, struct st_run_id id,
                    const struct st_line_place *place, struct st_buf *rows)
{
    struct st_run r;
    if (!st_work_expect(w, st_run_load(w, entity, id, &w->row, &r)))
        return;

    if (place != NULL)
        r.place = *place;
    st_run_encode(st_work_value(w), &r);
    st_work_note(w, st_row_list_add(rows, st_buf_str(&w->key), st_buf_str(&w->value)));
}

static void mark_stubs(struct st_work *w, struct st_str kept, struct st_document *d)
{
    for (struct kept_run k; take_kept_run(w, &kept, &k);)
        if (k.is_stub)
            d->runs[st_document_run(d, k.id)->first_twin].is_stub = true;
}

/* Whether the order of a run that came after the pruning depends on one that was left out. */
static bool needs_dropped_run(struct st_work *w, struct st_str entity,
                              const struct st_recent *recent, const struct st_document *d,
                              const struct st_run *r)
{
    const struct st_run *first = &d->runs[r->first_twin];
    const struct st_run *parent = r->parent != ST_NO_RUN ? &d->runs[r->parent] : NULL;
    if (first->is_stub || (parent != NULL && parent->is_stub))
        return true;

    bool has_kept_twin = first->edit <= recent->pruned_at;
    bool has_new_parent = parent != NULL && parent->edit > recent->pruned_at;
    if (has_kept_twin || has_new_parent)
        return false;

    st_dropped_run_key(st_work_key(w), entity, d, r);
    return st_work_get(w, &w->row);
}

bool st_recent_read(struct st_work *w, struct st_str entity, const struct st_recent *recent,
                    uint64_t edits, struct st_document *out)
{
    struct st_buf row = {.alloc = &w->alloc};
    *out = st_document_empty(edits, w->heap);
    st_key_begin(st_work_key(w), ST_ROW_KEPT, entity);
    if (recent->horizon == 0 || !st_work_expect(w, st_work_get(w, &row)))
        return false;

    struct st_run_id id;
    struct st_str kept = st_buf_str(&row), added = recent->added;
    for (struct kept_run k; take_kept_run(w, &kept, &k);)
        add_row(w, entity, k.id, &k.place, &out->rows);
    while (take_added_run(w, &added, &id))
        add_row(w, entity, id, NULL, &out->rows);

    /* A run that hangs on one that was left out seems to have an unknown place. */
    if (w->code != ST_OK || !st_work_note(w, st_document_build(out)) || out->is_irregular)
        return false;

    mark_stubs(w, st_buf_str(&row), out);
    for (added = recent->added; take_added_run(w, &added, &id);)
        if (needs_dropped_run(w, entity, recent, out, st_document_run(out, id)))
            return false;

    out->horizon = recent->horizon;
    return w->code == ST_OK;
}

static bool has_old_cut(const struct st_run *r, uint64_t horizon)
{
    struct st_cuts cuts = r->cuts;
    for (struct st_cut cut; st_cut_take(&cuts, &cut);)
        if (cut.edit <= horizon)
            return true;
    return false;
}

/* An open case needs all that its rivals have taken out. */
static bool has_old_case(struct st_work *w, struct st_str entity, const struct st_document *d)
{
    struct st_run_id id;
    st_key_begin(st_work_key(w), ST_ROW_OVERLAP, entity);
    struct st_str rows = st_work_list(w), key, value;
    while (st_row_list_take(&rows, &key, &value) && st_work_expect(w, st_run_key_split(key, &id))) {
        const struct st_run *r = st_document_run(d, id);
        if (r == NULL || has_old_cut(r, d->horizon))
            return true;
    }
    return false;
}

/* The earlier of the two leaves more room for concurrent authors, unless it is long ago. */
static uint64_t choose_full_edit(const struct st_recent *r, uint64_t edits)
{
    if (r->edits < 2 * ST_RECENT_EDITS)
        return 0;

    bool is_recent = r->full + ST_RECENT_EDITS > r->edits;
    uint64_t full = is_recent ? r->full : r->next_full;
    return full <= edits ? full : 0;
}

enum st_code st_document_read_recent(const struct st_kv *kv, struct st_str entity, uint64_t from,
                                     uint64_t edits, const struct st_alloc *alloc,
                                     struct st_document *out)
{
    struct st_work w;
    st_work_begin(&w, kv, alloc);
    struct st_buf row = {.alloc = &w.alloc};
    struct st_recent recent = {0};
    *out = st_document_empty(edits, alloc);

    uint64_t count =
        st_register_edits(st_register_load(&w, entity, ST_STR(ST_DOCUMENT_TEXT)).items);
    bool is_known =
        count >= 2 * ST_RECENT_EDITS && st_recent_load(&w, entity, count, &row, &recent);
    bool is_read = is_known && from >= recent.horizon &&
                   st_recent_read(&w, entity, &recent, edits, out) &&
                   !has_old_case(&w, entity, out);

    enum st_code code = st_work_end(&w);
    if (code == ST_OK && !is_read) {
        st_document_release(out);
        code = st_document_read(kv, entity, edits, alloc, out);
    }
    out->full_edit = choose_full_edit(&recent, edits);
    return code;
}
