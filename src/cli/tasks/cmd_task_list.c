/* cmd_task_list.c - reading tasks: ready, list, blocked, show. */
#include "cli/tasks/cmd_task.h"

#include "core/task.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_after_task = {"--after", 0, "N", "continue after this task", 0};
static const struct cli_option opt_blocked = {"--blocked", 0, NULL,
                                              "list waiting tasks, and what each waits for", 0};
static const struct cli_option opt_tree = {"--tree", 0, NULL, "show each task below its parent", 0};
static const struct cli_option opt_dot = {"--dot", 0, NULL,
                                          "print the dependencies as a graph for Graphviz", 0};
static const struct cli_option opt_in_review = {"--review", 0, NULL,
                                                "list the work that waits for a review", 0};
static const struct cli_option opt_all_tasks = {"--all", 0, NULL, "include finished tasks", 0};

/* What a task waits for that is named in a line. */
#define WAITS_NAMED_MAX 5
/* Tasks of one tree or one graph: what a person can look at, several times over. */
#define TREE_TASKS_MAX 100000

/* --- lines ------------------------------------------------------------------------------------ */

static void put_task(FILE *f, const strata_task *t)
{
    (void)fprintf(f, "%s  P%d  %s  ", t->id, t->priority, t->state);
    out_put_text(f, t->title, strlen(t->title), 120);
    const char *const notes[][2] = {
        {"channel", strcmp(t->channel, "default") != 0 ? t->channel : ""},
        {"claimed by", t->holder},
        {"for", t->agent}};
    bool any = false;
    for (size_t i = 0; i < sizeof notes / sizeof notes[0]; i++) {
        if (notes[i][1][0] == '\0')
            continue;
        (void)fprintf(f, "%s%s ", any ? ", " : "  (", notes[i][0]);
        out_put_text(f, notes[i][1], strlen(notes[i][1]), 0);
        any = true;
    }
    (void)fprintf(f, "%s%s%s\n", any ? ")" : "", t->group ? "  [group]" : "",
                  t->pending ? "  [pending]" : "");
}

/* --- lists ------------------------------------------------------------------------------------ */

static int visit_listed(void *arg, const strata_task *t)
{
    struct cli *c = arg;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list, out_json_task(t, false));
    put_task(stdout, t);
    return 0;
}

static strata_task_query query_of(const struct cli *c, int view)
{
    return (strata_task_query){
        .size = sizeof(strata_task_query),
        .view = view,
        .channel = cli_value(c, &opt_channel),
        .agent = task_assignee(c),
        .parent = cli_value(c, &opt_parent),
        .after = cli_value(c, &opt_after_task),
        .limit = cli_list_limit(c),
    };
}

static int list_end(struct cli *c, int code, const char *nothing)
{
    if (code == STRATA_OK && c->more)
        cli_note(c, "there are more; --limit 0 shows all");
    return cli_listed(c, code, NULL, nothing);
}

static int cmd_ready(struct cli *c)
{
    strata_task_query q = query_of(c, STRATA_TASKS_READY);
    return list_end(c, strata_task_each(c->s, &q, visit_listed, c),
                    "nothing is ready; `strata list --blocked` shows what waits for what");
}

/* --- what waits ------------------------------------------------------------------------------- */

struct waits {
    struct cli *c;
    size_t count;
    json_t *json;
};

static int visit_waited_for(void *arg, const strata_task *t)
{
    struct waits *w = arg;
    w->count++;
    if (w->c->json) {
        json_t *o = json_pack("{s:o,s:s,s:s}", "seq", out_json_task_name(t->id), "state", t->state,
                              "title", t->title);
        return cli_append(w->json, o);
    }
    if (w->count <= WAITS_NAMED_MAX)
        (void)printf("%s%s (%s)", w->count > 1 ? ", " : "", t->id, t->state);
    return 0;
}

static int show_blocked(struct cli *c, const char *id)
{
    struct waits w = {.c = c, .json = c->json ? cli_array(c) : NULL};
    const char *cycle = "";
    strata_task t;
    int code = strata_task_get(c->s, id, &t);
    if (code != STRATA_OK)
        return code;
    json_t *o = c->json ? out_json_task(&t, false) : NULL;
    if (!c->json) {
        put_task(stdout, &t);
        (void)fputs("    waits for ", stdout);
    }
    code = strata_task_waits_for(c->s, id, c->json ? 0 : WAITS_NAMED_MAX + 1, visit_waited_for, &w);
    if (w.count > WAITS_NAMED_MAX && t.waits > w.count)
        w.count = t.waits;
    if (code == STRATA_OK)
        code = strata_task_cycle(c->s, id, &cycle);
    if (code == STRATA_LIMIT)
        code = STRATA_OK; /* too large to look through */
    if (code != STRATA_OK)
        return code;
    if (c->json) {
        o = out_json_set(o, "waits_for", json_incref(w.json));
        return cli_append(
            c->list, out_json_set(o, "cycle", cycle[0] != '\0' ? json_string(cycle) : json_null()));
    }
    if (w.count == 0)
        cli_put("a part: strata add TITLE --parent %s", id);
    if (w.count > WAITS_NAMED_MAX)
        (void)printf(" and %zu more", w.count - WAITS_NAMED_MAX);
    (void)putchar('\n');
    if (cycle[0] != '\0')
        (void)printf("    a cycle: %s; `strata dep remove` breaks it\n", cycle);
    return STRATA_OK;
}

static int collect_id(void *ids, const strata_task *t)
{
    return cli_append(ids, json_string(t->id));
}

/* Collects the names first: a visitor must not call the handle. */
static int cmd_blocked(struct cli *c)
{
    strata_task_query q = query_of(c, STRATA_TASKS_BLOCKED);
    json_t *ids = cli_array(c);
    int code = strata_task_each(c->s, &q, collect_id, ids);
    for (size_t i = 0; i < json_array_size(ids) && code == STRATA_OK && cli_list_next(c); i++)
        code = show_blocked(c, json_string_value(json_array_get(ids, i)));
    return list_end(c, code, "nothing waits for anything");
}

/* --- tree and graph --------------------------------------------------------------------------- */

/* Both are objects, by the id of a task. */
struct tree {
    json_t *lines; /* its line; null once it is shown */
    json_t *parts; /* the ids of its parts; under "", the tasks without a parent */
};

static int visit_branch(void *arg, const strata_task *t)
{
    struct tree *tree = arg;
    char *line;
    size_t size;
    FILE *f = open_memstream(&line, &size);
    if (f == NULL)
        return STRATA_NO_MEMORY;
    put_task(f, t);
    bool kept =
        fclose(f) == 0 && json_object_set_new(tree->lines, t->id, json_string_nocheck(line)) == 0;
    free(line);
    if (json_object_get(tree->parts, t->parent) == NULL)
        (void)json_object_set_new(tree->parts, t->parent, json_array());
    return kept ? collect_id(json_object_get(tree->parts, t->parent), t) : STRATA_NO_MEMORY;
}

/* A task that is part of itself, by way of others, is shown once. */
static void put_parts(struct tree *t, const char *parent, int depth)
{
    const json_t *parts = json_object_get(t->parts, parent);
    for (size_t i = 0; i < json_array_size(parts); i++) {
        const char *id = json_string_value(json_array_get(parts, i));
        const char *line = json_string_value(json_object_get(t->lines, id));
        if (line == NULL)
            continue;
        (void)printf("%*s%s", depth * 2, "", line);
        (void)json_object_set_new(t->lines, id, json_null());
        put_parts(t, id, depth < 20 ? depth + 1 : depth);
    }
}

static int list_tree(struct cli *c, strata_task_query *q)
{
    struct tree t = {json_object(), json_pack("{s:[]}", "")};
    q->limit = TREE_TASKS_MAX;
    int code = strata_task_each(c->s, q, visit_branch, &t);
    /* First the tasks whose parent is not listed. Only cycles remain for the second pass. */
    for (int pass = 0; pass < 2 && code == STRATA_OK; pass++)
        for (void *at = json_object_iter(t.parts); at != NULL;
             at = json_object_iter_next(t.parts, at))
            if (pass == 1 || json_object_get(t.lines, json_object_iter_key(at)) == NULL)
                put_parts(&t, json_object_iter_key(at), 0);
    json_decref(t.lines);
    json_decref(t.parts);
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}

static int visit_dot(void *arg, const strata_task *t)
{
    (void)arg;
    (void)printf("  \"%s\" [label=\"%s ", t->id, t->id);
    const char *end = t->title + strnlen(t->title, 60);
    while (((unsigned char)*end & 0xc0) == 0x80) /* do not cut a character of UTF-8 */
        end++;
    for (const char *p = t->title; p < end; p++)
        if ((unsigned char)*p >= 0x20)
            (void)printf("%s%c", *p == '"' || *p == '\\' ? "\\" : "", *p);
    (void)printf("\"%s];\n", t->finished ? ",style=dashed" : "");
    for (size_t i = 0; i < t->depends_count; i++)
        (void)printf("  \"%s\" -> \"%s\";\n", t->id, t->depends[i]);
    if (t->parent[0] != '\0')
        (void)printf("  \"%s\" -> \"%s\" [style=dotted];\n", t->id, t->parent);
    return ferror(stdout) ? 1 : 0;
}

static int list_dot(struct cli *c, strata_task_query *q)
{
    (void)puts("digraph tasks {\n  node [shape=box];");
    q->limit = TREE_TASKS_MAX;
    int code = strata_task_each(c->s, q, visit_dot, NULL);
    (void)puts("}");
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}

static int cmd_list(struct cli *c)
{
    strata_task_query q = query_of(c, STRATA_TASKS_UNFINISHED);
    bool tree = cli_given(c, &opt_tree), dot = cli_given(c, &opt_dot);
    if (cli_given(c, &opt_blocked) + tree + dot > 1)
        return cli_usage(c, "give one of --blocked, --tree, --dot");
    if ((tree || dot) && c->json)
        return cli_usage(c, "--tree and --dot are for people; --json has `parent` and `depends`");
    if (cli_given(c, &opt_all_tasks))
        q.view = STRATA_TASKS_ALL;
    if (cli_given(c, &opt_in_review))
        q.view = STRATA_TASKS_IN_REVIEW;
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_blocked))
        return cmd_blocked(c);
    if (tree || dot)
        return tree ? list_tree(c, &q) : list_dot(c, &q);
    return list_end(c, strata_task_each(c->s, &q, visit_listed, c),
                    q.view == STRATA_TASKS_IN_REVIEW ? "no task is in review"
                    : q.view == STRATA_TASKS_ALL
                        ? "there are no tasks"
                        : "no task is unfinished; --all also lists the finished ones");
}

/* --- show ------------------------------------------------------------------------------------- */

static void show_text(const strata_task_details *d)
{
    const strata_task *t = &d->task;
    put_task(stdout, t);
    cli_line("added      %s", say_origin(t->author, "", t->created_ms).text);
    out_put_field(stdout, "key", t->key, strlen(t->key));
    out_put_field(stdout, "part of", t->parent, strlen(t->parent));
    if (t->not_before_ms != 0)
        cli_line("not before %s", say_stamp(t->not_before_ms).text);
    out_put_field(stdout, "data", t->data, t->data_size);
    out_put_field(stdout, "checkpoint", t->checkpoint, t->checkpoint_size);
    out_put_field(stdout, "result", t->result, t->result_size);
    out_put_field(stdout, "reason", t->reason, strlen(t->reason));
    for (size_t i = 0; i < t->depends_count; i++)
        (void)printf("%s%s", i > 0 ? ", " : "after      ", t->depends[i]);
    (void)fputs(t->depends_count > 0 ? "\n" : "", stdout);
    if (d->parts > 0)
        cli_line("parts      %" PRIu64 ", of which %" PRIu64 " open", d->parts, d->open_parts);
    if (d->commit[0] != '\0')
        cli_line("commit     %s%s%s", d->commit, d->branch[0] != '\0' ? " on " : "", d->branch);
    out_put_field(stdout, "work of", d->submitted_by, strlen(d->submitted_by));
    if (d->accepted_by[0] != '\0')
        cli_line("accepted   by %s", d->accepted_by);
    out_put_briefing(stdout, d, true);
}

static int visit_history(void *arg, const strata_event *e)
{
    struct cli *c = arg;
    if (c->json)
        return cli_append(c->list, out_json_event(e));
    const char *verb = e->kind == STRATA_UNSET    ? " unset"
                       : e->kind == STRATA_ADD    ? " + "
                       : e->kind == STRATA_REMOVE ? " - "
                                                  : " = ";
    if (e->attribute[0] != '\0' && !st_task_attribute_is_internal(e->attribute))
        cli_line("    %s%s%s  (%s)", e->attribute, verb, say_cut(e->value, e->value_size, 100).text,
                 say_origin(e->agent, e->replica, e->time_ms).text);
    return 0;
}

static int cmd_show(struct cli *c)
{
    strata_task_details d = {.size = sizeof d};
    int code = strata_task_describe(c->s, c->args[0], STRATA_DETAILS_CODE, &d);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    json_t *o = c->json ? out_json_task_details(&d) : NULL;
    if (!c->json) {
        show_text(&d);
        (void)puts("history, newest first");
    }
    code = strata_history(c->s, cli_format(c, "#%s", d.task.id), NULL, CLI_LIMIT_DEFAULT,
                          visit_history, c);
    if (code == STRATA_OK)
        return c->json ? cli_json(c, out_json_set(o, "history", json_incref(c->list))) : 0;
    json_decref(o);
    return cli_fail(c, code);
}

/* clang-format off */
const struct cli_command cli_task_list_commands[] = {
    {"ready", "", 0, 0, {&opt_limit, &opt_channel, &opt_for, &opt_for_agent, &opt_parent},
     "list the tasks that can start now, most urgent first",
     "Lists the open tasks that wait for nothing, in the order in which agents get them.",
     {{"strata ready", "the first 50"},
      {"strata ready --agent ann --limit 1", "the task that ann would get next"}},
     cmd_ready, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"list", "", 0, 0,
     {&opt_limit, &opt_channel, &opt_for_agent, &opt_parent, &opt_after_task, &opt_blocked,
      &opt_tree, &opt_dot, &opt_all_tasks, &opt_in_review, &opt_for},
     "list the unfinished tasks, by number",
     "--blocked shows what each waiting task waits for. It also shows cycles, which can arise "
     "when two copies add dependencies.",
     {{"strata list", "the first 50"},
      {"strata list --blocked", "which task waits for which"},
      {"strata list --tree --all", "all tasks with their parts"},
      {"strata list --dot | dot -Tsvg > tasks.svg", "a picture"}},
     cmd_list, CLI_READS | CLI_PAGE_READS},
    {"blocked", "", 0, 0, {&opt_limit, &opt_channel, &opt_for, &opt_parent},
     "list the waiting tasks, and what each waits for", "The same as `list --blocked`.",
     {{"strata blocked", "which task waits for which"}}, cmd_blocked, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"show", "N", 1, 1, {NULL}, "show one task, with its history", NULL,
     {{"strata show 143", "for people"}, {"strata show 143 --json", "for programs"}},
     cmd_show, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
