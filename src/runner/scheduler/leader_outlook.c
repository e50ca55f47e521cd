/* leader_outlook.c - answers LEADER_READ_OUTLOOK: counts the tasks that are left, by their stages. */
#include "runner/scheduler/leader_process.h"

#include "actions/output/summaries/report.h"
#include "actions/tasks/partial_work.h"

/* A task that is deferred for longer belongs to another night. */
#define DEFERRED_MS_MAX (12ull * 3600 * 1000)

strata_task_query work_query(const struct work_settings *settings, const char *taker)
{
    strata_task_query query = {.size = sizeof query, .agent = taker, .only = settings->tasks};
    if (settings->channel_count > 0) {
        query.channel = settings->channels[0];
        query.channels = settings->channels + 1;
        query.channel_count = settings->channel_count - 1;
    }
    return query;
}

static int count_task(void *outlook, const strata_task *t)
{
    struct leader_outlook *n = outlook;
    enum strata_stage stage = strata_task_stage(t);
    n->ready += stage == STRATA_STAGE_READY && !t->group;
    n->claimed += stage == STRATA_STAGE_CLAIMED;
    n->waiting += stage == STRATA_STAGE_WAITING;
    n->in_review += stage == STRATA_STAGE_REVIEW;
    if (stage == STRATA_STAGE_DEFERRED)
        n->due_soon += t->not_before_ms < out_now_ms() + DEFERRED_MS_MAX;
    return STRATA_OK;
}

static int count_one(void *count, const strata_task *t)
{
    (void)t;
    ++*(uint64_t *)count;
    return STRATA_OK;
}

struct leader_outlook leader_outlook_read(struct host *h, const struct work_settings *settings,
                                          const char *taker, const char *reviewer)
{
    struct leader_outlook n = {0};
    strata_task_query query = work_query(settings, taker);
    query.view = STRATA_TASKS_UNFINISHED;
    strata_task_totals totals;
    if (strata_task_each(h->s, &query, count_task, &n) != STRATA_OK ||
        strata_task_totals_get(h->s, &totals) != STRATA_OK)
        return (struct leader_outlook){.is_unread = true};

    n.claimed_anywhere = totals.claimed;
    query.agent = reviewer;
    if (n.in_review > 0)
        (void)strata_review_each(h->s, &query, count_one, &n.free_reviews);
    return n;
}

bool run_may_get_work(struct host *h, const struct work_settings *settings)
{
    struct leader_outlook outlook = leader_outlook_read(h, settings, NULL, NULL);
    return outlook_has_ready(&outlook) || outlook_may_get_more(&outlook);
}

bool run_all_is_done(struct host *h, const struct work_settings *settings)
{
    strata_task_query query = work_query(settings, NULL);
    uint64_t unfinished;
    if (report_count_unfinished(h->s, query, &unfinished) != STRATA_OK || unfinished > 0)
        return false;

    if (partial_work_remains(h->s, query))
        return false;

    uint64_t failed = 0;
    query.view = STRATA_TASKS_FAILED;
    query.limit = 1;
    return strata_task_each(h->s, &query, count_one, &failed) == STRATA_OK && failed == 0;
}
