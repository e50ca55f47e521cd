/*
 * cmd_import.c - `strata import FILE`.
 *
 * An import reads and checks its whole input, asks the workspace what of it is there already, and
 * writes the rest (formats/import.h).
 */
#include "cli/base/cli.h"
#include "formats/import.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_format_in = {
    "--format", 0, "jsonl|csv|memory|beads|queue",
    "format of FILE; default: guessed from its name and content", 0};

/* Progress is shown for more operations than this, at a terminal. */
#define PROGRESS_OPS 10000
/* Replaced values that are named one by one; beyond it only their number is reported. */
#define REPLACED_NAMED_MAX 20

struct transfer {
    struct cli *c;
    const char *file;
    enum import_format format;
    struct import im;
    struct import_plan plan;
    struct import_writer writer;
    size_t replaced, unseen;
};

/* --- reading the file ------------------------------------------------------------------------- */

/* Whether the first line is an issue of the tracker beads. */
static bool looks_like_beads(const char *bytes, size_t n)
{
    json_t *first = json_loadb(bytes, n, JSON_DISABLE_EOF_CHECK, NULL);
    bool issue = json_object_get(first, "id") != NULL && json_object_get(first, "title") != NULL;
    json_decref(first);
    return issue;
}

static int parse(struct transfer *t, const char *bytes, size_t n)
{
    const char *name = cli_value(t->c, &opt_format_in);
    t->format = name != NULL ? import_format_of(name) : import_guess(t->file, bytes, n);
    if (name != NULL && (t->format == IMPORT_UNKNOWN || t->format == IMPORT_DOT))
        return cli_usage(t->c, "--format is jsonl, csv, memory, beads or queue, not %s", name);
    if (t->format == IMPORT_UNKNOWN)
        return cli_usage(
            t->c, "%s: cannot tell its format; give --format jsonl, csv, memory, beads or queue",
            t->file);
    int code = import_parse(&t->im, t->format, bytes, n);
    if (code == STRATA_OK)
        return 0;
    const char *hint =
        looks_like_beads(bytes, n)
            ? "nothing was written; to import these issues as tasks, use --format beads"
            : "nothing was written";
    if (t->im.error_line == 0)
        return cli_error(t->c, code, hint, "%s: %s", t->file, t->im.error);
    return cli_error(t->c, code, hint, "%s, line %zu (read as %s): %s", t->file, t->im.error_line,
                     import_format_name(t->format), t->im.error);
}

/* Formats of tasks; NULL: it is one of facts. */
static const char *task_format(const struct cli *c)
{
    const char *name = cli_value(c, &opt_format_in), *file = c->args[0];
    if (name != NULL)
        return strcmp(name, "beads") == 0 ? "beads" : strcmp(name, "queue") == 0 ? "queue" : NULL;
    if (out_ends_with(file, ".md"))
        return "queue";
    return out_ends_with(file, "issues.jsonl") || out_ends_with(file, "beads.jsonl") ? "beads"
                                                                                     : NULL;
}

/* --- what is there already -------------------------------------------------------------------- */

static int make_plan(struct transfer *t)
{
    int code = import_look(&t->plan, &t->im, t->c->s);
    if (t->im.error[0] != '\0')
        return cli_error(t->c, code, "nothing was written", "%s, line %zu: %s", t->file,
                         t->im.error_line, t->im.error);
    if (code != STRATA_OK)
        return cli_fail(t->c, code);
    return 0;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void tell_replaced(void *arg, const strata_op *op, const strata_written *w)
{
    struct transfer *t = arg;
    if (w->replaced_count == 0)
        return;
    t->unseen += w->unseen;
    /* The attribute was unset, so no value was replaced. */
    if (w->replaced_count == 1 && w->replaced.kind == STRATA_ITEM_ABSENT)
        return;
    if (t->replaced++ >= REPLACED_NAMED_MAX)
        return;
    char old[200], agent[80];
    const char *by = w->replaced.agent != NULL ? w->replaced.agent : "";
    cli_note(t->c, "%s %s: replaced \"%s\"%s%s", op->entity, op->attribute,
             out_clean(w->replaced.value != NULL ? w->replaced.value : "", old, sizeof old),
             by[0] != '\0' ? " of " : "", out_clean(by, agent, sizeof agent));
}

static void tell_progress(void *arg, size_t written)
{
    struct transfer *t = arg;
    fprintf(stderr, "\r%zu of %zu ", written, t->plan.write_count);
}

static int write_all(struct transfer *t)
{
    size_t total = t->plan.write_count;
    bool progress = total > PROGRESS_OPS && !t->c->quiet && !t->c->json && st_is_terminal(stderr);
    t->writer = (struct import_writer){
        .plan = &t->plan,
        .s = t->c->s,
        .no_flush = t->c->no_flush,
        .tell = tell_replaced,
        .progress = progress ? tell_progress : NULL,
        .arg = t,
    };
    int code = import_write(&t->writer);
    if (progress)
        fputs("\r\033[K", stderr);
    return code == STRATA_OK ? 0 : cli_fail_midway(t->c, code, t->writer.written);
}

/* --- telling ---------------------------------------------------------------------------------- */

static void tell_dry_run(struct transfer *t)
{
    size_t named = 0;
    t->replaced = t->plan.replace_count;
    for (size_t i = 0; i < t->im.count && named < REPLACED_NAMED_MAX; i++) {
        if (!t->plan.replaces[i] || t->plan.state[i] != IMPORT_WRITE)
            continue;
        cli_note(t->c, "%s %s: would be replaced (line %" PRIu32 ")", t->im.ops[i].entity,
                 t->im.ops[i].attribute, t->im.lines[i]);
        named++;
    }
}

static int report_json(struct transfer *t, bool dry_run)
{
    return cli_pack(
        t->c, "{s:s, s:s, s:b, s:I, s:I, s:I, s:I, s:I, s:I, s:I}", "file", t->c->args[0], "format",
        import_format_name(t->format), "dry_run", dry_run, "operations", (json_int_t)t->im.count,
        "written", (json_int_t)(dry_run ? t->plan.write_count : t->writer.written), "already_there",
        (json_int_t)t->plan.there_count, "repeated", (json_int_t)t->plan.repeated_count, "replaced",
        (json_int_t)t->replaced, "overwritten_unseen", (json_int_t)t->unseen, "records",
        (json_int_t)t->writer.records);
}

static int report(struct transfer *t, bool dry_run)
{
    const struct import_plan *p = &t->plan;
    if (t->replaced > REPLACED_NAMED_MAX)
        cli_note(t->c, "and %zu more replaced values; see `strata history`",
                 t->replaced - REPLACED_NAMED_MAX);
    if (t->unseen > 0)
        cli_note(t->c, "%zu of them were newer than what you had read: `strata pending --unseen`",
                 t->unseen);
    if (t->c->json)
        return report_json(t, dry_run);
    if (t->c->quiet)
        return 0;
    printf("%s: %s%s", import_format_name(t->format),
           cli_count(p->write_count, "operation", "operations").text,
           dry_run ? " would be written" : " written");
    if (p->there_count > 0)
        printf(", %zu skipped: there already", p->there_count);
    if (p->repeated_count > 0)
        printf(", %zu skipped: repeated later in the input", p->repeated_count);
    if (t->replaced > 0)
        printf(", %zu %s replaced", t->replaced, t->replaced == 1 ? "value" : "values");
    putchar('\n');
    return 0;
}

static int import_facts(struct transfer *t, const char *bytes, size_t n)
{
    bool dry_run = cli_given(t->c, &opt_dry_run);
    int status = parse(t, bytes, n);
    if (status == 0)
        status = cli_open(t->c);
    if (status == 0)
        status = make_plan(t);
    if (status != 0)
        return status;
    if (dry_run)
        tell_dry_run(t);
    else
        status = write_all(t);
    return status != 0 ? status : report(t, dry_run);
}

/* --- tasks ------------------------------------------------------------------------------------ */

static json_t *unread_json(const struct import *t)
{
    json_t *list = json_array();
    for (size_t i = 0; i < t->unread_count && i < TASK_UNREAD_MAX; i++)
        (void)cli_append(list,
                         json_pack("{s:I,s:I,s:s}", "from", (json_int_t)t->unread[i].from, "to",
                                   (json_int_t)t->unread[i].to, "why", t->unread[i].why));
    return list;
}

static void tell_unread(struct cli *c, const struct import *t)
{
    for (size_t i = 0; i < t->unread_count && i < TASK_UNREAD_MAX; i++) {
        const struct task_unread *u = &t->unread[i];
        if (u->from == u->to)
            cli_note(c, "%s, line %zu was not read: %s", c->args[0], u->from, u->why);
        else
            cli_note(c, "%s, lines %zu to %zu were not read: %s", c->args[0], u->from, u->to,
                     u->why);
    }
    if (t->unread_count > TASK_UNREAD_MAX)
        cli_note(c, "%zu more places were not read", t->unread_count - TASK_UNREAD_MAX);
}

/* A word such as in_progress holds a task here as it did there; its agent is unknown. */
static size_t held_count(const struct import *t, const char **word)
{
    size_t count = 0;
    for (size_t i = 0; i < t->task_count; i++) {
        const char *state = t->tasks[i].state;
        if (state == NULL || strcmp(state, "done") == 0 || strcmp(state, "cancelled") == 0 ||
            strcmp(state, "failed") == 0 || strcmp(state, "open") == 0)
            continue;
        *word = state;
        count++;
    }
    return count;
}

static int report_tasks(struct cli *c, const char *format, const struct import *items,
                        const strata_task_imported *r)
{
    bool dry_run = cli_given(c, &opt_dry_run);
    tell_unread(c, items);
    if (r->unknown > 0)
        cli_note(c, "%llu links to unknown tasks were left out", (unsigned long long)r->unknown);
    const char *word = "";
    size_t held = held_count(items, &word);
    if (held > 0)
        cli_note(c,
                 "%zu tasks are held by a state such as `%s`, so no agent gets them; `strata list` "
                 "shows them, `strata update N --state open` frees one",
                 held, word);
    if (c->json)
        return cli_pack(c, "{s:s,s:s,s:b,s:I,s:I,s:I,s:I,s:I,s:I,s:o}", "file", c->args[0],
                        "format", format, "dry_run", dry_run, "added", (json_int_t)r->added,
                        "changed", (json_int_t)r->changed, "same", (json_int_t)r->same, "held",
                        (json_int_t)held, "unknown", (json_int_t)r->unknown, "records",
                        (json_int_t)r->records, "unread", unread_json(items));
    return cli_done(c, NULL, "%s: %" PRIu64 " tasks %s, %" PRIu64 " changed, %" PRIu64 " as before",
                    format, r->added, dry_run ? "would be added" : "added", r->changed, r->same);
}

static int import_tasks(struct cli *c, const char *format, const char *bytes, size_t n)
{
    struct import items = {.count = 0};
    strata_task_imported r;
    int code = strcmp(format, "beads") == 0 ? import_parse_beads(&items, bytes, n)
                                            : import_parse_queue(&items, bytes, n);
    if (code != STRATA_OK)
        cli_refuse(c, code, "nothing was written", "%s, line %zu (read as %s): %s", c->args[0],
                   items.error_line, format, items.error);
    int status = cli_open(c);
    if (status == 0) {
        code =
            strata_task_import(c->s, items.tasks, items.task_count, cli_given(c, &opt_dry_run), &r);
        status = code == STRATA_OK ? report_tasks(c, format, &items, &r) : cli_fail(c, code);
    }
    import_release(&items);
    return status;
}

static int cmd_import(struct cli *c)
{
    bool standard = strcmp(c->args[0], "-") == 0;
    struct transfer t = {.c = c, .file = standard ? "standard input" : c->args[0]};
    const char *tasks = task_format(c);
    char *bytes;
    size_t n;
    int status, code = import_read(&t.im, standard ? NULL : t.file, &bytes, &n);
    if (code != STRATA_OK)
        status = cli_error(c, code, "nothing was written", "%s: %s", t.file, t.im.error);
    else
        status = tasks != NULL ? import_tasks(c, tasks, bytes, n) : import_facts(&t, bytes, n);
    free(bytes);
    import_plan_release(&t.plan);
    import_release(&t.im);
    return status;
}

/* clang-format off */
const struct cli_command cli_import_commands[] = {
    {"import", "FILE", 1, 1, {&opt_dry_run, &opt_format_in},
     "import facts or tasks from a file",
     "The whole file is checked before the first fact is written. Importing it again adds "
     "nothing. `-` reads standard input.",
     {{"strata import facts.jsonl", "facts that `strata export` wrote"},
      {"strata import memory.json --format memory", "the store of the MCP memory server"},
      {"strata import issues.jsonl --format beads", "tasks, with their dependencies"},
      {"strata import QUEUE.md", "tasks: a list with boxes, or headings with a status"},
      {"strata import facts.csv --dry-run", "only check"}},
     cmd_import, 0},
    {0},
};
/* clang-format on */
