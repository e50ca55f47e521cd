/* report_text.c - a report for people; see report.h. */
#include "actions/output/summaries/report.h"

#include "actions/output/print_lines.h"
#include "actions/output/range_output.h"
#include "base/os/terminal.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <inttypes.h>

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

static uint64_t number_at(const json_t *object, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(object, key));
}

static uint64_t count_of(const json_t *report, const char *list)
{
    return number_at(json_object_get(report, list), "count");
}

static void add_amounts(struct st_buf *line, const char *opening, const json_t *amounts)
{
    for (size_t i = 0; i < json_array_size(amounts); i++) {
        const json_t *entry = json_array_get(amounts, i);
        st_buf_printf(line, "%s%s %s", i == 0 ? opening : ", ", out_json_get(entry, "amount"),
                      out_json_get(entry, "unit"));
    }
}

json_t *report_summary(const json_t *report)
{
    ST_AUTO(st_buf_release) struct st_buf line = {.alloc = st_alloc_libc()};
    st_buf_printf(&line, "%s done", say_count(count_of(report, "done"), "task", "tasks").text);
    if (count_of(report, "failed") > 0)
        st_buf_printf(&line, ", %" PRIu64 " failed", count_of(report, "failed"));
    if (count_of(report, "cancelled") > 0)
        st_buf_printf(&line, ", %" PRIu64 " cancelled", count_of(report, "cancelled"));
    if (number_at(report, "unfinished") > 0)
        st_buf_printf(&line, ", %" PRIu64 " unfinished", number_at(report, "unfinished"));
    if (count_of(report, "waiting") > 0)
        st_buf_printf(&line, "; %s for you",
                      say_count(count_of(report, "waiting"), "case waits", "cases wait").text);

    add_amounts(&line, "; cost ", json_object_get(report, "costs"));

    const char *estimate = out_json_get(report, "estimated_tokens");
    if (estimate[0] != '\0')
        st_buf_printf(&line, " (%s tokens were booked as an estimate)", estimate);

    add_amounts(&line, "; still set aside: ", json_object_get(report, "set_aside"));
    return line.failed ? NULL : out_json_line("%.*s", (int)line.n, line.p);
}

static void put_rest(FILE *f, uint64_t count, const json_t *shown)
{
    if (count > json_array_size(shown))
        say_line(f, "  and %" PRIu64 " more", count - json_array_size(shown));
}

static void put_number(FILE *f, const char *before, const json_t *number)
{
    if (json_is_string(number))
        say_put(f, "%s%s", before, json_string_value(number));
    else
        say_put(f, "%s%lld", before, (long long)json_integer_value(number));
}

static void put_task(FILE *f, const json_t *task, bool is_done)
{
    put_number(f, "  ", json_object_get(task, "seq"));
    say_put(f, "  %s", out_json_get(task, "title"));

    const char *reason = out_json_get(task, "reason");
    const char *landed = out_json_get(task, "landed");
    const char *commit = out_json_get(task, "commit");
    if (!is_done && reason[0] != '\0')
        say_put(f, ": %s", reason);
    else if (is_done && landed[0] != '\0' && commit[0] != '\0')
        say_put(f, " (%s, %.*s)", landed, REPORT_COMMIT_SHOWN, commit);

    struct out_change_size size = out_change_size(json_object_get(task, "change"));
    if (is_done && size.text[0] != '\0')
        say_put(f, "  %s", size.text);
    (void)fputc('\n', f);

    const char *last_words = out_json_get(task, "last_words");
    if (last_words[0] != '\0')
        say_line(f, "     last words: %s", last_words);
}

static void put_tasks(FILE *f, const json_t *report, const char *list, const char *heading)
{
    const json_t *tasks = json_object_get(json_object_get(report, list), "tasks");
    if (json_array_size(tasks) == 0)
        return;

    (void)fprintf(f, "\n%s\n", heading);
    for (size_t i = 0; i < json_array_size(tasks); i++)
        put_task(f, json_array_get(tasks, i), strcmp(list, "done") == 0);
    put_rest(f, count_of(report, list), tasks);
}

static void put_cases(FILE *f, const json_t *report)
{
    const json_t *cases = json_object_get(json_object_get(report, "waiting"), "cases");
    if (json_array_size(cases) == 0)
        return;

    (void)fputs("\nWaits for you (`strata pending` has the answers):\n", f);
    for (size_t i = 0; i < json_array_size(cases); i++)
        say_line(f, "  %s", out_json_get(json_array_get(cases, i), "title"));
    put_rest(f, count_of(report, "waiting"), cases);
}

static void put_remarks(FILE *f, const json_t *report)
{
    const json_t *remarks = json_object_get(json_object_get(report, "remarks"), "tasks");
    if (json_array_size(remarks) == 0)
        return;

    (void)fputs("\nWorth a look:\n", f);
    for (size_t i = 0; i < json_array_size(remarks); i++) {
        const json_t *remark = json_array_get(remarks, i);
        put_number(f, "  ", json_object_get(remark, "seq"));
        say_line(f, "  %s", out_json_get(remark, "text"));
    }
    put_rest(f, count_of(report, "remarks"), remarks);
}

static void put_requests(FILE *f, const json_t *report)
{
    const json_t *requests = json_object_get(report, "requests");
    if (json_array_size(requests) > 0)
        (void)fputs("\nOpen pull requests (the next run, or `strata land`, goes on with them):\n",
                    f);

    for (size_t i = 0; i < json_array_size(requests); i++) {
        const json_t *entry = json_array_get(requests, i);
        const char *title = out_json_get(entry, "title");
        put_number(f, "  ", json_object_get(entry, "seq"));
        say_line(f, "  %s  %s", say_cut(title, strlen(title), SAY_VALUE_SHOWN).text,
                 out_json_get(entry, "address"));
    }
}

static void put_flaky(FILE *f, const json_t *report)
{
    const json_t *checks = json_object_get(report, "flaky");
    if (json_array_size(checks) > 0)
        (void)fputs("\nFlaky checks (they failed, and passed on a repeat):\n", f);

    for (size_t i = 0; i < json_array_size(checks); i++) {
        const json_t *entry = json_array_get(checks, i);
        const json_t *tasks = json_object_get(entry, "tasks");
        const char *check = out_json_get(entry, "check");
        uint64_t count = number_at(entry, "count");
        say_put(f, "  %s  (%s", check[0] != '\0' ? check : "a check that this machine lacks",
                count == 1 ? "task" : "tasks");

        for (size_t k = 0; k < json_array_size(tasks); k++)
            put_number(f, k == 0 ? " " : ", ", json_array_get(tasks, k));
        if (count > json_array_size(tasks))
            say_put(f, " and %" PRIu64 " more", count - json_array_size(tasks));
        (void)fputs(")\n", f);
    }
}

static void put_time(FILE *f, const json_t *report)
{
    const json_t *time = json_object_get(report, "time");
    uint64_t since_ms = out_json_get_ms(report, "since");
    uint64_t until_ms = out_json_get_ms(report, "until");
    (void)fputc('\n', f);
    say_line(f, "Period:   %s, from %.16s", report_span(until_ms - since_ms).text,
             st_local_time(since_ms).text);
    say_line(f, "Time:     work %s, checks %s, pauses %s, waiting %s",
             report_span(number_at(time, "work_ms")).text,
             report_span(number_at(time, "check_ms")).text,
             report_span(number_at(time, "pause_ms")).text,
             report_span(number_at(time, "wait_ms")).text);
    say_line(f, "Attempts: %" PRIu64 "; all jobs together took %s", number_at(report, "attempts"),
             report_span(number_at(time, "job_ms")).text);

    uint64_t delay_ms = number_at(report, "queue_delay_ms");
    if (delay_ms > 0)
        say_line(f,
                 "Queue:    it held the work up by %s; to check more at once: strata rules "
                 "--check-jobs N",
                 report_span(delay_ms).text);
}

static void put_nights(FILE *f, const json_t *report)
{
    const json_t *nights = json_object_get(report, "nights");
    for (size_t i = 0; i < json_array_size(nights); i++) {
        const json_t *night = json_array_get(nights, i);
        (void)fputc('\n', f);
        say_line(f, "Done means: on %s. That work reaches %s only by a pull request.",
                 out_json_get(night, "target"), out_json_get(night, "from"));
        say_line(f, "%s", report_night_advice(night));
        say_line(f, "  %s", report_way_to_open(night));
    }
}

void report_put(FILE *f, const json_t *report)
{
    say_line(f, "%s", out_json_get(report, "summary"));
    put_tasks(f, report, "done", "Done:");
    put_tasks(f, report, "failed", "Failed:");
    put_tasks(f, report, "cancelled", "Cancelled:");
    put_cases(f, report);
    put_requests(f, report);
    put_remarks(f, report);
    put_flaky(f, report);
    put_time(f, report);
    put_nights(f, report);
}
