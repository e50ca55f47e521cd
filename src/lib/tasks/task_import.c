/*
 * task_import.c - importing the tasks of other trackers.
 *
 * The first record takes the numbers of all new tasks, so that links can be written in any order. A
 * task and its links are in one record. If a task depends on one that is not yet written, it waits
 * for an unknown task, and is not ready meanwhile.
 */
#include "lib/tasks/tasks.h"

#include <stdio.h>
#include <stdlib.h>

/* Bytes of values in one record; escaped they are at most twice as many. */
#define RECORD_BYTES (200u * 1024)
/* If a task would bring a record above this many operations, a new record begins. */
#define RECORD_OPS (ST_RECORD_OPS_MAX - 64)

/* What the import knows of one item. */
struct imported {
    const strata_task_item *item;
    char entity[ST_NUMBERED_SIZE + 1]; /* "" until a new task has its number */
    bool known;                        /* the workspace has it already */
    bool has_former_key;               /* and under that key */
    bool has_open_part;
    /* For the search for cycles. */
    bool on_path;
    size_t links_seen;
    struct imported *before, *next;
};

/* Known tasks that the import changes in a way that its user may not expect. */
struct surprise {
    size_t count;
    const struct imported *first;
};

struct task_import {
    strata *s;
    struct imported *tasks;
    size_t count;
    struct imported **by_key; /* a hash table of 2 * count + 1 slots */
    size_t fresh;
    struct surprise reopened, renamed;
    struct st_op *ops;
    size_t op_count, bytes;
    struct st_dot last;
    strata_task_imported *out;
    char (*targets)[ST_NUMBERED_SIZE + 1]; /* of the links in the record */
    bool dry_run;
};

/* The slot that has the item with this key, or else a free one. */
static struct imported **slot_of(const struct task_import *m, const char *key)
{
    size_t size = 2 * m->count + 1, at = st_checksum(key, strlen(key)) % size;
    while (m->by_key[at] != NULL && strcmp(m->by_key[at]->item->key, key) != 0)
        at = (at + 1) % size;
    return &m->by_key[at];
}

/* NULL if the link is no dependency, or leads out of the import. */
static struct imported *dependency(const struct task_import *m, const struct strata_task_link *link)
{
    return strcmp(link->kind, "depends") == 0 ? *slot_of(m, link->key) : NULL;
}

/* The key of the first link of this kind, or NULL. */
static const char *linked_key(const strata_task_item *t, const char *kind)
{
    for (size_t i = 0; i < t->link_count; i++)
        if (strcmp(t->links[i].kind, kind) == 0)
            return t->links[i].key;
    return NULL;
}

static bool is_group(const strata_task_item *t)
{
    return linked_key(t, STRATA_LINK_GROUP) != NULL;
}

/* --- checking --------------------------------------------------------------------------------- */

static int check_item(strata *s, const strata_task_item *t)
{
    int code = st_lib_name(s, "key", t->key);
    if (code == STRATA_OK && (t->title == NULL || t->title[0] == '\0'))
        code = st_lib_fail(s, ST_INVALID, "%s has no title", t->key);
    if (code == STRATA_OK)
        code = st_lib_value(s, "title", st_str_of(t->title));
    if (code == STRATA_OK && t->state != NULL)
        code = st_lib_name(s, "state", t->state);
    if (code == STRATA_OK && t->agent != NULL)
        code = st_lib_name(s, "agent", t->agent);
    if (code == STRATA_OK && t->channel != NULL)
        code = st_lib_name(s, "channel", t->channel);
    if (code == STRATA_OK && t->data != NULL)
        code = st_lib_value(s, "data", (struct st_str){t->data, t->data_size});
    if (code == STRATA_OK && t->imported != NULL)
        code = st_lib_value(s, "rest", (struct st_str){t->imported, t->imported_size});
    for (size_t i = 0; i < t->link_count && code == STRATA_OK; i++) {
        code = st_lib_name(s, "kind of link", t->links[i].kind);
        if (code == STRATA_OK && strcmp(t->links[i].key, t->key) == 0 &&
            strcmp(t->links[i].kind, "depends") == 0)
            code = st_lib_fail(s, ST_CONFLICT, "a cycle: %s waits for itself", t->key);
    }
    return code;
}

static int report_cycle(strata *s, const struct imported *first)
{
    char text[400] = "";
    const struct imported *t = first;
    for (size_t step = 0, used = 0; step < 6 && used < 300; step++, t = t->next) {
        used += (size_t)snprintf(text + used, sizeof text - used, "%s -> ", t->item->key);
        if (step > 0 && t == first)
            break;
    }
    st_lib_fail(s, ST_CONFLICT, "a cycle: %s...", text);
    st_lib_hint(s, "nothing was written");
    return ST_CONFLICT;
}

/* Searches depth first from t. All searches together follow each link once. */
static int check_cycles(const struct task_import *m, struct imported *t)
{
    t->before = NULL;
    while (t != NULL) {
        t->on_path = t->links_seen < t->item->link_count;
        if (!t->on_path) {
            t = t->before;
            continue;
        }
        t->next = dependency(m, &t->item->links[t->links_seen++]);
        if (t->next == NULL)
            continue;
        if (t->next->on_path)
            return report_cycle(m->s, t->next);
        t->next->before = t;
        t = t->next;
    }
    return STRATA_OK;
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
        struct imported **slot = slot_of(m, items[i].key);
        if (*slot != NULL)
            return st_lib_fail(m->s, ST_INVALID, "%s occurs twice", items[i].key);
        m->tasks[i].item = &items[i];
        *slot = &m->tasks[i];
    }
    for (size_t i = 0; i < m->count; i++) {
        struct imported *parent = items[i].parent != NULL ? *slot_of(m, items[i].parent) : NULL;
        if (parent != NULL && !st_task_finished(st_task_state_of(st_str_of(items[i].state))))
            parent->has_open_part = true;
    }
    return STRATA_OK;
}

/* --- writing ---------------------------------------------------------------------------------- */

static int record_write(struct task_import *m, uint32_t new_count, struct st_record *r)
{
    *r = st_task_record(m->s, m->ops, m->op_count);
    r->new_count = new_count;
    m->op_count = m->bytes = 0;
    if (m->dry_run || r->op_count == 0)
        return STRATA_OK;
    int code = st_lib_append(m->s, r, NULL, NULL, STRATA_NO_FLUSH);
    m->last = r->dot;
    m->out->records += code == STRATA_OK;
    return code;
}

static void add_text(struct task_import *m, size_t item, const char *attribute, struct st_str value)
{
    if (value.p == NULL || value.n == 0)
        return;
    m->ops[m->op_count++] = st_task_op(ST_OP_SET, m->tasks[item].entity, attribute, value);
    m->bytes += value.n + 100;
}

static void add_link(struct task_import *m, size_t item, enum st_op_kind kind,
                     const char *attribute, const char *key)
{
    const struct imported *on = *slot_of(m, key);
    const char *target = m->targets[m->op_count];
    struct st_task t;
    if (on != NULL) {
        target = on->entity;
    } else if (st_task_keyed(m->s, key, m->targets[m->op_count]) != ST_OK) {
        target = key; /* it may be the entity of a task */
        if (st_task_summary(m->s, key, &t) != ST_OK || t.is_message) {
            m->out->unknown++;
            return;
        }
    }
    m->ops[m->op_count] = st_task_op(kind, m->tasks[item].entity, attribute, st_str_of(target));
    m->ops[m->op_count++].value_kind = ST_VALUE_LINK;
    m->bytes += 150;
}

static const char *priority_text(int priority)
{
    static const char *const texts[] = {"0", "1", "2", "3", "4"};
    return priority >= 0 && priority <= ST_PRIORITY_MAX ? texts[priority] : NULL;
}

static void add_fields(struct task_import *m, size_t i)
{
    const strata_task_item *t = m->tasks[i].item;
    const char *priority = priority_text(t->priority);
    add_text(m, i, "title", st_str_of(t->title));
    add_text(m, i, "key", st_str_of(t->key));
    if (priority != NULL && t->priority != ST_PRIORITY_DEFAULT)
        add_text(m, i, "priority", st_str_of(priority));
    add_text(m, i, "state", st_str_of(t->state));
    add_text(m, i, "agent", st_str_of(t->agent));
    add_text(m, i, "channel", st_str_of(t->channel));
    add_text(m, i, "not_before", st_str_of(t->not_before));
    add_text(m, i, "data", (struct st_str){t->data, t->data_size});
    add_text(m, i, "beads", (struct st_str){t->imported, t->imported_size});
    if (is_group(t))
        add_text(m, i, "group", ST_STR("yes"));
    if (t->parent != NULL)
        add_link(m, i, ST_OP_SET, "parent", t->parent);
}

static bool is_listed(const strata_task *t, const char *entity)
{
    for (size_t i = 0; i < t->depends_count; i++)
        if (strcmp(t->depends[i], entity + 1) == 0)
            return true;
    return false;
}

static bool state_differs(const struct imported *task, const strata_task *is, bool is_open)
{
    const char *state = task->item->state;
    if (st_task_state_of(st_str_of(state)) != ST_TASK_OPEN)
        return is_open || strcmp(state, is->state) != 0;
    /* A group without open parts would only end again. */
    return !is_open && !(is->group && is->finished && !task->has_open_part);
}

static void change_time(struct task_import *m, size_t i, const strata_task *is)
{
    struct st_str text = st_str_of(m->tasks[i].item->not_before);
    uint64_t ms = 0;
    if (text.p != NULL && (text.n == 0 || st_time_parse(text, &ms)) && ms != is->not_before_ms)
        m->ops[m->op_count++] = st_task_op(text.n > 0 ? ST_OP_SET : ST_OP_UNSET, m->tasks[i].entity,
                                           "not_before", text);
}

static void count_surprise(struct surprise *all, const struct imported *task)
{
    if (all->count++ == 0)
        all->first = task;
}

static void report_surprise(strata *s, const struct surprise *all, const char *what)
{
    if (all->count > 0)
        st_lib_notice(s, "the import %s: %zu, first `%.80s`; `strata show %s` has its history",
                      what, all->count, all->first->item->key, all->first->entity + 1);
}

/* Adds only the fields that differ, and the dependencies that the task lacks. */
static int add_changes(struct task_import *m, size_t i)
{
    const strata_task_item *t = m->tasks[i].item;
    strata_task is;
    struct st_task summary;
    size_t before = m->op_count;
    const char *state = t->state != NULL ? t->state : "open";
    const char *priority = priority_text(t->priority);
    st_arena_reset(&m->s->arena);
    enum st_code code = st_task_fill(m->s, st_str_of(m->tasks[i].entity), &is);
    if (code == ST_OK)
        code = st_task_summary(m->s, m->tasks[i].entity, &summary);
    if (code != ST_OK)
        return st_lib_index_fault(m->s, code);
    change_time(m, i, &is);
    if (is_group(t) && !is.group)
        add_text(m, i, "group", ST_STR("yes"));
    if (strcmp(is.title, t->title) != 0) {
        add_text(m, i, "title", st_str_of(t->title));
        count_surprise(&m->renamed, &m->tasks[i]);
    }
    if (priority != NULL && is.priority != t->priority)
        add_text(m, i, "priority", st_str_of(priority));
    if (state_differs(&m->tasks[i], &is, summary.state == ST_TASK_OPEN)) {
        add_text(m, i, "state", st_str_of(state));
        if (is.finished && !st_task_finished(st_task_state_of(st_str_of(state))))
            count_surprise(&m->reopened, &m->tasks[i]);
    }
    if (!st_str_equal(st_lib_text(t->data, t->data_size), st_lib_text(is.data, is.data_size)))
        add_text(m, i, "data", (struct st_str){t->data, t->data_size});
    if (!st_str_equal(st_lib_text(t->imported, t->imported_size),
                      st_lib_text(is.imported, is.imported_size)))
        add_text(m, i, "beads", (struct st_str){t->imported, t->imported_size});
    m->out->changed += m->op_count > before;
    m->out->same += m->op_count == before;
    for (size_t k = 0; k < t->link_count && m->op_count < RECORD_OPS; k++) {
        const struct imported *on = dependency(m, &t->links[k]);
        if (on != NULL && !is_listed(&is, on->entity))
            add_link(m, i, ST_OP_ADD, "depends", t->links[k].key);
    }
    return STRATA_OK;
}

static int write_item(struct task_import *m, size_t i)
{
    const strata_task_item *t = m->tasks[i].item;
    struct st_record r;
    int code = STRATA_OK;
    if (m->op_count > 0 &&
        (m->op_count + t->link_count + 16 > RECORD_OPS || m->bytes > RECORD_BYTES))
        code = record_write(m, 0, &r);
    if (code != STRATA_OK)
        return code;
    if (m->tasks[i].known)
        return add_changes(m, i);
    m->out->added++;
    /* Links come first: if they fill several records, the task must not be ready in between. */
    for (size_t k = 0; k < t->link_count && code == STRATA_OK; k++) {
        if (strcmp(t->links[k].kind, STRATA_LINK_GROUP) != 0 &&
            strcmp(t->links[k].kind, STRATA_LINK_FORMER_KEY) != 0)
            add_link(m, i, ST_OP_ADD, t->links[k].kind, t->links[k].key);
        if (m->op_count >= RECORD_OPS)
            code = record_write(m, 0, &r);
    }
    if (code == STRATA_OK)
        add_fields(m, i);
    return code;
}

/* A former key comes first, unless another item needs it as its key. */
static enum st_code find_task(struct task_import *m, struct imported *t)
{
    const char *former = linked_key(t->item, STRATA_LINK_FORMER_KEY);
    const struct imported *other = former != NULL ? *slot_of(m, former) : NULL;
    enum st_code code = ST_NOT_FOUND;
    if (former != NULL && (other == NULL || other->has_former_key))
        code = st_task_keyed(m->s, former, t->entity);
    t->has_former_key = code == ST_OK;
    return code == ST_NOT_FOUND ? st_task_keyed(m->s, t->item->key, t->entity) : code;
}

static int find_known(struct task_import *m)
{
    for (size_t i = 0; i < m->count; i++) {
        enum st_code code = find_task(m, &m->tasks[i]);
        if (code != ST_OK && code != ST_NOT_FOUND)
            return st_lib_index_fault(m->s, code);
        m->tasks[i].known = code == ST_OK;
        m->fresh += code != ST_OK;
    }
    return STRATA_OK;
}

/* Writes one record that takes the numbers of all new tasks, and names the first. */
static int take_numbers(struct task_import *m)
{
    struct st_record r;
    size_t next = 1;
    const char *at = "";
    if (m->fresh == 0)
        return STRATA_OK;
    if (!m->dry_run) {
        m->ops[m->op_count++] = st_task_op(ST_OP_SET, NULL, "imported", ST_STR("yes"));
        int code = record_write(m, (uint32_t)m->fresh, &r);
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
    int code = st_lib_begin(m->s);
    if (code != STRATA_OK)
        return code;
    code = find_known(m);
    if (code == STRATA_OK)
        code = take_numbers(m);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = write_item(m, i);
    if (code == STRATA_OK)
        code = record_write(m, 0, &r);
    st_lib_end(m->s);
    if (code == STRATA_OK && m->last.counter > 0 &&
        st_log_wait_durable(&m->s->log, m->last.writer.epoch, m->last.counter) != ST_OK)
        code = st_lib_fault(m->s, &m->s->log.fault);
    return code;
}

int strata_task_import(strata *s, const strata_task_item *items, size_t count, bool dry_run,
                       strata_task_imported *out)
{
    struct task_import m = {.s = s, .count = count, .out = out, .dry_run = dry_run};
    *out = (strata_task_imported){.added = 0};
    int code = count < UINT32_MAX ? STRATA_OK : st_lib_fail(s, ST_LIMIT, "too many tasks");
    for (size_t i = 0; i < count && code == STRATA_OK; i++)
        code = check_item(s, &items[i]);
    if (code == STRATA_OK)
        code = place_all(&m, items);
    for (size_t i = 0; i < count && code == STRATA_OK; i++)
        code = check_cycles(&m, &m.tasks[i]);
    if (code == STRATA_OK)
        code = run(&m);
    report_surprise(s, &m.reopened, "reopens finished tasks");
    report_surprise(s, &m.renamed, "replaces the titles of tasks with the same key");
    free(m.tasks);
    free(m.by_key);
    free(m.ops);
    free(m.targets);
    if (out->records > 0)
        code = st_lib_after_write(s, code, "a part of the tasks was imported",
                                  "import them again: that writes only what is missing");
    return code;
}
