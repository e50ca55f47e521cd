/* file_merge.c - see file_merge.h. */
#include "api/files/versions/file_merge.h"

#include "api/files/versions/conflict_items.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/older_releases/crdt_conflicts.h"
#include "api/files/versions/older_releases/derived_parents.h"
#include "api/files/versions/older_releases/line_joins.h"
#include "api/files/versions/older_releases/repairs.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "engine/core/kv_work.h"
#include "engine/markdown/text_edit.h"
#include "engine/store/index/index_notes.h"

void st_file_merge_release(struct st_file_merge *merge)
{
    st_buf_release(&merge->parents);
    st_file_ops_release(&merge->lines);
    st_file_ops_release(&merge->items);
    *merge = (struct st_file_merge){0};
}

/* --- computing -------------------------------------------------------------------------------- */

static void list_parents(struct st_saves *h, struct st_save_set ancestors,
                         struct st_file_merge *merge)
{
    struct st_save_list tips = st_saves_tips(h, ancestors);
    struct st_buf *out = &merge->parents;
    merge->ancestor_edits = st_saves_count_edits(h, ancestors);
    st_buf_reset(out);

    size_t size = tips.count * sizeof(struct st_dot);
    if (!st_saves_check(h, st_buf_reserve(out, size) ? ST_OK : ST_NO_MEMORY))
        return;
    for (size_t i = 0; i < tips.count; i++)
        (void)st_dots_add((void *)out->p, i, tips.list[i]->dot);
    st_buf_advance(out, size);
}

static void find_merge_edits(struct st_saves *h, struct st_str text, struct st_file_merge *out)
{
    if (st_str_equal(st_saves_lines(h, ST_ALL_SAVES), text) || h->code != ST_OK)
        return;

    st_older_keep_one_first_text(h, text, &out->lines);
    uint64_t salt = st_checksum(out->parents.p, out->parents.n);
    st_saves_check(
        h, st_edit_find_for_merge(&h->lines, st_str_of(h->t->entity), text, salt, &out->lines));
}

/* A removed run never returns. So unlike other merge edits, these must differ from those of any other save. */
static void find_full_edits(struct st_saves *h, struct st_str text, struct st_file_merge *out)
{
    const struct st_document empty = {0};
    struct st_op reset = {ST_OP_EDIT, .entity = st_str_of(h->t->entity),
                          .cuts = ST_STR(ST_CUT_ALL)};
    const uint64_t occasion[] = {st_log_writer(&h->t->s->log).epoch, h->edits};
    uint64_t salt = st_checksum(occasion, sizeof occasion);

    out->is_full = true;
    st_file_ops_release(&out->lines);
    if (!st_file_ops_add(&out->lines, ST_STR(""), &reset, NULL, 0))
        st_saves_check(h, ST_NO_MEMORY);
    st_saves_check(h, st_edit_find_for_merge(&empty, reset.entity, text, salt, &out->lines));
}

/* If a process died within a full save, the rest never comes. That part has no text, and the next save replaces it. */
static struct st_save_set with_own_unfinished(struct st_saves *h, struct st_save_set readable)
{
    struct st_save_list unread = st_saves_beyond(h, ST_ALL_SAVES, readable);
    for (size_t i = 0; i < unread.count; i++) {
        const struct st_save *save = unread.list[i];
        bool is_own = save->dot.writer.replica == st_log_writer(&h->t->s->log).replica;
        if (is_own && (save->header.flags & ST_SAVE_UNFINISHED) != 0)
            readable = st_saves_union(h, readable, st_saves_ancestry(h, save->age));
    }
    return readable;
}

static void compute_full(struct st_saves *h, struct st_save_set readable,
                         struct st_conflicts *conflicts, struct st_file_merge *out)
{
    struct st_save_set ancestors = with_own_unfinished(h, readable);
    struct st_save_list tips = st_saves_tips(h, readable);
    out->is_dropped = st_saves_heads(h, readable).count == 0;
    struct st_str text = out->is_dropped ? ST_STR("") : st_saves_merge(h, readable, conflicts);

    out->has_merged = tips.count > 1;
    out->is_due = !st_sets_equal(ancestors, readable);
    for (size_t i = 0; out->has_merged && i < tips.count; i++)
        out->is_due |=
            !st_str_equal(text, st_saves_lines(h, st_saves_ancestry(h, tips.list[i]->age)));
    list_parents(h, ancestors, out);
    find_full_edits(h, text, out);
}

enum st_code st_file_merge_make_full(struct st_tracked *t, bool covers_all)
{
    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    struct st_buf text = st_buf_new();
    st_document_text(&t->text, &text);
    if (covers_all)
        list_parents(&h, ST_ALL_SAVES, &t->merge);
    find_full_edits(&h, st_saves_keep(&h, &text), &t->merge);
    return h.code;
}

/* Updates the stored `conflicts`, unless that is NULL. */
static enum st_code compute(const struct st_tracked *t, struct st_conflicts *conflicts,
                            struct st_file_merge *out)
{
    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, out->edits);
    if (!st_saves_reach(&h, 0))
        return h.code;

    struct st_save_set readable = st_saves_readable(&h, ST_ALL_SAVES);
    out->lacks_saves = !st_sets_equal(readable, ST_ALL_SAVES);
    if (st_saves_need_full(&h, readable)) {
        compute_full(&h, readable, conflicts, out);
        return h.code;
    }

    list_parents(&h, readable, out);
    struct st_save_list tips = st_saves_tips(&h, readable), heads = st_saves_heads(&h, readable);
    out->has_merged = tips.count > 1 || heads.count != 1 || heads.list[0] != tips.list[0];
    out->has_older_head = st_saves_have_older(heads);

    bool has_older_conflicts = conflicts != NULL && out->has_older_head;
    if (has_older_conflicts)
        st_crdt_conflicts_load(&h, conflicts);
    if (out->has_merged) {
        out->is_recorded = st_older_merge_is_recorded(&h, heads);
        find_merge_edits(&h, st_saves_merge(&h, ST_ALL_SAVES, conflicts), out);
    }
    if (has_older_conflicts && out->has_merged && out->lines.count == 0)
        st_crdt_conflicts_stand_in(&h, conflicts);
    return h.code;
}

static enum st_code compute_with_conflicts(const struct st_tracked *t, struct st_file_merge *out)
{
    ST_AUTO(st_conflicts_release)
    struct st_conflicts conflicts = {.format = st_format_of(t->entity)};
    enum st_code code = st_items_load(t, &out->items, &conflicts);
    if (code == ST_OK)
        code = compute(t, &conflicts, out);
    return code == ST_OK ? st_items_encode(t, &conflicts, &out->items) : code;
}

/* --- the cache -------------------------------------------------------------------------------- */

enum { HAS_MERGED = 1, HAS_OLDER_HEAD = 2, IS_RECORDED = 4 };

static void add_ops(struct st_buf *row, const struct st_file_ops *ops)
{
    for (size_t i = 0; i < ops->count; i++) {
        const struct st_op *op = &ops->list[i].op;
        const struct st_str fields[] = {op->attribute, op->value, op->place, op->found, op->cuts};
        st_buf_add_char(row, (char)op->kind);
        for (size_t k = 0; k < sizeof fields / sizeof *fields; k++)
            st_row_add_bytes(row, fields[k]);
    }
}

static void encode(const struct st_file_merge *merge, struct st_buf *row)
{
    int flags = merge->has_merged * HAS_MERGED + merge->has_older_head * HAS_OLDER_HEAD +
                merge->is_recorded * IS_RECORDED;
    st_buf_add_char(row, (char)flags);
    st_row_add_bytes(row, st_buf_str(&merge->parents));
    add_ops(row, &merge->lines);
    add_ops(row, &merge->items);
}

static enum st_code decode(const struct st_tracked *t, struct st_str row, struct st_file_merge *out)
{
    unsigned flags, kind;
    struct st_str parents;
    if (!st_row_take_byte(&row, UINT8_MAX, &flags) || !st_row_take_bytes(&row, &parents))
        return ST_DAMAGED;
    out->ancestor_edits = out->edits;
    out->has_merged = (flags & HAS_MERGED) != 0;
    out->has_older_head = (flags & HAS_OLDER_HEAD) != 0;
    out->is_recorded = (flags & IS_RECORDED) != 0;
    st_buf_add_str(&out->parents, parents);
    st_file_ops_release(&out->items);

    while (st_row_take_byte(&row, ST_OP_EDIT, &kind)) {
        struct st_op op = {.kind = kind, .entity = st_str_of(t->entity)};
        struct st_str *fields[] = {&op.attribute, &op.value, &op.place, &op.found, &op.cuts};
        for (size_t k = 0; k < sizeof fields / sizeof *fields; k++)
            if (!st_row_take_bytes(&row, fields[k]))
                return ST_DAMAGED;
        if (!st_file_ops_add(kind == ST_OP_EDIT ? &out->lines : &out->items, ST_STR(""), &op, NULL,
                             0))
            return ST_NO_MEMORY;
    }
    return out->parents.failed ? ST_NO_MEMORY : ST_OK;
}

/* A note begins with all that it depends on. On one replica, the number of edits names the heads. */
static enum st_code read_or_compute(const struct st_tracked *t, struct st_file_merge *out,
                                    struct st_buf *notes)
{
    ST_AUTO(st_buf_release)
    struct st_buf key = st_buf_new(), old = st_buf_new(), new = st_buf_new();
    uint64_t items_stamp = 0;
    bool is_found = false;
    st_buf_printf(&key, ST_NOTES_OF_MERGES "%s", t->entity);
    enum st_code code = st_items_list(t, &out->items, &items_stamp);
    if (code == ST_OK)
        code = st_kv_get(st_index_kv(t->s->index), &key, &old, &is_found);

    st_row_add_u64(&new, ST_MERGE_CACHE);
    st_row_add_u64(&new, out->edits);
    st_row_add_u64(&new, items_stamp);
    if (code != ST_OK || new.failed)
        return new.failed ? ST_NO_MEMORY : code;
    if (is_found && old.n > new.n &&memcmp(old.p, new.p, new.n) == 0)
        return decode(t, st_text_from(st_buf_str(&old), new.n), out);

    code = compute_with_conflicts(t, out);
    bool has_read_lines = out->has_merged || (out->has_older_head && out->items.count > 0);
    bool is_usual =
        !out->is_full && !out->lacks_saves; /* the others are large, and end with the next save */
    if (code != ST_OK || notes == NULL || !has_read_lines || !is_usual)
        return code;

    encode(out, &new);
    return new.failed ? ST_NO_MEMORY : st_row_list_add(notes, st_buf_str(&key), st_buf_str(&new));
}

enum st_code st_file_merge_read(struct st_tracked *t, struct st_buf *notes)
{
    st_file_merge_release(&t->merge);
    st_conflicts_release(&t->conflicts);
    t->merge = (struct st_file_merge){t->now.edits, .parents = st_buf_new()};
    t->conflicts = (struct st_conflicts){.format = st_format_of(t->entity)};

    enum st_code code = read_or_compute(t, &t->merge, notes);
    if (code == ST_OK)
        code = st_items_decode(t, &t->merge.items, &t->conflicts);
    if (code != ST_OK)
        st_file_merge_release(&t->merge);
    return code;
}

struct storing {
    struct st_index *index;
    struct st_str rows;
};

static enum st_code put_notes(void *arg)
{
    const struct storing *storing = arg;
    const struct st_kv *kv = st_index_kv(storing->index);
    struct st_str rows = storing->rows, key, value, old;
    enum st_code code = ST_OK;
    while (code == ST_OK && st_row_list_take(&rows, &key, &value))
        if (kv->get(kv->ctx, key, &old) != ST_OK || !st_str_equal(old, value))
            code = kv->put(kv->ctx, key, value);
    return code;
}

enum st_code st_file_merge_store_notes(strata *s, struct st_buf *notes)
{
    if (notes->n == 0)
        return ST_OK;
    return st_index_notes_update(s->index, put_notes,
                                 &(struct storing){s->index, st_buf_str(notes)});
}

/* --- showing ---------------------------------------------------------------------------------- */

enum st_code st_file_merge_compute(const struct st_tracked *t, uint64_t edits,
                                   struct st_file_merge *out)
{
    *out = (struct st_file_merge){edits, .parents = st_buf_new()};
    return compute(t, NULL, out);
}

enum st_code st_file_merge_show(const struct st_tracked *t, struct st_document *d)
{
    if (d->edits == t->merge.edits)
        return st_edit_apply_merge(d, &t->merge.lines);

    ST_AUTO(st_file_merge_release) struct st_file_merge merge = {0};
    enum st_code code = d->edits > 1 ? st_file_merge_compute(t, d->edits, &merge) : ST_OK;
    return code == ST_OK ? st_edit_apply_merge(d, &merge.lines) : code;
}

enum st_code st_file_history_read(struct st_tracked *t, uint64_t edits)
{
    enum st_code code = st_tracked_load_facts(t);
    bool is_current = edits >= t->now.edits;
    if (code == ST_OK && is_current) {
        edits = t->now.edits;
        code = st_file_merge_read(t, NULL);
    }
    if (code == ST_OK)
        code = st_document_read_recent(st_index_kv(t->s->index), st_str_of(t->entity), edits, edits,
                                       st_alloc_libc(), &t->text);
    if (code != ST_OK || (!is_current && st_older_wrote_edit(t, edits)))
        return code;
    return st_file_merge_show(t, &t->text);
}

enum st_code st_file_merged_text(strata *s, const char *entity, uint64_t edits, struct st_buf *out)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_reading(s, st_str_of(entity));
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    enum st_code code = st_file_history_read(&t, edits);
    if (code != ST_OK)
        return code;

    if (t.merge.is_dropped)
        st_lib_notice(s, "%s is deleted, and its text was dropped", st_tracked_name(&t));
    st_document_text(&t.text, &lines);
    st_form_put_on(st_buf_str(&lines), t.now.form, out);
    return lines.failed || out->failed ? ST_NO_MEMORY : ST_OK;
}
