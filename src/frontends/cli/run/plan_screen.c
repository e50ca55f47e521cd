/* plan_screen.c - see plan_screen.h. All text of the plan and of the model goes through say_line(). */
#include "frontends/cli/run/plan_screen.h"

#include "engine/causal/task.h"

#include <stdlib.h>

/* Enough of what is left out to notice that it is work after all. Lines of each part; bytes of each. */
#define LEFT_OUT_LINES_SHOWN 5
#define LEFT_OUT_LINE_SHOWN  100

/* If more lines look wrong, the first ones show that well enough. */
#define FLAWS_SHOWN_MAX 10
/* Lines about earlier tasks, after which those that are merely gone are not listed. */
#define EARLIER_SHOWN_MAX 50

/* By enum cost_measure. A stated cost is in the unit of the budget. */
static const char *const units[COST_MEASURES] = {[COST_STATED] = "stated",
                                                 [COST_DOLLARS] = "USD",
                                                 [COST_TOKENS] = "tokens",
                                                 [COST_REQUESTS] = "requests"};

void plan_show_progress(void *cli, uint64_t spent_ms)
{
    const struct cli *c = cli;
    if (c->quiet || c->json || !st_is_terminal(stderr))
        return;

    cli_draw(stderr, "\r\033[K");
    if (spent_ms != UINT64_MAX)
        cli_draw(stderr, "waiting for the answer: %u s (Ctrl-C stops)",
                 (unsigned)(spent_ms / 1000));
    (void)fflush(stderr);
}

const char *plan_cost_text(struct cli *c, const struct plan_client *client)
{
    const char *text = "";
    for (enum cost_measure m = 0; m < COST_MEASURES; m++)
        if (client->has_cost[m])
            text = cli_format(c, "%s%s%s %s", text, text[0] != '\0' ? ", " : "",
                              strata_amount_text(client->costs[m]).text, units[m]);
    return text;
}

/* --- text ------------------------------------------------------------------------------------- */

/* The tasks with the highest step come last. NULL: no task is left to do. */
static const struct plan_task *end_of_longest_chain(const struct plan *p)
{
    const struct plan_task *last = p->task_count > 0 ? p->order[p->task_count - 1] : NULL;
    return last != NULL && last->step > 0 ? last : NULL;
}

static const char *lines_of(struct plan *p, const struct plan_part *part)
{
    return plan_format(p, "%s %s", part->first == part->last ? "line" : "lines",
                       plan_ranges(p, part));
}

/* Only the workspace gives numbers. So a new task has letters instead: [a] to [z], then [aa]. */
static const char *label_of(struct plan *p, const struct plan_task *task)
{
    if (task->outcome->id[0] != '\0')
        return plan_format(p, "#%s", task->outcome->id);

    const char *letters = "";
    for (size_t n = task->number; n > 0; n = (n - 1) / 26)
        letters = plan_format(p, "%c%s", (int)('a' + (n - 1) % 26), letters);
    return plan_format(p, "[%s]", letters);
}

static int by_number(const void *a, const void *b)
{
    const struct plan_task *first = *(const struct plan_task *const *)a;
    const struct plan_task *second = *(const struct plan_task *const *)b;
    return (first->number > second->number) - (first->number < second->number);
}

static void show_waits(struct plan *p, const struct plan_task *task)
{
    struct plan_task **waits = plan_take(p, task->wait_count + 1, sizeof(struct plan_task *));
    for (size_t i = 0; i < task->wait_count; i++)
        waits[i] = task->waits[i];
    qsort((void *)waits, task->wait_count, sizeof(struct plan_task *), by_number);

    size_t count = 0;
    for (size_t i = 0; i < task->wait_count; i++)
        say_put(stdout, "%s%s", count++ == 0 ? "; after " : ", ", label_of(p, waits[i]));
    for (size_t i = 0; i < task->outcome->depends_count && !task->is_kept; i++)
        if (task->outcome->depends[i][0] == '#')
            say_put(stdout, "%s%s", count++ == 0 ? "; after " : ", ", task->outcome->depends[i]);
}

static void show_task(struct plan *p, const struct plan_task *task)
{
    const struct st_import_report *outcome = task->outcome;
    say_put(stdout, "%6s %s  (%s%s", label_of(p, task), outcome->title,
            outcome->id[0] != '\0' ? "" : "new, ", import_stage_words(outcome->stage));
    if (outcome->priority != ST_PRIORITY_DEFAULT)
        printf(", P%d", outcome->priority);
    if (outcome->channel != NULL)
        say_put(stdout, ", channel %s", outcome->channel);
    printf("; %s", lines_of(p, &task->part));
    show_waits(p, task);
    puts(")");

    if (task->person != NULL && outcome->stage == STRATA_STAGE_HELD)
        say_line(stdout, "       needs your approval: %s", task->person);
}

static void show_steps(struct plan *p)
{
    for (size_t first = 0, end = 0; first < p->task_count; first = end) {
        size_t step = p->order[first]->step;
        while (end < p->task_count && p->order[end]->step == step)
            end++;

        if (step == 0)
            puts("\nRunning, done, failed or cancelled:");
        else if (end - first > 1)
            printf("\nStep %zu, %zu tasks in parallel:\n", step, end - first);
        else
            printf("\nStep %zu:\n", step);
        for (size_t i = first; i < end; i++)
            show_task(p, p->order[i]);
    }
}

static void show_chain(struct plan *p, const struct plan_task *last)
{
    if (last->longest != NULL)
        show_chain(p, last->longest);
    say_put(stdout, "%s%s", last->longest != NULL ? " -> " : "", label_of(p, last));
}

static void show_left_out(struct plan *p, const struct plan_part *part)
{
    say_line(stdout, "Left out, %s: %s", lines_of(p, part), part->why);

    size_t count = 0;
    for (size_t n = part->first; n != 0; n = p->lines[n].next_of_part) {
        struct st_str line = p->lines[n].text;
        if (count++ < LEFT_OUT_LINES_SHOWN)
            say_line(stdout, "%6zu| %s", n, say_cut(line.p, line.n, LEFT_OUT_LINE_SHOWN).text);
    }
    if (count > LEFT_OUT_LINES_SHOWN)
        printf("        and %zu more\n", count - LEFT_OUT_LINES_SHOWN);
}

static void show_clash(struct plan *p, const struct plan_clash *clash)
{
    say_put(stdout, "Same files: %s and %s may run in parallel, and both change %s",
            label_of(p, clash->first), label_of(p, clash->second), clash->file);
    if (clash->file_count > 1)
        printf(" and %zu more", clash->file_count - 1);
    putchar('\n');
}

static void show_change(void *count, bool is_warning, const char *sentence)
{
    if ((*(size_t *)count)++ == 0)
        puts("Earlier tasks:");
    say_line(stdout, "%s %s", is_warning ? "  !" : "   ", sentence);
}

static void show_earlier(struct plan *p)
{
    size_t count = 0;
    import_changes_tell(p->outcome, show_change, &count);

    for (const struct plan_earlier *e = p->earlier; e < p->earlier + p->earlier_count; e++)
        if (e->stage == STRATA_STAGE_DONE && !e->is_in_text && !e->is_listed &&
            count < EARLIER_SHOWN_MAX)
            show_change(
                &count, false,
                plan_format(
                    p, "#%s \"%s\": done, but its lines are gone; check that no task repeats it",
                    e->id, out_excerpt(e->title).text));
}

void plan_show(struct plan *p)
{
    say_line(stdout, "%s: %s", p->name, say_count(p->task_count, "task", "tasks").text);
    show_steps(p);
    putchar('\n');

    const struct plan_task *last = end_of_longest_chain(p);
    if (last != NULL) {
        printf("Longest chain, %s: ", say_count(last->step, "task", "tasks").text);
        show_chain(p, last);
        putchar('\n');
    }
    if (p->common.first != 0)
        printf("Common to all tasks: %s\n", lines_of(p, &p->common));

    bool leaves_out = false;
    for (size_t i = 0; i < p->left_out_count; i++) {
        if (p->left_out[i].first != 0)
            show_left_out(p, &p->left_out[i]);
        leaves_out |= p->left_out[i].first != 0;
    }
    if (!leaves_out)
        puts("Left out: nothing");

    for (size_t i = 0; i < p->clash_count; i++)
        show_clash(p, &p->clashes[i]);
    show_earlier(p);
}

static const struct {
    const char *name, *words;
} flaw_kinds[] = {
    [PLAN_OPEN_WORK] = {"open_work",
                        "looks like open work, but is in no task, so no agent does it"},
    [PLAN_CUT_CODE] = {"cut_code", "is cut off from the rest of its code block"},
    [PLAN_STRAY_HEADING] = {"stray_heading",
                            "is a heading, but the text below it is in another task"},
};

void plan_warn_of_flaws(struct cli *c, const struct plan *p)
{
    for (size_t i = 0; i < p->flaw_count && i < FLAWS_SHOWN_MAX; i++) {
        struct st_str line = st_line_trim(p->lines[p->flaws[i].line].text);
        cli_warn(c, "line %zu %s: %s", p->flaws[i].line, flaw_kinds[p->flaws[i].kind].words,
                 say_cut(line.p, line.n, LEFT_OUT_LINE_SHOWN).text);
    }
    if (p->flaw_count > FLAWS_SHOWN_MAX)
        cli_warn(c, "and %zu more such lines; --json lists all", p->flaw_count - FLAWS_SHOWN_MAX);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *cost_json(const struct plan_client *client)
{
    json_t *cost = json_object();
    for (enum cost_measure m = 0; m < COST_MEASURES; m++)
        if (client->has_cost[m])
            cost = out_json_set(cost, units[m],
                                json_string(strata_amount_text(client->costs[m]).text));
    return cost;
}

/* Both return NULL if they have no entry. */
static json_t *stages_json(const struct plan *p)
{
    json_t *stages = p->task_count > 0 ? json_object() : NULL;
    for (size_t i = 0; i < p->task_count; i++)
        stages = out_json_set(stages, p->order[i]->key,
                              json_string(strata_stage_word(p->order[i]->outcome->stage)));
    return stages;
}

static json_t *flaws_json(const struct plan *p)
{
    json_t *flaws = p->flaw_count > 0 ? json_array() : NULL;
    for (const struct plan_flaw *flaw = p->flaws; flaw < p->flaws + p->flaw_count; flaw++)
        flaws = out_json_append(flaws, json_pack("{s:I,s:s}", "line", (json_int_t)flaw->line,
                                                 "kind", flaw_kinds[flaw->kind].name));
    return flaws;
}

json_t *plan_overview_json(struct plan *p, const struct plan_client *client)
{
    json_t *kept = json_array();
    json_t *steps = json_array();
    for (size_t i = 0; i < p->task_count; i++) {
        const struct plan_task *task = p->order[i];
        if (task->step > json_array_size(steps))
            steps = out_json_append(steps, json_array());
        json_t *list = task->step > 0 ? json_array_get(steps, task->step - 1) : kept;
        out_need_memory(json_array_append_new(list, json_string(task->key)) == 0);
    }

    json_t *chain = json_array();
    for (const struct plan_task *task = end_of_longest_chain(p); task != NULL; task = task->longest)
        out_need_memory(json_array_insert_new(chain, 0, json_string(task->key)) == 0);

    json_t *clashes = json_array();
    for (const struct plan_clash *clash = p->clashes; clash < p->clashes + p->clash_count; clash++)
        clashes = out_json_append(clashes, json_pack("{s:[s,s],s:s}", "tasks", clash->first->key,
                                                     clash->second->key, "file", clash->file));

    json_t *replaced = json_array();
    for (size_t i = 0; i < p->outcome->count; i++)
        if (plan_replaces(&p->outcome->tasks[i]))
            replaced = out_json_append(replaced, json_string(p->outcome->tasks[i].id));

    return json_pack("{s:o,s:o,s:o,s:o,s:o,s:o,s:i,s:o*,s:o*}", "steps", steps, "longest_chain",
                     chain, "same_files", clashes, "kept", kept, "replaces", replaced, "cost",
                     cost_json(client), "starts", (int)client->starts, "stages", stages_json(p),
                     "doubts", flaws_json(p));
}
