/*
 * tracked_conflicts.c - lines of a tracked file that two authors changed at the same time: shown as
 * conflicts, and settled by an edit that leaves one of the texts.
 */
#include "api/files/tracked/tracked.h"

#include "api/facts/facts.h"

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

/* What one rival made of the lines. */
static enum st_code read_side(strata *s, struct st_str entity, const struct st_case *c, size_t i,
                              struct st_buf *out, bool *restored)
{
    ST_AUTO(st_document_release) struct st_document d = {0};
    enum st_code code =
        st_document_read(st_index_kv(s->index), entity, UINT64_MAX, st_alloc_libc(), &d);
    if (code == ST_OK)
        st_case_side(&d, c, i, out, restored);
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

static enum st_code fill_item(strata *s, struct st_str entity, const struct st_case *c, size_t i,
                              strata_item *out)
{
    const struct st_rival *rival = &c->rivals[i];
    struct st_buf text = st_buf_new();
    bool restored;
    *out = (strata_item){.agent = "",
                         .replica = st_lib_replica_name(s, rival->by.dot.writer.replica),
                         .shown = rival->changed};
    st_id_format(rival->by.dot, rival->by.op, out->id);
    enum st_code code = read_side(s, entity, c, i, &text, &restored);
    out->kind = text.n > 0 ? STRATA_ITEM_VALUE : STRATA_ITEM_ABSENT;
    code = st_lib_lend(s, code, &text, &out->value, &out->value_size);
    /* Only the record has the author and time of a removal. Found lines name no record. */
    struct st_past_op past;
    if (code == ST_OK)
        code =
            st_history_find(s, entity, ST_STR(ST_DOCUMENT_TEXT), rival->by.dot, ST_ANY_OP, &past);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    out->time_ms = past.record.time.ms;
    out->agent = st_arena_text(&s->arena, past.record.agent);
    return out->agent != NULL ? ST_OK : ST_NO_MEMORY;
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

/* Removes the remaining lines of a rival. `place` gets the place before the first removed line. */
static void cut_rival(const struct st_document *d, const struct st_rival *rival,
                      struct st_buf *cuts, struct st_buf *place)
{
    const struct st_run *r = rival->changed ? st_document_run(d, rival->by) : NULL;
    for (uint32_t k = 0; r != NULL && k < r->line_count; k++) {
        if (r->states[k] == ST_LINE_GONE)
            continue;
        st_document_twins(d, &(struct st_lines_id){r->id, k, k}, cuts);
        if (place->n == 0)
            st_line_place_add(place, (struct st_line_place){ST_SIDE_LEFT, {r->id, k}});
    }
}

/* Keeps the chosen lines. If the other authors removed more than the chosen one did, writes the
 * chosen text again, like a text that a person gives. */
enum st_code st_case_settle(strata *s, struct st_str entity, struct st_str name, size_t chosen,
                            struct st_str text, struct st_op *op)
{
    struct st_buf cuts = st_buf_new(), place = st_buf_new(), side = st_buf_new();
    ST_AUTO(st_document_release) struct st_document d = {0};
    struct st_case c;
    bool anew = true;
    enum st_code code = find_case(s, entity, name, &c);
    if (code == ST_OK && chosen < c.rival_count) {
        code = read_side(s, entity, &c, chosen, &side, &anew);
        code = st_lib_lend(s, code, &side, &text.p, &text.n);
    }
    if (code == ST_OK)
        code = st_document_read(st_index_kv(s->index), entity, UINT64_MAX, st_alloc_libc(), &d);
    for (size_t i = 0; code == ST_OK && i < c.rival_count; i++)
        if (i != chosen || anew)
            cut_rival(&d, &c.rivals[i], &cuts, &place);
    /* A second removal, by an author who has seen both sides, ends the case. */
    for (size_t i = 0; code == ST_OK && i < c.line_count; i++)
        st_lines_add(&cuts, c.lines[i]);
    if (!anew || text.n == 0)
        st_buf_reset(&place);
    *op = (struct st_op){
        .kind = ST_OP_EDIT, .entity = entity, .value = place.n > 0 ? text : ST_STR("")};
    code = st_lib_lend(s, code, &cuts, &op->cuts.p, &op->cuts.n);
    return st_lib_lend(s, code, &place, &op->place.p, &op->place.n);
}
