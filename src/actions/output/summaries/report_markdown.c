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

static uint64_t number_at(const json_t *object, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(object, key));
}

static void put_name(FILE *f, const json_t *task)
{
    if (json_is_string(task))
        put_text(f, "Task ", json_string_value(task));
    else
        say_put(f, "Task %lld", (long long)json_integer_value(task));
}

static void put_task(FILE *f, const json_t *task, bool is_done)
{
    put_name(f, json_object_get(task, "seq"));
    put_text(f, ": ", out_json_get(task, "title"));

    const char *reason = out_json_get(task, "reason");
    const char *landed = out_json_get(task, "landed");
    struct out_change_size size = out_change_size(json_object_get(task, "change"));
    if (!is_done && reason[0] != '\0') {
        put_text(f, "\n  - Reason: ", reason);
    } else if (is_done && landed[0] != '\0') {
        char commit[REPORT_COMMIT_SHOWN + 1];
        (void)snprintf(commit, sizeof commit, "%.*s", REPORT_COMMIT_SHOWN,
                       out_json_get(task, "commit"));
        put_text(f, " (", landed);
        if (commit[0] != '\0')
            put_text(f, ", ", commit);
        say_put(f, "%s%s)", size.text[0] != '\0' ? "; " : "", size.text);
    }
}

static void put_list(FILE *f, const json_t *report, const char *name, const char *heading)
{
    const json_t *list = json_object_get(report, name);
    bool has_cases = json_object_get(list, "cases") != NULL;
    const json_t *entries = json_object_get(list, has_cases ? "cases" : "tasks");
    if (json_array_size(entries) == 0)
        return;

    (void)fprintf(f, "\n### %s\n\n", heading);
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        (void)fputs("- ", f);
        if (has_cases)
            put_text(f, "Case: ", out_json_get(entry, "title"));
        else
            put_task(f, entry, strcmp(name, "done") == 0);
        (void)fputc('\n', f);
    }

    if (number_at(list, "count") > json_array_size(entries))
        say_line(f, "- and %" PRIu64 " more", number_at(list, "count") - json_array_size(entries));
}

static void put_time(FILE *f, const json_t *report)
{
    const json_t *time = json_object_get(report, "time");
    uint64_t since_ms = out_json_get_ms(report, "since");
    (void)fputs("\n### Time\n\n", f);
    say_line(f, "- Period: %s, from %.16s",
             report_span(out_json_get_ms(report, "until") - since_ms).text,
             st_local_time(since_ms).text);
    say_line(f, "- Work %s, checks %s, pauses %s, waiting %s",
             report_span(number_at(time, "work_ms")).text,
             report_span(number_at(time, "check_ms")).text,
             report_span(number_at(time, "pause_ms")).text,
             report_span(number_at(time, "wait_ms")).text);
    say_line(f, "- %s; all jobs together took %s",
             say_count(number_at(report, "attempts"), "attempt", "attempts").text,
             report_span(number_at(time, "job_ms")).text);

    const json_t *checks = json_object_get(report, "flaky");
    for (size_t i = 0; i < json_array_size(checks); i++) {
        const json_t *entry = json_array_get(checks, i);
        say_put(f, "- For %s, a check passed only on a repeat",
                say_count(number_at(entry, "count"), "task", "tasks").text);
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

static void put_requests(FILE *f, const json_t *report)
{
    const json_t *requests = json_object_get(report, "requests");
    if (json_array_size(requests) > 0)
        (void)fputs("\n### Open pull requests\n\n", f);

    for (size_t i = 0; i < json_array_size(requests); i++) {
        const json_t *entry = json_array_get(requests, i);
        (void)fputs("- ", f);
        put_task(f, entry, false);
        put_text(f, ", ", out_json_get(entry, "address"));
        (void)fputc('\n', f);
    }
}

void report_put_markdown(FILE *f, const json_t *report)
{
    put_text(f, "## Report: ", out_json_get(report, "summary"));
    (void)fputc('\n', f);
    put_list(f, report, "done", "Done");
    put_list(f, report, "failed", "Failed");
    put_list(f, report, "cancelled", "Cancelled");
    put_list(f, report, "waiting", "Waits for a person");
    put_requests(f, report);
    put_time(f, report);
    put_nights(f, report);
}
