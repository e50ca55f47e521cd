/* conflict_items.c - loads and stores the conflicts that saves carry. See conflict_items.h. */
#include "api/files/versions/conflict_items.h"

#include "api/facts/facts.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/item_values.h"
#include "api/files/versions/older_releases/crdt_conflicts.h"

static enum st_code read_attribute(const struct st_tracked *t, struct st_str attribute,
                                   struct st_attribute *out)
{
    return st_attribute_read(st_index_kv(t->s->index), st_str_of(t->entity), attribute, &t->s->read,
                             out);
}

/* The operations of one item follow each other. */
struct item_ops {
    const struct st_file_op *list;
    size_t count;
};

static struct item_ops item_at(const struct st_file_ops *ops, size_t first)
{
    struct item_ops item = {&ops->list[first], 1};
    for (; first + item.count < ops->count; item.count++) {
        const struct st_op *op = &item.list[item.count].op;
        if (op->kind != item.list->op.kind || !st_str_equal(op->attribute, item.list->op.attribute))
            break;
    }
    return item;
}

/* --- loading ---------------------------------------------------------------------------------- */

static enum st_code list_item(void *arg, struct st_str key, struct st_str value)
{
    struct st_op op = {.kind = ST_OP_UNSET, .value = value};
    if (!st_key_split(key, &op.entity, &op.attribute) || !st_is_merge_item(op.entity, op.attribute))
        return ST_OK;
    return st_file_ops_add(arg, ST_STR(""), &op, NULL, 0) ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_items_list(const struct st_tracked *t, struct st_file_ops *out, uint64_t *stamp)
{
    ST_AUTO(st_buf_release) struct st_buf prefix = st_buf_new();
    st_key_pending(&prefix, st_str_of(t->entity), ST_STR(""));
    if (prefix.failed)
        return ST_NO_MEMORY;

    /* The key ends with the empty attribute's NUL. */
    const struct st_kv *kv = st_index_kv(t->s->index);
    enum st_code code =
        kv->scan(kv->ctx, (struct st_str){prefix.p, prefix.n - 1}, ST_STR(""), list_item, out);
    for (size_t i = 0; code == ST_OK && i < out->count; i++) {
        uint64_t newest = 0;
        code = st_history_newest(t->s, out->list[i].op.entity, out->list[i].op.attribute, &newest);
        *stamp = st_hash_both(*stamp, newest);
    }
    return code;
}

/* An item that is being read, value by value. */
struct item_reading {
    struct st_attribute stored;
    struct st_conflict conflict;
    bool is_open;
};

static void read_value(struct item_reading *item, struct st_str value, struct st_conflicts *all)
{
    struct st_version version;
    if (!st_item_read_value(all, &item->conflict, value, &version))
        return;
    st_conflict_add_version(&item->conflict, version);
    item->is_open |= !st_item_is_settled(&item->stored, value);
}

/* Dropping versions takes lines out of an outcome (snapshot_drops.h). So two outcomes can differ without
 * offering two answers. */
static bool offers_choice(const struct st_conflict *c)
{
    size_t answer_count = 0;
    for (size_t i = 0; i < c->version_count; i++)
        answer_count += c->versions[i].answer.n > 0;
    return !c->is_outcome || answer_count > 1;
}

enum st_code st_items_load(const struct st_tracked *t, const struct st_file_ops *listed,
                           struct st_conflicts *out)
{
    for (size_t i = 0; i < listed->count; i++) {
        struct st_str attribute = listed->list[i].op.attribute;
        struct item_reading item = {.conflict = st_item_read(out, attribute)};
        enum st_code code = read_attribute(t, attribute, &item.stored);
        if (code != ST_OK)
            return code;

        for (size_t k = 0; k < item.stored.count; k++) {
            read_value(&item, item.stored.items[k].value, out);
            if (st_str_equal(item.stored.items[k].agent, ST_STR(ST_REPAIR_AGENT)))
                item.conflict.origin = ST_ORIGIN_REPAIR;
        }
        if (item.is_open && offers_choice(&item.conflict))
            (void)st_conflicts_append(out, &item.conflict);
    }
    return out->failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_items_decode(const struct st_tracked *t, const struct st_file_ops *items,
                             struct st_conflicts *out)
{
    for (size_t i = 0; i < items->count; i += item_at(items, i).count) {
        struct item_ops ops = item_at(items, i);
        struct item_reading item = {.conflict = st_item_read(out, ops.list->op.attribute)};
        enum st_code code = read_attribute(t, ops.list->op.attribute, &item.stored);
        if (code != ST_OK)
            return code;

        for (size_t k = 0; k < ops.count; k++)
            read_value(&item, ops.list[k].op.value, out);
        if (item.is_open)
            (void)st_conflicts_append(out, &item.conflict);
    }
    return out->failed ? ST_NO_MEMORY : ST_OK;
}

/* --- storing ---------------------------------------------------------------------------------- */

static bool encode_item(const struct st_tracked *t, const struct st_conflict *c,
                        struct st_file_ops *out)
{
    ST_AUTO(st_buf_release) struct st_buf attribute = st_buf_new(), value = st_buf_new();
    st_item_add_attribute(c, &attribute);
    size_t note_count = c->is_outcome ? 0 : 1;
    for (size_t i = 0; i < c->version_count + note_count; i++) {
        st_buf_reset(&value);
        if (i < c->version_count)
            st_item_add_candidate(c, &c->versions[i], &value);
        else
            st_item_add_note(c, &value);

        /* The first value supersedes an earlier item, and the others join it. */
        struct st_op op = {ST_OP_SET, .entity = st_str_of(t->entity),
                           .attribute = st_buf_str(&attribute), .value = st_buf_str(&value),
                           .has_at = i > 0};
        if (attribute.failed || value.failed || !st_file_ops_add(out, ST_STR(""), &op, NULL, 0))
            return false;
    }
    return true;
}

enum st_code st_items_encode(const struct st_tracked *t, const struct st_conflicts *all,
                             struct st_file_ops *out)
{
    for (size_t i = 0; i < all->count; i++)
        if (!all->list[i]->is_closed && !encode_item(t, all->list[i], out))
            return ST_NO_MEMORY;
    return all->failed ? ST_NO_MEMORY : ST_OK;
}

static bool has_value(struct item_ops item, struct st_str value)
{
    for (size_t i = 0; i < item.count; i++)
        if (st_str_equal(item.list[i].op.value, value))
            return true;
    return false;
}

/* Whether the attribute offers just these versions. */
static bool is_stored(struct item_ops item, const struct st_attribute *a)
{
    for (size_t i = 0; i < item.count; i++) {
        struct st_str value = item.list[i].op.value;
        if (st_item_is_candidate(value) && st_item_find(a, value) == NULL)
            return false;
    }
    for (size_t i = 0; i < a->count; i++)
        if (st_item_is_candidate(a->items[i].value) && !has_value(item, a->items[i].value))
            return false;
    return true;
}

static enum st_code carry(struct st_tracked *t, struct item_ops item)
{
    struct st_attribute a;
    struct st_str attribute = item.list->op.attribute;
    const struct st_conflict *c =
        st_tracked_conflict(t, st_conflict_id(st_str_of(t->entity), attribute));
    enum st_code code = read_attribute(t, attribute, &a);
    if (code != ST_OK || (c != NULL && c->is_in_crdt) || is_stored(item, &a))
        return code;

    for (size_t i = 0; i < item.count; i++)
        st_tracked_add(t, item.list[i].op, &(struct st_buf){0});
    return ST_OK;
}

/* A concurrent save may carry the conflict, so the settlement also names the versions that were never stored. And
 * a new conflict may arrive before the operation is written, so it names the values that it supersedes. */
static enum st_code settle(struct st_tracked *t, struct item_ops seen)
{
    ST_AUTO(st_buf_release) struct st_buf sums = st_buf_new(), dots = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    struct st_attribute a;
    struct st_op op = seen.list->op;
    enum st_code code = read_attribute(t, op.attribute, &a);
    if (code != ST_OK)
        return code;

    for (size_t i = 0; i < seen.count; i++)
        st_item_add_sums(seen.list[i].op.value, &sums);
    for (size_t i = 0; i < a.count; i++) {
        st_item_add_sums(a.items[i].value, &sums);
        st_buf_add(&dots, &a.items[i].dot, sizeof a.items[i].dot);
    }
    st_item_add_settlement(&sums, &value);
    if (dots.failed || value.failed)
        return ST_NO_MEMORY;

    op.kind = ST_OP_SET;
    op.value = st_buf_str(&value);
    op.has_at = true;
    if (a.pending || st_item_find(&a, op.value) == NULL)
        t->failed |= !st_file_ops_add(&t->ops, st_str_of(t->author), &op, (void *)dots.p, a.count);
    return ST_OK;
}

static bool has_item(const struct st_file_ops *ops, size_t first, struct st_str attribute)
{
    for (size_t i = first; i < ops->count; i++)
        if (st_str_equal(ops->list[i].op.attribute, attribute))
            return true;
    return false;
}

enum st_code st_items_store(struct st_tracked *t)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops open = {0};
    enum st_code code = st_items_encode(t, &t->conflicts, &open);
    for (size_t i = 0; code == ST_OK && i < open.count; i += item_at(&open, i).count)
        code = carry(t, item_at(&open, i));

    const struct st_file_ops *seen = &t->merge.items;
    for (size_t i = 0; code == ST_OK && i < seen->count; i += item_at(seen, i).count) {
        struct item_ops item = item_at(seen, i);
        struct st_str attribute = item.list->op.attribute;
        bool comes_again = has_item(seen, i + item.count, attribute);
        if (!comes_again && !has_item(&open, 0, attribute))
            code = settle(t, item);
    }
    return code;
}

uint32_t st_conflict_id(struct st_str entity, struct st_str attribute)
{
    uint32_t id;
    uint64_t name;
    struct st_str rest = attribute;
    bool has_name = st_is_merge_item(entity, attribute) && st_take_text(&rest, ST_ITEM_LINES) &&
                    rest.n > 16 && st_parse_hex64(rest.p, &name);
    if (has_name && st_crdt_conflict_id(name, &id))
        return id;

    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    st_key_pending(&key, entity, attribute);
    return (uint32_t)st_checksum(key.p, key.n);
}

uint32_t st_tracked_conflict_id(const struct st_tracked *t, size_t index)
{
    ST_AUTO(st_buf_release) struct st_buf attribute = st_buf_new();
    st_item_add_attribute(t->conflicts.list[index], &attribute);
    return st_conflict_id(st_str_of(t->entity), st_buf_str(&attribute));
}

struct st_conflict *st_tracked_conflict(const struct st_tracked *t, uint32_t id)
{
    for (size_t i = 0; i < t->conflicts.count; i++)
        if (st_tracked_conflict_id(t, i) == id)
            return t->conflicts.list[i];
    return NULL;
}
