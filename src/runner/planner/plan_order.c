/*
 * plan_order.c - the order of a proposal's tasks.
 *
 * A task's step is the length of the longest chain of needs that ends with it. So the tasks of one
 * step never wait for each other. A task that is running or finished is in no chain.
 */
#include "runner/planner/plan.h"

#define WORD_BITS 64

struct task_needs {
    struct plan_task **list;
    size_t count;
};

static struct task_needs needs_of(const struct plan_task *task)
{
    if (task->waits != NULL)
        return (struct task_needs){task->waits, task->wait_count};
    return (struct task_needs){task->needs, task->need_count};
}

static bool is_kept(const struct plan_task *task)
{
    return task->begun != NULL || task->is_kept;
}

/* --- steps ------------------------------------------------------------------------------------ */

enum visit { UNSEEN, ON_PATH, FINISHED };

struct need_search {
    struct plan *p;
    enum visit *visits;      /* by the index of a task */
    struct plan_task **path; /* from where the search began */
};

static void refuse_cycle(struct need_search *s, size_t depth, const struct plan_task *again)
{
    size_t first = 0;
    while (s->path[first] != again)
        first++;

    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    for (size_t i = first; i < depth; i++)
        st_buf_printf(&ids, "`%s` needs ", s->path[i]->id);
    out_need_memory(!ids.failed);
    plan_fault(s->p, "the tasks form a cycle: %.*s`%s`", (int)ids.n, ids.p, again->id);
}

/* The depth is at most PLAN_TASKS_MAX. False: there is a cycle. */
static bool find_step(struct need_search *s, struct plan_task *task, size_t depth)
{
    enum visit *visit = &s->visits[task - s->p->tasks];
    s->p->work++;
    if (*visit == ON_PATH)
        refuse_cycle(s, depth, task);
    if (*visit != UNSEEN)
        return *visit == FINISHED;

    *visit = ON_PATH;
    s->path[depth] = task;
    task->longest = NULL;
    size_t highest = 0;
    for (size_t i = 0; i < needs_of(task).count; i++) {
        struct plan_task *need = needs_of(task).list[i];
        if (!find_step(s, need, depth + 1))
            return false;

        if (need->step > highest) {
            highest = need->step;
            task->longest = need;
        }
    }

    task->step = is_kept(task) ? 0 : highest + 1;
    *visit = FINISHED;
    return true;
}

/* Within a step, the tasks keep the answer's order. */
static void sort_by_step(struct plan *p)
{
    size_t *before = plan_take(p, p->task_count + 2, sizeof *before);
    for (size_t i = 0; i < p->task_count; i++)
        before[p->tasks[i].step + 1]++;
    for (size_t step = 1; step <= p->task_count; step++)
        before[step] += before[step - 1];

    p->order = plan_take(p, p->task_count, sizeof(struct plan_task *));
    for (struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++) {
        task->number = ++before[task->step];
        p->order[task->number - 1] = task;
    }
}

/* --- the same files --------------------------------------------------------------------------- */

/* For each task a row of bits: the tasks that it waits for, also through others. */
struct wait_table {
    uint64_t *bits;
    size_t row_words;
};

static uint64_t *row_of(const struct wait_table *a, const struct plan_task *task)
{
    return a->bits + (task->number - 1) * a->row_words;
}

static bool waits_for(const struct wait_table *a, const struct plan_task *task,
                      const struct plan_task *other)
{
    return (row_of(a, task)[other->number / WORD_BITS] >> (other->number % WORD_BITS) & 1) != 0;
}

static void note_wait(struct wait_table *a, const struct plan_task *task,
                      const struct plan_task *need)
{
    uint64_t *row = row_of(a, task);
    row[need->number / WORD_BITS] |= UINT64_C(1) << (need->number % WORD_BITS);
    for (size_t i = 0; i < a->row_words; i++)
        row[i] |= row_of(a, need)[i];
}

/* The clashes of one second task stand together at the end of the list. */
static void add_clash(struct plan *p, struct plan_clash clash)
{
    for (size_t i = p->clash_count; i > 0 && p->clashes[i - 1].second == clash.second; i--) {
        if (p->clashes[i - 1].first == clash.first) {
            p->clashes[i - 1].file_count++;
            return;
        }
    }
    p->clashes[p->clash_count++] = clash;
}

/* If each task of a file waits for the one before it, all of them are in order. So it is enough to
 * compare neighbours. */
static void find_clashes(struct plan *p)
{
    size_t file_count = 0;
    for (size_t i = 0; i < p->task_count; i++)
        file_count += p->tasks[i].file_count;
    p->clashes = plan_take(p, file_count, sizeof *p->clashes);

    struct wait_table awaited = {.row_words = p->task_count / WORD_BITS + 1};
    awaited.bits = plan_take(p, p->task_count * awaited.row_words, sizeof *awaited.bits);
    struct st_map last_with_file = {0};

    for (size_t i = 0; i < p->task_count; i++) {
        struct plan_task *task = p->order[i];
        if (is_kept(task))
            continue;

        for (size_t k = 0; k < needs_of(task).count; k++)
            note_wait(&awaited, task, needs_of(task).list[k]);

        for (size_t k = 0; k < task->file_count; k++) {
            size_t *last = st_map_at(&last_with_file, 0, st_str_of(task->files[k]));
            struct plan_task *other = *last != 0 ? p->order[*last - 1] : task;
            if (other != task && !waits_for(&awaited, task, other))
                add_clash(p, (struct plan_clash){other, task, task->files[k], 1});
            *last = task->number;
        }
        p->work += task->need_count + task->file_count;
    }
    out_need_memory(st_map_release(&last_with_file));
}

/* --- all tasks -------------------------------------------------------------------------------- */

void plan_order(struct plan *p)
{
    struct need_search search = {.p = p,
                                 .visits = plan_take(p, p->task_count, sizeof *search.visits),
                                 .path = plan_take(p, p->task_count, sizeof(struct plan_task *))};
    p->clash_count = 0;
    for (size_t i = 0; i < p->task_count; i++)
        if (!find_step(&search, &p->tasks[i], 0))
            return;

    sort_by_step(p);
    find_clashes(p);
}

/* The first task of a clash comes earlier in the order, so this makes no cycle. That takes the order of the
 * needs alone, since only those are in the proposal. */
void plan_order_clashes(struct plan *p)
{
    for (size_t i = 0; i < p->task_count; i++)
        p->tasks[i].waits = NULL;
    plan_order(p);

    for (size_t i = 0; i < p->clash_count; i++)
        plan_add_need(p, p->clashes[i].second, p->clashes[i].first);
    plan_order(p);
}
