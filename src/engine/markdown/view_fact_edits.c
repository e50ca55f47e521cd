/* view_fact_edits.c - turns edited lines about attributes into operations. */
#include "engine/markdown/view.h"

#include "engine/store/index/index.h"

struct st_view_call st_view_call_begin(const struct st_view_source *src, struct st_file_ops *out)
{
    struct st_view_call c = {.src = src, .out = out};
    c.before = c.after = c.text = st_buf_new();
    st_read_scratch_init(&c.scratch, st_alloc_libc());
    return c;
}

enum st_code st_view_call_end(struct st_view_call *c)
{
    st_read_scratch_release(&c->scratch);
    st_buf_release(&c->before);
    st_buf_release(&c->after);
    st_buf_release(&c->text);
    st_arena_reset(&c->arena);
    return c->code;
}

bool st_view_check(struct st_view_call *c, enum st_code code)
{
    if (c->code == ST_OK)
        c->code = code;
    return c->code == ST_OK;
}

bool st_view_allocated(struct st_view_call *c, bool allocated)
{
    return st_view_check(c, allocated ? ST_OK : ST_NO_MEMORY);
}

struct st_str st_view_keep(struct st_view_call *c, struct st_str text)
{
    text.p = st_arena_text(&c->arena, text);
    return st_view_allocated(c, text.p != NULL) ? text : ST_STR("");
}

static bool has_dot(const struct st_edit *e, struct st_dot dot)
{
    for (size_t i = 0; i < e->dot_count; i++)
        if (st_dot_compare(e->dots[i], dot) == 0)
            return true;
    return false;
}

static bool item_is(const struct st_item *item, const struct st_view_fact *f)
{
    return item->kind == f->kind && (item->value_kind == ST_VALUE_LINK) == f->link &&
           st_str_equal(item->value, f->value);
}

/* Adds a set, unset, add or remove. All except for add supersede `dots`. */
static void op_add(struct st_view_call *c, enum st_op_kind kind, const struct st_view_fact *f,
                   const struct st_dot *dots, size_t count)
{
    struct st_op op = {
        .kind = kind,
        .entity = f->entity,
        .attribute = f->attribute,
        .value_kind = f->link ? ST_VALUE_LINK : ST_VALUE_TEXT,
        .has_at = kind != ST_OP_ADD,
    };
    if (kind != ST_OP_UNSET)
        op.value = f->value;
    st_view_allocated(c, st_file_ops_add(c->out, ST_STR(""), &op, dots, count));
}

/* How many earlier writes of an attribute are searched for a value. */
#define LOOK_BACK_MAX 256

/* Whether the operation made such an item. */
static bool made(const struct st_op *op, const struct st_view_fact *f)
{
    if (f->kind == ST_ITEM_ABSENT)
        return op->kind == ST_OP_UNSET;
    return op->kind == (f->kind == ST_ITEM_MEMBER ? ST_OP_ADD : ST_OP_SET) &&
           st_str_equal(op->value, f->value) && (op->value_kind == ST_VALUE_LINK) == f->link;
}

bool st_view_was_written(struct st_view_call *c, const struct st_view_fact *f,
                         const struct st_edit *e)
{
    struct st_index *index = c->src->index;
    uint64_t number = 0;
    st_buf_reset(&c->text);
    st_key_register(&c->text, f->entity, f->attribute);
    if (index == NULL || !st_view_allocated(c, !c->text.failed))
        return false;
    enum st_code code = st_index_head(index, st_buf_str(&c->text), &number);
    for (int i = 0; code == ST_OK && number != 0 && i < LOOK_BACK_MAX; i++) {
        struct st_index_entry entry;
        struct st_record r;
        code = st_index_entry(index, number, &entry);
        if (code == ST_OK)
            code = st_index_record(index, &entry, &r);
        if (code != ST_OK || (e != NULL && has_dot(e, r.dot)))
            break;
        if (made(&r.ops[entry.op], f))
            return true;
        number = entry.previous;
    }
    if (e == NULL) /* an unreadable history must not stop an edit */
        st_view_check(c, code);
    return false;
}

/* The fact's attribute as it is now, lent. After an error it has no items. */
static struct st_attribute read_now(struct st_view_call *c, const struct st_view_fact *f)
{
    struct st_attribute now;
    enum st_code code = st_attribute_read(c->src->kv, f->entity, f->attribute, &c->scratch, &now);
    return st_view_check(c, code) ? now : (struct st_attribute){0};
}

void st_view_fact_add(struct st_view_call *c, const struct st_view_fact *f)
{
    struct st_attribute now = read_now(c, f);
    struct st_dot absences[16];
    size_t count = 0;
    for (size_t i = 0; i < now.count; i++) {
        if (item_is(&now.items[i], f))
            return;
        if (!now.present && now.items[i].kind == ST_ITEM_ABSENT && count < 16)
            absences[count++] = now.items[i].dot;
    }
    if (f->kind != ST_ITEM_ABSENT)
        op_add(c, f->kind == ST_ITEM_MEMBER ? ST_OP_ADD : ST_OP_SET, f, absences, count);
}

void st_view_register_write(struct st_view_call *c, const struct st_view_fact *f,
                            const struct st_view_fact *was, const struct st_edit *e)
{
    struct st_attribute now = read_now(c, f);
    enum st_op_kind kind = f->kind == ST_ITEM_ABSENT ? ST_OP_UNSET : ST_OP_SET;
    struct st_dot same[16];
    size_t same_count = 0;
    bool live = false, there = false;
    for (size_t i = 0; i < now.count; i++) {
        live = live || has_dot(e, now.items[i].dot);
        there = there || item_is(&now.items[i], f);
        if (item_is(&now.items[i], was) && same_count < 16)
            same[same_count++] = now.items[i].dot;
    }
    /* A process that recorded the edit may have died before it wrote the file. */
    if (!live && (there || (same_count == 0 && st_view_was_written(c, f, e))))
        return;
    /* If the shown value was written again since, the edit supersedes that write. */
    if (!live && same_count > 0)
        op_add(c, kind, f, same, same_count);
    else
        op_add(c, kind, f, e->dots, e->dot_count);
}

void st_view_member_remove(struct st_view_call *c, const struct st_view_fact *f,
                           const struct st_edit *e)
{
    struct st_attribute now = read_now(c, f);
    for (size_t i = 0; i < now.count; i++)
        if (has_dot(e, now.items[i].dot) && item_is(&now.items[i], f)) {
            op_add(c, ST_OP_REMOVE, f, e->dots, e->dot_count);
            return;
        }
}

void st_view_wish_add(struct st_view_call *c, struct st_wish wish)
{
    struct st_file_ops *ops = c->out;
    struct st_task_line *l = &wish.line;
    struct st_str *const texts[] = {
        &wish.entity, &wish.value, &l->title,      &l->seq,   &l->key,     &l->depends, &l->agent,
        &l->channel,  &l->parent,  &l->not_before, &l->state, &l->claimed, &wish.data,
    };
    bool good = st_grow(&ops->wishes, &ops->wish_cap, ops->wish_count + 1, sizeof wish);
    for (size_t i = 0; good && i < sizeof texts / sizeof texts[0]; i++) {
        texts[i]->p = st_arena_text(&ops->arena, *texts[i]);
        good = texts[i]->p != NULL;
    }
    if (st_view_allocated(c, good))
        ops->wishes[ops->wish_count++] = wish;
}
