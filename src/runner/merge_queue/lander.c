/* lander.c - a lander's beginning and end, and its reports. */
#include "runner/merge_queue/lander.h"

#include "api/internal/merge_queue.h"
#include "base/os/job_note.h"
#include "runner/host/retrying.h"
#include "runner/merge_queue/land_run_branch.h"

strata_landing land_task_copy(struct land_git *g, const strata_landing *task)
{
    strata_landing copy = *task;
    const char **texts[] = {&copy.id,          &copy.title,      &copy.agent,
                            &copy.commit,      &copy.branch,     &copy.dir,
                            &copy.base,        &copy.result,     &copy.result_of,
                            &copy.rule.target, &copy.rule.check, &copy.rule.method};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        *texts[i] = land_format(g, "%s", *texts[i]);
    return copy;
}

/* What a person reads before the explanation. */
static const char *lead_of(const struct landing_event *event)
{
    if (event->kind == LANDING_RETURNED)
        return "goes back: ";
    if (event->kind == LANDING_HALTED)
        return "waits for a fix: ";
    if (event->reason == LANDING_GUARDED)
        return "waits for an operator: ";
    return event->reason == LANDING_EDITS ? "waits: " : "";
}

void land_report(struct lander *l, const strata_landing *task, struct landing_event event)
{
    int line_size = (int)strcspn(event.explanation, "\n");
    event.explanation = land_format(&l->git, "%.*s", line_size, event.explanation);
    event.text = land_format(&l->git, "%s%s", lead_of(&event), event.explanation);
    if (task != NULL) {
        event.task = task->id;
        event.target = task->rule.target;
    }

    l->event_count++;
    l->options->report(l->options->arg, &event);
}

static void note_end(const struct lander *l, uint64_t ended_ms)
{
    const char *name = strata_agent_name(l->host->s);
    if (st_job_note_names_lander(name))
        st_job_note_set_end(strata_state_dir(l->host->s), name, ended_ms);
}

static int work(struct lander *l, struct landing_summary *summary)
{
    land_git_open(&l->git, l->host);
    l->git.trees_dir = l->trees.dir.text;
    l->git.tick = land_turn_keep;
    l->git.tick_arg = l;

    host_watch_signals();
    note_end(l, 0);
    json_t *nights = l->options->nights;
    int code = nights != NULL ? land_nights_start(l, nights) : land_loop_run(l, summary);
    int status = code == STRATA_OK ? 0 : host_fail_with(l->host, code, &l->error);
    summary->event_count = l->event_count;
    summary->done_count = l->done_count;
    summary->returned_count = l->returned_count;

    st_lander_end(l->host->s);
    note_end(l, out_now_ms());
    land_git_close(&l->git);
    tree_rules_release(&l->rules);
    return status;
}

static int work_ahead(struct lander *l)
{
    land_git_open(&l->git, l->host);
    l->git.trees_dir = l->trees.dir.text;
    host_watch_signals();
    land_ahead_job_run(l, l->options->order_ahead);

    land_git_close(&l->git);
    tree_rules_release(&l->rules);
    return 0;
}

int landing_work(struct host *host, const struct landing_options *options,
                 struct landing_summary *summary)
{
    struct lander l = {.host = host,
                       .options = options,
                       .follows = options->follows,
                       .serves_run = options->serves_run,
                       .run_setup = options->run_setup,
                       .run_fd = -1};
    *summary = (struct landing_summary){0};

    /* A user without a home directory has no rules either, so nothing needs a tree. */
    (void)task_trees_find(host, &l.trees);
    if (options->order_ahead != NULL)
        return work_ahead(&l);

    int code = strata_run_begin(host->s, &l.run, &l.run_fd);
    if (code == STRATA_OK)
        code = st_lander_begin(host->s);
    int status = code == STRATA_OK ? work(&l, summary) : host_fail(host, code);

    if (l.run_fd >= 0)
        strata_run_end(host->s, l.run, l.run_fd);
    return status;
}
