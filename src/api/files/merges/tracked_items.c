/* tracked_items.c - see tracked_items.h. */
#include "api/files/merges/tracked_items.h"

#include "api/files/merges/tracked_merge.h"
#include "engine/eventual/merge_items.h"

static enum st_code read_attribute(strata *s, const struct st_op *op, struct st_attribute *out)
{
    return st_attribute_read(st_index_kv(s->index), op->entity, op->attribute, &s->read, out);
}

static enum st_code list_item(void *arg, struct st_str key, struct st_str value)
{
    struct st_op op = {.kind = ST_OP_SET, .value = value};
    if (!st_key_split(key, &op.entity, &op.attribute) || !st_is_merge_item(op.entity, op.attribute))
        return ST_OK;
    return st_file_ops_add(arg, ST_STR(""), &op, NULL, 0) ? ST_OK : ST_NO_MEMORY;
}

/* Nothing else can be read during a scan. So this lists each open item as an operation. */
static enum st_code list_items(strata *s, struct st_str prefix, struct st_file_ops *out)
{
    const struct st_kv *kv = st_index_kv(s->index);
    return kv->scan(kv->ctx, prefix, ST_STR(""), list_item, out);
}

/* --- loading ---------------------------------------------------------------------------------- */

enum st_code st_merge_item_load(strata *s, struct st_str entity, struct st_str attribute,
                                struct st_conflicts *all, struct st_conflict *out)
{
    struct st_attribute a;
    enum st_code code = st_attribute_read(st_index_kv(s->index), entity, attribute, &s->read, &a);
    *out = st_item_read(all, attribute);
    for (size_t i = 0; code == ST_OK && i < a.count; i++) {
        struct st_version version;
        if (st_item_read_value(all, out, a.items[i].value, &version))
            st_conflict_add_version(out, version);
    }
    return code == ST_OK && all->failed ? ST_NO_MEMORY : code;
}

struct st_conflicts st_conflicts_of(const struct st_tracked *t)
{
    bool is_code = st_tracked_is_code(t);
    return (struct st_conflicts){.format = st_format_of(t->entity),
                                 .unit = is_code ? ST_MERGE_CLEAN_HUNKS : ST_MERGE_ENTRIES};
}

enum st_code st_conflicts_load(struct st_tracked *t, struct st_conflicts *out)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops items = {0};
    ST_AUTO(st_buf_release) struct st_buf prefix = st_buf_new();
    *out = st_conflicts_of(t);
    st_key_pending(&prefix, st_str_of(t->entity), ST_STR(""));
    if (prefix.failed)
        return ST_NO_MEMORY;

    /* The key ends with the empty attribute's NUL. */
    enum st_code code = list_items(t->s, (struct st_str){prefix.p, prefix.n - 1}, &items);
    for (size_t i = 0; code == ST_OK && i < items.count; i++) {
        const struct st_op *op = &items.list[i].op;
        struct st_conflict c;
        code = st_merge_item_load(t->s, op->entity, op->attribute, out, &c);
        if (code == ST_OK && c.version_count > 0 && !st_text_starts(op->attribute, ST_ITEM_HEADING))
            (void)st_conflicts_append(out, &c);
    }
    if (code == ST_OK)
        code = st_cases_load(t, out);
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

/* --- storing ---------------------------------------------------------------------------------- */

static bool is_live(const struct st_attribute *a, struct st_str value)
{
    for (size_t i = 0; i < a->count; i++)
        if (st_str_equal(a->items[i].value, value))
            return true;
    return false;
}

static bool is_collected(const struct st_file_ops *ops, size_t first, struct st_str value)
{
    for (size_t i = first; i < ops->count; i++)
        if (st_str_equal(ops->list[i].op.value, value))
            return true;
    return false;
}

/* Writes nothing if the item is settled, or has these versions already. */
static void open_item(struct st_tracked *t, const struct st_conflict *c, struct st_op op,
                      const struct st_attribute *a)
{
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    size_t first = t->ops.count;
    bool is_new = false;
    for (size_t i = 0; i < c->version_count; i++) {
        st_buf_reset(&value);
        st_item_add_candidate(c, &c->versions[i], &value);
        op.value = st_buf_str(&value);
        op.has_at = i > 0; /* the first supersedes an earlier item, and the others join it */
        is_new = is_new || !(is_live(a, op.value) || st_item_is_settled(a, op.value));
        st_tracked_add(t, op, &value);
    }
    for (size_t i = 0; i < a->count; i++) {
        struct st_str old = a->items[i].value;
        bool is_on_offer = st_item_is_candidate(old) && !st_item_is_settled(a, old);
        is_new = is_new || (is_on_offer && !is_collected(&t->ops, first, old));
    }

    if (!c->is_outcome) {
        st_buf_reset(&value);
        st_item_add_note(c, &value);
        op.value = st_buf_str(&value);
        st_tracked_add(t, op, &value);
    }
    if (!is_new)
        t->ops.count = first;
}

/* A new conflict may arrive before the operation is written. So it names what it supersedes. */
static bool add_settlement(struct st_str agent, struct st_op op, const struct st_attribute *a,
                           struct st_file_ops *out)
{
    ST_AUTO(st_buf_release) struct st_buf dots = st_buf_new(), settlement = st_buf_new();
    for (size_t i = 0; i < a->count; i++)
        st_buf_add(&dots, &a->items[i].dot, sizeof a->items[i].dot);
    st_item_add_settlement(a, &settlement);
    op.value = st_buf_str(&settlement);
    op.has_at = true;
    return !dots.failed && !settlement.failed &&
           st_file_ops_add(out, agent, &op, (void *)dots.p, a->count);
}

static bool needs_item(const struct st_conflict *c)
{
    return !c->is_closed && c->is_changed && !c->is_in_crdt;
}

static bool is_superseded(const struct st_conflicts *all, const struct st_conflict *c)
{
    for (size_t i = 0; i < all->count; i++)
        if (needs_item(all->list[i]) && st_conflict_is_same_entry(all->list[i], c))
            return true;
    return false;
}

enum st_code st_conflicts_store(struct st_tracked *t, struct st_conflicts *all)
{
    enum st_code code = all->failed ? ST_NO_MEMORY : st_cases_hand_over(t, all);
    for (size_t i = 0; code == ST_OK && i < all->count; i++) {
        const struct st_conflict *c = all->list[i];
        bool ends_item = c->origin == ST_ORIGIN_ITEM && c->is_closed && !is_superseded(all, c);
        if (!ends_item && !needs_item(c))
            continue;

        ST_AUTO(st_buf_release) struct st_buf name = st_buf_new();
        st_item_add_attribute(c, &name);
        struct st_op op = {
            .kind = ST_OP_SET, .entity = st_str_of(t->entity), .attribute = st_buf_str(&name)};
        struct st_attribute a;
        code = name.failed ? ST_NO_MEMORY : read_attribute(t->s, &op, &a);
        if (code == ST_OK && ends_item)
            t->failed = !add_settlement(st_str_of(t->author), op, &a, &t->ops) || t->failed;
        else if (code == ST_OK)
            open_item(t, c, op, &a);
    }
    return code;
}

/* --- listing ---------------------------------------------------------------------------------- */

static strata_item *item_with(strata_item *list, size_t count, struct st_str text)
{
    for (size_t i = 0; i < count; i++)
        if (st_str_equal((struct st_str){list[i].value, list[i].value_size}, text))
            return &list[i];
    return NULL;
}

static bool present(strata *s, const struct st_version *v, struct st_str text, strata_item *item)
{
    item->kind = text.n > 0 ? STRATA_ITEM_VALUE : STRATA_ITEM_ABSENT;
    item->value = st_arena_text(&s->arena, text);
    item->value_size = text.n;
    item->shown = v->is_kept;
    item->agent = st_arena_text(&s->arena, v->author.agent);
    if (v->author.replica != 0) {
        item->replica = st_lib_replica_name(s, v->author.replica);
        item->time_ms = v->author.time_ms;
    }
    return item->value != NULL && item->agent != NULL;
}

/* A conflict between lines has the same attribute, wherever it is stored. */
static const char *attribute_of(strata *s, const char *stored)
{
    struct st_str name = {stored, strlen(stored) - strlen(STRATA_MERGE_MARK)};
    bool names_place = st_text_starts(name, ST_ITEM_JSON) || st_text_starts(name, ST_ITEM_HEADING);
    return names_place ? st_arena_text(&s->arena, name) : ST_DOCUMENT_TEXT;
}

enum st_code st_merge_item_present(strata *s, strata_pending *p)
{
    ST_AUTO(st_conflicts_release) struct st_conflicts texts = {0};
    struct st_conflict c = st_item_read(&texts, st_str_of(p->attribute));
    strata_item *list = st_arena_take(&s->arena, (p->count + 1) * sizeof *list);
    p->attribute = attribute_of(s, p->attribute);
    if (list == NULL || p->attribute == NULL)
        return ST_NO_MEMORY;

    size_t count = 0;
    for (size_t i = 0; i < p->count; i++) {
        struct st_str value = {p->items[i].value, p->items[i].value_size};
        struct st_version v;
        if (!st_item_read_value(&texts, &c, value, &v))
            continue;
        struct st_str text = st_item_text_of(&texts, &c, &v);
        if (item_with(list, count, text) != NULL)
            continue;
        list[count] = p->items[i];
        if (!present(s, &v, text, &list[count++]))
            return ST_NO_MEMORY;
    }
    if (count > 0) {
        p->items = list;
        p->count = count;
    }
    return texts.failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_conflict_lend_background(strata *s, const struct st_conflict *c,
                                         struct st_conflict_background *out)
{
    out->original = st_arena_text(&s->arena, st_text_trim(c->original, "\n"));
    out->context = st_arena_text(&s->arena, st_text_trim(c->context, "\n"));
    return out->original != NULL && out->context != NULL ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_merge_item_background(strata *s, struct st_str entity, struct st_str attribute,
                                      struct st_conflict_background *out)
{
    ST_AUTO(st_conflicts_release) struct st_conflicts texts = {0};
    struct st_conflict c;
    enum st_code code = st_merge_item_load(s, entity, attribute, &texts, &c);
    return code == ST_OK ? st_conflict_lend_background(s, &c, out) : code;
}

/* --- settling --------------------------------------------------------------------------------- */

enum st_code st_merge_item_settle(strata *s, struct st_op *op)
{
    struct st_attribute a;
    enum st_code code = read_attribute(s, op, &a);
    if (code != ST_OK)
        return code;

    struct st_buf settlement = st_buf_new();
    st_item_add_settlement(&a, &settlement);
    op->kind = ST_OP_SET;
    op->value_kind = ST_VALUE_TEXT;
    return st_lib_lend(s, ST_OK, &settlement, &op->value.p, &op->value.n);
}

static enum st_code close_if_settled(strata *s, struct st_op op, struct st_file_ops *out)
{
    struct st_attribute a;
    enum st_code code = read_attribute(s, &op, &a);
    if (code != ST_OK)
        return code;
    for (size_t i = 0; i < a.count; i++)
        if (st_item_is_candidate(a.items[i].value) && !st_item_is_settled(&a, a.items[i].value))
            return ST_OK;
    return add_settlement(ST_STR(ST_REPAIR_AGENT), op, &a, out) ? ST_OK : ST_NO_MEMORY;
}

int st_tracked_close_settled(strata *s)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops items = {0}, closing = {0};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = list_items(s, ST_STR("p" ST_DOCUMENT_PREFIX), &items);
    for (size_t i = 0; got == ST_OK && i < items.count; i++)
        got = close_if_settled(s, items.list[i].op, &closing);
    code = st_lib_end_with(s, got);
    return code == STRATA_OK && closing.count > 0 ? st_files_write(s, &closing) : code;
}
