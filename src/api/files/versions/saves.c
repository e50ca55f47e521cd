/* saves.c - reads the saves of a file from the history of its text. See saves.h. */
#include "api/files/versions/saves.h"

#include "api/facts/facts.h"
#include "api/files/versions/older_releases/derived_parents.h"

#include <stdlib.h>
#include <sys/param.h>

struct st_saves st_saves_begin(const struct st_tracked *t, uint64_t edits)
{
    strata *s = t->s;
    struct st_str entity = st_str_of(t->entity);
    struct st_saves h = {.t = t};
    st_saves_check(&h, st_history_newest(s, entity, ST_STR(ST_DOCUMENT_TEXT), &h.next_number));
    st_saves_check(&h,
                   st_document_edits(st_index_kv(s->index), entity, &s->read, &h.next_edits, NULL));
    st_saves_check(&h, st_resets_read(st_index_kv(s->index), entity, st_alloc_libc(), &h.resets));

    while (h.code == ST_OK && h.next_edits > edits) {
        h.next_edits = st_resets_step_back(&h.resets, h.next_edits);
        struct st_index_entry later = {0};
        st_saves_check(&h, st_index_entry(s->index, h.next_number, &later));
        h.next_number = later.previous;
    }
    h.edits = h.next_edits;
    return h;
}

void st_saves_release(struct st_saves *h)
{
    free(h->list);
    st_resets_release(&h->resets);
    st_document_release(&h->lines);
    st_arena_reset(&h->arena);
}

bool st_saves_check(struct st_saves *h, enum st_code code)
{
    if (h->code == ST_OK)
        h->code = code;
    return h->code == ST_OK;
}

/* NULL: out of memory. */
static void *keep_bytes(struct st_saves *h, const void *bytes, size_t size)
{
    void *copy = st_arena_take(&h->arena, size + 1);
    if (copy == NULL)
        st_saves_check(h, ST_NO_MEMORY);
    else if (size > 0)
        memcpy(copy, bytes, size);
    return copy;
}

static struct st_str keep_text(struct st_saves *h, struct st_str text)
{
    const char *copy = keep_bytes(h, text.p, text.n);
    return copy != NULL ? (struct st_str){copy, text.n} : ST_STR("");
}

struct st_str st_saves_keep(struct st_saves *h, struct st_buf *text)
{
    st_saves_check(h, text->failed ? ST_NO_MEMORY : ST_OK);
    struct st_str kept = keep_text(h, st_buf_str(text));
    st_buf_release(text);
    return kept;
}

/* --- the list --------------------------------------------------------------------------------- */

static bool is_same_record(const struct st_index_entry *a, const struct st_index_entry *b)
{
    return st_writer_compare(a->writer, b->writer) == 0 && a->segment == b->segment &&
           a->offset == b->offset;
}

static bool has_unread_entry(const struct st_saves *h)
{
    return h->code == ST_OK && h->next_number != 0 && h->next_edits > 0;
}

static void list_next(struct st_saves *h)
{
    struct st_save save = {.age = h->count, .number = h->next_number, .edits = h->next_edits};
    struct st_index_entry entry;
    while (has_unread_entry(h) &&
           st_saves_check(h, st_index_entry(h->t->s->index, h->next_number, &entry))) {
        if (h->next_number == save.number)
            save.entry = entry;
        if (!is_same_record(&entry, &save.entry))
            break;
        h->next_number = entry.previous;
        h->next_edits = st_resets_step_back(&h->resets, h->next_edits);
    }
    save.edits_before = h->next_edits;
    save.checkpoint = st_resets_find(&h->resets, save.edits);

    struct st_save *kept = keep_bytes(h, &save, sizeof save);
    if (kept != NULL && st_grow(&h->list, &h->cap, h->count + 1, sizeof(struct st_save *)))
        h->list[h->count++] = kept;
    else
        st_saves_check(h, ST_NO_MEMORY);
}

bool st_saves_reach(struct st_saves *h, size_t age)
{
    while (age != SIZE_MAX && h->count <= age && has_unread_entry(h))
        list_next(h);
    return h->code == ST_OK && age < h->count;
}

size_t st_saves_age_of_edit(struct st_saves *h, uint64_t edit)
{
    while (h->next_edits >= edit && has_unread_entry(h))
        list_next(h);

    size_t low = 0, high = h->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (h->list[middle]->edits_before >= edit)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* --- one save --------------------------------------------------------------------------------- */

static struct st_save_edit read_edit(struct st_saves *h, struct st_save *save,
                                     const struct st_op *op, uint32_t index)
{
    struct st_save_edit edit = {op->place.n > 0, {save->dot, index}, keep_text(h, op->cuts)};
    bool is_found = op->found.n > 0 && st_run_id_parse(op->found, &edit.run);
    if (!edit.adds_run || index < save->header.merge_edit_count)
        return edit;

    if (!is_found)
        save->adds_written = true;
    else if (edit.run.dot.writer.replica == save->dot.writer.replica)
        save->adds_standins = true;
    else
        save->adds_found = true;
    return edit;
}

/* The header is that of the last replaced save, so only what it says of the text and its author still holds. */
static void load_checkpoint(struct st_save *save)
{
    save->has_header = true;
    save->is_repair = false;
    save->header.merge_edit_count = save->header.undone_ms = save->header.imported = 0;
    save->header.flags = (save->header.flags & ST_SAVE_WHOLE) | ST_SAVE_UNMERGED;
}

static void load(struct st_saves *h, struct st_save *save, const struct st_record *r)
{
    struct st_save_header *header = &save->header;
    save->is_loaded = true;
    save->dot = r->dot;
    save->time = r->time;
    save->agent = keep_text(h, r->agent);
    save->is_repair = st_str_equal(r->agent, ST_STR(ST_REPAIR_AGENT));
    save->has_header = st_save_header_read(r, header);
    header->parents = keep_bytes(h, header->parents, header->parent_count * sizeof(struct st_dot));
    header->reverted = keep_text(h, header->reverted);
    if (!save->has_header)
        header->flags = st_older_save_flags(r);
    if (save->checkpoint != NULL)
        load_checkpoint(save);

    struct st_buf edits = st_buf_new();
    for (uint32_t i = 0; i < r->op_count; i++) {
        if (r->ops[i].kind != ST_OP_EDIT ||
            !st_str_equal(r->ops[i].entity, st_str_of(h->t->entity)))
            continue;
        struct st_save_edit edit = read_edit(h, save, &r->ops[i], i);
        st_buf_add(&edits, &edit, sizeof edit);
    }
    struct st_str list = st_saves_keep(h, &edits);
    save->list = (void *)list.p;

    /* If the caller has asked for a text within this save, its further edits do not count. */
    save->count = MIN(list.n / sizeof *save->list, save->edits - save->edits_before);
    header->merge_edit_count = MIN(header->merge_edit_count, save->count);
}

const struct st_save *st_saves_get(struct st_saves *h, size_t age)
{
    if (!st_saves_reach(h, age))
        return &h->nothing;

    struct st_save *save = h->list[age];
    struct st_record r;
    if (!save->is_loaded && st_saves_check(h, st_index_record(h->t->s->index, &save->entry, &r)))
        load(h, save, &r);
    return h->code == ST_OK ? save : &h->nothing;
}

struct st_author st_save_author(const struct st_save *save)
{
    const struct st_save_header *header = &save->header;
    if (header->merged_ms != 0)
        return (struct st_author){st_str_of(header->presumed_writer), header->merged_replica,
                                  header->merged_ms};
    return (struct st_author){save->agent, save->dot.writer.replica, save->time.ms};
}

bool st_save_is_later(const struct st_save *a, const struct st_save *b)
{
    /* Of two values, the later one wins. Recording a merge must not make its values later. */
    uint64_t a_ms = st_save_author(a).time_ms, b_ms = st_save_author(b).time_ms;
    if (a_ms != b_ms)
        return a_ms > b_ms;

    int order = st_hlc_compare(a->time, b->time);
    return order != 0 ? order > 0 : st_dot_compare(a->dot, b->dot) > 0;
}

/* --- resets ----------------------------------------------------------------------------------- */

bool st_save_ends_full_text(const struct st_save *save)
{
    const struct st_save_header *header = &save->header;
    bool is_last_part = (header->flags & ST_SAVE_UNFINISHED) == 0;
    return (header->flags & ST_SAVE_FULL) != 0 &&
           (is_last_part || header->merge_edit_count < save->count);
}

bool st_save_lacks_text(const struct st_save *save)
{
    return save->checkpoint != NULL && save->checkpoint->is_deleted;
}

struct st_str st_saves_stream(struct st_saves *h, const struct st_save *checkpoint,
                              enum st_stream stream)
{
    struct st_buf bytes = st_buf_new();
    st_saves_check(h, st_checkpoint_stream(st_index_kv(h->t->s->index), st_str_of(h->t->entity),
                                           checkpoint->dot, stream, &bytes));
    return st_saves_keep(h, &bytes);
}

void st_saves_read_replaced(struct st_saves *h, const struct st_save *checkpoint,
                            struct st_vector *records, struct st_vector *edits)
{
    struct st_str writers = st_saves_stream(h, checkpoint, ST_STREAM_WRITERS);
    struct st_dot last;
    uint64_t count;
    while (st_checkpoint_take_writer(&writers, &last, &count))
        if (!st_vector_raise(records, last.writer, last.counter) ||
            !st_vector_raise(edits, last.writer, count))
            st_saves_check(h, ST_NO_MEMORY);
}

bool st_save_is_of_commit(const struct st_save *save)
{
    return save->adds_standins || save->header.imported != 0;
}
