/*
 * task_import.c - importing the tasks of other trackers.
 *
 * The first record takes the numbers of all new tasks, so that links can be written in any order. A
 * task and its links are in one record. If a task depends on one that is not yet written, it waits
 * for an unknown task, and is not ready meanwhile.
 */
#include "api/imports/task_import.h"

#include "api/tasks/task_unclear_dependencies.h"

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

static int place_all(struct task_import *m, const strata_task_item *items)
{
    m->tasks = calloc(m->count + 1, sizeof *m->tasks);
    m->by_key = calloc(2 * m->count + 1, sizeof(struct imported *));
    m->ops = calloc(ST_RECORD_OPS_MAX, sizeof *m->ops);
    m->targets = calloc(ST_RECORD_OPS_MAX, sizeof *m->targets);
    if (m->tasks == NULL || m->by_key == NULL || m->ops == NULL || m->targets == NULL)
        return st_lib_fail(m->s, ST_NO_MEMORY, "out of memory; nothing was written");
    for (size_t i = 0; i < m->count; i++) {
        struct imported **slot = st_import_slot(m, items[i].key);
        if (*slot != NULL)
            return st_lib_fail(m->s, ST_INVALID, "%s occurs twice", items[i].key);
        m->tasks[i] =
            (struct imported){.item = &items[i], .key = items[i].key, .state = items[i].state};
        *slot = &m->tasks[i];
    }
    for (size_t i = 0; i < m->count; i++) {
        struct imported *parent =
            items[i].parent != NULL ? *st_import_slot(m, items[i].parent) : NULL;
        if (parent != NULL && !st_task_finished(st_task_state_of(st_str_of(items[i].state))))
            parent->open_parts++;
    }
    return STRATA_OK;
}

/* What a task waits for may be unfinished, though the workspace does not know it. */
void st_import_hold_if_unknown(const struct task_import *m, struct imported *t)
{
    bool open = st_task_state_of(st_str_of(t->state)) == ST_TASK_OPEN;
    if (m->plan.hold_unknown && t->unknown != NULL && open)
        t->state = "held";
}

const char *st_import_priority_text(int priority)
{
    static const char *const texts[] = {"0", "1", "2", "3", "4"};
    return priority >= 0 && priority <= ST_PRIORITY_MAX ? texts[priority] : NULL;
}

static void add_fields(struct task_import *m, size_t i)
{
    const strata_task_item *t = m->tasks[i].item;
    const char *priority = st_import_priority_text(t->priority);
    st_import_add_text(m, i, "title", st_str_of(t->title));
    st_import_add_text(m, i, "key", st_str_of(m->tasks[i].key));
    st_import_add_text(m, i, "imported", st_str_of(m->from));
    if (priority != NULL && t->priority != ST_PRIORITY_DEFAULT)
        st_import_add_text(m, i, "priority", st_str_of(priority));
    st_import_add_text(m, i, "state", st_str_of(m->tasks[i].state));
    st_import_add_text(m, i, "agent", st_str_of(t->agent));
    st_import_add_text(m, i, "channel", st_str_of(t->channel));
    st_import_add_text(m, i, "not_before", st_str_of(t->not_before));
    st_import_add_text(m, i, "data", (struct st_str){t->data, t->data_size});
    st_import_add_text(m, i, "beads", (struct st_str){t->imported, t->imported_size});
    if (st_import_is_group(t))
        st_import_add_text(m, i, "group", ST_STR("yes"));
    if (t->parent != NULL)
        st_import_add_link(m, i, ST_OP_SET, "parent", t->parent);
}

static bool names_task(const struct strata_task_link *link)
{
    static const char *const others[] = {STRATA_LINK_GROUP, STRATA_LINK_FORMER_KEY, ST_LINK_PLANNED,
                                         ST_LINK_FORMER_PLAN, ST_LINK_EXPORTED};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (strcmp(link->kind, others[i]) == 0)
            return false;
    return true;
}

static void add_written_number(struct task_import *m, size_t i, const char *number)
{
    struct st_op op = st_task_op(ST_OP_ADD, ST_LINES_ENTITY, number, st_str_of(m->tasks[i].entity));
    op.value_kind = ST_VALUE_LINK;
    m->ops[m->op_count++] = op;
    m->bytes += 150;
}

static int add_unclear(struct task_import *m, size_t i, const char *name)
{
    const struct imported *t = &m->tasks[i];
    if (!st_unclear_ops(&m->texts, t->entity, st_str_of(name), &m->ops[m->op_count]))
        return st_lib_no_memory(m->s);
    m->op_count += ST_UNCLEAR_OPS;
    m->bytes += ST_UNCLEAR_OPS * (strlen(name) + 150);

    bool waits = !st_task_finished(st_task_state_of(st_str_of(t->state)));
    if (waits && !m->plan.dry_run && !m->has_unclear) {
        st_unclear_report(m->s, t->entity, st_str_of(name));
        m->has_unclear = true;
    }
    return STRATA_OK;
}

static int add_link(struct task_import *m, size_t i, const struct strata_task_link *link)
{
    if (strcmp(link->kind, ST_LINK_UNCLEAR) == 0)
        return add_unclear(m, i, link->key);

    if (strcmp(link->kind, ST_LINK_WRITTEN_AS) == 0)
        add_written_number(m, i, link->key);
    else if (names_task(link))
        st_import_add_link(m, i, ST_OP_ADD, link->kind, link->key);
    return STRATA_OK;
}

/* Links come first: if they fill several records, the task must not be ready in between. */
static int add_task(struct task_import *m, size_t i)
{
    const strata_task_item *t = m->tasks[i].item;
    int code = STRATA_OK;

    for (size_t k = 0; k < t->link_count && code == STRATA_OK; k++) {
        code = add_link(m, i, &t->links[k]);
        if (code == STRATA_OK)
            code = st_import_write_if_full(m);
    }

    st_import_hold_if_unknown(m, &m->tasks[i]);
    if (code == STRATA_OK)
        add_fields(m, i);
    return code;
}

static void tell_outcome(const struct task_import *m, size_t i, bool changed)
{
    const struct imported *t = &m->tasks[i];
    strata_import_outcome outcome = {
        .index = i, .id = t->entity + 1, .key = t->key, .state = t->state, .unknown = t->unknown};

    if (!t->known) {
        outcome.effect = STRATA_IMPORT_ADDS;
        outcome.id = m->plan.dry_run ? "" : outcome.id;
        m->out->added++;
    } else if (changed) {
        outcome.effect = STRATA_IMPORT_CHANGES;
        m->out->changed++;
    } else {
        outcome.effect = STRATA_IMPORT_KEEPS;
        m->out->same++;
    }

    if (m->plan.tell != NULL)
        m->plan.tell(m->plan.arg, &outcome);
}

static int write_item(struct task_import *m, size_t i)
{
    bool changed = false;
    int code = st_import_make_room(m, m->tasks[i].item);
    if (code == STRATA_OK)
        code = m->tasks[i].known ? st_import_add_changes(m, i, &changed) : add_task(m, i);

    struct st_str place = {0};
    if (code == STRATA_OK)
        code = st_import_new_place(m, i, &place);
    if (code != STRATA_OK)
        return code;

    st_import_add_text(m, i, ST_IN_PLAN_FIELD, place);
    st_import_add_text(m, i, ST_PLANNED_FIELD, st_import_new_mark(m, i));
    st_import_add_text(m, i, "reason", st_import_new_reason(m, i));

    tell_outcome(m, i, changed);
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
    struct st_record r;
    /* Only the claims tell which tasks agents have started. */
    int code = m->plan.keep_started ? st_task_begin(m->s) : st_lib_begin(m->s);
    if (code != STRATA_OK)
        return code;
    code = st_import_identify(m);
    if (code == STRATA_OK)
        code = st_import_match_repeats(m);
    if (code == STRATA_OK)
        code = st_import_survey_known(m);
    if (code == STRATA_OK)
        code = take_numbers(m);
    if (code == STRATA_OK)
        code = st_import_write_text(m);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = write_item(m, i);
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

static void report_surprise(strata *s, const struct surprise *all, const char *what)
{
    if (all->count > 0)
        st_lib_notice(s, "the import %s: %zu, first `%.80s`; `strata show %s` has its history",
                      what, all->count, all->first->key, all->first->entity + 1);
}

static int import_items(struct task_import *m)
{
    strata *s = m->s;
    const strata_task_item *items = m->plan.items;
    m->count = m->plan.count;
    m->former_name = m->count > 0 ? st_import_linked_key(items, ST_LINK_FORMER_PLAN) : NULL;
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
    if (code == STRATA_OK && m->former_name != NULL && m->from != NULL)
        code = st_import_move(m);
    if (code == STRATA_OK)
        code = run(m);

    report_surprise(s, &m->reopened, "reopens finished tasks");
    report_surprise(s, &m->renamed, "replaces the titles of tasks with the same key");
    report_surprise(s, &m->by_order,
                    "knows steps with one title only by their order, as their headings changed");
    free(m->tasks);
    free(m->by_key);
    free(m->ops);
    free(m->targets);
    (void)st_map_release(&m->by_id);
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

int st_task_import_as(strata *s, const strata_task_item *items, size_t count,
                      const char (*entities)[ST_NUMBERED_SIZE + 1], strata_task_imported *out)
{
    strata_import_plan plan = {.items = items, .count = count, .hold_unknown = true};
    return import_items(
        &(struct task_import){.s = s, .plan = plan, .numbers = entities, .out = out});
}
