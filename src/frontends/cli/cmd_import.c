/*
 * cmd_import.c - `strata import FILE`.
 *
 * An import reads and checks its whole input, asks the workspace what of it is there already, and
 * writes the rest (actions/import_export/import.h).
 */
#include "actions/import_export/import.h"
#include "actions/output/job_instructions.h"
#include "actions/output/plan_files.h"
#include "api/internal/remote_ledger.h"
#include "base/util/text_encoding.h"
#include "engine/causal/task.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/import_place.h"
#include "frontends/cli/common/shared_tasks.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/cli/facts/import_items.h"
#include "frontends/cli/import_identity.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_format_in = {
    "--format", 0,
    "jsonl|csv|memory|beads|queue|taskmaster|prd|backlog|github|table|tasks|proposal|items",
    "format of FILE; default: guessed from its name and content", 0};
static const struct cli_option opt_skip_broken = {
    "--skip-broken", 0, NULL, "leave out the records that have an error, and list them", 0};

static const struct cli_option opt_in_phases = {
    "--in-phases", 0, NULL, "each phase of a plan in Markdown waits for the one before it", 0};

static const struct cli_option opt_overwrite = {
    "--overwrite", 0, NULL, "the file's values replace what was changed in Strata, also the state",
    0};

/* Progress is shown for more operations than this, at a terminal. */
#define PROGRESS_OPS 10000
/* A Markdown file with more lines for each task is probably prose that happens to have one. */
#define TASK_LINES_MAX 200
/* Replaced values that are named one by one; beyond it only their number is reported. */
#define REPLACED_NAMED_MAX 20

struct transfer {
    struct cli *c;
    const char *path, *file; /* to open, and for messages */
    enum import_format format;
    struct import im;
    struct st_str markdown;    /* the decoded file, if it is that */
    struct plan_digest digest; /* of a file of tasks */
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
    bool guessed_json = t->format == IMPORT_JSONL && !cli_given(t->c, &opt_format_in);
    if (guessed_json && t->im.count == 0 && memmem(bytes, n, "entity", strlen("entity")) == NULL)
        return cli_format(t->c, "nothing was written; %s",
                          import_nearest_advice(t->file, bytes, n));
    if (t->im.record_failed && !t->im.skip_broken)
        return "nothing was written; correct the line, or add --skip-broken to import the rest";
    return "nothing was written; `strata help import` describes the formats";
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
        return cli_error(t->c, im->code, "nothing was written", "%s: %s",
                         cli_import_place(t->c, t->file, im->file, 0), im->error);
    return cli_error(t->c, im->code, hint, "%s (read as %s): %s",
                     cli_import_place(t->c, t->file, im->file, im->error_line),
                     import_format_name(im->format), im->error);
}

static int refuse_unknown_format(struct transfer *t, const char *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    (void)st_text_to_utf8((struct st_str){bytes, n}, &form, &store);
    if (form.bad_line != 0)
        return cli_error(t->c, STRATA_INVALID, "nothing was written", "%s: this line %s",
                         cli_import_place(t->c, t->file, NULL, form.bad_line),
                         st_text_problem(&form));

    return cli_error(t->c, STRATA_INVALID,
                     "nothing was written; `strata help import` describes the formats, and "
                     "`strata plan CLIENT FILE` reads a plan in prose",
                     "%s: cannot tell its format; %s", t->file,
                     import_nearest_advice(t->file, bytes, n));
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
        return refuse_unknown_format(t, bytes, n);

    if (import_parse(&t->im, t->format, bytes, n) != STRATA_OK)
        return refuse_input(t, parse_hint(t, bytes, n));

    if (import_is_of_tasks(t->format))
        t->digest = plan_digest_of((struct st_str){bytes, n});
    if (t->format == IMPORT_QUEUE) {
        ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
        struct st_str text =
            st_text_decode((struct st_str){bytes, n}, &(struct st_text_form){0}, &store);
        t->markdown = st_str_of(import_keep(&t->im, text));
        t->im.digest = t->digest.text;
    }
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
        return cli_error(
            t->c, STRATA_IO,
            "name a file, a folder with a tasks.md, or the folder `backlog` of Backlog.md",
            "%s is a directory, and has no format that Strata reads", t->file);

    if (import_parse_directory(&t->im, t->format, t->file) != STRATA_OK)
        return refuse_input(t, "nothing was written; correct the file, or add --skip-broken to "
                               "import the rest");
    return 0;
}

static void tell_notes(struct transfer *t)
{
    const struct import *im = &t->im;
    for (const struct task_unread *u = im->notes; u < im->notes + im->note_count; u++)
        cli_note(t->c, "%s: %s", cli_import_place(t->c, t->file, u->file, u->from), u->why);
}

static void tell_reading(struct transfer *t)
{
    const struct import *im = &t->im;
    tell_notes(t);
    cli_import_tell_unread(t->c, t->file, im, 0);
    if (im->count + im->task_count == 0 && !t->c->json)
        cli_note(t->c, "%s has nothing to import; `strata help import` describes the formats",
                 t->file);
    bool may_be_prose =
        im->task_count == 0 || st_line_count(t->markdown) > TASK_LINES_MAX * im->task_count;
    if (may_be_prose && im->format == IMPORT_QUEUE)
        cli_note(t->c, "if it is a plan in prose, `strata plan CLIENT FILE` turns it into tasks");
    if (im->in_phases && im->format != IMPORT_QUEUE)
        cli_note(t->c, "--in-phases orders only a plan in Markdown; see --in-order");
}

/* --- what is there already -------------------------------------------------------------------- */

static int make_plan(struct transfer *t)
{
    t->im.note_count = 0; /* those of the reading are told */
    int code = import_look(&t->plan, &t->im, t->c->s);
    if (t->im.error[0] != '\0')
        return cli_error(t->c, code, "nothing was written", "%s, line %zu: %s", t->file,
                         t->im.error_line, t->im.error);
    if (code != STRATA_OK)
        return cli_fail(t->c, code);

    tell_notes(t);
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
                    (json_int_t)t->writer.records, "unread", cli_import_unread(&t->im));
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
           say_count(p->write_count, "operation", "operations").text,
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
    bool asked_before = strata_person_asks(t->c->s, cli_is_person());
    int status = make_plan(t);
    if (status == 0 && dry_run)
        tell_dry_run(t);
    else if (status == 0)
        status = write_all(t);

    (void)strata_person_asks(t->c->s, asked_before);
    return status != 0 ? status : report(t, dry_run);
}

/* --- tasks ------------------------------------------------------------------------------------ */

/* The lines that the tasks will have, and those of the file, which the tasks of `strata plan` have. */
static void write_plan_text(const struct transfer *t, struct st_buf *out)
{
    const struct import *im = &t->im;
    for (size_t i = 0; i < im->task_count; i++) {
        const strata_task_item *item = &im->tasks[i];
        bool is_finished = st_task_finished(st_task_state_of(st_str_of(item->state)));
        if (im->headings != NULL && im->headings[i] != NULL)
            st_buf_printf(out, "%s\n", im->headings[i]);
        if (im->format != IMPORT_PROPOSAL)
            st_buf_printf(out, "- [%c] %s\n", is_finished ? 'x' : ' ', item->title);
        if (item->data_size > 0)
            st_buf_printf(out, "%.*s\n", (int)item->data_size, item->data);
    }
    st_buf_add_line(out, im->format == IMPORT_PROPOSAL ? im->common : t->markdown);
    st_buf_add_str(out, im->left_out);
    out_need_memory(!out->failed);
}

/* Its tasks replace those of the plan, so tasks for newer lines are cancelled. */
static void warn_if_outdated(struct transfer *t)
{
    char root[STRATA_PATH_SIZE] = ".";
    struct plan_digest now;
    (void)strata_work_tree(t->c->dir, root);
    if (t->im.digest[0] != '\0' && plan_digest_of_file(root, t->im.plan, &now) &&
        strcmp(now.text, t->im.digest) != 0)
        cli_warn(t->c,
                 "%s has changed since this proposal was saved, and the tasks get the old version; "
                 "for the current one, run: strata plan CLIENT %s",
                 t->im.plan, say_name(t->im.plan).text);
}

/* For a text that identify_plan() does not compare with other plans. Only clones that share their tasks at once need its
 * digest. Without a file, it is known by its plan's name, or else by its first task. */
static int check_export(struct transfer *t, struct cli_task_import *request)
{
    struct cli *c = t->c;
    if (!st_lib_carries_records(c->s) || t->digest.text[0] == '\0' || t->im.task_count == 0)
        return 0;

    const char *piped_name = request->name != NULL ? request->name : t->im.tasks[0].key;
    request->source = cli_import_path_name(c, request->path, &t->im);
    if (request->source[0] == '\0')
        request->source = cli_format(c, PLAN_OF_INPUT "import:%s", piped_name);

    t->im.digest = t->digest.text;
    return cli_check_version(c, &(struct plan){.name = request->source}, t->im.digest,
                             CLI_TEXT_EXPORT);
}

/* Only a document can be replaced or copied. The tasks of a tracker are known by their ids. */
static int identify_plan(struct transfer *t, struct cli_task_import *request)
{
    struct cli *c = t->c;
    bool is_proposal = t->im.format == IMPORT_PROPOSAL;
    bool is_named = cli_given(c, &opt_import_plan);
    if (is_named || !(is_proposal || (t->im.has_places && st_is_file(request->path))))
        return is_proposal ? 0 : check_export(t, request);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    write_plan_text(t, &text);
    ST_AUTO(plan_release)
    struct plan plan = {.name = is_proposal ? request->name
                                            : cli_import_path_name(c, request->path, &t->im)};
    struct plan_question question = {
        .text = st_buf_str(&text), .choice = cli_plan_choice(c), .is_split = is_proposal};

    int status =
        cli_identify_plan(c, &plan, question, cli_can_ask() && !c->json && !request->dry_run);
    cli_request_for_plan(c, &plan, request);
    return status != 0 ? status : cli_check_version(c, &plan, t->im.digest, CLI_TEXT_DOCUMENT);
}

static int import_tasks(struct transfer *t)
{
    struct cli *c = t->c;
    struct cli_task_import request = {
        .path = t->path,
        .file = t->file,
        .name = cli_value(c, &opt_import_plan),
        .dry_run = cli_given(c, &opt_dry_run),
        .in_order = cli_given(c, &opt_import_in_order),
        .overwrites = cli_given(c, &opt_overwrite),
        .is_new_plan = cli_plan_choice(c) == PLAN_IS_NEW,
        .is_same_plan = cli_plan_choice(c) == PLAN_IS_SAME,
    };
    if (t->im.format == IMPORT_PROPOSAL) {
        request = cli_request_for_proposal(c, &t->im, request);
        warn_if_outdated(t);
    }

    int status = c->status != 0 ? c->status : identify_plan(t, &request);
    if (status == 0)
        status = cli_check_replaced(c, &request, &t->im);
    return status != 0 ? status : cli_import_tasks(c, &request, &t->im);
}

static int import_for_all_clones(struct transfer *t)
{
    struct cli *c = t->c;
    bool writes = !cli_given(c, &opt_dry_run);
    uint64_t token = 0;
    int status = 0;
    if (writes && t->im.format == IMPORT_PROPOSAL)
        status = shared_tasks_lock(c, &token);
    else
        shared_tasks_fetch(c);
    if (status != 0)
        return status;

    status = import_is_of_tasks(t->im.format) ? import_tasks(t) : import_facts(t);
    if (writes)
        shared_tasks_unlock(c, token);
    return status;
}

/* A folder of Spec Kit, OpenSpec or Kiro stands for its list of tasks. */
static const char *path_to_read(struct cli *c)
{
    const char *path = c->args[0];
    struct st_pathname inner;
    bool may_be_plan = strcmp(path, "-") != 0 && st_is_directory(path) &&
                       !cli_given(c, &opt_format_in) &&
                       import_guess_directory(path) == IMPORT_UNKNOWN;
    return may_be_plan && plan_file_in_folder(path, &inner) ? cli_format(c, "%s", inner.text)
                                                            : path;
}

static int cmd_import(struct cli *c)
{
    if (cli_is_items_import(c, cli_value(c, &opt_format_in)))
        return cli_import_items(c, cli_given(c, &opt_skip_broken));

    bool standard = strcmp(c->args[0], "-") == 0;
    struct transfer t = {.c = c, .path = path_to_read(c)};
    t.file = standard ? "standard input" : t.path;
    cli_name_check(c, "plan", cli_value(c, &opt_import_plan));
    t.im.skip_broken = cli_given(c, &opt_skip_broken);
    t.im.in_phases = cli_given(c, &opt_in_phases);

    bool directory = !standard && st_is_directory(t.file);
    const char *path = standard ? NULL : t.file;
    int status = directory ? read_directory(&t) : read_file(&t, path);
    if (status == 0)
        status = cli_open(c);
    if (status == 0 && import_is_of_tasks(t.im.format) && job_additions_are_held(c->s, c->agent))
        status = cli_error(c, STRATA_DENIED, "propose each task with `strata add`",
                           "under --hold-added, only an operator imports tasks");
    if (status == 0) {
        tell_reading(&t);
        status = import_for_all_clones(&t);
    }
    import_plan_release(&t.plan);
    import_release(&t.im);
    return status;
}

/* clang-format off */
const struct cli_command cli_import_commands[] = {
    {"import", "FILE", 1, 1, {&opt_dry_run, &opt_format_in, &opt_skip_broken, &opt_import_plan,
                              &opt_new_plan, &opt_same_plan, &opt_overwrite,
                              &opt_import_in_order, &opt_in_phases, &opt_items_entity},
     "import facts or tasks from a file",
     "The whole file is checked before the first fact is written. Importing it again adds "
     "nothing. `-` reads standard input. The file must be UTF-8, or have a byte order mark. "
     "Strata recognises these formats:\n\n"
     "csv: a table with the columns entity, attribute and value, separated by commas, semicolons "
     "or tabs. jsonl: JSON objects with the same keys. memory: the entities and relations of an "
     "MCP memory server. beads: issues with an id and a title. queue: tasks in Markdown. items: "
     "a knowledge graph with an items.json for each entity.\n\n"
     "taskmaster: the tasks.json of task-master. prd: the prd.json of a ralph loop. backlog: the "
     "folder of Backlog.md, or one of its files. github: the JSON of `gh issue list` or of "
     "GitHub's API. table: the CSV of Jira, Linear or a spreadsheet. tasks: other JSON objects "
     "with a title. proposal: what `strata plan --save` wrote.\n\n"
     "Of a plan in Markdown, no text is lost. A task's title is its first paragraph, which may "
     "be wrapped. What follows is its data. The rest is stored once, and included in each "
     "prompt.\n\n"
     "If Strata does not understand a state or a dependency, it puts that task on hold and "
     "says so.\n\n"
     "A second import applies what has changed in the file since the first, and keeps what was "
     "changed in Strata. It names each task that it changes, and each field that both sides "
     "changed. If it is unclear whether the file holds a new plan, Strata asks; --new-plan and "
     "--same-plan decide.",
     {{"strata import facts.jsonl", "facts that `strata export` wrote"},
      {"strata import memory.json", "the store of the MCP memory server"},
      {"strata import issues.jsonl", "the issues of beads, with their dependencies"},
      {"strata import QUEUE.md", "tasks: a list with boxes, or headings with a status"},
      {"strata import tasks.json --dry-run", "show what would become of each task"}},
     cmd_import, 0},
    {0},
};
/* clang-format on */
