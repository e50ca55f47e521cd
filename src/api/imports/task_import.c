/*
 * task_import.c - importing the tasks of other trackers.
 *
 * The first record takes the numbers of all new tasks, so that links can be written in any order. A
 * task and its links are in one record. If a task depends on one that is not yet written, it waits
 * for an unknown task, and is not ready meanwhile.
 */
#include "api/imports/task_import.h"

#include <stdio.h>
#include <stdlib.h>

struct imported **st_import_slot(const struct task_import *m, const char *key)
{
    size_t size = 2 * m->count + 1, at = st_checksum(key, strlen(key)) % size;
    while (m->by_key[at] != NULL && strcmp(m->by_key[at]->item->key, key) != 0)
        at = (at + 1) % size;
    return &m->by_key[at];
}

struct imported *st_import_dependency(const struct task_import *m,
                                      const struct strata_task_link *link)
{
    return strcmp(link->kind, "depends") == 0 ? *st_import_slot(m, link->key) : NULL;
}

const char *st_import_linked_key(const strata_task_item *t, const char *kind)
{
    for (size_t i = 0; i < t->link_count; i++)
        if (strcmp(t->links[i].kind, kind) == 0)
            return t->links[i].key;
    return NULL;
}

bool st_import_is_group(const strata_task_item *t)
{
    return st_import_linked_key(t, STRATA_LINK_GROUP) != NULL;
}

struct imported *st_import_parent(const struct task_import *m, const struct imported *t)
{
    return t->item->parent != NULL ? *st_import_slot(m, t->item->parent) : NULL;
}

void *st_import_take(struct task_import *m, size_t count, size_t size)
{
    void *room = st_arena_take(&m->texts, count * size + 1);
    m->lacks_memory |= room == NULL;
    return room != NULL ? memset(room, 0, count * size) : NULL;
}

struct st_str st_import_keep(struct task_import *m, struct st_str text)
{
    const char *copy = text.n > 0 ? st_arena_text(&m->texts, text) : "";
    m->lacks_memory |= copy == NULL;
    return copy != NULL ? (struct st_str){copy, text.n} : ST_STR("");
}

struct st_str st_import_stored_value(struct task_import *m, const char *entity,
                                     const char *attribute)
{
    struct st_attribute a;
    struct st_str value = {0};
    (void)st_task_shown(m->s, entity, attribute, &value, &a);
    return st_import_keep(m, value);
}

static int place_all(struct task_import *m, const strata_task_item *items)
{
    m->tasks = calloc(m->count + 1, sizeof *m->tasks);
    m->by_key = calloc(2 * m->count + 1, sizeof(struct imported *));
    m->ops = calloc(ST_RECORD_OPS_MAX, sizeof *m->ops);
    if (m->tasks == NULL || m->by_key == NULL || m->ops == NULL)
        return st_lib_fail(m->s, ST_NO_MEMORY, "out of memory; nothing was written");
    for (size_t i = 0; i < m->count; i++) {
        struct imported **slot = st_import_slot(m, items[i].key);
        if (*slot != NULL)
            return st_lib_fail(m->s, ST_INVALID, "%s occurs twice", items[i].key);
        m->tasks[i] = (struct imported){.item = &items[i], .key = items[i].key};
        *slot = &m->tasks[i];
    }
    for (size_t i = 0; i < m->count; i++) {
        struct imported *parent = st_import_parent(m, &m->tasks[i]);
        if (parent != NULL)
            parent->has_parts = true;
    }
    return STRATA_OK;
}

/* Writes one record that takes the numbers of all new tasks, and names the first. */
static int take_numbers(struct task_import *m)
{
    struct st_record r;
    size_t next = 1;
    const char *at = "";
    for (size_t i = 0; i < m->count; i++) {
        if (m->numbers != NULL)
            memcpy(m->tasks[i].entity, m->numbers[i], sizeof *m->numbers);
        else
            m->fresh += !m->tasks[i].known;
    }
    if (m->fresh == 0)
        return STRATA_OK;
    if (m->plan.dry_run) {
        at = "new"; /* so that no known task has the same name */
    } else {
        m->ops[m->op_count++] = st_task_op(ST_OP_SET, NULL, "imported", ST_STR("yes"));
        int code = st_import_write_record(m, (uint32_t)m->fresh, &r);
        if (code != STRATA_OK)
            return code;
        next = r.number - m->fresh + 1;
        at = m->s->log.identity.number_suffix;
    }
    for (size_t i = 0; i < m->count; i++)
        if (!m->tasks[i].known)
            st_task_id_text((struct st_task_id){next++, st_str_of(at)}, m->tasks[i].entity);
    return STRATA_OK;
}

static int run(struct task_import *m)
{
    static int (*const steps[])(struct task_import * m) = {
        st_import_identify,      st_import_match_repeats,
        st_import_match_lines,   take_numbers,
        st_import_merge,         st_import_pass_to_heirs,
        st_import_guard_doubles, st_import_break_cycles,
        st_import_write_text,    st_import_write_tasks,
        st_import_write_digest,
    };

    /* Only the claims tell which tasks agents have started. */
    bool needs_claims = m->plan.keep_started || m->is_three_way;
    int code = needs_claims ? st_task_begin(m->s) : st_lib_begin(m->s);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < sizeof steps / sizeof *steps && code == STRATA_OK; i++) {
        code = steps[i](m);
        if (code == STRATA_OK && (m->lacks_memory || m->by_entity.failed))
            code = st_lib_no_memory(m->s);
    }

    struct st_record r;
    if (code == STRATA_OK)
        code = st_import_write_record(m, 0, &r);
    st_lib_end(m->s);
    if (code == STRATA_OK && m->last.counter > 0 &&
        st_log_wait_durable(&m->s->log, m->last.writer.epoch, m->last.counter) != ST_OK)
        code = st_lib_fault(m->s, &m->s->log.fault);
    return code;
}

static int name_plan(struct task_import *m)
{
    if (m->plan.name == NULL || m->plan.name[0] == '\0')
        return STRATA_OK;

    size_t size = sizeof ST_IMPORTED_FROM + strlen(m->plan.name);
    char *from = st_arena_take(&m->texts, size);
    if (from == NULL)
        return st_lib_fail(m->s, ST_NO_MEMORY, "out of memory; nothing was written");

    (void)snprintf(from, size, ST_IMPORTED_FROM "%s", m->plan.name);
    m->from = from;
    return st_lib_name(m->s, "name of the plan", m->plan.name);
}

static int import_items(struct task_import *m)
{
    strata *s = m->s;
    const strata_task_item *items = m->plan.items;
    m->count = m->plan.count;
    *m->out = (strata_task_imported){.added = 0};

    int code = m->count < UINT32_MAX ? name_plan(m) : st_lib_fail(s, ST_LIMIT, "too many tasks");
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = st_import_check_item(s, &items[i]);
    if (code == STRATA_OK && m->plan.file != NULL)
        code = st_import_check_text(m);
    if (code == STRATA_OK)
        code = place_all(m, items);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = st_import_check_cycles(m, &m->tasks[i]);
    if (code == STRATA_OK && m->is_three_way && m->from != NULL)
        code = st_import_find_plan(m);
    if (code == STRATA_OK)
        code = run(m);

    if (m->by_order_count > 0)
        st_lib_notice(s,
                      "the headings above %zu steps with the same title have changed, so they are "
                      "matched by their order; the first is task %s",
                      m->by_order_count, m->first_by_order->entity + 1);
    free(m->tasks);
    free(m->by_key);
    free(m->ops);
    free((void *)m->of_plan.list);
    free((void *)m->retired.list);
    free((void *)m->waiters.list);
    free((void *)m->merged);
    (void)st_map_release(&m->by_entity);
    st_arena_reset(&m->texts);
    if (m->out->records > 0)
        code = st_lib_after_write(s, code, "a part of the tasks was imported",
                                  "import them again: that writes only what is missing");
    return code;
}

int strata_task_import(strata *s, const strata_task_item *items, size_t count, bool dry_run,
                       strata_task_imported *out)
{
    ST_ENTER(s);
    strata_import_plan plan = {.items = items, .count = count, .dry_run = dry_run};
    return import_items(&(struct task_import){.s = s, .plan = plan, .out = out});
}

int strata_task_import_plan(strata *s, const strata_import_plan *plan, strata_task_imported *out)
{
    ST_ENTER(s);
    struct task_import m = {.s = s, .out = out};
    memcpy(&m.plan, plan, plan->size < sizeof m.plan ? plan->size : sizeof m.plan);
    return import_items(&m);
}

int st_task_import_merging(strata *s, const strata_import_plan *plan,
                           const struct st_import_merge *options, strata_task_imported *out)
{
    ST_ENTER(s);
    return import_items(&(struct task_import){
        .s = s, .plan = *plan, .options = *options, .is_three_way = true, .out = out});
}

int st_task_import_as(strata *s, const strata_task_item *items, size_t count,
                      const char (*entities)[ST_NUMBERED_SIZE + 1], strata_task_imported *out)
{
    strata_import_plan plan = {.items = items, .count = count, .hold_unknown = true};
    return import_items(
        &(struct task_import){.s = s, .plan = plan, .numbers = entities, .out = out});
}
