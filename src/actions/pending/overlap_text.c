/* overlap_text.c - conflicts in a file as lines for people. Each line of the file stands behind a label or
 * a bar, so that it cannot pass for an answer. */
#include "actions/pending/overlaps.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/line_diff.h"
#include "actions/output/print_lines.h"
#include "actions/output/tones.h"
#include "actions/pending/cases_internal.h"
#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"

/* The lines with which both texts begin. */
static struct st_str common_start(struct st_str a, struct st_str b)
{
    size_t size = 0;
    for (size_t i = 0; i < a.n && i < b.n && a.p[i] == b.p[i]; i++)
        if (a.p[i] == '\n')
            size = i + 1;
    return (struct st_str){a.p, size};
}

static struct st_str text_of(const json_t *object, const char *key)
{
    return st_str_of(out_json_get(object, key));
}

/* Lines that all versions begin with do not help to choose. So a long text loses those first, and then its end. */
static void put_text(FILE *f, int indent, const char *label, struct st_str text,
                     struct st_str common, size_t lines_max, bool is_diff)
{
    size_t count = st_line_count(text);
    if (count == 0)
        return;

    (void)fprintf(f, "%*s", indent, "");
    out_put_text(f, label, strlen(label), 0);

    size_t first = 0, end = count;
    if (lines_max != 0 && count > lines_max) {
        first = st_line_count(common_start(text, common));
        if (first > count - lines_max)
            first = count - lines_max;
        end = first + lines_max;
        (void)fprintf(f, " (lines %zu to %zu of %zu)", first + 1, end, count);
    }
    (void)fputc(':', f);

    struct st_str line;
    for (size_t i = 0; i < end && st_line_next(&text, &line); i++) {
        if (i < first)
            continue;
        if (count > 1)
            (void)fprintf(f, "\n%*s  |", indent, "");
        (void)fputc(' ', f);
        tone_set(f, is_diff ? tone_of_diff_line(line) : TONE_PLAIN);
        out_put_text(f, line.p, line.n, lines_max != 0 ? CASE_LINE_SHOWN : 0);
        tone_set(f, TONE_PLAIN);
    }
    (void)fputc('\n', f);
}

static bool is_script(const char *path, struct st_str text)
{
    bool has_shebang = st_text_starts(text, "#!") && !st_name_is_prose(path);
    return (has_shebang || st_name_is_code(path, true)) && !out_is_binary_file(text);
}

/* The versions of a script are whole files. So each is compared with the original, or else with its rival. */
static void put_diff(FILE *f, int indent, const json_t *evidence, size_t index, size_t lines_max)
{
    const json_t *versions = json_object_get(evidence, "shown");
    const json_t *version = json_array_get(versions, index);
    const json_t *rival = json_array_get(versions, index == 0 ? 1 : 0);
    const char *original = out_json_get(evidence, "original");

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new(), after = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf hunks = st_buf_new();
    st_buf_printf(&before, "%s\n", original[0] != '\0' ? original : out_json_get(rival, "text"));
    st_buf_printf(&after, "%s\n", out_json_get(version, "text"));
    out_need_memory(!before.failed && !after.failed);
    out_need_memory(
        out_line_diff(st_buf_str(&before), st_buf_str(&after), &hunks, &(struct out_diff_size){0}));

    /* A diff also stands for the original, so it gets the lines of two texts. */
    struct st_str diff = hunks.n > 0 ? st_buf_str(&hunks) : ST_STR("(unchanged)");
    put_text(f, indent, out_json_get(version, "label"), diff, ST_STR(""), 2 * lines_max, true);
}

void overlap_put_evidence(FILE *f, const json_t *one, int indent, size_t lines_max)
{
    const json_t *evidence = json_object_get(one, "evidence");
    const json_t *versions = json_object_get(evidence, "shown");

    struct st_str common = text_of(json_array_get(versions, 0), "text");
    if (is_script(out_json_get(one, "subject"), common)) {
        for (size_t i = 0; i < json_array_size(versions); i++)
            put_diff(f, indent, evidence, i, lines_max);
        return;
    }

    for (size_t i = 1; i < json_array_size(versions); i++)
        common = common_start(common, text_of(json_array_get(versions, i), "text"));

    put_text(f, indent, "context", text_of(evidence, "context"), common, lines_max, false);
    put_text(f, indent, "original", text_of(evidence, "original"), common, lines_max, false);
    for (size_t i = 0; i < json_array_size(versions); i++) {
        const json_t *version = json_array_get(versions, i);
        put_text(f, indent, out_json_get(version, "label"), text_of(version, "text"), common,
                 lines_max, false);
    }
}

static const char *shown_path(const json_t *one)
{
    return out_json_get(one, json_object_get(one, "local_path") != NULL ? "local_path" : "subject");
}

static void put_item(FILE *f, const json_t *one, size_t lines_max)
{
    /* The heading names the file already. */
    struct st_str title = text_of(one, "title"), rest = title;
    if (st_take_text(&rest, shown_path(one)) && st_take_text(&rest, ": "))
        title = rest;

    (void)fprintf(f, "  %s: %s\n", out_json_get(one, "id"), title.p);
    overlap_put_evidence(f, one, 4, lines_max);
}

void overlap_put_file(FILE *f, const json_t *items, size_t lines_max)
{
    const json_t *first = json_array_get(items, 0);
    const json_t *whole = json_object_get(first, "whole_file");
    size_t count = (size_t)json_integer_value(json_object_get(whole, "count"));
    size_t listed = json_array_size(items);

    tone_put(f, TONE_HEADING, "%s has %zu conflicts", shown_path(first), count);
    tone_line(f, TONE_QUIET, " (%s)", say_age(out_json_get_ms(first, "since")).text);
    for (size_t i = 0; i < listed; i++)
        put_item(f, json_array_get(items, i), lines_max);
    if (listed < count)
        (void)fprintf(f, "  ... and %zu more\n", count - listed);

    tone_line(f, TONE_QUIET, "  without an answer: %s", out_json_get(first, "meanwhile"));
    case_put_answers(f, json_object_get(whole, "answers"));
    say_put(f, "  > Answer one at a time, such as the first: ");
    tone_line(f, TONE_ACCENT, "strata pending %s", out_json_get(first, "id"));
}
