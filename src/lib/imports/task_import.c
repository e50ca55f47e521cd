/*
 * task_import.c - importing the tasks of other trackers.
 *
 * The first record takes the numbers of all new tasks, so that links can be written in any order. A
 * task and its links are in one record. If a task depends on one that is not yet written, it waits
 * for an unknown task, and is not ready meanwhile.
 */
#include "lib/imports/task_import.h"

#include "lib/tasks/person_guard.h"
#include "lib/tasks/task_duplicates.h"

#include <stdio.h>
#include <stdlib.h>

/* Bytes of values in one record; escaped they are at most twice as many. */
#define RECORD_BYTES (200u * 1024)
/* If a task would bring a record above this many operations, a new record begins. */
#define RECORD_OPS (ST_RECORD_OPS_MAX - 64)

struct imported **st_import_slot(const struct task_import *m, const char *key)
{
    size_t size = 2 * m->count + 1, at = st_checksum(key, strlen(key)) % size;
    while (m->by_key[at] != NULL && strcmp(m->by_key[at]->item->key, key) != 0)
        at = (at + 1) % size;
    return &m->by_key[at];
}

/* NULL if the link is no dependency, or leads out of the import. */
static struct imported *dependency(const struct task_import *m, const struct strata_task_link *link)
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

static bool is_group(const strata_task_item *t)
{
    return st_import_linked_key(t, STRATA_LINK_GROUP) != NULL;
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
        if (code == STRATA_OK && strcmp(t->links[i].kind, ST_LINK_PLANNED) == 0)
            code = st_lib_value(s, "reason", st_str_of(t->links[i].key));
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

/* --- writing ---------------------------------------------------------------------------------- */

int st_import_write_record(struct task_import *m, uint32_t new_count, struct st_record *r)
{
    *r = st_task_record(m->s, m->ops, m->op_count);
    r->new_count = new_count;
    m->op_count = m->bytes = 0;
    if (m->plan.dry_run || r->op_count == 0)
        return STRATA_OK;

    /* A new task has no twin here yet, and no rule of landing to escape. Looking for either would bring
     * the index up to date after each record, and on a full disk that means reading the whole import
     * again. */
    int code = STRATA_OK;
    unsigned flags = STRATA_NO_FLUSH | ST_APPEND_BY(ST_BY_DECREE);
    if (m->changes_known_task)
        code = st_twins_before_record(m->s, r->ops, r->op_count);
    else
        flags |= ST_APPEND_UNGUARDED;
    m->changes_known_task = false;

    if (code == STRATA_OK)
        code = st_lib_append(m->s, r, NULL, NULL, flags);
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

/* The entity of the task with this key, perhaps in `room`. NULL if there is none. */
static const char *target_of(struct task_import *m, const char *key,
                             char room[ST_NUMBERED_SIZE + 1])
{
    const struct imported *on = *st_import_slot(m, key);
    if (on != NULL)
        return on->entity;
    return st_import_find_outside(m, key, room) == ST_OK ? room : NULL;
}

static void add_link(struct task_import *m, size_t item, enum st_op_kind kind,
                     const char *attribute, const char *key)
{
    struct imported *t = &m->tasks[item];
    const char *target = target_of(m, key, m->targets[m->op_count]);
    if (target == NULL) {
        m->out->unknown++;
        if (t->unknown == NULL && strcmp(attribute, "depends") == 0)
            t->unknown = key;
        return;
    }

    m->ops[m->op_count] = st_task_op(kind, t->entity, attribute, st_str_of(target));
    m->ops[m->op_count++].value_kind = ST_VALUE_LINK;
    m->bytes += 150;
}

/* What a task waits for may be unfinished, though the workspace does not know it. */
static void hold_if_unknown(const struct task_import *m, struct imported *t)
{
    bool open = st_task_state_of(st_str_of(t->state)) == ST_TASK_OPEN;
    if (m->plan.hold_unknown && t->unknown != NULL && open)
        t->state = "held";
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
    add_text(m, i, "key", st_str_of(m->tasks[i].key));
    add_text(m, i, "imported", st_str_of(m->from));
    if (priority != NULL && t->priority != ST_PRIORITY_DEFAULT)
        add_text(m, i, "priority", st_str_of(priority));
    add_text(m, i, "state", st_str_of(m->tasks[i].state));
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

static bool state_differs(const struct imported *task, const strata_task *is, bool is_open)
{
    const char *state = task->state;
    if (st_task_state_of(st_str_of(state)) != ST_TASK_OPEN)
        return is_open || strcmp(state, is->state) != 0;
    /* A group without open parts would only end again. */
    return !is_open && !(is->group && is->finished && task->open_parts == 0);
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
                      what, all->count, all->first->key, all->first->entity + 1);
}

/* A dependency out of the import was not part of the search for cycles. */
static int check_outside(struct task_import *m, const struct imported *t, const char *target)
{
    return st_task_may_precede(m->s, (struct st_moment){target, true},
                               (struct st_moment){t->entity, false});
}

/* Adds the dependencies that a known task lacks. `has` maps the names of the others to 1. */
static int add_dependencies(struct task_import *m, size_t i, const struct st_map *has, bool *added)
{
    struct imported *t = &m->tasks[i];
    char room[ST_NUMBERED_SIZE + 1];
    struct st_record r;
    int code = STRATA_OK;

    for (size_t k = 0; k < t->item->link_count && code == STRATA_OK; k++) {
        const struct strata_task_link *link = &t->item->links[k];
        bool outside = m->plan.name != NULL || m->plan.hold_unknown;
        if (strcmp(link->kind, "depends") != 0 || (dependency(m, link) == NULL && !outside))
            continue;

        const char *target = target_of(m, link->key, room);
        if (target != NULL && st_map_get(has, 0, st_str_of(target + 1)) != 0)
            continue;
        if (target == room)
            code = check_outside(m, t, target);
        if (code == STRATA_OK)
            add_link(m, i, ST_OP_ADD, "depends", link->key);
        *added |= target != NULL;
        if (code == STRATA_OK && m->op_count >= RECORD_OPS)
            code = st_import_write_record(m, 0, &r);
    }
    return code;
}

/* An undo removes `landed`, and the task's next landing writes it again. */
static bool is_undone(const struct imported *t, const strata_task *was)
{
    return strata_task_value(was, "undone")[0] != '\0' &&
           strata_task_value(was, "landed")[0] == '\0' && strcmp(was->title, t->item->title) == 0;
}

/* The box is older than the person's undo. So it neither revives a dropped task, nor ends one that has to be
 * done again. */
static bool keeps_its_undo(const struct imported *t, const strata_task *was)
{
    enum st_task_state in_file = st_task_state_of(st_str_of(t->state));
    bool is_dropped =
        st_task_is(was, ST_TASK_CANCELLED) || strata_task_stage(was) == STRATA_STAGE_HELD;
    return is_undone(t, was) && (is_dropped || in_file == ST_TASK_DONE);
}

/* Nobody ticks the boxes of a plan while its tasks land. So an open box says nothing against work that
 * was handed in under a rule of landing, unless the key now stands for another task. */
static bool keeps_its_work(struct task_import *m, size_t i, const strata_task *was)
{
    const struct imported *t = &m->tasks[i];
    bool file_says_open = t->state == NULL || st_task_state_of(st_str_of(t->state)) == ST_TASK_OPEN;
    bool is_handed_in = st_task_is_handed_in(was) || st_task_is(was, ST_TASK_DONE);
    if (file_says_open && keeps_its_undo(t, was))
        return true;
    if (!file_says_open || !is_handed_in || strcmp(was->title, t->item->title) != 0)
        return false;

    struct st_attribute a;
    struct st_str tree = {0}, no_code = {0};
    (void)st_task_shown(m->s, t->entity, "work_tree", &tree, &a);
    (void)st_task_shown(m->s, t->entity, "no_code", &no_code, &a);
    return tree.n > 0 || no_code.n > 0;
}

static bool has_to_wait(struct task_import *m, size_t i, const strata_task *was, const char *state)
{
    if (keeps_its_undo(&m->tasks[i], was)) {
        st_lib_notice(m->s, "task %s keeps its state, because a person has undone it", was->id);
        return true;
    }

    const char *awaited = st_person_awaited(m->s, m->tasks[i].entity, was, state);
    if (awaited != NULL)
        st_lib_notice(m->s, "task %s keeps its state, because it needs %s", was->id, awaited);
    return awaited != NULL;
}

/* Adds only the fields that differ. */
static void change_fields(struct task_import *m, size_t i, const strata_task *was, bool is_open)
{
    const strata_task_item *t = m->tasks[i].item;
    const char *state = m->tasks[i].state != NULL ? m->tasks[i].state : "open";
    const char *priority = priority_text(t->priority);
    change_time(m, i, was);
    if (is_group(t) && !was->group)
        add_text(m, i, "group", ST_STR("yes"));
    if (strcmp(was->title, t->title) != 0) {
        add_text(m, i, "title", st_str_of(t->title));
        count_surprise(&m->renamed, &m->tasks[i]);
    }
    if (priority != NULL && was->priority != t->priority)
        add_text(m, i, "priority", st_str_of(priority));
    if (state_differs(&m->tasks[i], was, is_open) && !keeps_its_work(m, i, was) &&
        !has_to_wait(m, i, was, state)) {
        add_text(m, i, "state", st_str_of(state));
        if (was->finished && !st_task_finished(st_task_state_of(st_str_of(state))))
            count_surprise(&m->reopened, &m->tasks[i]);
    }
    if (!st_str_equal(st_lib_text(t->data, t->data_size), st_lib_text(was->data, was->data_size)))
        add_text(m, i, "data", (struct st_str){t->data, t->data_size});
    if (!st_str_equal(st_lib_text(t->imported, t->imported_size),
                      st_lib_text(was->imported, was->imported_size)))
        add_text(m, i, "beads", (struct st_str){t->imported, t->imported_size});
    if (t->parent != NULL && was->parent[0] == '\0' && *st_import_slot(m, t->parent) != NULL)
        add_link(m, i, ST_OP_SET, "parent", t->parent);
}

/* Reads a known task into the handle's arena. */
static int read_known(struct task_import *m, size_t i, strata_task *was, struct st_task *summary)
{
    st_arena_reset(&m->s->arena);
    enum st_code code = st_task_fill(m->s, st_str_of(m->tasks[i].entity), was);
    if (code == ST_OK)
        code = st_task_summary(m->s, m->tasks[i].entity, summary);
    return st_task_code(m->s, code);
}

static struct imported *group_of(struct task_import *m, const struct imported *t)
{
    return t->item->parent != NULL ? *st_import_slot(m, t->item->parent) : NULL;
}

/* A part that stays done is no reason to open its groups, which nothing would end again. */
static int discount_landed_part(struct task_import *m, size_t i)
{
    struct imported *group = group_of(m, &m->tasks[i]);
    if (group == NULL || !m->tasks[i].known)
        return STRATA_OK;

    struct st_task summary;
    strata_task was = {.depends_count = 0};
    int code = read_known(m, i, &was, &summary);
    if (code != STRATA_OK || !was.finished || was.group || !keeps_its_work(m, i, &was))
        return code;

    for (; group != NULL && group->open_parts > 0; group = group_of(m, group)) {
        group->open_parts--;
        bool was_counted = !st_task_finished(st_task_state_of(st_str_of(group->state)));
        if (group->open_parts > 0 || !was_counted)
            break;
    }
    return STRATA_OK;
}

/* A ticked part that is undone is not finished, so its groups are not done either. */
static int count_undone_part(struct task_import *m, size_t i)
{
    const struct imported *part = &m->tasks[i];
    struct imported *group = group_of(m, part);
    if (group == NULL || !part->known ||
        !st_task_finished(st_task_state_of(st_str_of(part->state))))
        return STRATA_OK;

    struct st_task summary;
    strata_task was = {.depends_count = 0};
    int code = read_known(m, i, &was, &summary);
    if (code != STRATA_OK || was.finished || !keeps_its_undo(part, &was))
        return code;

    for (; group != NULL; group = group_of(m, group)) {
        group->open_parts++;
        if (st_task_state_of(st_str_of(group->state)) != ST_TASK_DONE)
            break;
        group->state = NULL;
    }
    return STRATA_OK;
}

static bool has_begun(const strata_task *was, const struct st_task *summary)
{
    bool in_progress = summary->state == ST_TASK_HELD &&
                       st_hold_named(st_str_of(was->state)) == ST_HOLD_IN_PROGRESS;
    bool was_tried = was->checkpoint_size > 0 || was->retries > 0;
    bool is_asking = strata_task_stage(was) == STRATA_STAGE_ASKING;
    bool is_recurring = strata_task_stage(was) == STRATA_STAGE_RECURRING;
    return was->finished || st_task_is_handed_in(was) || was->holder[0] != '\0' || in_progress ||
           was_tried || is_asking || is_recurring;
}

/* A new order may reverse the old one. With both, the tasks would wait for each other for ever. */
static int drop_dependencies(struct task_import *m, size_t i, const strata_task *was, bool *dropped)
{
    const strata_task_item *item = m->tasks[i].item;
    struct st_map named = {.count = 0};
    for (size_t k = 0; k < item->link_count; k++) {
        const struct imported *on = dependency(m, &item->links[k]);
        if (on != NULL)
            *st_map_at(&named, 0, st_str_of(on->entity + 1)) = 1;
    }

    int code = named.failed ? st_lib_fail(m->s, ST_NO_MEMORY, "out of memory") : STRATA_OK;
    for (size_t k = 0; k < was->depends_count && code == STRATA_OK; k++) {
        struct st_str id = st_str_of(was->depends[k]);
        size_t number = st_map_get(&m->by_id, 0, id);
        if (number == 0 || st_map_get(&named, 0, id) != 0)
            continue;

        struct st_record r;
        add_link(m, i, ST_OP_REMOVE, "depends", m->tasks[number - 1].item->key);
        *dropped = true;
        if (m->op_count >= RECORD_OPS)
            code = st_import_write_record(m, 0, &r);
    }

    (void)st_map_release(&named);
    return code;
}

static int add_changes(struct task_import *m, size_t i, bool *changed)
{
    struct st_map has = {.count = 0};
    struct st_task summary = {.state = ST_TASK_OPEN};
    strata_task was = {.depends_count = 0};
    int code = read_known(m, i, &was, &summary);
    if (code != STRATA_OK)
        return code;

    if (m->plan.keep_started && has_begun(&was, &summary)) {
        m->tasks[i].has_begun = true;
        m->tasks[i].state =
            summary.state == ST_TASK_OPEN ? NULL : st_arena_text(&m->texts, st_str_of(was.state));
        return STRATA_OK;
    }
    if (m->plan.keep_started)
        code = drop_dependencies(m, i, &was, changed);
    if (code != STRATA_OK)
        return code;

    for (size_t k = 0; k < was.depends_count; k++)
        *st_map_at(&has, 0, st_str_of(was.depends[k])) = 1;
    code = add_dependencies(m, i, &has, changed);
    if (!st_map_release(&has))
        return st_lib_fail(m->s, ST_NO_MEMORY, "out of memory");
    if (code != STRATA_OK)
        return code;

    size_t before = m->op_count;
    hold_if_unknown(m, &m->tasks[i]);
    change_fields(m, i, &was, summary.state == ST_TASK_OPEN);
    *changed |= m->op_count > before;
    m->changes_known_task |= m->op_count > before;

    if (m->tasks[i].takes_name)
        add_text(m, i, "imported", st_str_of(m->from));
    return STRATA_OK;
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

/* Links come first: if they fill several records, the task must not be ready in between. */
static int add_task(struct task_import *m, size_t i)
{
    const strata_task_item *t = m->tasks[i].item;
    struct st_record r;
    int code = STRATA_OK;

    for (size_t k = 0; k < t->link_count && code == STRATA_OK; k++) {
        if (names_task(&t->links[k]))
            add_link(m, i, ST_OP_ADD, t->links[k].kind, t->links[k].key);
        if (m->op_count >= RECORD_OPS)
            code = st_import_write_record(m, 0, &r);
    }

    hold_if_unknown(m, &m->tasks[i]);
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
    const strata_task_item *t = m->tasks[i].item;
    struct st_record r;
    bool changed = false;
    int code = STRATA_OK;

    if (m->op_count > 0 &&
        (m->op_count + t->link_count + 16 > RECORD_OPS || m->bytes > RECORD_BYTES))
        code = st_import_write_record(m, 0, &r);
    if (code == STRATA_OK)
        code = m->tasks[i].known ? add_changes(m, i, &changed) : add_task(m, i);

    struct st_str place = {0};
    if (code == STRATA_OK)
        code = st_import_new_place(m, i, &place);
    if (code != STRATA_OK)
        return code;

    add_text(m, i, ST_IN_PLAN_FIELD, place);
    add_text(m, i, ST_PLANNED_FIELD, st_import_new_mark(m, i));
    add_text(m, i, "reason", st_import_new_reason(m, i));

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

static int list_known(struct task_import *m)
{
    for (size_t i = 0; i < m->count; i++)
        if (m->tasks[i].known)
            *st_map_at(&m->by_id, 0, st_str_of(m->tasks[i].entity + 1)) = i + 1;
    return m->by_id.failed ? st_lib_fail(m->s, ST_NO_MEMORY, "out of memory") : STRATA_OK;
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
    if (code == STRATA_OK && m->plan.keep_started)
        code = list_known(m);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = count_undone_part(m, i);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = discount_landed_part(m, i);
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

static int import_items(struct task_import *m)
{
    strata *s = m->s;
    const strata_task_item *items = m->plan.items;
    m->count = m->plan.count;
    m->former_name = m->count > 0 ? st_import_linked_key(items, ST_LINK_FORMER_PLAN) : NULL;
    *m->out = (strata_task_imported){.added = 0};

    int code = m->count < UINT32_MAX ? name_plan(m) : st_lib_fail(s, ST_LIMIT, "too many tasks");
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = check_item(s, &items[i]);
    if (code == STRATA_OK && m->plan.file != NULL)
        code = st_import_check_text(m);
    if (code == STRATA_OK)
        code = place_all(m, items);
    for (size_t i = 0; i < m->count && code == STRATA_OK; i++)
        code = check_cycles(m, &m->tasks[i]);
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
    strata_import_plan plan = {.items = items, .count = count, .dry_run = dry_run};
    return import_items(&(struct task_import){.s = s, .plan = plan, .out = out});
}

int strata_task_import_plan(strata *s, const strata_import_plan *plan, strata_task_imported *out)
{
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
