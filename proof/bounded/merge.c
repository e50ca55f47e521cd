/*
 * merge.c - CBMC checks fact_crdt.c for any two records that set, unset, add or remove: any dots,
 * times, contexts and "at". Both concern one attribute, and at most one member.
 *
 * The rows are arrays here, not encoded bytes: CBMC cannot follow sizes that depend on values.
 */
#include "any.h"

#include "engine/core/state_internal.h"

#define ITEMS_MAX 2

/* All values have one byte. A loop would be unwound at each comparison. */
int memcmp(const void *a, const void *b, size_t n)
{
    assert(n == 1);
    return *(const char *)a - *(const char *)b;
}

struct row {
    struct st_item items[ITEMS_MAX];
    size_t count;
};

static struct store {
    struct row values, adds;
    uint64_t members;
    bool written, pending;
} store;

static enum { REGISTER, MEMBER, PENDING } current; /* the row that the work's key names */
static struct st_item value_room[ITEMS_MAX], add_room[ITEMS_MAX];

static enum st_code load(const struct row *row, struct st_item *room, struct st_items *list)
{
    for (size_t i = 0; i < ITEMS_MAX; i++)
        room[i] = row->items[i];
    list->p = room;
    list->n = row->count;
    return ST_OK;
}

static void save(struct row *row, const struct st_item *items, size_t count)
{
    for (size_t i = 0; i < count; i++)
        row->items[i] = items[i];
    row->count = count;
}

static enum st_code push(struct st_items *list, const struct st_item *item)
{
    list->p = item->kind == ST_ITEM_MEMBER ? add_room : value_room;
    list->p[list->n++] = *item;
    return ST_OK;
}

static void mark(bool present)
{
    if (current == PENDING)
        store.pending = present;
    else
        store.adds.count = 0;
}

#define st_key_register(...)    (current = REGISTER)
#define st_key_member(...)      (current = MEMBER)
#define st_key_attribute(...)   (current = MEMBER)
#define st_key_pending(...)     (current = PENDING)
#define st_key_is_register(key) false
#define st_buf_add_str(key, bytes)
#define st_work_key(w)              NULL
#define st_work_get(...)            (current == REGISTER ? store.written : store.adds.count > 0)
#define st_work_put(w)              (store.written |= current == REGISTER)
#define st_work_mark(w, present)    mark(present)
#define st_work_list(w)             ((struct st_str){NULL, 1})
#define st_row_list_take(list, ...) ((list)->n-- > 0)
#define st_register_decode(row, list, n)                                                           \
    (*(n) = store.members, load(&store.values, value_room, list))
#define st_register_encode(row, p, count, n) (store.members = (n), save(&store.values, p, count))
#define st_member_decode(key, row, list)     load(&store.adds, add_room, list)
#define st_member_encode(row, p, count)      save(&store.adds, p, count)
#define st_items_push                        push
#define st_change_touch(c)
#define st_unseen_key(...) assert(false) /* the writes are blind */
#define st_unseen_encode(...)

struct any_record {
    struct st_record r;
    struct st_op op;
    char value;
    struct st_dot at;
    struct st_vector_entry entry;
    struct st_vector seen;
    struct st_dot other; /* the dot of the other record */
    bool knows_other;
};

static const struct any_record *applied;

/* The solver can need over half an hour to see that two calls of st_change_knows() with equal
 * arguments agree. So meet() calls it once for each record. The merge gets that answer, and must
 * have asked the same question. */
static bool known_answer(const struct st_change *c, struct st_dot d)
{
    assert(c->r == &applied->r && c->seen == &applied->seen && c->state == NULL);
    assert(st_dot_compare(d, applied->other) == 0);
    return applied->knows_other;
}

#define st_change_knows known_answer
#include "engine/eventual/fact_crdt.c"
#undef st_change_knows

static struct st_dot any_dot(void)
{
    return (struct st_dot){{nondet_number(), nondet_number()}, nondet_number()};
}

static void choose(struct any_record *a, enum st_op_kind kind)
{
    a->r.dot = any_dot();
    a->r.time = (struct st_hlc){nondet_number(), (uint32_t)any_up_to(UINT32_MAX)};
    a->at = any_dot();
    a->entry = (struct st_vector_entry){any_dot().writer, nondet_number()};
    a->seen = (struct st_vector){.entries = &a->entry, .count = 1};
    a->op = (struct st_op){.kind = kind, .attribute = ST_STR("a"), .at = &a->at, .at_count = 1};
    a->op.has_at = a->op.kind != ST_OP_ADD && any_up_to(1);
    a->value = kind == ST_OP_SET ? (char)any_up_to(127) : 'x';
    a->op.value = (struct st_str){&a->value, 1};
    __CPROVER_assume(a->r.dot.counter > 0);
}

static void apply(const struct any_record *a)
{
    struct st_work work = {0};
    applied = a;
    st_attribute_apply(&(struct st_change){&work, &a->r, &a->op, 0, &a->seen});
    assert(work.code == ST_OK);
}

static struct store merge(const struct any_record *first, const struct any_record *second)
{
    store = (struct store){0};
    apply(first);
    apply(second);
    return store;
}

static void meet(struct any_record *a, const struct any_record *b)
{
    a->other = b->r.dot;
    a->knows_other = st_change_knows(&(struct st_change){.r = &a->r, .seen = &a->seen}, a->other);
}

static void assert_equal(const struct row *a, const struct row *b)
{
    assert(a->count == b->count);
    for (size_t i = 0; i < a->count; i++)
        assert(st_item_compare_time(&a->items[i], &b->items[i]) == 0 &&
               a->items[i].kind == b->items[i].kind);
}

void check_merge(void)
{
    static struct any_record a, b;
    choose(&a, FIRST);
    choose(&b, SECOND);
    meet(&a, &b);
    meet(&b, &a);
    __CPROVER_assume(st_dot_compare(a.r.dot, b.r.dot) != 0 && !a.knows_other);
    struct store ab = merge(&a, &b);
    size_t kept = ab.values.count + ab.adds.count;
    if (b.knows_other) {
        if (b.op.kind <= ST_OP_UNSET && !b.op.has_at)
            assert(kept == 1 && !ab.pending &&
                   st_dot_compare(ab.values.items[0].dot, b.r.dot) == 0);
        return;
    }
    /* Concurrent records both stay, whatever their order. */
    struct store ba = merge(&b, &a);
    assert(kept == (a.op.kind != ST_OP_REMOVE) + (b.op.kind != ST_OP_REMOVE));
    assert_equal(&ab.values, &ba.values);
    assert_equal(&ab.adds, &ba.adds);
    assert(ab.pending == ba.pending && ab.members == ba.members);
}
