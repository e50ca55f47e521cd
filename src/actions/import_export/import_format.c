/* import_format.c - decodes an input, recognises its format, and calls the parser. */
#include "actions/import_export/import.h"

#include "actions/import_export/plan_proposal.h"
#include "actions/output/escapes_and_times.h"
#include "base/util/text_encoding.h"
#include "engine/markdown/task_line.h"
#include "engine/markdown/task_words.h"

/* So many records with an id and a title, and no sign of another tracker, are those of beads. */
#define PLAIN_RECORDS_MAX 1000

static const struct {
    const char *name, *what;
    int (*parse)(struct import *im, const char *text, size_t n);
    /* If the format can be a directory. */
    bool (*is_directory)(const char *dir);
    int (*parse_directory)(struct import *im, const char *dir);
} formats[] = {
    [IMPORT_UNKNOWN] = {"unknown", "", .parse = NULL},
    [IMPORT_JSONL] = {"jsonl", "a file of facts in JSON", .parse = import_parse_jsonl},
    [IMPORT_CSV] = {"csv", "a table of facts", .parse = import_parse_csv},
    [IMPORT_MEMORY] = {"memory", "the file of a memory server", .parse = import_parse_memory},
    [IMPORT_BEADS] = {"beads", "a beads file", .parse = import_parse_beads},
    [IMPORT_QUEUE] = {"queue", "a task list in Markdown", .parse = import_parse_queue},
    [IMPORT_TASKMASTER] = {"taskmaster", "a file of task-master", .parse = import_parse_taskmaster},
    [IMPORT_PRD] = {"prd", "the stories of a ralph loop", .parse = import_parse_prd},
    [IMPORT_BACKLOG] = {"backlog", "a task of Backlog.md", import_parse_backlog,
                        import_is_backlog_directory, import_parse_backlog_directory},
    [IMPORT_GITHUB] = {"github", "a list of GitHub's issues", .parse = import_parse_github},
    [IMPORT_TABLE] = {"table", "a table of tasks", .parse = import_parse_table},
    [IMPORT_PROPOSAL] = {"proposal", "a proposal of `strata plan`", .parse = import_parse_proposal},
    [IMPORT_TASKS] = {"tasks", "a list of tasks in JSON", .parse = import_parse_tasks},
    [IMPORT_DOT] = {"dot", "", .parse = NULL},
};

const char *import_format_name(enum import_format format)
{
    return formats[format].name;
}

const char *import_format_what(enum import_format format)
{
    return formats[format].what;
}

bool import_is_of_tasks(enum import_format format)
{
    return format >= IMPORT_BEADS && format <= IMPORT_TASKS;
}

enum import_format import_format_of(const char *name)
{
    for (enum import_format f = IMPORT_JSONL; f <= IMPORT_DOT; f++)
        if (strcmp(name, formats[f].name) == 0)
            return f;
    return IMPORT_UNKNOWN;
}

/* --- decoding --------------------------------------------------------------------------------- */

/* Data that was copied from a chat has a code fence around it. The line numbers stay. */
static struct st_str without_fence(struct st_str text)
{
    struct st_str all = st_text_trim(text, " \t\r\n");
    if (!st_text_starts(text, "```") || all.n < 7 || memcmp(all.p + all.n - 4, "\n```", 4) != 0)
        return text;
    all.n -= 3;
    return st_text_from(all, st_take_until(&text, '\n').n);
}

/* CRLF stays, because a quoted field of a table may hold it as a part of its value. */
static struct st_str decode_data(struct st_str bytes, struct st_text_form *form,
                                 struct st_buf *store)
{
    struct st_str text = st_text_to_utf8(bytes, form, store);
    return without_fence(form->ending == ST_ENDING_CR ? st_text_decode(bytes, form, store) : text);
}

/* --- recognising ------------------------------------------------------------------------------ */

/* Stops at the first record that only one format has. task_count counts those that may be of beads. */
static void recognise_record(struct import *im, json_t *o)
{
    bool plain = import_member(o, "id") != NULL && import_member(o, "title") != NULL;

    if (import_is_of_memory(o))
        im->format = IMPORT_MEMORY;
    else if (import_member(o, "attribute") != NULL || import_member(o, "counter") != NULL)
        im->format = IMPORT_JSONL;
    else
        im->format = import_tracker_of(o, im->section);

    /* The reader of beads does not look into these lists. */
    bool as_beads = im->format == IMPORT_BEADS || (im->format == IMPORT_UNKNOWN && plain);
    if (as_beads && im->in_task_list)
        im->format = IMPORT_TASKS;

    im->task_count += plain;
    if (im->format != IMPORT_UNKNOWN || im->task_count == PLAIN_RECORDS_MAX)
        im->code = STRATA_INTERRUPTED;
}

/* For JSON without a whole record: it is empty or broken. Its reader then names the cause. */
static enum import_format by_keywords(struct st_str text)
{
    static const struct {
        const char *word;
        enum import_format format;
    } signs[] = {{"\"attribute\"", IMPORT_UNKNOWN}, {"\"userStories\"", IMPORT_PRD},
                 {"\"tasks\"", IMPORT_TASKMASTER},  {"\"issue_type\"", IMPORT_BEADS},
                 {"\"html_url\"", IMPORT_GITHUB},   {"\"number\"", IMPORT_GITHUB},
                 {"\"title\"", IMPORT_TASKS}};

    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (st_text_find(text, signs[i].word) != NULL)
            return signs[i].format;
    return IMPORT_UNKNOWN;
}

static bool looks_like_json(struct st_str text)
{
    text = st_text_trim(text, " \t\r\n");
    if (st_take_text(&text, "["))
        text = st_text_trim(text, " \t\r\n");
    return st_text_starts(text, "{");
}

static bool has_task(struct st_str text)
{
    const char *state;
    for (struct st_str line; st_line_next(&text, &line);) {
        if (st_text_starts(line, "# Task ID:"))
            return true;

        bool listed = st_md_take_marker(&line);
        if (st_task_line_begins(st_md_trim(line)))
            return true;
        if (listed && st_word_take_box(&line, &state) == ST_KNOWN_BOX)
            return true;
    }
    return false;
}

static enum import_format by_content(struct st_str text)
{
    if (import_is_proposal(text) || (import_has_proposal(text) && !has_task(text)))
        return IMPORT_PROPOSAL;
    if (import_has_csv_header(text))
        return IMPORT_CSV;
    if (import_is_of_backlog(text))
        return IMPORT_BACKLOG;

    bool json = looks_like_json(text);
    if (!json && import_has_task_header(text))
        return IMPORT_TABLE;
    if (has_task(text))
        return IMPORT_QUEUE;

    ST_AUTO(import_release) struct import im = {.skip_broken = true};
    (void)import_task_records(&im, text, recognise_record);
    if (im.format != IMPORT_UNKNOWN)
        return im.format;
    if (im.task_count > 0)
        return IMPORT_BEADS;
    return json ? by_keywords(text) : IMPORT_UNKNOWN;
}

static enum import_format by_name(const char *name)
{
    static const struct {
        const char *ending;
        enum import_format format;
    } names[] = {{".md", IMPORT_QUEUE},          {".markdown", IMPORT_QUEUE},
                 {"issues.jsonl", IMPORT_BEADS}, {"beads.jsonl", IMPORT_BEADS},
                 {".csv", IMPORT_CSV},           {".tsv", IMPORT_CSV},
                 {".jsonl", IMPORT_JSONL},       {".ndjson", IMPORT_JSONL}};
    for (size_t i = 0; name != NULL && i < sizeof names / sizeof *names; i++)
        if (out_ends_with(name, names[i].ending))
            return names[i].format;
    return IMPORT_UNKNOWN;
}

enum import_format import_guess(const char *name, const char *bytes, size_t n)
{
    enum import_format named = by_name(name);
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = decode_data((struct st_str){bytes, n}, &form, &store);
    if (named == IMPORT_QUEUE) /* Markdown may quote any of the others */
        return import_is_of_backlog(text) ? IMPORT_BACKLOG : named;

    enum import_format found = by_content(text);
    /* A cell of another table may hold a checkbox. */
    if (found != IMPORT_UNKNOWN && (found != IMPORT_QUEUE || named == IMPORT_UNKNOWN))
        return found;
    text = st_text_trim(text, " \t\r\n");
    bool json = text.n == 0 || text.p[0] == '{' || st_str_equal(text, ST_STR("[]"));
    return named == IMPORT_UNKNOWN && json ? IMPORT_JSONL : named;
}

const char *import_nearest_advice(const char *name, const char *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = decode_data((struct st_str){bytes, n}, &form, &store);
    struct st_str rest = st_text_trim(text, " \t\r\n"), first = st_take_until(&rest, '\n');

    if (name != NULL && (out_ends_with(name, ".yaml") || out_ends_with(name, ".yml")))
        return "it is YAML, and the nearest format is `tasks`: convert it to JSON";
    if (st_text_starts(first, "<"))
        return "it is XML or HTML, and the nearest format is `table`: export it as CSV";
    if (st_text_starts(first, "[") || st_text_starts(first, "{"))
        return "it is JSON, and the nearest formats are `tasks` and `jsonl`: a task is an object "
               "with \"title\", and a fact one with \"entity\", \"attribute\" and \"value\"";
    if (st_text_find(first, "\t") != NULL || st_text_find(first, ",") != NULL ||
        st_text_find(first, ";") != NULL)
        return "the nearest formats are `table` and `csv`: tasks need a header such as "
               "Title,Status, and facts the header entity,attribute,value";
    return "no line is a task, and the nearest format is `queue`: begin each task with `- [ ]`";
}

const char *import_packed_advice(const char *bytes, size_t n)
{
    struct st_str s = {bytes, n};
    if (st_text_starts(s, "PK\3\4") || st_text_starts(s, "\xd0\xcf\x11\xe0"))
        return "this is a workbook or an archive, not a text; save the table as CSV";
    if (st_text_starts(s, "\x1f\x8b"))
        return "this file is compressed; run `gzip -dc FILE | strata import -`";
    if (st_text_starts(s, "SQLite format 3"))
        return "this is a database; for that of beads, run `bd export | strata import -`";
    return NULL;
}

/* --- parsing ---------------------------------------------------------------------------------- */

int import_parse(struct import *im, enum import_format format, const char *bytes, size_t n)
{
    if (n > IMPORT_SIZE_MAX)
        return import_fail(im, STRATA_LIMIT, "the input has more than %zu bytes; split it",
                           IMPORT_SIZE_MAX);
    ST_ASSERT(formats[format].parse != NULL);
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = {bytes, n};
    bool markdown = format == IMPORT_QUEUE;
    text = markdown ? st_text_decode(text, &form, &store) : decode_data(text, &form, &store);
    if (format == IMPORT_CSV && !import_has_csv_header(text) && import_has_task_header(text))
        format = IMPORT_TABLE;
    im->format = format;
    im->line = form.bad_line;
    /* The other parsers find such lines themselves, and can skip them. */
    if (form.bad_line != 0 && (markdown || format == IMPORT_BACKLOG || !im->skip_broken))
        return import_fail(im, STRATA_INVALID, "this line %s", st_text_problem(&form));
    if (import_allocated(im, !store.failed))
        formats[format].parse(im, text.p, text.n);
    for (size_t i = 0; markdown && i < im->task_count; i++) {
        im->line = im->lines[i];
        import_check_task(im, &im->tasks[i]);
    }
    return im->code;
}

/* --- directories ------------------------------------------------------------------------------ */

enum import_format import_guess_directory(const char *dir)
{
    for (enum import_format f = IMPORT_JSONL; f < IMPORT_DOT; f++)
        if (formats[f].is_directory != NULL && formats[f].is_directory(dir))
            return f;
    return IMPORT_UNKNOWN;
}

int import_parse_directory(struct import *im, enum import_format format, const char *dir)
{
    im->format = format;
    if (formats[format].parse_directory == NULL)
        return import_fail(im, STRATA_INVALID, "this is a directory, not %s", formats[format].what);
    return formats[format].parse_directory(im, dir);
}
