/*
 * items_changes.c - finds what the facts of items.json files change in a workspace. See items.h.
 *
 * People and agents change facts in the workspace too. If the history of an attribute has the text
 * that the file has, then the file has not changed since its import, and their change stays.
 */
#include "actions/import_export/items.h"

/* The scopes of entity_comparison.known. */
enum {
    ATTRIBUTES,     /* to the index of the shown value in `values`, plus one */
    LINKS,          /* that the entity has */
    EARLIER_LINKS,  /* that its history has */
    ACTIVE_LINKS,   /* that an active fact of the file has */
    FINISHED_LINKS, /* for which an operation is planned */
};

struct entity_comparison {
    const struct items *items;
    strata *s;
    struct items_changes *out;
    const char *entity;
    struct st_map known;
    struct st_buf values; /* each with a NUL; an empty one for an attribute that was unset */
    struct st_arena texts;
    bool has_earlier_links; /* they were read */
};

static int mark(struct entity_comparison *c, size_t scope, const char *text, size_t value)
{
    const char *copy = st_arena_text(&c->texts, st_str_of(text));
    if (copy != NULL)
        *st_map_at(&c->known, scope, st_str_of(copy)) = value;
    return copy == NULL || c->known.failed ? STRATA_NO_MEMORY : STRATA_OK;
}

static bool is_marked(const struct entity_comparison *c, size_t scope, const char *text)
{
    return st_map_get(&c->known, scope, st_str_of(text)) != 0;
}

static int add_op(struct entity_comparison *c, const strata_op *model, int kind,
                  struct st_str value)
{
    strata_op op = *model;
    op.kind = kind;
    op.value = value.p;
    op.value_size = value.n;
    return import_add(&c->out->im, 0, &op);
}

/* --- what the workspace has ------------------------------------------------------------------- */

static int see_attribute(void *arg, const strata_attribute *a)
{
    struct entity_comparison *c = arg;
    int code = mark(c, ATTRIBUTES, a->attribute, c->values.n + 1);
    if (a->shown != NULL)
        st_buf_add(&c->values, a->shown->value, a->shown->value_size);
    st_buf_add_char(&c->values, '\0');

    bool has_links = strcmp(a->attribute, ITEMS_RELATED) == 0;
    for (size_t i = 0; has_links && code == STRATA_OK && i < a->count; i++)
        if (a->items[i].link)
            code = mark(c, LINKS, a->items[i].value, 1);
    return c->values.failed ? STRATA_NO_MEMORY : code;
}

/* "" if it was unset; NULL if it was never written. */
static const char *shown_value(const struct entity_comparison *c, const char *attribute)
{
    size_t place = st_map_get(&c->known, ATTRIBUTES, st_str_of(attribute));
    return place > 0 ? c->values.p + place - 1 : NULL;
}

static int or_nothing(int code)
{
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

struct earlier_text {
    const char *text;
    bool ended;  /* the newest write of this text was found */
    bool active; /* and did not call it superseded */
};

static int see_earlier_text(void *arg, const strata_event *e)
{
    struct earlier_text *earlier = arg;
    struct st_str rest = {e->value, e->value_size};
    if (earlier->ended || e->kind != STRATA_SET || !st_take_text(&rest, earlier->text))
        return 0;

    earlier->active = rest.n == 0;
    earlier->ended = earlier->active || st_text_starts(rest, ITEMS_SUPERSEDED);
    return 0;
}

static int see_earlier_link(void *arg, const strata_event *e)
{
    return e->kind == STRATA_ADD && e->link ? mark(arg, EARLIER_LINKS, e->value, 1) : 0;
}

static int read_earlier_links(struct entity_comparison *c)
{
    if (c->has_earlier_links)
        return STRATA_OK;

    c->has_earlier_links = true;
    return or_nothing(strata_history(c->s, c->entity, ITEMS_RELATED, 0, see_earlier_link, c));
}

/* --- facts ------------------------------------------------------------------------------------ */

static void note_replaced(struct entity_comparison *c, const strata_op *op, const char *shown)
{
    struct st_str start = st_text_cut(st_str_of(shown), 100);
    c->out->replaced_count++;
    import_note(&c->out->im, "%s %s: the file replaces \"%.*s\"", op->entity, op->attribute,
                (int)start.n, start.p);
}

static int compare_active(struct entity_comparison *c, const strata_op *op)
{
    const char *shown = shown_value(c, op->attribute);
    if (shown != NULL && strcmp(shown, op->value) == 0)
        return STRATA_OK;

    struct earlier_text earlier = {.text = op->value};
    if (shown != NULL) {
        int code = strata_history(c->s, op->entity, op->attribute, 0, see_earlier_text, &earlier);
        if (or_nothing(code) != STRATA_OK)
            return code;
    }
    if (earlier.active) {
        c->out->kept_count++;
        import_note(&c->out->im, "%s %s was changed after this text was imported; the change stays",
                    op->entity, op->attribute);
        return STRATA_OK;
    }

    if (st_str_of(shown).n > 0)
        note_replaced(c, op, shown);
    else
        c->out->added_count++;
    return add_op(c, op, STRATA_SET, st_str_of(op->value));
}

static int compare_superseded(struct entity_comparison *c, const strata_op *op,
                              const char *successor)
{
    const char *shown = shown_value(c, op->attribute);
    if (shown != NULL && shown[0] == '\0')
        return STRATA_OK;
    if (shown != NULL && !st_text_starts(st_str_of(shown), op->value))
        note_replaced(c, op, shown);

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_buf_add_text(&value, op->value);
    st_buf_add_text(&value, ITEMS_SUPERSEDED);
    if (successor != NULL)
        st_buf_printf(&value, " by %s", successor);
    st_buf_add_char(&value, ']');
    if (!import_allocated(&c->out->im, !value.failed))
        return STRATA_NO_MEMORY;

    c->out->superseded_count++;
    int code = add_op(c, op, STRATA_SET, st_buf_str(&value));
    return code == STRATA_OK ? add_op(c, op, STRATA_UNSET, ST_STR("")) : code;
}

/* --- links ------------------------------------------------------------------------------------ */

static int finish_link(struct entity_comparison *c, const strata_op *link, int kind)
{
    int code = mark(c, FINISHED_LINKS, link->value, 1);
    return code == STRATA_OK ? add_op(c, link, kind, st_str_of(link->value)) : code;
}

/* If somebody has removed the link, only a fact that changes brings it back. */
static int compare_active_link(struct entity_comparison *c, const strata_op *link,
                               bool fact_changes)
{
    if (is_marked(c, LINKS, link->value))
        return STRATA_OK;

    int code = fact_changes ? STRATA_OK : read_earlier_links(c);
    if (code != STRATA_OK || (!fact_changes && is_marked(c, EARLIER_LINKS, link->value)))
        return code;

    c->out->link_count++;
    return finish_link(c, link, STRATA_ADD);
}

/* The link goes into the history with its fact. */
static int end_link(struct entity_comparison *c, const strata_op *link)
{
    int code = STRATA_OK;
    if (is_marked(c, LINKS, link->value))
        c->out->link_count++;
    else
        code = add_op(c, link, STRATA_ADD, st_str_of(link->value));
    return code == STRATA_OK ? finish_link(c, link, STRATA_REMOVE) : code;
}

/* --- entities --------------------------------------------------------------------------------- */

static int compare_fact(struct entity_comparison *c, const struct items_fact *fact)
{
    const strata_op *op = &c->items->im.ops[fact->op];
    size_t op_count = c->out->im.count;
    int code =
        fact->superseded ? compare_superseded(c, op, fact->successor) : compare_active(c, op);
    bool changes = c->out->im.count > op_count;
    c->out->same_count += !changes;

    for (size_t i = 1; code == STRATA_OK && i <= fact->link_count; i++) {
        const strata_op *link = &op[i];
        if (is_marked(c, FINISHED_LINKS, link->value))
            continue;
        if (!fact->superseded)
            code = compare_active_link(c, link, changes);
        else if (changes && !is_marked(c, ACTIVE_LINKS, link->value))
            code = end_link(c, link);
    }
    return code;
}

static int mark_active_links(struct entity_comparison *c, const struct items_fact *fact)
{
    int code = STRATA_OK;
    for (size_t i = 1; code == STRATA_OK && i <= fact->link_count; i++)
        code = mark(c, ACTIVE_LINKS, c->items->im.ops[fact->op + i].value, 1);
    return code;
}

static int compare_entity(struct entity_comparison *c, const struct items_fact *facts, size_t count)
{
    strata_fact_query query = {.size = sizeof query, .entity = c->entity, .with_absent = true};
    int code = or_nothing(strata_fact_each(c->s, &query, see_attribute, c));

    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        if (!facts[i].superseded && !facts[i].repeated)
            code = mark_active_links(c, &facts[i]);
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        if (!facts[i].repeated)
            code = compare_fact(c, &facts[i]);

    (void)st_map_release(&c->known);
    st_buf_release(&c->values);
    st_arena_reset(&c->texts);
    return code;
}

static const char *entity_of(const struct items *items, size_t index)
{
    return items->im.ops[items->facts[index].op].entity;
}

int items_compare(const struct items *items, strata *s, struct items_changes *out)
{
    int code = STRATA_OK;
    for (size_t first = 0, end = 0; code == STRATA_OK && first < items->count; first = end) {
        const char *entity = entity_of(items, first);
        while (end < items->count && strcmp(entity_of(items, end), entity) == 0)
            end++;

        struct entity_comparison c = {items, s, out, entity, .values = st_buf_new()};
        code = compare_entity(&c, &items->facts[first], end - first);
    }
    import_allocated(&out->im, code != STRATA_NO_MEMORY);
    return code;
}
