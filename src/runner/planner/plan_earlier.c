/* plan_earlier.c - finds the tasks that the workspace has from an earlier version of a plan, under its own name
 * or another. plan_identity.c has the rules. */
#include "runner/planner/plan.h"

#include "actions/output/plan_files.h"
#include "engine/causal/stage.h"
#include "engine/markdown/plan_text.h"
#include "engine/markdown/task_planned.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/wording.h"

#include <stdlib.h>

/* A task, and the name of its plan. */
struct task_origin {
    const char *id, *name;
    size_t next_of_plan; /* an index, from 1; 0: it is the last */
};

/* The scopes of plan_search.map. */
enum { SCOPE_PLANNED, SCOPE_FIRST_OF_PLAN, SCOPE_LAST_OF_PLAN };
/* The value of a line has these bits. */
enum { LINE_PRESENT = 1, LINE_TICKED = 2 };

struct plan_search {
    struct host *h;
    struct plan *p;
    struct task_origin *origins;
    size_t origin_count, origin_cap;
    struct st_map map;
    struct st_map lines; /* in the scope of each line's wording, so that new numbers do not count */
    struct st_map boxes;
    size_t text_size; /* of the distinct lines */
};

static uint64_t wording_of(struct st_str line)
{
    return st_title_wording(st_line_essence(line));
}

static void note_lines(struct plan_search *x, struct st_str text)
{
    st_boxes_note(&x->boxes, text);
    for (struct st_str line; st_line_next(&text, &line);) {
        size_t *bits = st_map_at(&x->lines, wording_of(line), ST_STR("line"));
        x->text_size += *bits == 0 ? st_line_essence(line).n : 0;
        *bits |= st_line_checkbox(line) == ST_CHECKBOX_TICKED ? LINE_PRESENT | LINE_TICKED
                                                              : LINE_PRESENT;
    }
}

static size_t line_bits(const struct plan_search *x, struct st_str line)
{
    uint64_t wording = wording_of(line);
    return wording != 0 ? st_map_get(&x->lines, wording, ST_STR("line")) : 0;
}

/* --- reading ---------------------------------------------------------------------------------- */

static int take_origin(void *arg, const strata_attribute *a)
{
    struct plan_search *x = arg;
    struct st_str name = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    if (a->entity[0] != '#' || !st_take_text(&name, ST_IMPORTED_FROM))
        return 0;

    out_need_memory(st_grow(&x->origins, &x->origin_cap, x->origin_count + 1, sizeof *x->origins));
    struct task_origin *origin = &x->origins[x->origin_count++];
    *origin = (struct task_origin){.id = plan_format(x->p, "%s", a->entity + 1),
                                   .name = plan_format(x->p, "%s", name.p)};

    size_t last = st_map_get(&x->map, SCOPE_LAST_OF_PLAN, st_str_of(origin->name));
    if (last != 0)
        x->origins[last - 1].next_of_plan = x->origin_count;
    else
        *st_map_at(&x->map, SCOPE_FIRST_OF_PLAN, st_str_of(origin->name)) = x->origin_count;
    *st_map_at(&x->map, SCOPE_LAST_OF_PLAN, st_str_of(origin->name)) = x->origin_count;
    return 0;
}

static int take_mark(void *arg, const strata_attribute *a)
{
    struct plan_search *x = arg;
    if (a->entity[0] == '#' && a->shown != NULL)
        *st_map_at(&x->map, SCOPE_PLANNED, st_str_of(plan_format(x->p, "%s", a->entity + 1))) = 1;
    return 0;
}

static struct plan_earlier copy_task(struct plan_search *x, const char *id, const strata_task *t)
{
    enum strata_stage stage = strata_task_stage(t);
    bool in_progress =
        stage == STRATA_STAGE_HELD && st_hold_named(st_str_of(t->state)) == ST_HOLD_IN_PROGRESS;
    bool is_running = stage == STRATA_STAGE_CLAIMED || stage == STRATA_STAGE_REVIEW ||
                      stage == STRATA_STAGE_LANDING || in_progress;

    return (struct plan_earlier){
        .id = id,
        .key = plan_format(x->p, "%s", t->key),
        .title = plan_format(x->p, "%s", t->title),
        .text = st_str_of(plan_format(x->p, "%.*s", (int)t->data_size, t->data)),
        .stage = stage,
        .is_planned = st_map_get(&x->map, SCOPE_PLANNED, st_str_of(id)) != 0,
        .has_begun = is_running || stage == STRATA_STAGE_DONE,
        .is_replaced =
            stage == STRATA_STAGE_CANCELLED && st_text_starts(st_str_of(t->reason), ST_REPLACED),
    };
}

/* If the plan has lost most of a task, what is left is a phrase that any task may have, such as "commit". A
 * model's title counts only if the plan has it. */
static void compare_task(const struct plan_search *x, struct plan_earlier *e,
                         struct plan_likeness *all)
{
    size_t bits = line_bits(x, st_str_of(e->title));
    size_t found_size = bits != 0 ? strlen(e->title) : 0;
    size_t size = e->is_planned ? found_size : strlen(e->title);
    for (struct st_str rest = e->text, line; st_line_next(&rest, &line);) {
        size += st_line_essence(line).n;
        found_size += line_bits(x, line) != 0 ? st_line_essence(line).n : 0;
        bits |= line_bits(x, line);
    }

    e->is_in_text = 2 * found_size > size;
    if (e->is_replaced)
        return;

    bool is_unfinished = e->stage != STRATA_STAGE_DONE && e->stage != STRATA_STAGE_CANCELLED;
    e->is_ticked = is_unfinished && !e->has_begun && st_boxes_finish(&x->boxes, e->text);
    all->shares_line |= bits != 0;
    all->task_count++;
    all->unfinished_count += is_unfinished;
    all->cancelled_count += e->stage == STRATA_STAGE_CANCELLED;
    all->kept_count += e->is_in_text;
    all->kept_unfinished_count += e->is_in_text && is_unfinished;
    all->repeated_count += e->is_in_text && e->stage == STRATA_STAGE_DONE && !(bits & LINE_TICKED);
    all->kept_size += e->is_in_text ? found_size : 0;
}

static void compare_heading(const struct plan_search *x, const strata_task *t,
                            struct plan_likeness *all)
{
    struct st_str headings =
        st_plan_place_of(st_str_of(strata_task_value(t, ST_IN_PLAN_FIELD))).headings;
    struct st_str outermost = st_take_until(&headings, '\n');
    all->had_heading |= outermost.n > 0;
    all->keeps_heading |= line_bits(x, outermost) != 0;
}

/* Replaces p->earlier with the tasks of this plan. Returns a code of the library. */
static int read_plan(struct plan_search *x, const char *name, struct plan_likeness *likeness)
{
    struct plan *p = x->p;
    p->earlier_count = 0;
    *likeness = (struct plan_likeness){.text_size = x->text_size};

    size_t number = st_map_get(&x->map, SCOPE_FIRST_OF_PLAN, st_str_of(name));
    for (; number != 0; number = x->origins[number - 1].next_of_plan) {
        strata_task task;
        int code = strata_task_get(x->h->s, x->origins[number - 1].id, &task);
        if (code != STRATA_OK)
            return code;

        /* A tracker's tasks stand in no text, so this is no plan that a document could be a copy of. */
        bool is_other_tracker =
            strcmp(name, p->name) != 0 && strata_task_value(&task, ST_IN_PLAN_FIELD)[0] == '\0';
        if (is_other_tracker && p->earlier_count == 0)
            break;

        /* A group has no work of its own, and ends with its subtasks. */
        if (task.group || task.key[0] == '\0' || strata_task_stage(&task) == STRATA_STAGE_DUPLICATE)
            continue;

        struct plan_earlier e = copy_task(x, x->origins[number - 1].id, &task);
        compare_task(x, &e, likeness);
        compare_heading(x, &task, likeness);
        out_need_memory(
            st_grow(&p->earlier, &p->earlier_cap, p->earlier_count + 1, sizeof *p->earlier));
        p->earlier[p->earlier_count++] = e;
    }
    return STRATA_OK;
}

/* --- which plan it is ------------------------------------------------------------------------- */

/* A name such as "stdin:shop" is no path, so no file has that plan. */
static bool has_file(const struct plan_search *x, const char *name)
{
    char root[STRATA_PATH_SIZE] = ".";
    (void)strata_work_tree(x->h->dir, root);
    return st_exists(plan_file_path(root, name).text);
}

/* Of several, the one with the most tasks in the text counts. */
static int find_other_plan(struct plan_search *x, enum plan_verdict choice)
{
    struct plan *p = x->p;
    struct plan_doubt best = {0};
    enum plan_verdict best_verdict = PLAN_IS_NEW;

    for (size_t i = 0; i < x->origin_count; i++) {
        const char *name = x->origins[i].name;
        bool is_first = st_map_get(&x->map, SCOPE_FIRST_OF_PLAN, st_str_of(name)) == i + 1;
        if (!is_first || strcmp(name, p->name) == 0)
            continue;

        struct plan_likeness likeness;
        int code = read_plan(x, name, &likeness);
        if (code != STRATA_OK)
            return code;

        enum plan_verdict verdict = plan_judge_other(&likeness, has_file(x, name));
        /* --same-plan would mean the file's own tasks, so no option could settle such a doubt. */
        bool counts = verdict == PLAN_IS_SAME || (verdict == PLAN_IS_UNCLEAR && !p->is_new);
        if (counts && likeness.kept_count > best.kept_count) {
            best = (struct plan_doubt){name, likeness.kept_count, likeness.task_count,
                                       likeness.had_heading && !likeness.keeps_heading};
            best_verdict = verdict;
        }
    }

    p->earlier_count = 0;
    if (best_verdict == PLAN_IS_UNCLEAR && choice == PLAN_IS_UNCLEAR)
        p->doubt = best;
    if (best.name == NULL || p->doubt.name != NULL)
        return STRATA_OK;

    p->former_name = best.name;
    return read_plan(x, best.name, &(struct plan_likeness){0});
}

static int identify(struct plan_search *x, struct plan_question question)
{
    struct plan *p = x->p;
    struct plan_likeness own;
    int code = read_plan(x, p->name, &own);
    if (code != STRATA_OK)
        return code;

    /* Unlike a path, a first line such as "# Plan" says little. */
    bool is_unrelated =
        st_text_starts(st_str_of(p->name), PLAN_OF_INPUT) && own.task_count > 0 && !own.shares_line;
    enum plan_verdict verdict = question.choice;
    if (verdict == PLAN_IS_UNCLEAR)
        verdict = is_unrelated ? PLAN_IS_NEW : plan_judge_own(&own, question.is_split);
    if (verdict == PLAN_IS_UNCLEAR)
        p->doubt = (struct plan_doubt){p->name, own.kept_count, own.task_count, false};

    p->is_new = verdict == PLAN_IS_NEW;
    if (!p->is_new && (p->earlier_count > 0 || question.has_own_name))
        return STRATA_OK;

    p->old_plan = own;
    p->earlier_count = 0;
    return question.choice == PLAN_IS_NEW ? STRATA_OK : find_other_plan(x, question.choice);
}

int plan_find_earlier(struct host *h, struct plan *p, struct plan_question question)
{
    struct plan_search x = {.h = h, .p = p};
    p->former_name = NULL;
    p->is_chosen = question.choice != PLAN_IS_UNCLEAR;
    p->doubt = (struct plan_doubt){0};
    p->old_plan = (struct plan_likeness){0};
    note_lines(&x, question.text);

    strata_fact_query origins = {.size = sizeof origins, .attribute = "imported"};
    strata_fact_query marks = {.size = sizeof marks, .attribute = ST_PLANNED_FIELD};
    int code = strata_fact_each(h->s, &origins, take_origin, &x);
    if (code == STRATA_OK)
        code = strata_fact_each(h->s, &marks, take_mark, &x);
    if (code == STRATA_OK)
        code = identify(&x, question);

    free(x.origins);
    out_need_memory(st_map_release(&x.map) && st_map_release(&x.lines) && st_map_release(&x.boxes));
    return code == STRATA_OK ? 0 : host_fail(h, code);
}
