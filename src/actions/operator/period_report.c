/* period_report.c - the action `report`. */
#include "actions/dispatch/action.h"
#include "actions/output/summaries/report.h"

#include <stdlib.h>
#include <sys/param.h>

#define PERIOD_MS_DEFAULT (24ull * 3600 * 1000)

static const struct param param_report_since = {
    .name = "since",
    .option = "--since",
    .placeholder = "TIME",
    .help = "the start of the period: a time, or a duration before now",
    .type = PARAM_PAST,
};

static const struct param param_report_until = {
    .name = "until",
    .option = "--until",
    .placeholder = "TIME",
    .help = "the end of the period; default: now",
    .type = PARAM_PAST_END,
};

static const struct param param_report_markdown = {
    .name = "markdown",
    .option = "--markdown",
    .help = "print Markdown, for a pull request or a mail",
    .type = PARAM_FLAG,
};

static const struct param param_report_lanes = {
    .name = "lanes",
    .option = "--lanes",
    .help = "with --json: add when each job worked on which task",
    .type = PARAM_FLAG,
};

/* The period may borrow `run`. */
static struct report_period period_of(const struct action_call *call, struct run_record *run)
{
    uint64_t now_ms = out_now_ms();
    bool is_given =
        action_given(call, &param_report_since) || action_given(call, &param_report_until);
    if (!is_given && run_record_find(call->s, RUN_LATEST, run) && run->began_ms <= now_ms)
        return report_period_of(run);

    struct report_period period = {0};
    period.until_ms = MIN(action_number(call, &param_report_until, now_ms), now_ms);
    uint64_t day_before_ms = period.until_ms - MIN(period.until_ms, PERIOD_MS_DEFAULT);
    period.since_ms = action_number(call, &param_report_since, day_before_ms);
    return period;
}

static int make_report(const struct action_call *call, struct report_period period, json_t **out)
{
    int code = report_make(call->s, period, action_limit(call), out);
    if (code == STRATA_OK && action_given(call, &param_report_lanes))
        code = report_add_lanes(call->s, period, *out);
    return code;
}

/* A program that reports after each run must not count the same work twice. So what an idle run would hide is
 * a member: the previous run, or else the last day, if a task has become done in it. */
static int add_previous(const struct action_call *call, json_t *report)
{
    struct run_record run;
    uint64_t now_ms = out_now_ms();
    struct report_period period = {now_ms - PERIOD_MS_DEFAULT, now_ms, NULL};
    if (run_record_find(call->s, RUN_LATEST_WORKED, &run))
        period = report_period_of(&run);

    json_auto_t *previous = NULL;
    int code = make_report(call, period, &previous);
    bool has_done =
        json_integer_value(json_object_get(json_object_get(previous, "done"), "count")) > 0;
    if (code == STRATA_OK && (period.run != NULL || has_done))
        out_need_memory(json_object_set(report, "previous", previous) == 0);
    return code;
}

static json_t *markdown_of(const json_t *report)
{
    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    out_need_memory(f != NULL);
    report_put_markdown(f, report);
    out_need_memory(fclose(f) == 0);

    json_t *markdown = out_json_text(text, size);
    free(text);
    return markdown;
}

static int report(struct action_call *call)
{
    struct run_record run;
    struct report_period period = period_of(call, &run);
    if (period.since_ms > period.until_ms)
        return action_usage(call, "the period must begin before its end, and not in the future");

    json_auto_t *result = NULL;
    int code = make_report(call, period, &result);
    if (code == STRATA_OK && period.run != NULL && period.run->ending.is_idle)
        code = add_previous(call, result);
    if (code != STRATA_OK)
        return code;

    if (action_given(call, &param_report_markdown))
        result = out_json_set(result, "markdown", markdown_of(result));
    return action_result(call, json_incref(result));
}

static void report_text(struct action_call *call, FILE *f)
{
    if (action_given(call, &param_report_markdown))
        (void)fputs(out_json_get(call->result, "markdown"), f);
    else
        report_put(f, call->result);
}

const struct action report_actions[] = {
    {
        .name = "report",
        .params = {&param_report_since, &param_report_until, &param_limit, &param_report_markdown,
                   &param_report_lanes},
        .offered = TO_CLI | TO_PAGE,
        .reads = true,
        .run = report,
        .text = report_text,
        .summary = "show what a run did, and why each other task is not done",
        .details = "Without options, the report is about the active or last `strata run` on this "
                   "replica, or "
                   "else the last 24 hours. It begins with why the run ended. If that run started "
                   "no task, it "
                   "shows the previous one. It covers all agents.\n\n"
                   "Each task appears once, as it stands now. Those that are not done are grouped "
                   "by cause, "
                   "with the commands that move them.",
        .examples = {{"strata report", "the last screen of the last run again"},
                     {"strata report --since 7d --limit 0", "a week, with all its tasks"},
                     {"strata report --markdown", "for a pull request"}},
    },
    {0},
};
