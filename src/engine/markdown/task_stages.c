/*
 * task_stages.c - turns the order of a plan into dependencies, where its tool defines one.
 *
 *   Spec Kit   Each phase waits for the one before it. Within a phase, a step waits for the steps
 *              above it, unless it has the tag [P]. Then it waits only for the last one without.
 *   Kiro       Each wave of the "Task Dependency Graph" waits for the one before it. A checkpoint
 *              waits for the steps above it.
 *   Others     On request, each phase waits for the one before it.
 *
 * A task waits only for the last ones before it, since those wait for the rest. If the file makes a
 * task wait for a later one, no task waits for it because of the order. So no cycle arises here.
 */
#include "engine/markdown/task_plan.h"

#include "engine/causal/task.h"
#include "engine/merge/code_fences.h"

#include <stdlib.h>

/* Two stages of parallel tasks need the product of their sizes in links. Behind a stage with more
 * tasks than this, one task goes first, and the others wait for it. */
#define STAGE_WIDTH_MAX 32

struct task_set {
    struct st_planned **tasks;
    size_t count, cap;
};

/* A stage is a phase or a wave. */
struct stage_order {
    struct st_plan *p;
    struct task_set entry; /* the last tasks before this stage */
    struct task_set last;  /* the tasks of this stage that no task of it waits for */
};

static void set_add(struct stage_order *o, struct task_set *set, struct st_planned *task)
{
    if (st_grow(&set->tasks, &set->cap, set->count + 1, sizeof(struct st_planned *)))
        set->tasks[set->count++] = task;
    else
        o->p->md.failed = true;
}

static void release_order(struct stage_order *o)
{
    free((void *)o->entry.tasks);
    free((void *)o->last.tasks);
}

static bool is_settled(const struct st_planned *task)
{
    enum st_task_state state = st_task_state_of(st_str_of(task->item.state));
    return state == ST_TASK_DONE || state == ST_TASK_CANCELLED;
}

static bool waits_for_a_later_task(const struct stage_order *o, const struct st_planned *task)
{
    const struct strata_task_link *links = (const void *)task->links.p;
    for (size_t i = 0; i < task->links.n / sizeof *links; i++) {
        size_t on = st_map_get(&o->p->by_key, 0, st_str_of(links[i].key));
        if (on != 0 && strcmp(links[i].kind, "depends") == 0 && !o->p->tasks[on - 1].in_order)
            return true;
    }
    return false;
}

static void wait_for_all(struct st_planned *task, const struct task_set *set)
{
    for (size_t i = 0; i < set->count; i++)
        st_plan_add_dependency(task, set->tasks[i]);
}

static void begin_stage(struct stage_order *o)
{
    if (o->last.count == 0)
        return;

    struct task_set emptied = {o->entry.tasks, 0, o->entry.cap};
    o->entry = o->last;
    o->last = emptied;
}

static void add_to_stage(struct stage_order *o, struct st_planned *task, bool parallel)
{
    task->in_order = !waits_for_a_later_task(o, task) &&
                     (task->whole == NULL || !waits_for_a_later_task(o, task->whole));
    if (is_settled(task))
        return;

    bool follows_stage = !parallel && o->last.count > 0;
    const struct task_set *before = follows_stage ? &o->last : &o->entry;
    if (!task->in_order || task->optional) {
        task->in_order = false;
        wait_for_all(task, before->count <= STAGE_WIDTH_MAX ? before : &(struct task_set){0});
        return;
    }

    wait_for_all(task, before);
    if (follows_stage)
        o->last.count = 0;

    bool opens_the_way = !parallel && o->p->is_imported;
    if (opens_the_way || (!follows_stage && o->entry.count > STAGE_WIDTH_MAX)) {
        o->entry.count = 0;
        set_add(o, &o->entry, task);
    }
    set_add(o, &o->last, task);
}

/* --- Spec Kit --------------------------------------------------------------------------------- */

static bool link_phases(struct stage_order *o)
{
    struct st_plan *p = o->p;
    size_t phase = 0;
    bool found = false;
    for (size_t i = 0; i < p->list.count; i++) {
        const struct st_listed *t = &p->list.tasks[i];
        struct st_planned *task = &p->tasks[i];

        /* Boxes without an id, such as a final checklist, keep their place among the steps. */
        bool is_step = t->phase != 0 && st_listed_is_step(t);
        found = found || is_step;
        bool is_nested = t->parent != 0 && !p->list.tasks[t->parent - 1].by_name;
        bool only_collects = task->group || (t->by_name && task->has_subtasks);
        if (task->item.key == NULL || only_collects || !found || (!is_step && is_nested))
            continue;

        if (t->phase != phase)
            begin_stage(o);
        phase = t->phase;
        add_to_stage(o, task, strstr(task->item.title, "[P]") != NULL);
    }
    return found;
}

/* --- Kiro ------------------------------------------------------------------------------------- */

/* Finds the block of code that has the waves. False: there is none. */
static bool find_waves(const struct st_md *md, size_t *first, size_t *end)
{
    const struct st_md_line *lines = md->lines;
    for (size_t i = 0; i < md->count; i++) {
        if (st_is_fence(lines[i].text))
            *first = i + 1;
        if (lines[i].kind != ST_MD_CODE || st_text_find(lines[i].text, "\"waves\"") == NULL)
            continue;

        *end = i + 1;
        while (*end < md->count && !st_is_fence(lines[*end].text))
            ++*end;
        return *first < *end;
    }
    return false;
}

/* `names` is the inside of a list in JSON. False if one of them is no step without parts. */
static bool link_wave(struct stage_order *o, struct st_str names)
{
    bool understood = true;
    begin_stage(o);
    while (names.n > 0) {
        struct st_str name = st_text_trim(st_take_until(&names, ','), "\" \t\n:[");
        size_t number = name.n > 0 ? st_map_get(&o->p->names, 0, name) : 0;
        struct st_planned *task = number != 0 ? &o->p->tasks[number - 1] : NULL;
        if (task == NULL || task->group) {
            understood = understood && name.n == 0;
        } else if (!task->has_wave) {
            task->has_wave = true;
            add_to_stage(o, task, true);
        }
    }
    return understood;
}

/* The graph is {"waves": [{"id": 0, "tasks": ["1.1", "1.2"]}, ...]}. */
static bool link_waves(struct stage_order *o)
{
    struct st_plan *p = o->p;
    size_t first = 0;
    size_t end = 0;
    if (!find_waves(&p->md, &first, &end))
        return false;

    struct st_str rest = st_md_source(&p->md, first, end);
    bool understood = st_text_find(rest, "\"tasks\"") != NULL;
    while (rest.n > 0) {
        if (st_take_text(&rest, "\"tasks\""))
            understood = link_wave(o, st_take_until(&rest, ']')) && understood;
        else
            st_take_front(&rest, 1);
    }

    if (!understood)
        p->list.left_out[first] =
            "expected waves that list steps without subtasks; some steps may start too early";
    return true;
}

/* "4. Checkpoint - ..." and "12. Final checkpoint" */
static bool is_checkpoint(const struct st_planned *task)
{
    struct st_str title = st_str_of(task->item.title);
    st_take_until(&title, ' ');
    st_take_text(&title, "Final ");
    return st_word_in(st_text_trim(st_take_until(&title, ' '), ":"), "checkpoint");
}

static bool is_top_step(const struct st_planned *task)
{
    return task->item.key != NULL && task->label.n > 0 &&
           st_text_trim(task->label, "0123456789").n == 0 && !task->optional;
}

static void link_checkpoints(struct stage_order *o)
{
    o->last.count = 0;
    for (size_t i = 0; i < o->p->list.count; i++) {
        struct st_planned *task = &o->p->tasks[i];
        if (!is_top_step(task) || is_settled(task))
            continue;

        if (is_checkpoint(task) && !task->awaited && !task->has_wave && !task->group) {
            wait_for_all(task, &o->last);
            o->last.count = 0;
        }
        set_add(o, &o->last, task);
    }
}

/* --- any plan --------------------------------------------------------------------------------- */

/* The 2 of "2.1". 0: the task has no number. */
static size_t leading_number(const struct st_planned *task)
{
    struct st_str label = task->label;
    uint64_t number = 0;
    bool has_number = task->keyed_by_title && st_take_digits(&label, UINT32_MAX - 1, &number);
    return has_number ? (size_t)number + 1 : 0;
}

/* Phases are the headings that are called so. A plan without those has its numbered headings, or else
 * the numbers of its tasks. */
static void link_any_phases(struct st_plan *p)
{
    struct stage_order o = {.p = p};
    bool has_phases = false;
    bool has_numbered = false;
    for (size_t i = 0; i < p->list.count; i++) {
        has_phases = has_phases || p->list.tasks[i].phase != 0;
        has_numbered = has_numbered || p->list.tasks[i].numbered != 0;
        p->tasks[i].in_order = false;
    }

    size_t last_phase = 0;
    for (size_t i = 0; i < p->list.count; i++) {
        struct st_planned *task = &p->tasks[i];
        if (task->item.key == NULL || task->whole != NULL) {
            task->in_order = true;
            continue;
        }

        size_t phase = leading_number(task);
        if (has_phases)
            phase = p->list.tasks[i].phase;
        else if (has_numbered)
            phase = p->list.tasks[i].numbered;
        else if (task->outer != NULL)
            phase = last_phase;

        if (phase != last_phase)
            begin_stage(&o);
        last_phase = phase;
        add_to_stage(&o, task, true);
    }
    release_order(&o);
}

static bool looks_ordered(const struct st_plan *p)
{
    size_t count = 0;
    bool has_numbers = false;
    for (size_t i = 0; i < p->list.count; i++) {
        const struct st_listed *t = &p->list.tasks[i];
        const struct st_planned *task = &p->tasks[i];
        if (is_settled(task))
            continue;

        count += task->whole == NULL && !task->follows_peer;
        has_numbers = has_numbers || t->phase != 0 || t->numbered != 0 || leading_number(task) != 0;
    }
    return has_numbers && (count > 1 || p->in_phases);
}

static size_t count_links(const struct st_plan *p)
{
    size_t count = 0;
    for (size_t i = 0; i < p->list.count; i++)
        count += st_planned_link_count(&p->tasks[i]);
    return count;
}

/* For a plan whose tool defines no order. */
static void link_on_request(struct st_plan *p)
{
    size_t links_before = count_links(p);
    if (!looks_ordered(p)) {
        if (p->in_phases)
            p->order_note = "it has no phases or numbers, so --in-phases sets no order";
    } else if (!p->in_phases) {
        p->order_note =
            "its phases and numbers set no order; with --in-phases, each phase waits for "
            "the one before it; if one step must wait, write `Depends on:` below it";
    } else if (!st_plan_try(p, link_any_phases)) {
        p->order_note = "its dependencies contradict its phases, so --in-phases sets no order";
    } else if (count_links(p) == links_before) {
        p->order_note = "--in-phases adds no order to it; with --in-order, each task waits for the "
                        "one before it";
    } else {
        p->order_note = "each phase waits for the one before it";
        p->has_order = true;
    }
}

void st_plan_link_order(struct st_plan *p)
{
    struct stage_order o = {.p = p};
    bool is_spec_kit = link_phases(&o);
    bool has_waves = !is_spec_kit && link_waves(&o);
    if (is_spec_kit)
        p->order_note = "each phase waits for the one before it, and a step without [P] for the "
                        "steps above it";
    else
        link_checkpoints(&o);
    release_order(&o);
    if (!p->is_imported)
        return;

    for (size_t i = 0; i < p->list.count; i++)
        p->has_order = p->has_order || p->tasks[i].awaited;
    p->contradicts = !st_plan_try(p, st_plan_link_structure);
    for (size_t i = 0; i < p->list.count; i++)
        p->has_order = p->has_order || p->tasks[i].follows_peer;
    if (!is_spec_kit && !has_waves)
        link_on_request(p);
}
