/* run_outlook.c - see run_outlook.h. */
#include "cli/work/run_outlook.h"

#include "cli/work/work_settings.h"
#include "output/summaries/report.h"

/* A task that is deferred for longer belongs to another night. */
#define DEFERRED_MS_MAX (12ull * 3600 * 1000)

struct counts {
    uint64_t now_ms;
    uint64_t ready, claimed, waiting, soon, in_review;
};

static int count_task(void *arg, const strata_task *t)
{
    struct counts *n = arg;
    n->ready += strcmp(t->state, "ready") == 0 && !t->group;
    n->claimed += strcmp(t->state, "claimed") == 0;
    n->waiting += strcmp(t->state, "waiting") == 0;
    n->soon += strcmp(t->state, "deferred") == 0 && t->not_before_ms < n->now_ms + DEFERRED_MS_MAX;
    n->in_review += t->in_review;
    return STRATA_OK;
}

static int count_one(void *count, const strata_task *t)
{
    (void)t;
    ++*(uint64_t *)count;
    return STRATA_OK;
}

struct run_outlook run_outlook_read(struct cli *c, const char *taker, const char *reviewer)
{
    struct counts n = {.now_ms = out_now_ms()};
    strata_task_query query = work_query(c, taker);
    query.view = STRATA_TASKS_UNFINISHED;
    strata_task_totals totals;
    if (strata_task_each(c->s, &query, count_task, &n) != STRATA_OK ||
        strata_task_totals_get(c->s, &totals) != STRATA_OK)
        return (struct run_outlook){.may_get_more = true};

    uint64_t free_reviews = 0;
    query.agent = reviewer;
    if (n.in_review > 0)
        (void)strata_review_each(c->s, &query, count_one, &free_reviews);

    /* A claim in another channel may be what a task waits for, or count against --at-once. */
    bool others_work = n.claimed > 0 || n.in_review > free_reviews ||
                       (totals.claimed > 0 && n.ready + n.waiting > 0);
    return (struct run_outlook){.has_ready = n.ready + free_reviews > 0,
                                .may_get_more = others_work || n.soon > 0};
}

bool run_all_is_done(struct cli *c)
{
    strata_task_query query = work_query(c, NULL);
    uint64_t unfinished;
    if (report_count_unfinished(c->s, query, &unfinished) != STRATA_OK || unfinished > 0)
        return false;

    uint64_t failed = 0;
    query.view = STRATA_TASKS_FAILED;
    query.limit = 1;
    return strata_task_each(c->s, &query, count_one, &failed) == STRATA_OK && failed == 0;
}
