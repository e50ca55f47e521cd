/*
 * diagnosis_waiting.c - finds the blocker of a task that waits for others; see diagnosis.h.
 *
 * A depth-first search follows the waits to tasks that have a cause of their own. It remembers the blocker of
 * each task that it passes, so all diagnoses together read each dependency once. A chain may be as long as
 * the plan, so the search has its own stack.
 */
#include "actions/output/summaries/diagnosis_internal.h"

#include "actions/output/print_lines.h"
#include "base/util/alloc.h"
#include "engine/markdown/queue_names.h"

#include <stdlib.h>

struct search_frame {
    struct task_facts task;
    struct task_facts_list awaited;
    size_t next;     /* in `awaited` */
    json_t *blocker; /* the best so far */
};

struct blocker_search {
    struct diagnoser *d;
    struct search_frame *stack;
    size_t depth, cap;
};

static void blocker_search_release(struct blocker_search *search)
{
    for (size_t i = 0; i < search->depth; i++) {
        task_facts_list_release(&search->stack[i].awaited);
        json_decref(search->stack[i].blocker);
    }
    free(search->stack);
}

static bool needs_you(const json_t *diagnosis)
{
    return json_is_true(json_object_get(diagnosis, "needs_you"));
}

/* --- waits that lead to no other task --------------------------------------------------------- */

/* A group ends with its last subtask, unless someone has sent it back. */
static json_t *of_empty_group(strata *s, const struct task_facts *t)
{
    strata_task_details details = {.size = sizeof details};
    bool has_subtasks =
        strata_task_describe(s, t->id, 0, &details) == STRATA_OK && details.parts > 0;
    const char *why = "it is a group without subtasks";
    if (has_subtasks)
        why = "its subtasks are finished, but the group was rejected or reopened";

    json_t *diagnosis = diagnosis_new(t, TASK_EMPTY_GROUP, json_string(why));
    DIAGNOSIS_ADD_STEP(diagnosis, "add what is missing", "add", "TITLE", "--parent", t->id);
    DIAGNOSIS_ADD_STEP(diagnosis, "cancel it", "cancel", t->id);
    return diagnosis;
}

static json_t *of_unknown_dependency(const struct task_facts *t, const char *dependency)
{
    struct st_str name = st_str_of(dependency);
    json_t *diagnosis;
    if (st_take_text(&name, ST_MISSING_ID)) {
        diagnosis = diagnosis_new(t, TASK_UNKNOWN_DEPENDENCY,
                                  out_json_line("it waits for %s, which names no task", name.p));
    } else {
        diagnosis =
            diagnosis_new(t, TASK_NOT_ARRIVED,
                          out_json_line("it waits for task %s, which has not arrived", name.p));
        DIAGNOSIS_ADD_STEP(diagnosis, "fetch it", "sync");
    }

    DIAGNOSIS_ADD_STEP(diagnosis, "stop waiting for it", "dep", "remove", t->id, name.p);
    return diagnosis;
}

static json_t *of_cycle(const struct task_facts *t)
{
    json_t *diagnosis =
        diagnosis_new(t, TASK_CYCLE, json_string("through other tasks, it waits for itself"));
    DIAGNOSIS_ADD_STEP(diagnosis, "choose a dependency to remove", "pending");
    return diagnosis;
}

/* --- the search ------------------------------------------------------------------------------- */

/* While a group waits for another task, its subtasks wait for the group. They are then no blockers of it. */
static void drop_blocked_subtasks(struct search_frame *frame)
{
    struct task_facts_list *awaited = &frame->awaited;
    size_t others = 0;
    for (size_t i = 0; i < awaited->count; i++)
        if (strcmp(awaited->tasks[i].parent, frame->task.id) != 0)
            awaited->tasks[others++] = awaited->tasks[i];

    if (others > 0)
        awaited->count = others;
}

/* While a task is on the stack, its entry in `blockers` is null. */
static int enter(struct blocker_search *search, const struct task_facts *t)
{
    struct search_frame frame = {.task = *t};
    if (!st_grow(&search->stack, &search->cap, search->depth + 1, sizeof *search->stack))
        return STRATA_NO_MEMORY;

    int code = st_task_waits_for_among(search->d->s, &search->d->claims, frame.task.id,
                                       task_facts_collect, &frame.awaited);
    if (frame.task.is_group)
        drop_blocked_subtasks(&frame);

    out_need_memory(json_object_set_new(search->d->blockers, frame.task.id, json_null()) == 0);
    search->stack[search->depth++] = frame;
    return code;
}

/* Takes the candidate. */
static void offer(struct search_frame *frame, json_t *candidate)
{
    if (frame->blocker == NULL || needs_you(candidate)) {
        json_decref(frame->blocker);
        frame->blocker = json_incref(candidate);
    }
    json_decref(candidate);
}

/* Another process may have finished all that the task waited for. Then it has no blocker. */
static void leave(struct blocker_search *search)
{
    struct search_frame *frame = &search->stack[--search->depth];
    json_t *blocker = frame->blocker;
    if (blocker == NULL && frame->task.is_group)
        blocker = of_empty_group(search->d->s, &frame->task);
    if (blocker == NULL)
        blocker =
            diagnosis_new(&frame->task, TASK_WAITING, json_string("it waits for other tasks"));

    out_need_memory(json_object_set(search->d->blockers, frame->task.id, blocker) == 0);
    task_facts_list_release(&frame->awaited);
    if (search->depth > 0)
        offer(&search->stack[search->depth - 1], blocker);
    else
        json_decref(blocker);
}

static int follow(struct blocker_search *search, const struct task_facts *awaited)
{
    struct diagnoser *d = search->d;
    struct search_frame *frame = &search->stack[search->depth - 1];
    json_t *known = json_object_get(d->blockers, awaited->id);
    if (known != NULL) {
        offer(frame, json_is_null(known) ? of_cycle(awaited) : json_incref(known));
        return STRATA_OK;
    }

    if (awaited->stage == STRATA_STAGE_WAITING)
        return enter(search, awaited);
    if (awaited->stage == STRATA_STAGE_UNKNOWN) {
        offer(frame, of_unknown_dependency(&frame->task, awaited->id));
        return STRATA_OK;
    }

    json_t *own;
    int code = diagnose_own_cause(d, awaited, &own);
    if (code != STRATA_OK)
        return code;

    out_need_memory(json_object_set(d->blockers, awaited->id, own) == 0);
    offer(frame, own);
    return STRATA_OK;
}

static int find_blocker(struct diagnoser *d, const struct task_facts *t)
{
    ST_AUTO(blocker_search_release) struct blocker_search search = {.d = d};
    int code = enter(&search, t);
    while (code == STRATA_OK && search.depth > 0) {
        struct search_frame *frame = &search.stack[search.depth - 1];
        if (frame->next == frame->awaited.count || needs_you(frame->blocker))
            leave(&search);
        else
            code = follow(&search, &frame->awaited.tasks[frame->next++]);
    }
    return code;
}

int diagnose_waiting(struct diagnoser *d, const struct task_facts *t, json_t **out)
{
    *out = NULL;
    if (d->blockers == NULL)
        d->blockers = json_object();

    int code = json_object_get(d->blockers, t->id) != NULL ? STRATA_OK : find_blocker(d, t);
    if (code != STRATA_OK)
        return code;

    json_t *blocker = json_object_get(d->blockers, t->id);
    struct out_excerpt id = diagnosis_task(blocker);
    if (strcmp(id.text, t->id) == 0) {
        *out = json_incref(blocker);
        return STRATA_OK;
    }

    enum task_cause cause = needs_you(blocker) ? TASK_BLOCKED : TASK_WAITING;
    if (diagnosis_cause(blocker) == TASK_RECURRING)
        cause = TASK_RECURRING;

    json_t *why =
        out_json_line("it waits for task %s (%s)", id.text, out_json_get(blocker, "state"));
    *out = out_json_set(diagnosis_new(t, cause, why), "blocker",
                        json_incref(json_object_get(blocker, "seq")));
    if (cause == TASK_BLOCKED)
        DIAGNOSIS_ADD_STEP(*out, "see what that task needs", "show", id.text);
    return STRATA_OK;
}
