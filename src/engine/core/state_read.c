/*
 * state_read.c - reading attributes and counters back from their rows.
 *
 * A reader first gathers the rows of one attribute in its scratch (the store lends them only
 * until its next call), then decodes them there.
 */
#include "engine/core/state_internal.h"
#include "engine/eventual/tracked_text.h"

void st_read_scratch_init(struct st_read_scratch *s, const struct st_alloc *alloc)
{
    s->key = s->rows = s->text = (struct st_buf){.alloc = alloc};
    s->items = (struct st_items){.alloc = alloc};
}

void st_read_scratch_release(struct st_read_scratch *s)
{
    st_buf_release(&s->key);
    st_buf_release(&s->rows);
    st_buf_release(&s->text);
    st_alloc_free(s->items.alloc, s->items.p);
    st_read_scratch_init(s, s->items.alloc);
}

/* Index of the shown item; SIZE_MAX if there is none. */
static size_t shown_index(const struct st_item *items, size_t count, uint64_t members, bool times)
{
    size_t best = 0;
    bool value = false;
    for (size_t i = 0; i < count; i++) {
        value = value || items[i].kind == ST_ITEM_VALUE;
        if (st_item_compare_shown(&items[i], &items[best], times) > 0)
            best = i;
    }
    return count == 0 || (members > 0 && !value) ? SIZE_MAX : best;
}

/* Decodes the gathered rows: a register row, and all its member rows. */
static enum st_code decode_rows(struct st_read_scratch *x, struct st_attribute *out)
{
    struct st_str rows = st_buf_str(&x->rows), first, key, row;
    uint64_t members = 0, count = 0;
    if (!st_row_list_take(&rows, &first, &row) || !st_key_is_register(first) ||
        !st_key_split(first, &out->entity, &out->attribute))
        return ST_DAMAGED;
    x->items.n = 0;
    enum st_code code = st_register_decode(row, &x->items, &members);
    size_t registers = x->items.n;
    for (; code == ST_OK && st_row_list_take(&rows, &key, &row); count++) {
        if (key.n <= first.n || memcmp(key.p, first.p, first.n - 1) != 0)
            return ST_DAMAGED; /* a member without a register row */
        code = st_member_decode(key, row, &x->items);
    }
    if (code != ST_OK)
        return code;
    if (count != members)
        return ST_DAMAGED;

    bool times = st_attribute_is_time(out->attribute);
    const struct st_item *items = x->items.p;
    size_t shown = shown_index(items, registers, members, times);
    out->items = items;
    out->count = x->items.n;
    out->shown = shown == SIZE_MAX ? x->items.n : shown;
    out->pending = st_pending(items, registers, members, times);
    out->present = members > 0 || (shown != SIZE_MAX && items[shown].kind == ST_ITEM_VALUE);
    return ST_OK;
}

enum st_code st_rows_read(const struct st_kv *kv, struct st_str entity, struct st_str attribute,
                          struct st_read_scratch *scratch, struct st_attribute *out)
{
    *out = (struct st_attribute){.entity = entity, .attribute = attribute};
    st_buf_reset(&scratch->rows);
    st_buf_reset(&scratch->key);
    st_key_register(&scratch->key, entity, attribute);
    struct st_str key = st_buf_str(&scratch->key), row;
    enum st_code code = scratch->key.failed ? ST_NO_MEMORY : kv->get(kv->ctx, key, &row);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;

    /* The member rows follow the register row, and share its key except for the last byte. */
    struct st_str prefix = {key.p, key.n - 1};
    uint64_t members;
    code = st_row_list_add(&scratch->rows, key, row);
    if (code == ST_OK && st_register_members(row, &members) && members > 0)
        code = kv->scan(kv->ctx, prefix, key, st_row_list_add, &scratch->rows);
    return code == ST_OK ? decode_rows(scratch, out) : code;
}

enum st_code st_attribute_read(const struct st_kv *kv, struct st_str entity,
                               struct st_str attribute, struct st_read_scratch *scratch,
                               struct st_attribute *out)
{
    enum st_code code = st_rows_read(kv, entity, attribute, scratch, out);
    if (code != ST_OK || out->count != 1 || !st_document_is_text(entity, attribute))
        return code;
    st_buf_reset(&scratch->text);
    code = st_document_file(kv, entity, UINT64_MAX, scratch->text.alloc, &scratch->text);
    scratch->items.p[0].value = st_buf_str(&scratch->text);
    return code;
}

/* --- all attributes --------------------------------------------------------------------------- */

struct gather {
    struct st_read_scratch *x;
    enum st_code (*visit)(void *arg, const struct st_attribute *a);
    void *arg;
};

/* Hands the gathered attribute, if any, to the visitor. */
static enum st_code gather_flush(struct gather *g)
{
    struct st_attribute a;
    if (g->x->rows.n == 0)
        return ST_OK;
    enum st_code code = decode_rows(g->x, &a);
    if (code == ST_OK)
        code = g->visit(g->arg, &a);
    st_buf_reset(&g->x->rows);
    return code;
}

static enum st_code visit_row(void *arg, struct st_str key, struct st_str value)
{
    struct gather *g = arg;
    enum st_code code = st_key_is_register(key) ? gather_flush(g) : ST_OK;
    return code == ST_OK ? st_row_list_add(&g->x->rows, key, value) : code;
}

/* The key behind all rows of an attribute, or of an entity when there is no attribute: names
 * and row tails never have a byte 2 there. */
static void add_key_after(struct st_buf *out, struct st_str entity, struct st_str attribute)
{
    if (attribute.n > 0) {
        st_key_attribute(out, entity, attribute);
        st_buf_add_char(out, 2);
    } else {
        st_buf_add_char(out, 'f');
        st_buf_add_str(out, entity);
        st_buf_add_char(out, 1);
    }
}

enum st_code st_attribute_each(const struct st_kv *kv, struct st_str entity,
                               struct st_str after_entity, struct st_str after_attribute,
                               struct st_read_scratch *scratch,
                               enum st_code (*visit)(void *arg, const struct st_attribute *a),
                               void *arg)
{
    struct gather g = {.x = scratch, .visit = visit, .arg = arg};
    struct st_buf prefix = {.alloc = scratch->rows.alloc}, after = prefix;
    st_buf_reset(&scratch->rows);
    st_buf_add_char(&prefix, 'f');
    if (entity.n > 0)
        st_row_add_name(&prefix, entity);
    if (after_entity.n == 0 && after_attribute.n > 0)
        after_entity = entity;
    if (after_entity.n > 0)
        add_key_after(&after, after_entity, after_attribute);

    enum st_code code = prefix.failed || after.failed ? ST_NO_MEMORY : ST_OK;
    if (code == ST_OK)
        code = kv->scan(kv->ctx, st_buf_str(&prefix), st_buf_str(&after), visit_row, &g);
    if (code == ST_OK)
        code = gather_flush(&g);
    st_buf_release(&prefix);
    st_buf_release(&after);
    return code == ST_SCAN_STOP ? ST_OK : code;
}

/* --- counters --------------------------------------------------------------------------------- */

/* A total over writers: exact as long as no sum, and not the total, is at a limit. */
struct total {
    __int128 exact;   /* 2^12 writers times 2^62 */
    int above, below; /* sums at the upper, the lower limit */
};

static bool total_add(struct total *t, struct st_str row)
{
    int64_t sum;
    if (!st_sum_decode(row, &sum))
        return false;
    t->exact += sum;
    t->above += sum == ST_SUM_MAX;
    t->below += sum == -ST_SUM_MAX;
    return true;
}

static int64_t total_value(const struct total *t)
{
    if (t->above != t->below)
        return t->above > t->below ? ST_SUM_MAX : -ST_SUM_MAX;
    if (t->above > 0 || t->exact > ST_SUM_MAX || t->exact < -ST_SUM_MAX)
        return t->exact < 0 ? -ST_SUM_MAX : ST_SUM_MAX;
    return (int64_t)t->exact;
}

/* The total of the counter whose rows are being visited. */
struct counting {
    char name[ST_NAME_SIZE_MAX];
    size_t name_size; /* 0: none yet */
    struct total total;
    enum st_code (*visit)(void *arg, struct st_str name, int64_t total);
    void *arg;
};

static enum st_code counting_flush(struct counting *c)
{
    if (c->name_size == 0)
        return ST_OK;
    struct st_str name = {c->name, c->name_size};
    enum st_code code = c->visit(c->arg, name, total_value(&c->total));
    c->name_size = 0;
    return code;
}

static enum st_code visit_sum(void *arg, struct st_str key, struct st_str row)
{
    struct counting *c = arg;
    struct st_str name;
    if (!st_take_text(&key, "c") || !st_row_take_name(&key, &name) || name.n == 0 ||
        name.n > ST_NAME_SIZE_MAX || key.n != sizeof(struct st_writer))
        return ST_DAMAGED;
    if (!st_str_equal(name, (struct st_str){c->name, c->name_size})) {
        enum st_code code = counting_flush(c);
        if (code != ST_OK)
            return code;
        memcpy(c->name, name.p, name.n);
        c->name_size = name.n;
        c->total = (struct total){0, 0, 0};
    }
    return total_add(&c->total, row) ? ST_OK : ST_DAMAGED;
}

enum st_code st_counter_each(const struct st_kv *kv, struct st_str prefix,
                             enum st_code (*visit)(void *arg, struct st_str name, int64_t total),
                             void *arg)
{
    struct counting c = {.visit = visit, .arg = arg};
    char key[1 + ST_NAME_SIZE_MAX];
    if (prefix.n > ST_NAME_SIZE_MAX)
        return ST_OK; /* no name is that long */
    key[0] = 'c';
    if (prefix.n > 0)
        memcpy(key + 1, prefix.p, prefix.n);
    enum st_code code = kv->scan(kv->ctx, (struct st_str){key, 1 + prefix.n},
                                 (struct st_str){NULL, 0}, visit_sum, &c);
    if (code == ST_OK)
        code = counting_flush(&c);
    return code == ST_SCAN_STOP ? ST_OK : code;
}

struct wanted {
    struct st_str name;
    int64_t total;
    bool exists;
};

/* A name comes before all names that begin with it. */
static enum st_code visit_first(void *arg, struct st_str name, int64_t total)
{
    struct wanted *counter = arg;
    counter->exists = st_str_equal(name, counter->name);
    counter->total = counter->exists ? total : 0;
    return ST_SCAN_STOP;
}

enum st_code st_counter_read(const struct st_kv *kv, struct st_str name, int64_t *total,
                             bool *exists)
{
    struct wanted counter = {.name = name};
    enum st_code code = st_counter_each(kv, name, visit_first, &counter);
    *total = counter.total;
    *exists = counter.exists;
    return code;
}
