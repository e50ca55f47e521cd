/*
 * task_board.c - the tasks by state. A live page asks for them after every change. So the board
 * scans only summaries, a search adds the titles, and only the tasks that are shown are read whole.
 */
#include "api/tasks/tasks.h"
#include "engine/causal/occurrence.h"

#include <stdlib.h>
#include <utf8proc.h>

struct card {
    int priority;
    bool wanted; /* false: its title or its stored state may still have the text */
    uint64_t place;
    const char *entity;
};

struct cards {
    struct card *list;
    size_t count, cap;
};

struct task_board {
    strata *s;
    uint64_t now_ms;
    size_t limit;
    int (*visit)(void *arg, int column, const strata_task *t);
    void *arg;
    struct cards columns[STRATA_COLUMNS];
    struct st_arena names;
    struct st_buf entity;
    struct st_buf text, field; /* without capitals and accents */
};

/* --- searching -------------------------------------------------------------------------------- */

/* Replaces `out` with the text without its capitals and accents. Most texts are ASCII, which needs no table. */
static void fold_into(struct st_buf *out, struct st_str text)
{
    unsigned char bits = 0;
    uint8_t *folded = NULL;
    st_buf_reset(out);
    if (!st_buf_reserve(out, text.n))
        return;
    char *to = out->p;
    for (size_t i = 0; i < text.n; i++) {
        unsigned char c = (unsigned char)text.p[i];
        to[i] = (char)(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
        bits |= c;
    }
    st_buf_advance(out, text.n);
    if (bits >= 0x80 &&
        utf8proc_map((const uint8_t *)text.p, (utf8proc_ssize_t)text.n, &folded,
                     UTF8PROC_COMPOSE | UTF8PROC_CASEFOLD | UTF8PROC_STRIPMARK) >= 0) {
        st_buf_reset(out);
        st_buf_add_text(out, (const char *)folded);
    }
    free(folded);
}

static bool has_text(struct task_board *b, struct st_str field)
{
    if (field.n == 0)
        return false;
    fold_into(&b->field, field);
    /* For short texts, strstr() is faster than memmem(). */
    return !b->field.failed && strstr(st_buf_text(&b->field), st_buf_text(&b->text)) != NULL;
}

static bool summary_has_text(struct task_board *b, const struct st_task *t, const char *holder)
{
    const char *state = st_task_state_word(t, holder != NULL, b->now_ms);
    struct st_str number = st_buf_str(&b->entity);
    if (b->text.p[0] != '#')
        (void)st_take_text(&number, "#");
    return st_str_equal(number, st_buf_str(&b->text)) || has_text(b, t->agent) ||
           has_text(b, st_str_of(holder)) || (state != NULL && strstr(state, b->text.p) != NULL);
}

static enum st_code search_in(struct task_board *b, struct card *card, const char *attribute)
{
    struct st_attribute a;
    if (card->wanted)
        return ST_OK;
    struct st_kv kv = st_index_kv_uncached(b->s->index);
    enum st_code code =
        st_attribute_read(&kv, st_str_of(card->entity), st_str_of(attribute), &b->s->read, &a);
    card->wanted = code == ST_OK && a.shown < a.count && has_text(b, a.items[a.shown].value);
    return b->field.failed ? ST_NO_MEMORY : code;
}

/* --- columns ---------------------------------------------------------------------------------- */

static int column_of(const struct task_board *b, const struct st_task *t, bool claimed)
{
    /* All kinds of hold share a column, so the summary is enough. */
    struct st_stage_facts facts = {.claimed = claimed, .now_ms = b->now_ms};
    return st_stages[st_stage_of(t, &facts)].column;
}

static enum st_code sort_into_column(void *arg, struct st_str key, struct st_str value)
{
    struct task_board *b = arg;
    struct st_task t;
    struct st_task_id id;
    enum st_code code = st_task_id_take(key, 2, &id) ? st_task_decode(value, &t) : ST_DAMAGED;
    if (code != ST_OK || !st_task_counts(&t))
        return code;
    if (st_task_settled(&t) &&
        st_is_occurrence(id)) /* the card of its rule tells of the last one */
        return ST_OK;

    st_buf_reset(&b->entity);
    st_task_id_add(&b->entity, id);
    const char *entity = st_arena_text(&b->names, st_buf_str(&b->entity));
    if (entity == NULL || b->entity.failed || b->text.failed)
        return ST_NO_MEMORY;
    const struct st_held_one *held = st_task_holder(b->s, st_buf_str(&b->entity));
    struct cards *c = &b->columns[column_of(b, &t, held != NULL)];
    if (!st_grow(&c->list, &c->cap, c->count + 1, sizeof *c->list))
        return ST_NO_MEMORY;
    c->list[c->count++] = (struct card){
        .priority = st_task_settled(&t) ? 0 : t.priority,
        .wanted = b->text.n == 0 || summary_has_text(b, &t, held != NULL ? held->holder : NULL),
        .place = st_task_settled(&t) ? UINT64_MAX - id.number : st_task_place(&t, id),
        .entity = entity,
    };
    return ST_OK;
}

static int show_card(struct task_board *b, int column, struct card *card, uint64_t *count)
{
    strata_task t;
    enum st_code code = search_in(b, card, "title");
    if (code == ST_OK && column == STRATA_COLUMN_STOPPED)
        code = search_in(b, card, "state");
    *count += card->wanted;
    if (code != ST_OK || !card->wanted || (b->limit != 0 && *count > b->limit))
        return st_task_code(b->s, code);
    st_arena_reset(&b->s->arena);
    code = st_task_fill(b->s, st_str_of(card->entity), &t);
    return code == ST_OK ? b->visit(b->arg, column, &t) : st_task_code(b->s, code);
}

static int compare_cards(const void *a, const void *b)
{
    const struct card *x = a, *y = b;
    if (x->priority != y->priority)
        return x->priority - y->priority;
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
        code = show_card(b, column, &c->list[i], count);
    return code;
}

int strata_task_board(strata *s, const char *text, size_t limit, uint64_t counts[STRATA_COLUMNS],
                      int (*visit)(void *arg, int column, const strata_task *t), void *arg)
{
    ST_ENTER(s);
    struct task_board b = {.s = s, .limit = limit, .visit = visit, .arg = arg};
    b.entity.alloc = b.text.alloc = b.field.alloc = st_alloc_libc();
    b.now_ms = s->log.env->wall_ms(s->log.env->ctx);
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;
    fold_into(&b.text, st_str_of(text));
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
    st_buf_release(&b.text);
    st_buf_release(&b.field);
    return st_lib_end_visit(s, ST_OK, code);
}
