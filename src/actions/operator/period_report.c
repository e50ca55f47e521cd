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
    .help = "the period begins then, or so long ago",
    .type = PARAM_PAST,
};

static const struct param param_report_until = {
    .name = "until",
    .option = "--until",
    .placeholder = "TIME",
    .help = "the period ends then (default: now)",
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
    .help = "with --json: add when each job held which task",
    .type = PARAM_FLAG,
};

static struct report_period period_of(const struct action_call *call)
{
    uint64_t now_ms = out_now_ms();
    bool is_given =
        action_given(call, &param_report_since) || action_given(call, &param_report_until);

    struct report_period period;
    if (!is_given && report_last_run(call->s, &period) && period.since_ms <= now_ms) {
        period.until_ms = period.until_ms != 0 ? period.until_ms : now_ms;
        return period;
    }

    period.until_ms = MIN(action_number(call, &param_report_until, now_ms), now_ms);
    uint64_t day_before_ms = period.until_ms - MIN(period.until_ms, PERIOD_MS_DEFAULT);
    period.since_ms = action_number(call, &param_report_since, day_before_ms);
    return period;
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
    struct report_period period = period_of(call);
    if (period.since_ms > period.until_ms)
        return action_usage(call, "the period must begin before its end, and not in the future");

    json_auto_t *result = NULL;
    int code = report_make(call->s, period, action_limit(call), &result);
    if (code == STRATA_OK && action_given(call, &param_report_lanes))
        code = report_add_lanes(call->s, period, result);
    if (code != STRATA_OK)
        return code;

    report_add_last_words(call->s, result);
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
        .summary = "show what was done, what failed, the cost and the time",
        .details =
            "Without options, the period is that of the last `strata run` on this replica, or "
            "else the last 24 hours. The report covers all agents. What waits for you, and what "
            "is unfinished, is as of now.\n\n"
            "Each moment counts once: as work if an agent held a task, else as a check if work "
            "was landing, else as a pause, else as waiting.",
        .examples = {{"strata report", "the last screen of the last run again"},
                     {"strata report --since 7d --limit 0", "a week, with all its tasks"},
                     {"strata report --markdown", "for a pull request"}},
    },
    {0},
};
