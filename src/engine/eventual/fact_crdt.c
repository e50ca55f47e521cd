/*
 * fact_crdt.c - applying set, unset, add and remove to the rows of one attribute.
 *
 * Each operation reads the register row, takes out what it kills, adds its own item and writes
 * the row back: one get and one put while the attribute has no members. Members have rows of
 * their own; the register row holds how many, so that nothing is scanned without need.
 *
 * An operation kills only what is in its causal context (state.h), never what merely has an
 * older time: that is what keeps concurrent writes.
 */
#include "engine/core/state_internal.h"

/* The attribute while an operation changes it. */
struct site {
    const struct st_change *c;
    bool times; /* the name ends in "_at" */
    struct st_register reg;
    struct st_items adds; /* scratch: those of one member */
    uint32_t killed;      /* items, members included */
    uint32_t killed_values;
    struct st_item best;      /* the killed item that was shown; its strings are not kept */
    uint32_t lost;            /* killed items that the author had not read */
    struct st_item lost_last; /* the latest of them */
};

static bool is_at(const struct st_op *op, struct st_dot dot)
{
    for (size_t i = 0; i < op->at_count; i++)
        if (st_dot_compare(op->at[i], dot) == 0)
            return true;
    return false;
}

/* Whether the operation knew of the item when it was made. */
static bool in_context(const struct st_change *c, const struct st_item *item)
{
    if (st_dot_compare(item->dot, c->r->dot) == 0)
        return !c->op->has_at && item->op < c->index;
    if (c->op->has_at && !is_at(c->op, item->dot))
        return false;
    return st_change_knows(c, item->dot);
}

struct st_register st_register_load(struct st_work *w, struct st_str entity,
                                    struct st_str attribute)
{
    struct st_register reg = {.items.alloc = &w->alloc};
    struct st_buf row = {.alloc = &w->alloc};
    st_key_register(st_work_key(w), entity, attribute);
    reg.found = st_work_get(w, &row);
    if (reg.found)
        st_work_note(w, st_register_decode(st_buf_str(&row), &reg.items, &reg.members));
    return reg;
}

/* Puts an item into its place in a sorted list. */
static void insert_item(struct st_work *w, struct st_items *list, struct st_item item)
{
    if (!st_work_note(w, list->n < ST_SIBLINGS_MAX ? st_items_push(list, &item) : ST_LIMIT))
        return;
    size_t at = list->n - 1;
    for (; at > 0 && st_item_compare(&list->p[at - 1], &item) > 0; at--)
        list->p[at] = list->p[at - 1];
    list->p[at] = item;
}

static struct st_item item_of(const struct st_change *c, enum st_item_kind kind)
{
    bool absent = kind == ST_ITEM_ABSENT;
    return (struct st_item){
        .kind = kind,
        .value_kind = absent ? ST_VALUE_TEXT : c->op->value_kind,
        .value = absent ? (struct st_str){NULL, 0} : c->op->value,
        .dot = c->r->dot,
        .op = c->index,
        .time = c->r->time,
        .agent = c->r->agent,
    };
}

/* Keeps account of what a set or unset replaced. A value counts as shown before members. */
static void note_killed(struct site *site, const struct st_item *item)
{
    bool member = item->kind == ST_ITEM_MEMBER;
    bool better = site->killed == 0;
    if (member && site->best.kind != ST_ITEM_MEMBER)
        better = site->killed_values == 0; /* an absence beside members does not show */
    else if (!better)
        better = member ? st_item_compare_time(item, &site->best) > 0
                        : st_item_compare_shown(item, &site->best, site->times) > 0;
    if (better)
        site->best = *item;
    site->killed++;
    site->killed_values += item->kind == ST_ITEM_VALUE;

    const struct st_change *c = site->c;
    if (member || c->op->dot.counter == 0 || st_dot_compare(item->dot, c->op->dot) == 0 ||
        st_str_equal(item->agent, c->r->agent))
        return;
    if (site->lost == 0 || st_item_compare_time(item, &site->lost_last) > 0)
        site->lost_last = *item;
    site->lost++;
}

/* Removes the items that the operation kills. An add kills no value. */
static void kill_items(struct site *site, struct st_items *list)
{
    size_t kept = 0;
    for (size_t i = 0; i < list->n; i++) {
        bool spared = site->c->op->kind == ST_OP_ADD && list->p[i].kind == ST_ITEM_VALUE;
        if (!spared && in_context(site->c, &list->p[i]))
            note_killed(site, &list->p[i]);
        else
            list->p[kept++] = list->p[i];
    }
    list->n = kept;
}

/* Changes the member row with the work's key; `row` is its value, or NULL. Kills the adds in the
 * context. An add then joins the others. */
static void change_member(struct site *site, const struct st_str *row)
{
    struct st_work *w = site->c->w;
    struct st_items *adds = &site->adds;
    adds->n = 0;
    if (row != NULL)
        st_work_note(w, st_member_decode(st_buf_str(&w->key), *row, adds));
    size_t before = adds->n;
    kill_items(site, adds);
    if (site->c->op->kind == ST_OP_ADD)
        insert_item(w, adds, item_of(site->c, ST_ITEM_MEMBER));
    else if (adds->n == before)
        return;

    if (adds->n > 0) {
        site->reg.members += row == NULL;
        st_member_encode(st_work_value(w), adds->p, adds->n);
        st_work_put(w);
    } else if (st_work_expect(w, site->reg.members > 0)) {
        site->reg.members--;
        st_work_mark(w, false);
    }
}

/* Kills the members that a set or unset replaces. */
static void kill_members(struct site *site)
{
    struct st_work *w = site->c->w;
    st_key_attribute(st_work_key(w), site->c->op->entity, site->c->op->attribute);
    struct st_str rows = st_work_list(w), key, row;
    while (st_row_list_take(&rows, &key, &row)) {
        st_buf_add_str(st_work_key(w), key);
        if (!st_key_is_register(key))
            change_member(site, &row);
    }
}

/* Lists the write as one that overwrote what its author had not read. */
static void note_unseen(struct site *site)
{
    const struct st_change *c = site->c;
    struct st_unseen_row row = {
        .entity = c->op->entity,
        .attribute = c->op->attribute,
        .agent = c->r->agent,
        .time = c->r->time,
        .lost = site->lost_last.dot,
        .lost_agent = site->lost_last.agent,
        .lost_time = site->lost_last.time,
        .lost_kind = site->lost_last.kind,
        .lost_value_kind = site->lost_last.value_kind,
        .lost_value = site->lost_last.value,
        .lost_count = site->lost,
    };
    st_unseen_key(st_work_key(c->w), c->r->dot, c->index);
    st_unseen_encode(st_work_value(c->w), &row);
    st_work_put(c->w);
}

/* set and unset */
static void apply_write(struct site *site)
{
    const struct st_change *c = site->c;
    kill_items(site, &site->reg.items);
    if (site->reg.members > 0)
        kill_members(site);
    if (site->lost > 0)
        note_unseen(site);
    struct st_item item = item_of(c, c->op->kind == ST_OP_SET ? ST_ITEM_VALUE : ST_ITEM_ABSENT);
    item.over = site->best.dot;
    item.over_op = site->best.op;
    item.over_count = site->killed;
    insert_item(c->w, &site->reg.items, item);
}

/* add and remove */
static void apply_member(struct site *site)
{
    struct st_work *w = site->c->w;
    const struct st_op *op = site->c->op;
    if (op->kind == ST_OP_ADD)
        kill_items(site, &site->reg.items);
    st_key_member(st_work_key(w), op->entity, op->attribute, op->value_kind, op->value);
    bool found = site->reg.members > 0 && st_work_get(w, &w->row);
    struct st_str row = st_buf_str(&w->row);
    change_member(site, found ? &row : NULL);
}

void st_attribute_apply(const struct st_change *c)
{
    struct st_work *w = c->w;
    const struct st_op *op = c->op;
    const struct st_register old = st_register_load(w, op->entity, op->attribute);
    struct site site = {c, st_attribute_is_time(op->attribute), old, .adds.alloc = &w->alloc};
    bool was_pending = st_pending(old.items.p, old.items.n, old.members, site.times);
    bool write = op->kind == ST_OP_SET || op->kind == ST_OP_UNSET;
    if (write)
        apply_write(&site);
    else
        apply_member(&site);

    const struct st_register new = site.reg;
    st_key_register(st_work_key(w), op->entity, op->attribute);
    if (write || !old.found || new.items.n != old.items.n || new.members != old.members) {
        st_register_encode(st_work_value(w), new.items.p, new.items.n, new.members);
        st_work_put(w);
    }
    st_change_touch(c);
    if (st_pending(new.items.p, new.items.n, new.members, site.times) != was_pending) {
        st_key_pending(st_work_key(w), op->entity, op->attribute);
        st_work_mark(w, !was_pending);
    }
}
