/*
 * tracked_conflicts.c - lines of a tracked file that two authors changed at the same time: shown as
 * conflicts, and settled by an edit that leaves one of the texts.
 */
#include "lib/files/tracked.h"

#include "markdown/text_edit.h"

bool st_is_case(struct st_str entity, struct st_str attribute)
{
    static const char prefix[] = ST_DOCUMENT_CASE;
    return st_entity_kind(entity) == ST_ENTITY_DOCUMENT && attribute.n > sizeof prefix - 1 &&
           memcmp(attribute.p, prefix, sizeof prefix - 1) == 0;
}

/* A case, copied into the handle's arena. */
struct one {
    strata *s;
    struct st_str name;
    struct st_case found; /* name.n 0: it is not open */
};

static void *copy(strata *s, const void *p, size_t size)
{
    void *to = st_arena_take(&s->arena, size + 1);
    return to != NULL ? memcpy(to, p, size) : NULL;
}

static enum st_code take_one(void *arg, const struct st_case *c)
{
    struct one *x = arg;
    if (!st_str_equal(c->name, x->name))
        return ST_OK;
    x->found = *c;
    x->found.name = x->name;
    x->found.rivals = copy(x->s, c->rivals, c->rival_count * sizeof *c->rivals);
    x->found.lines = copy(x->s, c->lines, c->line_count * sizeof *c->lines);
    return x->found.rivals != NULL && x->found.lines != NULL ? ST_SCAN_STOP : ST_NO_MEMORY;
}

static enum st_code find_case(strata *s, struct st_str entity, struct st_str name,
                              struct st_case *out)
{
    struct one x = {.s = s, .name = name};
    enum st_code code =
        st_document_cases(st_index_kv(s->index), entity, st_alloc_libc(), take_one, &x);
    *out = x.found;
    if (code != ST_OK && code != ST_SCAN_STOP)
        return code;
    return x.found.name.n > 0 ? ST_OK : ST_NOT_FOUND;
}

/* Only the record has the author and time of a removal. */
static enum st_code find_origin(strata *s, struct st_str entity, struct st_dot dot,
                                strata_item *out)
{
    struct st_buf key;
    uint64_t number = 0;
    st_buf_init(&key, st_alloc_libc());
    st_key_register(&key, entity, ST_STR(ST_DOCUMENT_TEXT));
    enum st_code code =
        key.failed ? ST_NO_MEMORY : st_index_head(s->index, st_buf_str(&key), &number);
    st_buf_release(&key);
    while (code == ST_OK && number != 0) {
        struct st_index_entry entry;
        struct st_record r;
        code = st_index_entry(s->index, number, &entry);
        if (code == ST_OK)
            code = st_index_record(s->index, &entry, &r);
        if (code == ST_OK && st_dot_compare(r.dot, dot) == 0) {
            out->time_ms = r.time.ms;
            out->agent = st_arena_text(&s->arena, r.agent);
            return out->agent != NULL ? ST_OK : ST_NO_MEMORY;
        }
        number = entry.previous;
    }
    return code;
}

/* What one rival made of the lines. */
static enum st_code read_side(strata *s, struct st_str entity, const struct st_case *c, size_t i,
                              struct st_buf *out, bool *restored)
{
    struct st_document d;
    enum st_code code =
        st_document_read(st_index_kv(s->index), entity, UINT64_MAX, st_alloc_libc(), &d);
    if (code == ST_OK)
        st_case_side(&d, c, i, out, restored);
    st_document_release(&d);
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

static enum st_code fill_item(strata *s, struct st_str entity, const struct st_case *c, size_t i,
                              strata_item *out)
{
    const struct st_rival *rival = &c->rivals[i];
    struct st_buf text;
    bool restored;
    st_buf_init(&text, st_alloc_libc());
    *out = (strata_item){.agent = "",
                         .replica = st_lib_replica_name(s, rival->by.dot.writer.replica),
                         .shown = rival->changed};
    st_id_format(rival->by.dot, rival->by.op, out->id);
    enum st_code code = read_side(s, entity, c, i, &text, &restored);
    if (code == ST_OK)
        code = find_origin(s, entity, rival->by.dot, out);
    out->kind = text.n > 0 ? STRATA_ITEM_VALUE : STRATA_ITEM_ABSENT;
    out->value = st_arena_text(&s->arena, st_buf_str(&text));
    out->value_size = text.n;
    st_buf_release(&text);
    return code == ST_OK && out->value == NULL ? ST_NO_MEMORY : code;
}

enum st_code st_case_items(strata *s, struct st_str entity, struct st_str name,
                           const strata_item **items, size_t *count)
{
    struct st_case c;
    enum st_code code = find_case(s, entity, name, &c);
    if (code != ST_OK)
        return code;
    strata_item *list = st_arena_take(&s->arena, c.rival_count * sizeof *list);
    for (size_t i = 0; list != NULL && code == ST_OK && i < c.rival_count; i++)
        code = fill_item(s, entity, &c, i, &list[i]);
    *items = list;
    *count = c.rival_count;
    return list != NULL ? code : ST_NO_MEMORY;
}

/* --- settling --------------------------------------------------------------------------------- */

struct settling {
    struct st_document d;
    struct st_buf cuts, place, text;
    struct st_line_id first; /* of the removed lines */
    bool any;
};

/* Removes the remaining lines of a rival. */
static void cut_rival(struct settling *x, const struct st_rival *rival)
{
    const struct st_run *r = rival->changed ? st_document_run(&x->d, rival->by) : NULL;
    for (uint32_t k = 0; r != NULL && k < r->line_count; k++) {
        if (r->states[k] == ST_LINE_GONE)
            continue;
        st_document_twins(&x->d, &(struct st_lines_id){r->id, k, k}, &x->cuts);
        if (!x->any)
            x->first = (struct st_line_id){r->id, k};
        x->any = true;
    }
}

/* Keeps the chosen lines. If the other authors removed more than the chosen one did, writes the
 * chosen text again, like a text that a person gives. */
static enum st_code settle(strata *s, struct st_str entity, const struct st_case *c, size_t chosen,
                           const struct st_str *text, struct settling *x)
{
    bool anew = text != NULL;
    enum st_code code = ST_OK;
    if (text != NULL)
        st_buf_add_str(&x->text, *text);
    else
        code = read_side(s, entity, c, chosen, &x->text, &anew);
    for (size_t i = 0; i < c->rival_count; i++)
        if (i != chosen || anew)
            cut_rival(x, &c->rivals[i]);
    /* A second removal, by an author who has seen both sides, ends the case. */
    for (size_t i = 0; i < c->line_count; i++)
        st_lines_add(&x->cuts, c->lines[i]);
    if (anew && x->any && x->text.n > 0)
        st_line_place_add(&x->place, (struct st_line_place){ST_SIDE_LEFT, x->first});
    bool failed = x->cuts.failed || x->place.failed || x->text.failed;
    return code == ST_OK && failed ? ST_NO_MEMORY : code;
}

enum st_code st_case_settle(strata *s, struct st_str entity, struct st_str name, size_t chosen,
                            const struct st_str *text, struct st_file_ops *ops)
{
    struct settling x = {.any = false};
    struct st_case c;
    struct st_buf *const bufs[] = {&x.cuts, &x.place, &x.text};
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_init(bufs[i], st_alloc_libc());
    enum st_code code = find_case(s, entity, name, &c);
    if (code == ST_OK)
        code = st_document_read(st_index_kv(s->index), entity, UINT64_MAX, st_alloc_libc(), &x.d);
    if (code == ST_OK)
        code = settle(s, entity, &c, chosen, text, &x);
    struct st_op op = {.kind = ST_OP_EDIT, .entity = entity, .cuts = st_buf_str(&x.cuts)};
    if (x.place.n > 0) {
        op.place = st_buf_str(&x.place);
        op.value = st_buf_str(&x.text);
    }
    if (code == ST_OK && !st_file_ops_add(ops, st_str_of(s->agent), &op, NULL, 0))
        code = ST_NO_MEMORY;
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_release(bufs[i]);
    st_document_release(&x.d);
    return code;
}
