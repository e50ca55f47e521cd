/*
 * report_markdown.c - a report for a pull request or a mail; see report.h.
 *
 * A title may have markup, or words such as "fixes #3" and "@all", on which a forge acts even behind a
 * backslash. In a code span, it does not. So each text that is not plainly harmless becomes one.
 */
#include "actions/output/summaries/report.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"
#include "actions/output/range_output.h"
#include "actions/output/summaries/diagnosis.h"
#include "base/os/terminal.h"

#include <ctype.h>
#include <inttypes.h>
#include <sys/param.h>

static bool is_harmless(const char *text)
{
    for (const char *at = text; *at != '\0'; at++) {
        unsigned char byte = (unsigned char)*at;
        bool is_of_word = byte >= 0x80 || isalnum(byte);
        bool ends_clause = byte == ':' && at[1] == ' ';
        bool begins_link = strncasecmp(at, "www.", 4) == 0 || strncasecmp(at, "gh-", 3) == 0;
        if (begins_link || !(is_of_word || ends_clause || strchr(" ,.;'\"()/-+=?!%", byte) != NULL))
            return false;
    }
    return true;
}

static void put_backticks(FILE *f, size_t count)
{
    for (size_t i = 0; i < count; i++)
        (void)fputc('`', f);
}

/* `before` keeps the text from the beginning of its line, where more signs have a meaning. */
static void put_text(FILE *f, const char *before, const char *text)
{
    (void)fputs(before, f);
    if (is_harmless(text)) {
        say_put(f, "%s", text);
        return;
    }

    size_t longest = 0;
    for (const char *at = text; *at != '\0'; at++)
        longest = MAX(longest, strspn(at, "`"));

    const char *space = longest > 0 ? " " : "";
    put_backticks(f, longest + 1);
    say_put(f, "%s%s%s", space, text, space);
    put_backticks(f, longest + 1);
}

static void put_detail(FILE *f, const char *before, const char *text)
{
    if (text[0] != '\0')
        put_text(f, before, text);
}

static void put_task(FILE *f, const json_t *task, bool is_done)
{
    put_text(f, "- Task ", diagnosis_task(task).text);
    put_text(f, ": ", out_json_get(task, "title"));

    struct out_excerpt work = report_work_of(task);
    struct out_change_size size = out_change_size(json_object_get(task, "change"));
    if (is_done && work.text[0] != '\0') {
        put_text(f, " (", work.text);
        say_put(f, "%s%s)", size.text[0] != '\0' ? "; " : "", size.text);
    }

    put_detail(f, "\n  - Summary: ", out_json_get(task, "summary"));
    put_detail(f, "\n  - Reason: ", is_done ? "" : out_json_get(task, "reason"));
    put_detail(f, "\n  - Reason: ", out_json_get(task, "why"));
}

static void put_list(FILE *f, const json_t *list, const char *heading, bool is_done)
{
    bool has_cases = json_object_get(list, "cases") != NULL;
    const json_t *entries = json_object_get(list, has_cases ? "cases" : "tasks");
    if (json_array_size(entries) == 0)
        return;

    (void)fprintf(f, "\n### %s\n\n", heading);
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        if (has_cases)
            put_text(f, "- Item: ", out_json_get(entry, "title"));
        else
            put_task(f, entry, is_done);
        (void)fputc('\n', f);
    }

    uint64_t more = out_json_get_u64(list, "count") - json_array_size(entries);
    if (more == 0)
        return;

    say_put(f, "- and %" PRIu64 " more", more);
    put_detail(f, ": ", out_json_get(list, "rest"));
    (void)fputc('\n', f);
}

static void put_remarks(FILE *f, const json_t *report)
{
    json_auto_t *lines = report_remark_lines(report);
    if (json_array_size(lines) > 0)
        (void)fputs("\n### Worth a look\n\n", f);

    for (size_t i = 0; i < json_array_size(lines); i++) {
        put_text(f, "- Task ", json_string_value(json_array_get(lines, i)));
        (void)fputc('\n', f);
    }
}

static void put_time(FILE *f, const json_t *report)
{
    const json_t *time = json_object_get(report, "time");
    uint64_t since_ms = report_counted_since_ms(report);
    (void)fputs("\n### Time\n\n", f);
    say_line(f, "- Period: %s, from %.16s",
             report_span(out_json_get_ms(report, "until") - since_ms).text,
             st_local_time(since_ms).text);
    say_line(f, "- Work %s, checks %s, pauses %s, waiting %s",
             report_span(out_json_get_u64(time, "work_ms")).text,
             report_span(out_json_get_u64(time, "check_ms")).text,
             report_span(out_json_get_u64(time, "pause_ms")).text,
             report_span(out_json_get_u64(time, "wait_ms")).text);
    say_line(f, "- %s; all jobs together took %s",
             say_count(out_json_get_u64(report, "attempts"), "attempt", "attempts").text,
             report_span(out_json_get_u64(time, "job_ms")).text);

    const json_t *checks = json_object_get(report, "flaky");
    for (size_t i = 0; i < json_array_size(checks); i++) {
        const json_t *entry = json_array_get(checks, i);
        say_put(f, "- For %s, a check passed only on a retry",
                say_count(out_json_get_u64(entry, "count"), "task", "tasks").text);
        if (out_json_get(entry, "check")[0] != '\0')
            put_text(f, ": ", out_json_get(entry, "check"));
        (void)fputc('\n', f);
    }
}

static void put_nights(FILE *f, const json_t *report)
{
    const json_t *nights = json_object_get(report, "nights");
    for (size_t i = 0; i < json_array_size(nights); i++) {
        const json_t *night = json_array_get(nights, i);
        put_text(f, "\n### Pull request\n\nDone means: on ", out_json_get(night, "target"));
        put_text(f, ". That work reaches ", out_json_get(night, "from"));
        say_line(f, " only by a pull request. %s", report_night_advice(night));
        (void)fputc('\n', f);
        say_line(f, "    %s", report_way_to_open(night));
    }
}

static void put_run(FILE *f, const char *before, const json_t *report)
{
    const json_t *run = json_object_get(report, "run");
    if (run == NULL)
        return;

    (void)fputc('\n', f);
    if (json_is_true(json_object_get(run, "active"))) {
        say_line(f, "%sis still active.", before);
        return;
    }

    (void)fputs(before, f);
    put_text(f, json_is_true(json_object_get(run, "idle")) ? "started no task: " : "ended: ",
             out_json_get(run, "text"));
    (void)fputc('\n', f);
}

void report_put_markdown(FILE *f, const json_t *last)
{
    const json_t *previous = json_object_get(last, "previous");
    const json_t *report = previous != NULL ? previous : last;
    bool has_own_checks = json_object_get(last, "fresh_checks") != NULL;
    put_text(f, "## Report: ", out_json_get(has_own_checks ? last : report, "summary"));
    (void)fputc('\n', f);
    put_run(f, "The run ", report);
    if (previous != NULL)
        put_run(f, "A later run ", last);

    put_list(f, json_object_get(report, "done"), "Done", true);
    put_list(f, json_object_get(report, "cancelled"), "Cancelled", false);
    put_list(f, json_object_get(report, "failed"), "Failed", false);

    const json_t *groups = json_object_get(report, "causes");
    for (size_t i = 0; i < json_array_size(groups); i++) {
        const json_t *group = json_array_get(groups, i);
        put_list(f, group, out_json_get(group, "heading"), false);
    }

    put_list(f, json_object_get(report, "other_waiting"), "Pending", false);
    put_remarks(f, report);
    put_time(f, report);
    put_nights(f, report);
}
