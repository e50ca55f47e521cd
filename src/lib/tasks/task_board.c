/*
 * task_board.c - the board, and the chain of one task. A live page asks for them after every
 * change. So the board scans only summaries, and both read just the tasks that they show.
 */
#include "lib/tasks/tasks.h"

#include "markdown/text_map.h"

#include <stdio.h>
#include <stdlib.h>

struct card {
    int rank; /* board: the priority; chain: the steps */
    uint64_t place;
    const char *entity;
};

struct cards {
    struct card *list;
    size_t count, cap;
};

static enum st_code cards_add(struct cards *c, struct st_arena *names, struct st_str entity,
                              int rank, uint64_t place)
{
    const char *name = st_arena_text(names, entity);
    if (name == NULL || !st_grow(&c->list, &c->cap, c->count + 1, sizeof *c->list))
        return ST_NO_MEMORY;
    c->list[c->count++] = (struct card){rank, place, name};
    return ST_OK;
}

static bool is_closed(const struct st_task *t)
{
    return t->state == ST_TASK_DONE || t->state == ST_TASK_CANCELLED;
}

/* --- the board -------------------------------------------------------------------------------- */

struct task_board {
    strata *s;
    uint64_t now_ms;
    const char *text;
    size_t limit;
    int (*visit)(void *arg, int column, const strata_task *t);
    void *arg;
    struct cards columns[STRATA_COLUMNS];
    struct st_arena names;
    struct st_buf entity;
};

static int column_of(const struct task_board *b, const struct st_task *t)
{
    if (t->state != ST_TASK_OPEN)
        return is_closed(t) ? STRATA_COLUMN_CLOSED : STRATA_COLUMN_STOPPED;
    if (st_task_holder(b->s, st_buf_str(&b->entity)) != NULL)
        return STRATA_COLUMN_CLAIMED;
    return st_task_ready(t) && st_task_not_before(t) <= b->now_ms ? STRATA_COLUMN_READY
                                                             : STRATA_COLUMN_WAITING;
}

static enum st_code sort_into_column(void *arg, struct st_str key, struct st_str value)
{
    struct task_board *b = arg;
    struct st_task t;
    struct st_task_id id;
    enum st_code code = st_task_id_take(key, 2, &id) ? st_task_decode(value, &t) : ST_DAMAGED;
    if (code != ST_OK || !t.is_task || t.is_message)
        return code;
    st_buf_reset(&b->entity);
    st_task_id_add(&b->entity, id);
    if (b->entity.failed)
        return ST_NO_MEMORY;
    return cards_add(&b->columns[column_of(b, &t)], &b->names, st_buf_str(&b->entity),
                     is_closed(&t) ? 0 : t.priority, is_closed(&t) ? UINT64_MAX - id.number : st_task_place(&t, id));
}

static bool mentions(const strata_task *t, const char *text)
{
    const char *const fields[] = {t->title, t->state, t->agent, t->holder};
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++)
        if (strcasestr(fields[i], text) != NULL)
            return true;
    return strcmp(t->id, text + (text[0] == '#')) == 0;
}

static int show_card(struct task_board *b, int column, const char *entity, uint64_t *count)
{
    strata_task t;
    bool shown = b->limit == 0 || *count < b->limit;
    if (shown || b->text != NULL) {
        st_arena_reset(&b->s->arena);
        int code = st_task_code(b->s, st_task_fill(b->s, st_str_of(entity), &t));
        if (code != STRATA_OK || (b->text != NULL && !mentions(&t, b->text)))
            return code;
    }
    ++*count;
    return shown ? b->visit(b->arg, column, &t) : STRATA_OK;
}

static int compare_cards(const void *a, const void *b)
{
    const struct card *x = a, *y = b;
    if (x->rank != y->rank)
        return x->rank - y->rank;
    if (x->place != y->place)
        return x->place < y->place ? -1 : 1;
    return strcmp(x->entity, y->entity);
}

static int show_column(struct task_board *b, int column, uint64_t *count)
{
    const struct cards *c = &b->columns[column];
    int code = STRATA_OK;
    if (c->count > 1)
        qsort(c->list, c->count, sizeof *c->list, compare_cards);
    for (size_t i = 0; i < c->count && code == STRATA_OK; i++)
        code = show_card(b, column, c->list[i].entity, count);
    return code;
}

int strata_task_board(strata *s, const char *text, size_t limit, uint64_t counts[STRATA_COLUMNS],
                      int (*visit)(void *arg, int column, const strata_task *t), void *arg)
{
    struct task_board b = {.s = s, .text = text, .limit = limit, .visit = visit, .arg = arg};
    b.entity.alloc = st_alloc_libc();
    b.now_ms = s->log.env->wall_ms(s->log.env->ctx);
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;
    const struct st_kv *kv = st_index_kv(s->index);
    code = st_task_code(s, kv->scan(kv->ctx, ST_STR("qt"), ST_STR(""), sort_into_column, &b));
    for (int column = 0; column < STRATA_COLUMNS; column++) {
        counts[column] = 0;
        if (code == STRATA_OK)
            code = show_column(&b, column, &counts[column]);
        free(b.columns[column].list);
    }
    st_arena_reset(&b.names);
    st_buf_release(&b.entity);
    return st_lib_end_visit(s, ST_OK, code);
}

/* --- the chain -------------------------------------------------------------------------------- */

struct task_chain {
    strata *s;
    struct cards queue;
    struct st_arena names;
    struct st_map seen;
};

static enum st_code chain_add(struct task_chain *c, const char *entity, int steps)
{
    struct st_task t;
    if (st_map_get(&c->seen, 0, st_str_of(entity)) != 0)
        return ST_OK;
    enum st_code code = st_task_summary(c->s, entity, &t);
    if (code != ST_OK || (steps != 0 && (!t.is_task || is_closed(&t))))
        return code == ST_NOT_FOUND ? ST_OK : code;
    code = cards_add(&c->queue, &c->names, st_str_of(entity), steps, 0);
    if (code == ST_OK)
        *st_map_at(&c->seen, 0, st_str_of(c->queue.list[c->queue.count - 1].entity)) = 1;
    return c->seen.failed ? ST_NO_MEMORY : code;
}

/* Goes one step further from the first task, never back towards it. */
static enum st_code chain_extend(struct task_chain *c, struct card from, const strata_task *t)
{
    char entity[ST_NUMBERED_SIZE + 1];
    enum st_code code = ST_OK;
    for (size_t i = 0; from.rank <= 0 && code == ST_OK && i < t->depends_count; i++) {
        snprintf(entity, sizeof entity, "#%s", t->depends[i]);
        code = chain_add(c, entity, from.rank - 1);
    }
    entity[0] = '\0';
    while (from.rank >= 0 && code == ST_OK) {
        code = st_task_list_next(c->s, st_task_key_dependents, from.entity, entity);
        if (code == ST_OK)
            code = chain_add(c, entity, from.rank + 1);
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

int strata_task_chain(strata *s, const char *id,
                      int (*visit)(void *arg, int steps, const strata_task *t), void *arg)
{
    struct task_chain c = {.s = s};
    char entity[ST_NUMBERED_SIZE + 1];
    int result = st_task_begin(s);
    if (result != STRATA_OK)
        return result;
    result = st_task_find(s, id, entity);
    enum st_code code = result == STRATA_OK ? chain_add(&c, entity, 0) : ST_OK;
    for (size_t i = 0; code == ST_OK && result == STRATA_OK && i < c.queue.count; i++) {
        strata_task t;
        st_arena_reset(&s->arena);
        code = st_task_fill(s, st_str_of(c.queue.list[i].entity), &t);
        if (code == ST_OK)
            result = visit(arg, c.queue.list[i].rank, &t);
        if (code == ST_OK)
            code = chain_extend(&c, c.queue.list[i], &t);
    }
    free(c.queue.list);
    st_arena_reset(&c.names);
    (void)st_map_release(&c.seen);
    return st_lib_end_visit(s, code, result);
}
