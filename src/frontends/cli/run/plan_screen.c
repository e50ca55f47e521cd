/* plan_screen.c - see plan_screen.h. All text of the plan and of the model goes through say_line(). */
#include "frontends/cli/run/plan_screen.h"

#include <stdlib.h>

/* Enough of what is left out to notice that it is work after all. Lines of each part; bytes of each. */
#define LEFT_OUT_LINES_SHOWN 5
#define LEFT_OUT_LINE_SHOWN  100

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

static int by_number(const void *a, const void *b)
{
    const struct plan_task *first = *(const struct plan_task *const *)a;
    const struct plan_task *second = *(const struct plan_task *const *)b;
    return (first->number > second->number) - (first->number < second->number);
}

/* The titles have the plan's own numbers, so ours stand in brackets. */
static void show_task(struct plan *p, const struct plan_task *task)
{
    say_put(stdout, "%6s %s  (%s", plan_format(p, "[%zu]", task->number), task->title,
            lines_of(p, &task->part));
    if (task->begun != NULL)
        say_put(stdout, "; this is #%s", task->begun->id);

    struct plan_task **needs = plan_take(p, task->need_count + 1, sizeof(struct plan_task *));
    for (size_t i = 0; i < task->need_count; i++)
        needs[i] = task->needs[i];
    qsort((void *)needs, task->need_count, sizeof(struct plan_task *), by_number);

    for (size_t i = 0; i < task->need_count; i++)
        printf("%s[%zu]", i == 0 ? "; after " : ", ", needs[i]->number);
    puts(")");
    if (task->person != NULL && task->begun == NULL)
        say_line(stdout, "       held for a person: %s", task->person);
}

static void show_steps(struct plan *p)
{
    for (size_t first = 0, end = 0; first < p->task_count; first = end) {
        size_t step = p->order[first]->step;
        while (end < p->task_count && p->order[end]->step == step)
            end++;

        if (step == 0)
            puts("\nBegun or finished, and kept as they are:");
        else if (end - first > 1)
            printf("\nStep %zu, %zu tasks side by side:\n", step, end - first);
        else
            printf("\nStep %zu:\n", step);
        for (size_t i = first; i < end; i++)
            show_task(p, p->order[i]);
    }
}

static void show_chain(const struct plan_task *last)
{
    if (last->longest != NULL)
        show_chain(last->longest);
    printf("%s[%zu]", last->longest != NULL ? " -> " : "", last->number);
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

static void show_clash(const struct plan_clash *clash)
{
    say_put(stdout, "Same files: [%zu] and [%zu] may run side by side, and both change %s",
            clash->first->number, clash->second->number, clash->file);
    if (clash->file_count > 1)
        printf(" and %zu more", clash->file_count - 1);
    putchar('\n');
}

static void show_earlier(const struct plan *p)
{
    if (p->former_name != NULL)
        say_line(stdout, "Moved: this is the plan that was %s", p->former_name);

    for (size_t i = 0; i < p->earlier_count; i++) {
        const struct plan_earlier *e = &p->earlier[i];
        bool is_lost = e->has_begun && !e->is_cancelled && !e->is_in_text && !e->is_wanted;
        if (plan_replaces(e))
            say_line(stdout, "To be cancelled, since it has not begun and is replaced: #%s %s",
                     e->id, out_excerpt(e->title).text);
        else if (is_lost)
            say_line(stdout,
                     "Has begun, but its lines are gone; see that no task repeats it: #%s %s",
                     e->id, out_excerpt(e->title).text);
    }
}

void plan_show(struct plan *p)
{
    say_line(stdout, "%s: %s", p->name, say_count(p->task_count, "task", "tasks").text);
    show_steps(p);
    putchar('\n');

    const struct plan_task *last = end_of_longest_chain(p);
    if (last != NULL) {
        printf("Longest chain, %s: ", say_count(last->step, "task", "tasks").text);
        show_chain(last);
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

    show_earlier(p);
    for (size_t i = 0; i < p->clash_count; i++)
        show_clash(&p->clashes[i]);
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
    for (size_t i = 0; i < p->earlier_count; i++)
        if (plan_replaces(&p->earlier[i]))
            replaced = out_json_append(replaced, json_string(p->earlier[i].id));

    return json_pack("{s:o,s:o,s:o,s:o,s:o,s:o,s:i}", "steps", steps, "longest_chain", chain,
                     "same_files", clashes, "kept", kept, "replaces", replaced, "cost",
                     cost_json(client), "starts", (int)client->starts);
}
