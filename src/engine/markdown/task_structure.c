/*
 * task_structure.c - what the nesting of a plan says about its order. See task_plan.h.
 *
 *   A task with unfinished subtasks consists of them, so it is a group.
 *   The numbered steps of one task run one after the other. So do "Step 1" and "Step 2", or "2.1" and
 *   "2.2", below one heading.
 *
 * What the file states itself comes first. If these links contradict it, they are all taken back.
 */
#include "engine/markdown/task_plan.h"

#include "engine/causal/task.h"

#include <ctype.h>
#include <stdlib.h>

bool st_planned_is_finished(const struct st_planned *task)
{
    return st_task_finished(st_task_state_of(st_str_of(task->item.state)));
}

size_t st_planned_link_count(const struct st_planned *task)
{
    return task->links.n / sizeof *task->item.links;
}

/* NULL if the link is no dependency on a task of this file. */
static struct st_planned *awaited_by(const struct st_plan *p, const struct st_planned *task,
                                     size_t k)
{
    const struct strata_task_link *link =
        (const struct strata_task_link *)(const void *)task->links.p + k;
    size_t number = st_map_get(&p->by_key, 0, st_str_of(link->key));
    return number != 0 && strcmp(link->kind, "depends") == 0 ? &p->tasks[number - 1] : NULL;
}

/* --- contradictions --------------------------------------------------------------------------- */

/* Each task has two moments: 2 * index is its start, and the next one is its end. */
struct task_moment {
    size_t waits;      /* how many moments that come before it have not been reached */
    size_t first_edge; /* from 1 */
};

struct moment_graph {
    struct task_moment *moments;
    struct moment_edge {
        size_t later, next;
    } * edges;
    size_t edge_count;
};

static void add_edge(struct moment_graph *g, size_t earlier, size_t later)
{
    g->edges[g->edge_count++] = (struct moment_edge){later, g->moments[earlier].first_edge};
    g->moments[earlier].first_edge = g->edge_count;
    g->moments[later].waits++;
}

static void add_edges(struct moment_graph *g, const struct st_plan *p, size_t i)
{
    const struct st_planned *task = &p->tasks[i];
    add_edge(g, 2 * i, 2 * i + 1);

    for (size_t k = 0; k < st_planned_link_count(task); k++) {
        const struct st_planned *on = awaited_by(p, task, k);
        if (on != NULL)
            add_edge(g, 2 * (size_t)(on - p->tasks) + 1, 2 * i);
    }

    if (task->outer != NULL && task->outer->group && (task->whole != NULL || !task->optional)) {
        size_t group = (size_t)(task->outer - p->tasks);
        add_edge(g, 2 * group, 2 * i);
        add_edge(g, 2 * i + 1, 2 * group + 1);
    }
}

/* Kahn's algorithm. `reached` has room for all moments. */
static bool reaches_all(struct moment_graph *g, size_t moment_count, size_t *reached)
{
    size_t count = 0;
    for (size_t i = 0; i < moment_count; i++)
        if (g->moments[i].waits == 0)
            reached[count++] = i;

    for (size_t i = 0; i < count; i++)
        for (size_t e = g->moments[reached[i]].first_edge; e != 0; e = g->edges[e - 1].next)
            if (--g->moments[g->edges[e - 1].later].waits == 0)
                reached[count++] = g->edges[e - 1].later;
    return count == moment_count;
}

static bool can_finish(struct st_plan *p)
{
    size_t count = p->list.count;
    size_t edges_max = 1;
    for (size_t i = 0; i < count; i++)
        edges_max += 3 + st_planned_link_count(&p->tasks[i]);

    struct moment_graph g = {.moments = calloc(2 * count + 1, sizeof *g.moments),
                             .edges = calloc(edges_max, sizeof *g.edges)};
    size_t *reached = calloc(2 * count + 1, sizeof *reached);
    bool can = false;
    if (g.moments != NULL && g.edges != NULL && reached != NULL) {
        for (size_t i = 0; i < count; i++)
            add_edges(&g, p, i);
        can = reaches_all(&g, 2 * count, reached);
    } else {
        p->md.failed = true;
    }

    free(g.moments);
    free(g.edges);
    free(reached);
    return can;
}

bool st_plan_try(struct st_plan *p, void (*link)(struct st_plan *p))
{
    size_t count = p->list.count;
    struct st_planned *before = calloc(count + 1, sizeof *before);
    if (before == NULL) {
        p->md.failed = true;
        return false;
    }

    memcpy(before, p->tasks, count * sizeof *before);
    link(p);

    bool holds = can_finish(p);
    for (size_t i = 0; !holds && i < count; i++) {
        struct st_buf links = p->tasks[i].links; /* it may have moved */
        st_buf_truncate(&links, before[i].links.n);
        p->tasks[i] = before[i];
        p->tasks[i].links = links;
    }
    free(before);
    return holds;
}

/* --- subtasks --------------------------------------------------------------------------------- */

void st_plan_settle_headings(struct st_plan *p)
{
    for (size_t i = p->list.count; i-- > 0;) {
        struct st_planned *task = &p->tasks[i];
        bool is_spent = task->has_subtasks && !task->has_open_subtasks;
        if (p->list.tasks[i].by_name && is_spent && !st_planned_is_finished(task)) {
            task->item.state = "done";
            task->held_in_doubt = false;
            task->done_by_boxes = true;
        }

        if (task->outer == NULL)
            continue;
        enum st_task_state state = st_task_state_of(st_str_of(task->item.state));
        task->outer->has_subtasks = true;
        task->outer->has_open_subtasks |= state != ST_TASK_DONE && state != ST_TASK_CANCELLED;
    }
}

static void note_stated_order(struct st_plan *p, struct st_planned *task)
{
    for (size_t k = 0; k < st_planned_link_count(task); k++) {
        struct st_planned *on = awaited_by(p, task, k);
        if (on == NULL)
            continue;

        if (on == task->outer)
            on->goes_first = true;
        else if (on->outer == task)
            task->goes_last = true;
        else if (on->run != NULL && on->run == task->run)
            on->run->is_stated = true;
    }
}

/* If the file orders a task and one of its subtasks, the task has work of its own. */
static void separate_from_outer(struct st_planned *task)
{
    struct st_planned *outer = task->outer;
    if (task->whole != NULL || st_planned_is_finished(task) || st_planned_is_finished(outer))
        return;

    if (outer->goes_first && !outer->goes_last)
        st_plan_add_dependency(task, outer);
    else if (outer->goes_last && !outer->goes_first && !task->optional)
        st_plan_add_dependency(outer, task);
    else if (!outer->goes_first && (!task->optional || outer->optional))
        st_plan_make_part(task, outer);
}

/* "2.1", "Step 1" and "1. [ ]", but no id such as "PR-7". */
static bool is_numbered_step(const struct st_planned *task)
{
    struct st_str label = task->label;
    while (label.n > 0 && strchr("0123456789.", label.p[label.n - 1]) != NULL)
        label.n--;

    bool has_number = label.n < task->label.n && (label.n == 0 || label.p[label.n] == '.');
    return has_number && task->keyed_by_title && !task->has_wave;
}

/* What a step without a task above it shares with its peers: "2" for "2.1", or "step". "": it has none. */
static struct st_str family_of(struct st_plan *p, const struct st_planned *task)
{
    if (task->item.key == NULL || !is_numbered_step(task))
        return ST_STR("");
    if (st_plan_outer_label(task->label).n > 0)
        return st_plan_outer_label(task->label);

    struct st_str words = st_md_words(&p->md, st_str_of(task->item.title));
    while (words.n > 0 && !isalnum((unsigned char)words.p[0]))
        st_take_front(&words, 1);
    return st_word_in(st_take_until(&words, ' '), "step") ? ST_STR("step") : ST_STR("");
}

static void find_runs(struct st_plan *p)
{
    size_t first = 0;
    struct st_str first_family = ST_STR("");
    for (size_t i = 0; i < p->list.count; i++) {
        struct st_planned *task = &p->tasks[i];
        if (task->outer != NULL) {
            task->run = &task->outer->subtasks;
            continue;
        }

        struct st_str family = family_of(p, task);
        if (family.n == 0)
            continue;

        bool is_peer = st_str_equal(family, first_family) &&
                       st_str_equal(p->list.tasks[i].headings, p->list.tasks[first].headings);
        if (!is_peer) {
            first = i;
            first_family = family;
        }
        task->run = &p->tasks[first].peers;
    }
}

static void follow_last_step(struct st_planned *task)
{
    struct st_step_run *run = task->run;
    enum st_task_state state = st_task_state_of(st_str_of(task->item.state));
    bool is_settled = state == ST_TASK_DONE || state == ST_TASK_CANCELLED;
    if (!is_numbered_step(task) || is_settled || run->is_stated)
        return;

    if (run->last != NULL)
        st_plan_add_dependency(task, run->last);
    task->follows_peer = run->last != NULL && task->outer == NULL;
    if (!task->optional || (task->outer != NULL && task->outer->optional))
        run->last = task;
}

void st_plan_link_structure(struct st_plan *p)
{
    struct st_planned *end = p->tasks + p->list.count;
    find_runs(p);
    for (struct st_planned *task = p->tasks; task < end; task++)
        note_stated_order(p, task);

    for (struct st_planned *task = p->tasks; task < end; task++) {
        if (task->outer != NULL)
            separate_from_outer(task);
        if (task->run != NULL)
            follow_last_step(task);
    }

    /* An optional step is no part of a group. But it does not run beside a task that an agent gets. */
    for (struct st_planned *task = p->tasks; task < end; task++) {
        bool is_loose = task->outer != NULL && task->optional && !task->outer->group;
        if (is_loose && !task->outer->goes_last && !st_planned_is_finished(task->outer))
            st_plan_add_dependency(task, task->outer);
    }
}
