/* report_words.c - the pure functions that shorten what a report says; see report.h. */
#include "actions/output/summaries/report.h"

#include "actions/output/print_lines.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

/* More numbers would help no reader. Bytes. */
#define NUMBERS_SIZE_MAX 2000

/* --- task numbers ----------------------------------------------------------------------------- */

/* "143@pi" is the number 143 with the suffix "@pi". */
struct task_number {
    uint64_t number;
    const char *suffix;
};

static int by_suffix_and_number(const void *a, const void *b)
{
    const struct task_number *x = a, *y = b;
    int order = strcmp(x->suffix, y->suffix);
    return order != 0 ? order : (x->number > y->number) - (x->number < y->number);
}

static bool follows(const struct task_number *next, const struct task_number *before)
{
    return next->number == before->number + 1 && strcmp(next->suffix, before->suffix) == 0;
}

json_t *report_task_numbers(const json_t *ids)
{
    size_t count = json_array_size(ids);
    struct task_number *tasks = calloc(count + 1, sizeof *tasks);
    if (tasks == NULL)
        return NULL;

    for (size_t i = 0; i < count; i++) {
        char *suffix;
        tasks[i].number = strtoull(json_string_value(json_array_get(ids, i)), &suffix, 10);
        tasks[i].suffix = suffix;
    }
    qsort(tasks, count, sizeof *tasks, by_suffix_and_number);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    size_t first = 0;
    while (first < count && text.n < NUMBERS_SIZE_MAX) {
        size_t last = first;
        while (last + 1 < count && follows(&tasks[last + 1], &tasks[last]))
            last++;

        st_buf_printf(&text, "%s%" PRIu64, first > 0 ? ", " : "", tasks[first].number);
        if (last > first)
            st_buf_printf(&text, "-%" PRIu64, tasks[last].number);
        st_buf_add_text(&text, tasks[first].suffix);
        first = last + 1;
    }

    if (first < count)
        st_buf_add_text(&text, ", ...");
    free(tasks);
    return text.failed ? NULL : out_json_text(st_buf_text(&text), text.n);
}

/* --- an agent's summary ----------------------------------------------------------------------- */

/* A code fence, a horizontal rule, the line under a table's head, or a script's line with its cost. */
static bool has_no_prose(struct st_str line)
{
    return st_text_starts(line, "```") || st_text_trim(line, "-=*_~|: ").n == 0 ||
           st_text_starts(line, "{\"strata_cost\"");
}

/* The text of a Markdown heading. Empty: the line is none. */
static struct st_str heading_of(struct st_str line)
{
    bool is_heading = st_text_starts(line, "# ") || st_text_starts(line, "##");
    return is_heading ? st_text_trim(line, "#*: ") : ST_STR("");
}

/* Agents often begin with such a heading, which says nothing. Another one, such as "Not done", may say all. */
static bool is_empty_heading(struct st_str heading)
{
    static const char *const words[] = {"summary", "overview", "result", "summary of changes",
                                        NULL};
    return st_text_is_one_of(heading, words);
}

struct out_excerpt report_summary_of(struct st_str result)
{
    char text[2 * sizeof(struct out_excerpt)] = "";
    size_t size = 0;
    struct st_str line;
    while (size + 1 < sizeof text && st_line_next(&result, &line)) {
        line = st_text_trim(line, " \t\r");
        struct st_str heading = heading_of(line);
        if (has_no_prose(line) || is_empty_heading(heading))
            continue;

        struct st_str words = heading.n > 0 ? heading : line;
        (void)snprintf(text + size, sizeof text - size, "%s%.*s%s", size > 0 ? " " : "",
                       (int)words.n, words.p, heading.n > 0 ? ":" : "");
        size = strlen(text);
    }
    return out_excerpt(text);
}

/* --- costs and times -------------------------------------------------------------------------- */

static uint64_t amount_of(const json_t *cost)
{
    uint64_t amount = 0;
    (void)strata_amount_parse(out_json_get(cost, "amount"), &amount);
    return amount;
}

json_t *report_cost_totals(const json_t *costs)
{
    json_auto_t *by_unit = json_object();
    for (size_t i = 0; i < json_array_size(costs); i++) {
        const json_t *cost = json_array_get(costs, i);
        const char *unit = out_json_get(cost, "unit");
        uint64_t sum =
            MIN(amount_of(json_object_get(by_unit, unit)) + amount_of(cost), STRATA_AMOUNT_MAX);
        json_t *total =
            json_pack("{s:s,s:s}", "unit", unit, "amount", strata_amount_text(sum).text);
        out_need_memory(json_object_set_new(by_unit, unit, total) == 0);
    }

    json_t *totals = json_array();
    for (void *at = json_object_iter(by_unit); at != NULL; at = json_object_iter_next(by_unit, at))
        totals = out_json_append(totals, json_incref(json_object_iter_value(at)));
    return totals;
}

uint64_t report_counted_since_ms(const json_t *report)
{
    const json_t *time = json_object_get(report, "time");
    uint64_t busy_ms = out_json_get_u64(time, "work_ms") + out_json_get_u64(time, "check_ms");
    uint64_t idle_ms = out_json_get_u64(time, "pause_ms") + out_json_get_u64(time, "wait_ms");
    return out_json_get_ms(report, "until") - busy_ms - idle_ms;
}

struct report_span_words report_span(uint64_t ms)
{
    struct report_span_words words;
    uint64_t seconds = (ms + 500) / 1000;
    if (seconds < 120)
        (void)snprintf(words.text, sizeof words.text, "%" PRIu64 " s", seconds);
    else if (seconds < 3600)
        (void)snprintf(words.text, sizeof words.text, "%" PRIu64 " min", seconds / 60);
    else
        (void)snprintf(words.text, sizeof words.text, "%" PRIu64 " h %u min", seconds / 3600,
                       (unsigned)(seconds / 60 % 60));
    return words;
}
