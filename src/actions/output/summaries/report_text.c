/* report_text.c - a report for people; see report.h. */
#include "actions/output/summaries/report.h"

#include "actions/output/print_lines.h"
#include "actions/output/range_output.h"
#include "actions/output/summaries/diagnosis.h"
#include "base/os/terminal.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <inttypes.h>

static uint64_t count_of(const json_t *report, const char *list)
{
    return out_json_get_u64(json_object_get(report, list), "count");
}

static void add_amounts(struct st_buf *line, const char *opening, const json_t *amounts)
{
    for (size_t i = 0; i < json_array_size(amounts); i++) {
        const json_t *entry = json_array_get(amounts, i);
        st_buf_printf(line, "%s%s %s", i == 0 ? opening : " and ", out_json_get(entry, "amount"),
                      out_json_get(entry, "unit"));
    }
}

/* Returns the last task, whose output has that of the check. */
static json_t *add_fresh_check(struct st_buf *line, const json_t *check)
{
    json_auto_t *ids = json_array();
    const json_t *tasks = json_object_get(check, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *task = json_array_get(tasks, i);
        json_t *id = json_is_string(task)
                         ? json_copy((json_t *)task)
                         : json_sprintf("%lld", (long long)json_integer_value(task));
        ids = out_json_append(ids, id);
    }

    json_auto_t *numbers = report_task_numbers(ids);
    bool has_failed = json_is_true(json_object_get(check, "failed"));
    st_buf_printf(line, "%s; %s %s %s", out_json_get(check, "text"),
                  json_array_size(ids) == 1 ? "task" : "tasks", json_string_value(numbers),
                  has_failed ? "may be at fault" : "passed only in a reused one");
    return json_incref(json_array_get(ids, json_array_size(ids) - 1));
}

static void add_counts(struct st_buf *line, const json_t *report)
{
    st_buf_printf(line, "%s done", say_count(count_of(report, "done"), "task", "tasks").text);
    if (count_of(report, "failed") > 0)
        st_buf_printf(line, ", %" PRIu64 " failed", count_of(report, "failed"));
    if (count_of(report, "cancelled") > 0)
        st_buf_printf(line, ", %" PRIu64 " cancelled", count_of(report, "cancelled"));
    if (out_json_get_u64(report, "unfinished") > 0)
        st_buf_printf(line, ", %" PRIu64 " unfinished", out_json_get_u64(report, "unfinished"));
    if (out_json_get_u64(report, "needs_you") > 0)
        st_buf_printf(
            line, "; %s you",
            say_count(out_json_get_u64(report, "needs_you"), "item needs", "items need").text);

    add_amounts(line, "; cost ", json_object_get(report, "cost_totals"));

    const char *estimate = out_json_get(report, "estimated_tokens");
    if (estimate[0] != '\0')
        st_buf_printf(line, " (%s tokens were booked as an estimate)", estimate);

    if (count_of(report, "stopped") > 0)
        st_buf_printf(line, "; %s no cost",
                      say_count(count_of(report, "stopped"), "stopped attempt reported",
                                "stopped attempts reported")
                          .text);
    add_amounts(line, ", so the cost includes an estimate of ",
                json_object_get(json_object_get(report, "stopped"), "estimates"));

    json_auto_t *set_aside = report_cost_totals(json_object_get(report, "set_aside"));
    add_amounts(line, "; still set aside: ", set_aside);
}

json_t *report_summary(const json_t *report)
{
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    const json_t *checks = json_object_get(report, "fresh_checks");
    for (size_t i = 0; i < json_array_size(checks); i++) {
        json_decref(add_fresh_check(&line, json_array_get(checks, i)));
        st_buf_add_text(&line, ". ");
    }

    add_counts(&line, report);
    return line.failed ? NULL : out_json_line("%.*s", (int)line.n, line.p);
}

/* --- what the text and the Markdown share ----------------------------------------------------- */

struct out_excerpt report_work_of(const json_t *task)
{
    const char *landed = out_json_get(task, "landed");
    const char *commit = out_json_get(task, "commit");
    bool has_own_commit = landed[0] != '\0' && commit[0] != '\0' && strcmp(landed, "no code") != 0;

    const json_t *repositories = json_object_get(json_object_get(task, "change"), "repositories");
    if (json_array_size(repositories) > 0)
        return out_excerpt(out_repository_commits(repositories).text);

    char text[2 * sizeof(struct out_excerpt)];
    (void)snprintf(text, sizeof text, "%s%s%.*s", landed, has_own_commit ? ", " : "",
                   has_own_commit ? REPORT_COMMIT_SHOWN : 0, commit);
    return out_excerpt(text);
}

static json_t *with_landings(json_t *lines, const json_t *landings, const char *text)
{
    if (landings == NULL)
        return lines;
    return out_json_append(lines, out_json_line("%s  %s", out_json_get(landings, "numbers"), text));
}

json_t *report_remark_lines(const json_t *report)
{
    json_t *lines =
        with_landings(json_array(), json_object_get(report, "unchecked"),
                      "landed without a check; to set one: strata rules --check COMMAND");
    lines = with_landings(lines, json_object_get(report, "not_landed"),
                          "counted as done, although the work has not landed");
    lines = with_landings(lines, json_object_get(report, "no_code"), "changed no code");

    const json_t *remarks = json_object_get(json_object_get(report, "remarks"), "tasks");
    for (size_t i = 0; i < json_array_size(remarks); i++) {
        const json_t *remark = json_array_get(remarks, i);
        lines = out_json_append(lines, out_json_line("%s  %s", diagnosis_task(remark).text,
                                                     out_json_get(remark, "text")));
    }

    uint64_t more = count_of(report, "remarks") - json_array_size(remarks);
    return more > 0 ? out_json_append(lines, out_json_line("and %" PRIu64 " more", more)) : lines;
}

/* --- the text --------------------------------------------------------------------------------- */

static void put_rest(FILE *f, const json_t *list, const json_t *shown)
{
    uint64_t more = out_json_get_u64(list, "count") - json_array_size(shown);
    const char *numbers = out_json_get(list, "rest");
    if (more > 0)
        say_line(f, "  and %" PRIu64 " more%s%s", more, numbers[0] != '\0' ? ": " : "", numbers);
}

static void put_detail(FILE *f, const char *label, const char *text)
{
    if (text[0] != '\0')
        say_line(f, "     %s%s", label, text);
}

static void put_done(FILE *f, const json_t *task)
{
    struct out_excerpt work = report_work_of(task);
    struct out_change_size size = out_change_size(json_object_get(task, "change"));
    say_put(f, "%s", out_json_get(task, "title"));
    if (work.text[0] != '\0')
        say_put(f, " (%s)", work.text);
    if (size.text[0] != '\0')
        say_put(f, "  %s", size.text);
}

static void put_with_reason(FILE *f, const json_t *task)
{
    const char *reason = out_json_get(task, "reason");
    say_put(f, "%s%s%s", out_json_get(task, "title"), reason[0] != '\0' ? ": " : "", reason);
}

static void put_diagnosed(FILE *f, const json_t *task)
{
    say_put(f, "%s  %s: %s", out_json_get(task, "state"), out_json_get(task, "title"),
            out_json_get(task, "why"));
}

/* The tasks of one list need the same kind of steps, so only those of the first are printed. A blocker is in
 * the report too, with its own steps. */
static void put_steps(FILE *f, const json_t *tasks)
{
    const json_t *first = json_array_get(tasks, 0);
    if (json_object_get(first, "blocker") != NULL)
        return;

    diagnosis_put_steps(f, "  > ", first);
    const json_t *second = json_object_get(json_array_get(tasks, 1), "steps");
    if (second != NULL && !json_equal(second, json_object_get(first, "steps")))
        say_line(f, "  > the steps for each of the others: strata show N");
}

static void put_tasks(FILE *f, const json_t *list, const char *heading,
                      void (*put)(FILE *f, const json_t *task))
{
    const json_t *tasks = json_object_get(list, "tasks");
    if (json_array_size(tasks) == 0)
        return;

    (void)fprintf(f, "\n%s:\n", heading);
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *task = json_array_get(tasks, i);
        say_put(f, "  %s  ", diagnosis_task(task).text);
        put(f, task);
        (void)fputs(json_is_true(json_object_get(task, "after_run")) ? "  (after the run)\n" : "\n",
                    f);
        put_detail(f, "| ", out_json_get(task, "summary"));
        put_detail(f, "last words: ", out_json_get(task, "last_words"));
    }
    put_rest(f, list, tasks);

    put_steps(f, tasks);
}

static void put_causes(FILE *f, const json_t *report)
{
    const json_t *groups = json_object_get(report, "causes");
    for (size_t i = 0; i < json_array_size(groups); i++) {
        const json_t *group = json_array_get(groups, i);
        put_tasks(f, group, out_json_get(group, "heading"), put_diagnosed);
    }
}

static void put_other_items(FILE *f, const json_t *report)
{
    const json_t *list = json_object_get(report, "other_waiting");
    const json_t *cases = json_object_get(list, "cases");
    if (json_array_size(cases) == 0)
        return;

    (void)fputs("\nPending (`strata pending` has the answers):\n", f);
    for (size_t i = 0; i < json_array_size(cases); i++)
        say_line(f, "  %s", out_json_get(json_array_get(cases, i), "title"));
    put_rest(f, list, cases);
}

static void put_remarks(FILE *f, const json_t *report)
{
    json_auto_t *lines = report_remark_lines(report);
    if (json_array_size(lines) > 0)
        (void)fputs("\nWorth a look:\n", f);
    for (size_t i = 0; i < json_array_size(lines); i++)
        say_line(f, "  %s", json_string_value(json_array_get(lines, i)));
}

static void put_number(FILE *f, const char *before, const json_t *number)
{
    if (json_is_string(number))
        say_put(f, "%s%s", before, json_string_value(number));
    else
        say_put(f, "%s%lld", before, (long long)json_integer_value(number));
}

static void put_flaky(FILE *f, const json_t *report)
{
    const json_t *checks = json_object_get(report, "flaky");
    if (json_array_size(checks) > 0)
        (void)fputs("\nFlaky checks (they failed, and passed on a retry):\n", f);

    for (size_t i = 0; i < json_array_size(checks); i++) {
        const json_t *entry = json_array_get(checks, i);
        const json_t *tasks = json_object_get(entry, "tasks");
        const char *check = out_json_get(entry, "check");
        uint64_t count = out_json_get_u64(entry, "count");
        say_put(f, "  %s  (%s", check[0] != '\0' ? check : "a check that this machine lacks",
                count == 1 ? "task" : "tasks");

        for (size_t k = 0; k < json_array_size(tasks); k++)
            put_number(f, k == 0 ? " " : ", ", json_array_get(tasks, k));
        if (count > json_array_size(tasks))
            say_put(f, " and %" PRIu64 " more", count - json_array_size(tasks));
        (void)fputs(")\n", f);
    }
}

/* With one budget or none, the summary says all. */
static void put_costs(FILE *f, const json_t *report)
{
    const json_t *costs = json_object_get(report, "costs");
    if (json_array_size(costs) < 2)
        return;

    for (size_t i = 0; i < json_array_size(costs); i++) {
        const json_t *cost = json_array_get(costs, i);
        const char *budget = out_json_get(cost, "budget");
        say_put(f, "%s%s %s %s%s", i == 0 ? "Cost:     " : ", ", out_json_get(cost, "amount"),
                out_json_get(cost, "unit"),
                budget[0] != '\0' ? "from the budget " : "without a budget", budget);
    }
    (void)fputc('\n', f);
}

static void put_time(FILE *f, const json_t *report)
{
    const json_t *time = json_object_get(report, "time");
    uint64_t since_ms = report_counted_since_ms(report);
    uint64_t until_ms = out_json_get_ms(report, "until");
    (void)fputc('\n', f);
    say_line(f, "Period:   %s, from %.16s", report_span(until_ms - since_ms).text,
             st_local_time(since_ms).text);
    say_line(f, "Time:     work %s, checks %s, pauses %s, waiting %s",
             report_span(out_json_get_u64(time, "work_ms")).text,
             report_span(out_json_get_u64(time, "check_ms")).text,
             report_span(out_json_get_u64(time, "pause_ms")).text,
             report_span(out_json_get_u64(time, "wait_ms")).text);
    say_line(f, "Attempts: %" PRIu64 "; all jobs together took %s",
             out_json_get_u64(report, "attempts"),
             report_span(out_json_get_u64(time, "job_ms")).text);

    uint64_t delay_ms = out_json_get_u64(report, "queue_delay_ms");
    if (delay_ms > 0)
        say_line(f,
                 "Queue:    it delayed the work by %s; to run checks in parallel: strata rules "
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

static void put_run(FILE *f, const char *name, const json_t *report)
{
    const json_t *run = json_object_get(report, "run");
    if (run == NULL)
        return;

    say_line(f, "%s %s", name, run_record_state(run).text);
    if (out_json_get(run, "hint")[0] != '\0')
        say_line(f, "  > %s", out_json_get(run, "hint"));
}

/* A review without a verdict costs money, and moves no task. */
static void put_idle_cost(FILE *f, const json_t *report)
{
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    add_amounts(&line, "  It cost ", json_object_get(report, "cost_totals"));
    if (line.n > 0)
        say_line(f, "%s", st_buf_text(&line));
}

static void put_fresh_checks(FILE *f, const json_t *report)
{
    const json_t *checks = json_object_get(report, "fresh_checks");
    for (size_t i = 0; i < json_array_size(checks); i++) {
        const json_t *check = json_array_get(checks, i);
        ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
        json_auto_t *last = add_fresh_check(&line, check);
        say_line(f, "%s.", st_buf_text(&line));
        say_line(f, "  > see why: strata output %s", json_string_value(last));
        if (json_is_true(json_object_get(check, "failed")))
            say_line(f, "  > take a task off the branch: strata undo N");
    }
}

void report_put(FILE *f, const json_t *report)
{
    const json_t *previous = json_object_get(report, "previous");
    bool has_own_checks = json_object_get(report, "fresh_checks") != NULL;
    put_fresh_checks(f, has_own_checks ? report : previous);
    put_run(f, previous != NULL ? "The last run" : "The run", report);
    if (out_json_get_u64(report, "ended_elsewhere") > 0)
        say_line(f, "  Since then, other replicas have ended %s: strata report --since %s",
                 say_count(out_json_get_u64(report, "ended_elsewhere"), "newer task", "newer tasks")
                     .text,
                 out_json_get(report, "until"));
    if (previous != NULL) {
        put_idle_cost(f, report);
        report = previous;
        put_run(f, "The previous run", report);
    }

    ST_AUTO(st_buf_release) struct st_buf counts = st_buf_new();
    add_counts(&counts, report);
    say_line(f, "%s", st_buf_text(&counts));
    put_tasks(f, json_object_get(report, "done"), "Done", put_done);
    put_tasks(f, json_object_get(report, "cancelled"), "Cancelled", put_with_reason);
    put_tasks(f, json_object_get(report, "failed"), "Failed", put_with_reason);
    put_causes(f, report);
    put_other_items(f, report);
    put_remarks(f, report);
    put_flaky(f, report);
    put_time(f, report);
    put_costs(f, report);
    put_nights(f, report);
}
