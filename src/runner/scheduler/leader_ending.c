/* leader_ending.c - says why a run has ended, for its report. */
#include "runner/scheduler/leader_process.h"

#include "actions/tasks/partial_work.h"

#include <inttypes.h>
#include <signal.h>

#define RUN_AGAIN "the same `strata run` command continues the work"

static struct run_ending ending(const char *cause, const char *text, const char *hint)
{
    struct run_ending e = {0};
    (void)out_clean(cause, e.cause, sizeof e.cause);
    (void)out_clean(text, e.text, sizeof e.text);
    (void)out_clean(hint, e.hint, sizeof e.hint);
    return e;
}

static struct run_ending ending_by_signal(int number)
{
    if (number == SIGINT)
        return ending("interrupted", "it was interrupted with Ctrl-C", RUN_AGAIN);
    if (number == SIGHUP)
        return ending("terminal_closed", "its terminal was closed",
                      RUN_AGAIN "; use tmux or nohup to keep a run alive");
    return ending("terminated", "another program or a shutdown terminated it", RUN_AGAIN);
}

static struct run_ending ending_by_error(const struct leader_process *p)
{
    const struct host_failure *failure = &p->first_failure;
    int status = p->leader->status;
    if (status == LEADER_STATUS_DEATHS)
        return ending("error", "its jobs were killed again and again",
                      "check whether the machine has enough memory");
    if (failure->text[0] == '\0')
        return ending("error", host_format(p->h, "a job could not start (exit code %d)", status),
                      "`strata run --try` looks for the cause");

    if (!failure->is_budget)
        return ending("error", host_format(p->h, "a job could not go on: %s", failure->text),
                      failure->hint);

    /* The job's hint is for an agent. The tasks' diagnoses have the operator's step, for as long as it is needed. */
    const char *text =
        host_format(p->h, "the budget had no room for another task: %s", failure->text);
    struct run_ending e = ending("budget", text, "");
    (void)out_clean(p->settings->budget.name, e.budget, sizeof e.budget);
    return e;
}

static struct run_ending ending_of(const struct leader_process *p, int signal_number)
{
    const struct leader *l = p->leader;
    bool has_chosen = p->settings->tasks != NULL || p->settings->channel_count > 0;
    if (run_all_is_done(p->h, p->settings))
        return ending(
            "finished",
            has_chosen ? "none of the chosen tasks was left to do" : "no task was left to do", "");
    if (l->status != 0)
        return ending_by_error(p);
    if (signal_number != 0)
        return ending_by_signal(signal_number);
    if (l->brakes.has_stopped)
        return ending("stopped",
                      host_format(p->h, "it had to stop taking tasks: %s", p->words.stop), "");
    if (l->brakes.is_refused)
        return ending("push_refused",
                      host_format(p->h, "the push to %s was refused", p->words.refused_target), "");

    bool is_at_limit = l->settings.limit != 0 && l->attempts >= l->settings.limit;
    if (is_at_limit)
        return ending("limit", host_format(p->h, "it reached --limit %" PRIu64, l->settings.limit),
                      RUN_AGAIN);
    if (partial_work_remains(p->h->s, work_query(p->settings, NULL)))
        return ending(
            "stalled",
            "its agents could not work on the rest of a task that was reported as partly finished",
            "");
    return ending("stalled", "its agents could not work on any of the remaining tasks", "");
}

struct run_ending leader_ending(const struct leader_process *p, int signal_number)
{
    struct run_ending e = ending_of(p, signal_number);
    e.is_idle = !p->has_worked;
    return e;
}
