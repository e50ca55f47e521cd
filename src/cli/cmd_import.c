/*
 * cmd_import.c - `strata import FILE`.
 *
 * An import reads and checks its whole input, asks the workspace what of it is there already, and
 * writes the rest (formats/import.h).
 */
#include "cli/base/cli.h"
#include "formats/import.h"
#include "store/system/file_io.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_format_in = {
    "--format", 0, "jsonl|csv|memory|beads|queue",
    "format of FILE; default: guessed from its name and content", 0};
static const struct cli_option opt_skip_broken = {
    "--skip-broken", 0, NULL, "leave out the records that have an error, and list them", 0};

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

static const char *parse_hint(struct transfer *t, const char *bytes, size_t n)
{
    enum import_format fits = import_guess(t->file, bytes, n);
    ST_AUTO(import_release) struct import trial = {.count = 0};
    if (fits != IMPORT_UNKNOWN && fits != t->format &&
        import_parse(&trial, fits, bytes, n) == STRATA_OK)
        return cli_format(t->c, "nothing was written; this is %s: use --format %s",
                          import_format_what(fits), import_format_name(fits));
    if (t->im.record_failed && !t->im.skip_broken)
        return "nothing was written; correct the line, or add --skip-broken to import the rest";
    return "nothing was written; `strata help import` describes the formats";
}

/* "tasks.md, line 3". `inner` is a file within the directory, or NULL. `line` may be 0. */
static const char *place(const struct transfer *t, const char *inner, size_t line)
{
    const char *file = t->file;
    if (inner != NULL)
        file = cli_format(t->c, "%s%s%s", file, out_ends_with(file, "/") ? "" : "/", inner);
    return line > 0 ? cli_format(t->c, "%s, line %zu", file, line) : file;
}

/* Takes the format from the option, or else the guess. */
static int choose_format(struct transfer *t, enum import_format guess)
{
    const char *name = cli_value(t->c, &opt_format_in);
    t->format = name != NULL ? import_format_of(name) : guess;
    if (name != NULL && (t->format == IMPORT_UNKNOWN || t->format == IMPORT_DOT))
        return cli_usage(t->c, "--format is one of %s, not %s", opt_format_in.arg, name);
    return 0;
}

static int refuse_input(struct transfer *t, const char *hint)
{
    const struct import *im = &t->im;
    if (im->error_line == 0)
        return cli_error(t->c, im->code, "nothing was written", "%s: %s", place(t, im->file, 0),
                         im->error);
    return cli_error(t->c, im->code, hint, "%s (read as %s): %s",
                     place(t, im->file, im->error_line), import_format_name(t->format), im->error);
}

static int parse(struct transfer *t, const char *bytes, size_t n)
{
    const char *packed = import_packed_advice(bytes, n);
    if (packed != NULL)
        return cli_error(t->c, STRATA_INVALID, "nothing was written", "%s: %s", t->file, packed);

    int status = choose_format(t, import_guess(t->file, bytes, n));
    if (status != 0)
        return status;
    if (t->format == IMPORT_UNKNOWN)
        return cli_usage(t->c, "%s: cannot tell its format; give --format %s", t->file,
                         opt_format_in.arg);

    if (import_parse(&t->im, t->format, bytes, n) != STRATA_OK)
        return refuse_input(t, parse_hint(t, bytes, n));
    return 0;
}

/* `path` NULL: standard input. */
static int read_file(struct transfer *t, const char *path)
{
    char *bytes;
    size_t n;
    int code = import_read(&t->im, path, &bytes, &n);
    int status = code == STRATA_OK ? parse(t, bytes, n) : refuse_input(t, NULL);
    free(bytes);
    return status;
}

static int read_directory(struct transfer *t)
{
    int status = choose_format(t, import_guess_directory(t->file));
    if (status != 0)
        return status;
    if (t->format == IMPORT_UNKNOWN)
        return cli_error(t->c, STRATA_IO, "name a file; `strata help import` lists the formats",
                         "%s is a directory, and has no format that Strata reads", t->file);

    if (import_parse_directory(&t->im, t->format, t->file) != STRATA_OK)
        return refuse_input(t, "nothing was written; correct the file, or add --skip-broken to "
                               "import the rest");
    return 0;
}

static json_t *unread_json(const struct import *t)
{
    json_t *list = json_array();
    for (size_t i = 0; i < t->unread_count && i < TASK_UNREAD_MAX; i++)
        (void)cli_append(list,
                         json_pack("{s:I,s:I,s:s}", "from", (json_int_t)t->unread[i].from, "to",
                                   (json_int_t)t->unread[i].to, "why", t->unread[i].why));
    return list;
}

static void tell_reading(const struct transfer *t)
{
    const struct import *im = &t->im;
    for (const struct task_unread *u = im->notes; u < im->notes + im->note_count; u++)
        cli_note(t->c, "%s: %s", place(t, u->file, u->from), u->why);
    for (size_t i = 0; i < im->unread_count && i < TASK_UNREAD_MAX; i++) {
        const struct task_unread *u = &im->unread[i];
        if (u->from == u->to)
            cli_note(t->c, "%s was not read: %s", place(t, u->file, u->from), u->why);
        else
            cli_note(t->c, "%s, lines %zu to %zu were not read: %s", place(t, u->file, 0), u->from,
                     u->to, u->why);
    }
    if (im->unread_count > TASK_UNREAD_MAX)
        cli_note(t->c, "%zu more places were not read", im->unread_count - TASK_UNREAD_MAX);
    if (im->count + im->task_count == 0 && !t->c->json)
        cli_note(t->c, "%s has nothing to import; `strata help import` describes the formats",
                 t->file);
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
    cli_draw(stderr, "\r%zu of %zu ", written, t->plan.write_count);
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
        cli_draw(stderr, "\r\033[K");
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
    return cli_pack(t->c, "{s:s, s:s, s:b, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:o}", "file",
                    t->c->args[0], "format", import_format_name(t->format), "dry_run", dry_run,
                    "operations", (json_int_t)t->im.count, "written",
                    (json_int_t)(dry_run ? t->plan.write_count : t->writer.written),
                    "already_there", (json_int_t)t->plan.there_count, "repeated",
                    (json_int_t)t->plan.repeated_count, "replaced", (json_int_t)t->replaced,
                    "overwritten_unseen", (json_int_t)t->unseen, "records",
                    (json_int_t)t->writer.records, "unread", unread_json(&t->im));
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

static int import_facts(struct transfer *t)
{
    bool dry_run = cli_given(t->c, &opt_dry_run);
    int status = make_plan(t);
    if (status != 0)
        return status;
    if (dry_run)
        tell_dry_run(t);
    else
        status = write_all(t);
    return status != 0 ? status : report(t, dry_run);
}

/* --- tasks ------------------------------------------------------------------------------------ */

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
    return cli_done(
        c, NULL, "%s: %" PRIu64 " tasks %s, %" PRIu64 " changed, %" PRIu64 " as before (%zu read)",
        format, r->added, dry_run ? "would be added" : "added", r->changed, r->same,
        items->task_count);
}

/* The line of the first task in the library's message about a cycle; 0 for any other message. */
static uint32_t cycle_line(const struct import *im, const char *message)
{
    for (size_t i = 0; i < im->task_count; i++) {
        struct st_str rest = st_str_of(message);
        if (st_take_text(&rest, "a cycle: ") && st_take_text(&rest, im->tasks[i].key) &&
            (st_text_starts(rest, " -> ") || st_text_starts(rest, " waits for itself")))
            return im->lines[i];
    }
    return 0;
}

static int import_tasks(struct transfer *t)
{
    struct cli *c = t->c;
    strata_task_imported r;
    int code =
        strata_task_import(c->s, t->im.tasks, t->im.task_count, cli_given(c, &opt_dry_run), &r);
    if (code == STRATA_OK)
        return report_tasks(c, import_format_name(t->format), &t->im, &r);
    const strata_error *e = strata_last_error(c->s);
    uint32_t line = cycle_line(&t->im, e->message);
    if (line != 0)
        return cli_error(c, code, e->hint, "%s, line %" PRIu32 ": %s", t->file, line, e->message);
    if (code == STRATA_CONFLICT || code == STRATA_INVALID)
        return cli_error(c, code, e->hint, "%s: %s", t->file, e->message);
    return cli_fail(c, code);
}

static int cmd_import(struct cli *c)
{
    bool standard = strcmp(c->args[0], "-") == 0;
    struct transfer t = {.c = c, .file = standard ? "standard input" : c->args[0]};
    t.im.skip_broken = cli_given(c, &opt_skip_broken);

    bool directory = !standard && st_is_directory(t.file);
    int status = directory ? read_directory(&t) : read_file(&t, standard ? NULL : t.file);
    if (status == 0)
        status = cli_open(c);
    if (status == 0) {
        bool tasks = t.format == IMPORT_BEADS || t.format == IMPORT_QUEUE;
        tell_reading(&t);
        status = tasks ? import_tasks(&t) : import_facts(&t);
    }
    import_plan_release(&t.plan);
    import_release(&t.im);
    return status;
}

/* clang-format off */
const struct cli_command cli_import_commands[] = {
    {"import", "FILE", 1, 1, {&opt_dry_run, &opt_format_in, &opt_skip_broken},
     "import facts or tasks from a file",
     "The whole file is checked before the first fact is written. Importing it again adds "
     "nothing. `-` reads standard input. Strata recognises the encoding, and these formats:\n\n"
     "csv: a table with the columns entity, attribute and value, separated by commas, semicolons "
     "or tabs. jsonl: JSON objects with the same keys. memory: the entities and relations of an "
     "MCP memory server. beads: issues with an id and a title. queue: tasks in Markdown.",
     {{"strata import facts.jsonl", "facts that `strata export` wrote"},
      {"strata import memory.json", "the store of the MCP memory server"},
      {"strata import issues.jsonl", "the issues of beads, with their dependencies"},
      {"strata import QUEUE.md", "tasks: a list with boxes, or headings with a status"},
      {"strata import facts.csv --dry-run", "only check"}},
     cmd_import, 0},
    {0},
};
/* clang-format on */
