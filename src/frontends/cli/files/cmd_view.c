/*
 * cmd_view.c - views: blocks of Markdown made from the state; view add, remove, list, render.
 */
#include "frontends/cli/common/cli.h"

#include <string.h>

static const struct cli_option opt_file = {"--file", 'f', "FILE", "the file that contains the view",
                                           0};
static const struct cli_option opt_entity_view = {"--entity", 0, "ENTITY",
                                                  "for a view of facts: only this entity", 0};
static const struct cli_option opt_committed = {
    "--committed", 0, NULL,
    "the file is committed to Git: rewrite it only after edits and on `view render`", 0};

static const struct cli_option opt_adopt = {
    "--adopt", 0, NULL, "take in the tasks or statuses that the file has already", 0};
static const struct cli_option opt_restore = {
    "--restore", 0, NULL, "give an adopted file the text that it had before", 0};

static bool is_queue(const char *name)
{
    return strcmp(name, "queue") == 0;
}

static json_t *view_json(const strata_view *v)
{
    const char *subject = v->subject[0] != '\0' ? v->subject : NULL;
    bool queue = is_queue(v->name);
    return json_pack("{s:s,s:s?,s:s?,s:o,s:b,s:b}", "name", v->name, "entity",
                     queue ? NULL : subject, "channel", queue ? subject : NULL, "file",
                     cli_string(v->path), "committed", v->committed, "adopted", v->adopted);
}

/* --entity, or of a queue --channel. */
static const char *subject_of(struct cli *c)
{
    bool queue = is_queue(c->args[0]);
    if (cli_given(c, queue ? &opt_entity_view : &opt_channel))
        cli_usage(c,
                  queue ? "a queue takes --channel, not --entity" : "only a queue takes --channel");
    return cli_value(c, queue ? &opt_channel : &opt_entity_view);
}

static void put_view(const strata_view *v)
{
    cli_line("%s%s%s in %s%s%s", v->name, v->subject[0] != '\0' ? " of " : "",
             say_name(v->subject).text, v->path, v->adopted ? ", adopted" : "",
             v->committed ? ", committed" : "");
}

static int adopt(struct cli *c, const strata_view_options *options)
{
    strata_adoption made = {.size = sizeof made};
    int code = strata_view_adopt(c->s, options, &made);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json) {
        json_t *o = view_json(&made.view);
        o = out_json_set(o, "added", json_integer((json_int_t)made.added));
        o = out_json_set(o, "known", json_integer((json_int_t)made.known));
        return cli_json(c, out_json_set(o, "earlier_text", cli_string(made.earlier_text)));
    }

    const char *known = "";
    if (made.known > 0)
        known = cli_format(c, ", and %zu that the workspace had already", made.known);
    if (!is_queue(options->name)) {
        cli_done(c, made.view.path, "%s shows the statuses now: %s%s", made.view.path,
                 say_count(made.added, "new status", "new statuses").text, known);
        return cli_done(c, NULL, "its earlier text is in %s", made.earlier_text);
    }

    cli_done(c, made.view.path, "%s is the queue now: %s%s", made.view.path,
             say_count(made.added, "new task", "new tasks").text, known);
    cli_done(
        c, NULL,
        "edit it as before; `strata view remove queue --restore` brings back its earlier text");
    return 0;
}

static int cmd_view_add(struct cli *c)
{
    strata_view_options options = {
        .size = sizeof(options),
        .name = c->args[0],
        .subject = subject_of(c),
        .path = cli_value(c, &opt_file),
        .committed = cli_given(c, &opt_committed),
    };
    strata_view v = {0};
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_adopt))
        return adopt(c, &options);

    int code = strata_view_add(c->s, &options, &v);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, view_json(&v));
    if (c->quiet)
        (void)printf("%s\n", v.path);
    else
        put_view(&v);
    return 0;
}

static int cmd_view_remove(struct cli *c)
{
    const char *subject = subject_of(c);
    const char *file = cli_value(c, &opt_file);
    bool restore = cli_given(c, &opt_restore);
    if (restore && (!is_queue(c->args[0]) || subject != NULL))
        cli_usage(c, "--restore is for an adopted queue; choose one with --file");
    if (cli_open(c) != 0)
        return c->status;

    int code = restore ? strata_view_restore(c->s, file)
                       : strata_view_remove(c->s, c->args[0], subject, file);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:s,s:b}", "name", c->args[0], "removed", 1);
    if (restore)
        return cli_done(c, NULL, "the file has its earlier text; its tasks stay in the workspace");
    return cli_done(c, NULL, "%s is no longer shown there; its data stays in the workspace",
                    c->args[0]);
}

static int visit_view(void *arg, const strata_view *v)
{
    struct cli *c = arg;
    c->listed++;
    if (c->json)
        return cli_append(c->list, view_json(v));
    put_view(v);
    return 0;
}

static int cmd_view_list(struct cli *c)
{
    int code = strata_view_each(c->s, visit_view, c);
    return cli_listed(c, code, "views",
                      "there are no views here; `strata view add heartbeat` makes one");
}

static int cmd_view_render(struct cli *c)
{
    strata_files_result r = {0};
    int code = strata_files_update(c->s, STRATA_FILES_ALL | STRATA_FILES_RENDER, &r);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:I,s:I}", "taken_in", (json_int_t)r.taken_in, "written",
                        (json_int_t)r.written);
    /* The counts lack the edits that opening the workspace has recorded. Notes report all of them. */
    return cli_done(c, NULL, "the views are up to date");
}

/* clang-format off */
const struct cli_command cli_view_commands[] = {
    {"view add", "heartbeat|facts|queue", 1, 1,
     {&opt_channel, &opt_file, &opt_entity_view, &opt_committed, &opt_adopt},
     "show tasks, facts or statuses as Markdown, to read and to edit",
     "heartbeat shows the agents' statuses in HEARTBEAT.md. facts shows a table in FACTS.md or, "
     "with --entity, one entity in ENTITY.md. queue shows the tasks in QUEUE.md; --channel "
     "selects one channel.\n\n"
     "A view is a block between two comments. The rest of the file stays yours. You can change "
     "the block with any editor. The next strata command in this worktree records the edit.\n\n"
     "If you have a QUEUE.md already, use --adopt. Its tasks become tasks of the workspace, with "
     "their own numbers where those are free. Your headings and prose stay. A task line then "
     "counts anywhere in the file, and a move to a section such as Done changes the task's "
     "state.\n\n"
     "For heartbeat, --adopt moves the file's `- NAME: STATUS` lines into the block, now and "
     "later.",
     {{"strata view add heartbeat --file AGENTS-STATUS.md", "the agents' statuses"},
      {"strata view add facts", "all facts"},
      {"strata view add facts --entity api --file docs/api.md", "a page for one entity"},
      {"strata view add queue --channel docs", "tasks as a list with boxes"},
      {"strata view add queue --adopt", "make your QUEUE.md the live queue"}},
     cmd_view_add, 0},
    {"view remove", "NAME", 1, 1, {&opt_channel, &opt_file, &opt_entity_view, &opt_restore},
     "remove a view from its file",
     "Strata records any edits first. The data stays in the state. If the file contains nothing "
     "else, it is deleted. An adopted queue keeps its lines, unless you give --restore.",
     {{"strata view remove heartbeat", "remove the block"},
      {"strata view remove queue --restore", "undo `view add queue --adopt`"}}, cmd_view_remove, 0},
    {"view list", "", 0, 0, {NULL}, "list the views of this worktree", NULL,
     {{"strata view list", "names and files"}}, cmd_view_list, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"view render", "", 0, 0, {NULL}, "record all edits and write all views",
     "Every command does this for the files that changed. This command reads every file, and also "
     "writes the views that were added with --committed.",
     {{"strata view render", "before a commit"}}, cmd_view_render, CLI_OPENS},
    {0},
};
/* clang-format on */
