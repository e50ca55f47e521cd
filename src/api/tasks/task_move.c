/*
 * task_move.c - moving a task within the order of its priority.
 *
 * The task gets a place between those of its new neighbours. If there is no room, the tasks before it
 * move forward.
 */
#include "api/tasks/tasks.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct placed {
    uint64_t place;
    char entity[ST_NUMBERED_SIZE + 1];
};

struct task_move {
    char entity[ST_NUMBERED_SIZE + 1], other[ST_NUMBERED_SIZE + 1], priority[2];
    bool behind;
    struct placed *list; /* the other unfinished tasks of that priority */
    size_t count, cap;
    struct st_record record;
    struct st_op ops[ST_RECORD_OPS_MAX - 1];
    char digits[ST_RECORD_OPS_MAX - 1][24];
};

static int compare_places(const void *a, const void *b)
{
    const struct placed *x = a, *y = b;
    if (x->place != y->place)
        return x->place < y->place ? -1 : 1;
    return strcmp(x->entity, y->entity);
}

static enum st_code list_neighbours(strata *s, struct task_move *m)
{
    struct placed one = {.entity = ""};
    struct st_task other, t;
    struct st_task_id id;
    enum st_code code = st_task_summary(s, m->other, &other);
    m->priority[0] = (char)('0' + other.priority);
    while (code == ST_OK &&
           (code = st_task_list_next(s, st_buf_add_str, "qo", one.entity)) == ST_OK) {
        code = st_task_summary(s, one.entity, &t);
        if (t.priority != other.priority || strcmp(one.entity, m->entity) == 0 ||
            !st_task_id_parse(st_str_of(one.entity), &id))
            continue;
        if (!st_grow(&m->list, &m->cap, m->count + 1, sizeof *m->list))
            return ST_NO_MEMORY;
        one.place = st_task_place(&t, id);
        m->list[m->count++] = one;
    }
    if (m->count > 1)
        qsort(m->list, m->count, sizeof *m->list, compare_places);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* False: the record is full, or there is no such place. */
static bool add_place(struct task_move *m, const char *entity, uint64_t place)
{
    size_t i = m->record.op_count++;
    if (i == sizeof m->ops / sizeof *m->ops || place == 0 || place > ST_NUMBER_MAX)
        return false;
    snprintf(m->digits[i], sizeof m->digits[i], "%" PRIu64, place);
    m->ops[i] = st_task_op(ST_OP_SET, entity, "place", st_str_of(m->digits[i]));
    return true;
}

/* Puts the task in front of list[at]. Behind the last one, it stays in front of future tasks. */
static bool place_at(struct task_move *m, size_t at)
{
    uint64_t next = at < m->count ? m->list[at].place
                                  : (m->list[at - 1].place / ST_PLACE_STEP + 1) * ST_PLACE_STEP;
    uint64_t room = at > 0 ? next - m->list[at - 1].place : ST_PLACE_STEP;
    uint64_t place = next - (room > 1 ? room / 2 : 1);
    m->ops[m->record.op_count++] =
        st_task_op(ST_OP_SET, m->entity, "priority", st_str_of(m->priority));
    bool fits = add_place(m, m->entity, place);
    while (fits && at-- > 0 && m->list[at].place >= place)
        fits = add_place(m, m->list[at].entity, --place);
    return fits;
}

static int plan_move(strata *s, struct task_move *m, const char *id, const char *other)
{
    size_t at = 0;
    int code = st_task_find(s, id, m->entity);
    if (code == STRATA_OK)
        code = st_task_find(s, other, m->other);
    if (code == STRATA_OK)
        code = st_task_code(s, list_neighbours(s, m));
    if (code != STRATA_OK)
        return code;
    while (at < m->count && strcmp(m->list[at].entity, m->other) != 0)
        at++;
    if (at == m->count)
        return st_lib_fail(s, ST_CONFLICT, "%s can only move next to another unfinished task",
                           m->entity + 1);
    if (!place_at(m, at + m->behind))
        return st_lib_fail(s, ST_LIMIT,
                           "too many tasks were moved to this position; use priorities instead");
    return STRATA_OK;
}

int strata_task_move(strata *s, const char *id, const char *other, bool behind)
{
    ST_ENTER(s);
    struct task_move *m = calloc(1, sizeof *m);
    if (m == NULL)
        return st_lib_no_memory(s);
    m->behind = behind;
    m->record = st_lib_record(s, m->ops, 0);
    int code = st_lib_begin(s);
    if (code == STRATA_OK) {
        code = plan_move(s, m, id, other);
        st_lib_end(s);
    }
    if (code == STRATA_OK)
        code = st_lib_append(s, &m->record, NULL, NULL, ST_APPEND_ONCE);
    free(m->list);
    free(m);
    return code;
}
