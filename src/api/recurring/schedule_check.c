/* schedule_check.c - see schedule_check.h. A recurring task has a link to the schedule, and one back. */
#include "api/recurring/schedule_check.h"

#include "api/recurring/recurring.h"
#include "engine/core/own_entities.h"

static bool has_member(const strata_attribute *a, const char *value)
{
    for (size_t i = 0; i < a->count; i++)
        if (a->items[i].kind == STRATA_ITEM_MEMBER && strcmp(a->items[i].value, value) == 0)
            return true;
    return false;
}

static int note_recurring(void *entities, const strata_attribute *depends)
{
    bool is_task = strata_entity_kind(depends->entity) == STRATA_ENTITY_NUMBERED;
    if (is_task && has_member(depends, ST_SCHEDULE_ENTITY))
        st_buf_add(entities, depends->entity, strlen(depends->entity) + 1);
    return 0;
}

/* Without `changed_at`, no command looks at the list. */
static bool is_scheduled(strata *s, const char *entity)
{
    strata_attribute a;
    if (strata_fact_get(s, ST_SCHEDULE_ENTITY, "changed_at", 0, &a) != STRATA_OK)
        return false;
    return strata_fact_get(s, ST_SCHEDULE_ENTITY, "rules", 0, &a) == STRATA_OK &&
           has_member(&a, entity);
}

static int schedule(strata *s, const char *entity)
{
    struct st_op ops[] = {st_task_op(ST_OP_ADD, ST_SCHEDULE_ENTITY, "rules", st_str_of(entity)),
                          st_recurring_changed_op()};
    ops[0].value_kind = ST_VALUE_LINK;

    struct st_record r = st_lib_record(s, ops, sizeof ops / sizeof *ops);
    return st_lib_append(s, &r, NULL, NULL, 0);
}

int st_schedule_check(strata *s, bool fix, size_t *count)
{
    ST_AUTO(st_buf_release) struct st_buf entities = st_buf_new();
    const strata_fact_query query = {.size = sizeof query, .attribute = "depends"};
    int code = strata_fact_each(s, &query, note_recurring, &entities);

    *count = 0;
    for (struct st_str rest = st_buf_str(&entities); rest.n > 0 && code == STRATA_OK;) {
        const char *entity = st_take_until(&rest, '\0').p;
        if (is_scheduled(s, entity))
            continue;

        (*count)++;
        if (fix)
            code = schedule(s, entity);
    }
    return code;
}
