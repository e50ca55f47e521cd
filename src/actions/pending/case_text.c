/* case_text.c - a case as lines for people. Each line of a user's text stands behind a label or
 * a bar, so that it cannot pass for an answer. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/file_changes.h"
#include "actions/output/print_lines.h"
#include "actions/output/tones.h"
#include "actions/pending/cases_internal.h"
#include "actions/pending/overlaps.h"
#include "base/util/text_scan.h"

/* Blocked tasks that fit one line. */
#define TASKS_SHOWN 3
/* Lines that name a failure, from the part of a text that is left out. */
#define FAILURES_SHOWN 3

static void put_member(FILE *f, const json_t *object, const char *key, size_t max)
{
    const char *text = out_json_get(object, key);
    out_put_text(f, text, strlen(text), max);
}

void case_put_candidate(FILE *f, const json_t *item, bool whole)
{
    if (json_is_null(json_object_get(item, "value")))
        (void)fputs("no value (unset)", f);
    if (json_is_true(json_object_get(item, "link")))
        (void)fputs("-> ", f);
    put_member(f, item, "value", whole ? 0 : CASE_LINE_SHOWN);
    (void)fputs(" (", f);
    out_put_origin(f, out_now_ms(), out_author(item), out_json_get(item, "replica"),
                   out_json_get_ms(item, "time"), true);
    bool shown =
        json_object_get(item, "number") != NULL && json_is_true(json_object_get(item, "shown"));
    (void)fputs(shown ? ", shown meanwhile)\n" : ")\n", f);
}

static const char *next_line(const char *p)
{
    p += strcspn(p, "\n");
    return p + (*p != '\0');
}

/* How test runners and compilers mark a failure. */
static bool names_failure(const char *line)
{
    static const char *const marks[] = {"FAIL", "not ok ", "error:", "Error:", "panic", NULL};
    struct st_str text = {line, strcspn(line, "\n")};
    for (const char *const *mark = marks; *mark != NULL; mark++)
        if (st_text_find(text, *mark) != NULL)
            return true;
    return false;
}

/* Of a long text it shows the end, where a program says what went wrong, and the first failures before that. */
static void put_shown(FILE *f, const json_t *shown, size_t lines_max)
{
    const char *text = out_json_get(shown, "text");
    size_t count = 0;
    for (const char *p = text; *p != '\0'; p = next_line(p))
        count++;

    /* A person approves all of these. */
    const char *label = out_json_get(shown, "label");
    bool is_diff = strcmp(label, CASE_LABEL_GUARDED) == 0;
    if (strcmp(label, "command") == 0 || is_diff)
        lines_max = 0;

    size_t skip = lines_max != 0 && count > lines_max ? count - lines_max : 0;
    (void)fputs("  ", f);
    put_member(f, shown, "label", 0);
    if (skip > 0)
        (void)fprintf(f, " (the last %zu of %zu lines)", lines_max, count);
    (void)fputc(':', f);

    size_t failures = 0;
    for (size_t i = 0; i < count; i++, text = next_line(text)) {
        bool is_shown = i >= skip || (names_failure(text) && ++failures <= FAILURES_SHOWN);
        if (!is_shown)
            continue;
        (void)fputs(count > 1 ? "\n    | " : " ", f);
        struct st_str line = {text, strcspn(text, "\n")};
        tone_set(f, is_diff ? tone_of_diff_line(line) : TONE_PLAIN);
        out_put_text(f, line.p, line.n, lines_max != 0 ? CASE_LINE_SHOWN : 0);
        tone_set(f, TONE_PLAIN);
    }
    (void)fputc('\n', f);
}

static void put_blocked(FILE *f, const json_t *holds_up)
{
    size_t count = (size_t)json_integer_value(json_object_get(holds_up, "count"));
    for (size_t i = 0; i < count && i < TASKS_SHOWN; i++) {
        const json_t *task = json_array_get(json_object_get(holds_up, "tasks"), i);
        (void)fprintf(f, "%s%s (", i == 0 ? "  blocks: " : ", ", out_json_get(task, "id"));
        put_member(f, task, "title", 0);
        (void)fputc(')', f);
    }
    if (count > TASKS_SHOWN)
        (void)fprintf(f, " and %zu more", count - TASKS_SHOWN);
    if (count > 0)
        (void)fputc('\n', f);
}

static void put_values(FILE *f, const json_t *items, size_t lines_max)
{
    for (size_t i = 0; i < json_array_size(items); i++) {
        (void)fprintf(f, "  %zu) ", i + 1);
        case_put_candidate(f, json_array_get(items, i), lines_max == 0);
    }
}

void case_put_evidence(FILE *f, const json_t *one, size_t lines_max)
{
    const char *kind = out_json_get(one, "kind");
    const json_t *evidence = json_object_get(one, "evidence");
    const json_t *shown = json_object_get(evidence, "shown");

    put_blocked(f, json_object_get(one, "holds_up"));
    if (strcmp(kind, case_kind_names[CASE_CONFLICT]) == 0) {
        put_values(f, json_object_get(evidence, "items"), lines_max);
    } else if (strcmp(kind, case_kind_names[CASE_OVERLAP]) == 0) {
        overlap_put_evidence(f, one, 2, lines_max);
    } else {
        for (size_t i = 0; i < json_array_size(shown); i++)
            put_shown(f, json_array_get(shown, i), lines_max);
    }
    tone_line(f, TONE_QUIET, "  without an answer: %s", out_json_get(one, "meanwhile"));
}

void case_put_answers(FILE *f, const json_t *answers)
{
    for (size_t i = 0; i < json_array_size(answers); i++) {
        say_put(f, "  > %s: ", out_json_get(json_array_get(answers, i), "label"));
        tone_line(f, TONE_ACCENT, "%s", out_json_get(json_array_get(answers, i), "command"));
    }
}

void case_put(FILE *f, const json_t *one, size_t lines_max)
{
    tone_put(f, TONE_HEADING, "%s", out_json_get(one, "title"));
    tone_line(f, TONE_QUIET, " (%s)", say_age(out_json_get_ms(one, "since")).text);
    case_put_evidence(f, one, lines_max);
    case_put_answers(f, json_object_get(one, "answers"));
}

/* A new object: by path, the cases that have answers for their whole file. */
static json_t *group_by_file(const json_t *cases)
{
    json_t *files = json_object();
    for (size_t i = 0; i < json_array_size(cases); i++) {
        json_t *one = json_array_get(cases, i);
        const char *path = out_json_get(one, "subject");
        if (json_object_get(one, "whole_file") == NULL)
            continue;
        if (json_object_get(files, path) == NULL)
            out_need_memory(json_object_set_new(files, path, json_array()) == 0);
        out_need_memory(json_array_append(json_object_get(files, path), one) == 0);
    }
    return files;
}

void cases_put(FILE *f, const json_t *cases, size_t lines_max)
{
    json_auto_t *files = group_by_file(cases);
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *one = json_array_get(cases, i);
        const json_t *of_file = json_object_get(files, out_json_get(one, "subject"));
        bool is_grouped = json_object_get(one, "whole_file") != NULL;
        if (is_grouped && one != json_array_get(of_file, 0))
            continue;

        if (i > 0)
            (void)fputc('\n', f);
        if (is_grouped)
            overlap_put_file(f, of_file, lines_max);
        else
            case_put(f, one, lines_max);
    }
}
