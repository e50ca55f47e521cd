/*
 * import_plan.c - which operations of an import are still to be written.
 *
 * The end of the input wins: the list is gone through backwards, and what a later line makes void
 * (a value set again, members before a set value) or repeats is left out. What remains is held
 * against the workspace. If a value has to be set, the members that follow it in the input are
 * written too, even those that are there: setting a value clears them (engine/core/state.h).
 *
 * All numbers count from 1. `entities` numbers the entities. `attributes` numbers the attributes,
 * each in the scope of its entity. For each of these numbers, `sets` has the operation that sets
 * the attribute, or 0. `members` and `counters` lead to operations.
 */
#include "actions/import_export/import.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static size_t number_of(struct st_map *map, size_t scope, const char *name)
{
    size_t *number = st_map_at(map, scope, st_str_of(name));
    if (*number == 0)
        *number = map->count;
    return *number;
}

/* A link and a text with the same bytes are two members. */
static size_t member_scope(size_t attribute, bool link)
{
    return 2 * attribute + link;
}

static enum import_state plan_fact(struct import_plan *p, size_t i)
{
    const strata_op *op = &p->im->ops[i];
    size_t entity = number_of(&p->entities, 0, op->entity);
    size_t attribute = number_of(&p->attributes, entity, op->attribute);
    if (p->sets[attribute] != 0)
        return IMPORT_REPEATED;
    if (op->kind == STRATA_SET) {
        p->sets[attribute] = (uint32_t)i + 1;
        return IMPORT_WRITE;
    }
    size_t *member =
        st_map_at(&p->members, member_scope(attribute, op->link), st_str_of(op->value));
    if (*member != 0)
        return IMPORT_REPEATED;
    *member = i + 1;
    return IMPORT_WRITE;
}

static enum import_state plan_counter(struct import_plan *p, size_t i)
{
    size_t *counter = st_map_at(&p->counters, 0, st_str_of(p->im->ops[i].entity));
    if (*counter != 0)
        return IMPORT_REPEATED;
    *counter = i + 1;
    /* Unless the workspace names another total, it is 0. */
    return p->im->ops[i].delta == 0 ? IMPORT_THERE : IMPORT_WRITE;
}

int import_plan_init(struct import_plan *p, struct import *im)
{
    *p = (struct import_plan){.im = im};
    p->state = calloc(im->count + 1, 1);
    p->replaces = calloc(im->count + 1, 1);
    p->sets = calloc(im->count + 1, sizeof *p->sets);
    if (p->state == NULL || p->replaces == NULL || p->sets == NULL)
        return STRATA_NO_MEMORY;
    for (size_t i = im->count; i-- > 0;) {
        bool count = im->ops[i].kind == STRATA_COUNT;
        p->state[i] = (unsigned char)(count ? plan_counter(p, i) : plan_fact(p, i));
    }
    if (p->entities.failed || p->attributes.failed || p->members.failed || p->counters.failed)
        return STRATA_NO_MEMORY;
    return STRATA_OK;
}

void import_plan_release(struct import_plan *p)
{
    free(p->state);
    free(p->replaces);
    free(p->sets);
    st_map_release(&p->entities);
    st_map_release(&p->attributes);
    st_map_release(&p->members);
    st_map_release(&p->counters);
    memset(p, 0, sizeof *p);
}

static void plan_set(struct import_plan *p, size_t i, const strata_attribute *a)
{
    const strata_item *shown = a->shown;
    const strata_op *op = &p->im->ops[i];
    if (shown != NULL && shown->kind == STRATA_ITEM_VALUE && shown->link == op->link &&
        shown->value_size == op->value_size && memcmp(shown->value, op->value, op->value_size) == 0)
        p->state[i] = IMPORT_THERE;
    else
        p->replaces[i] = a->present;
}

void import_plan_attribute(struct import_plan *p, const strata_attribute *a)
{
    size_t entity = st_map_get(&p->entities, 0, st_str_of(a->entity));
    size_t attribute = st_map_get(&p->attributes, entity, st_str_of(a->attribute));
    size_t set = p->sets[attribute];
    if (set != 0)
        plan_set(p, set - 1, a);
    if (attribute == 0 || (set != 0 && p->state[set - 1] == IMPORT_WRITE))
        return;
    for (size_t i = 0; i < a->count; i++) {
        const strata_item *item = &a->items[i];
        size_t member = st_map_get(&p->members, member_scope(attribute, item->link),
                                   (struct st_str){item->value, item->value_size});
        if (member != 0 && item->kind == STRATA_ITEM_MEMBER)
            p->state[member - 1] = IMPORT_THERE;
    }
}

static int step_fail(struct import_plan *p, size_t i)
{
    p->im->line = p->im->lines[i];
    return import_fail(p->im, STRATA_LIMIT,
                       "the counter's total is more than %" PRId64 " away from the present one",
                       STRATA_DELTA_MAX);
}

int import_plan_counter(struct import_plan *p, const char *name, int64_t total)
{
    size_t number = st_map_get(&p->counters, 0, st_str_of(name));
    if (number == 0)
        return STRATA_OK;
    strata_op *count = &p->im->ops[number - 1];
    if (__builtin_sub_overflow(count->delta, total, &count->delta))
        return step_fail(p, number - 1);
    p->state[number - 1] = count->delta == 0 ? IMPORT_THERE : IMPORT_WRITE;
    return STRATA_OK;
}

int import_plan_finish(struct import_plan *p)
{
    p->write_count = p->there_count = p->repeated_count = p->replace_count = 0;
    for (size_t i = 0; i < p->im->count; i++) {
        const strata_op *op = &p->im->ops[i];
        bool write = p->state[i] == IMPORT_WRITE;
        if (write && op->kind == STRATA_COUNT &&
            (op->delta > STRATA_DELTA_MAX || op->delta < -STRATA_DELTA_MAX))
            return step_fail(p, i);
        p->write_count += write;
        p->there_count += p->state[i] == IMPORT_THERE;
        p->repeated_count += p->state[i] == IMPORT_REPEATED;
        p->replace_count += write && p->replaces[i];
    }
    return STRATA_OK;
}

/* Strings that passed the checks of import_add() have no control characters but tab, newline and
 * return, which take two bytes as JSON, as do quotes and backslashes. */
static size_t escaped_size(const char *p, size_t n)
{
    size_t size = n;
    for (size_t i = 0; i < n; i++)
        size += (unsigned char)p[i] < 0x20 || p[i] == '"' || p[i] == '\\';
    return size;
}

size_t import_op_size(const strata_op *op)
{
    size_t size = 64 + escaped_size(op->entity, strlen(op->entity));
    if (op->attribute != NULL)
        size += escaped_size(op->attribute, strlen(op->attribute));
    return op->value != NULL ? size + escaped_size(op->value, op->value_size) : size;
}
