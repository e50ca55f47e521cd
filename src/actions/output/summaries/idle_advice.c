/* idle_advice.c - see idle_advice.h. */
#include "actions/output/summaries/idle_advice.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/job_instructions.h"
#include "actions/output/landing_output.h"
#include "base/os/utf8_snprintf.h"

struct adviser {
    strata *s;
    enum out_interface interface;
    struct out_advice advice;
};

static int offer_review(void *arg, const strata_task *t)
{
    struct adviser *a = arg;
    (void)snprintf(
        a->advice.text, sizeof a->advice.text,
        a->interface == OUT_TOOLS
            ? "you can review task %s: next (id %s, how: review), then accept or reject %s with "
              "plan"
            : "you can review task %s: `strata claim %s --review`, then `strata accept %s` or "
              "`strata reject`",
        t->id, t->id, t->id);
    return 1;
}

static int offer_take_over(void *arg, const strata_task *t)
{
    struct adviser *a = arg;
    char left[OUT_AGE_SIZE];
    strata_presence holder = strata_agent_presence(a->s, t->holder);
    if (holder.state != STRATA_PRESENCE_SILENT || t->waits > 0)
        return 0;
    out_span(t->left_ms, left);
    st_format_whole(a->advice.text, sizeof a->advice.text,
                    "if %s stays silent (%s), task %s is free in %s; to take it now: %s %s%s",
                    t->holder, holder.text, t->id, left,
                    a->interface == OUT_TOOLS ? "next with how take_over and id" : "`strata claim",
                    t->id, a->interface == OUT_TOOLS ? "" : " --take-over`");
    return 1;
}

/* While a lander works, there is nothing to do but wait. */
static void offer_landing(struct adviser *a)
{
    json_auto_t *overview = NULL;
    if (out_landing_glance(a->s, NULL, &overview) != STRATA_OK)
        return;

    bool is_held = json_array_size(json_object_get(overview, "holds")) > 0;
    if (is_held || !json_is_true(json_object_get(overview, "lander_runs")))
        st_format_whole(a->advice.text, sizeof a->advice.text, "%.300s",
                        out_landing_summary(overview).text);
}

struct out_advice out_blocking_review(strata *s, enum out_interface interface)
{
    struct out_advice advice = {""};
    struct st_job_note job;
    if (job_of_caller(s, strata_agent_name(s), &job))
        return advice;

    char id[STRATA_TASK_SIZE];
    if (strata_agent_name(s) == NULL || strata_review_blocking(s, id) != STRATA_OK)
        return advice;

    (void)snprintf(advice.text, sizeof advice.text,
                   "all other work waits for the review of task %s. Please review it before you go "
                   "on with your task: %s%s%s",
                   id, interface == OUT_TOOLS ? "next with id " : "`strata claim ", id,
                   interface == OUT_TOOLS ? " and how review" : " --review`");
    return advice;
}

struct out_advice out_idle_advice(strata *s, const strata_task_query *query,
                                  enum out_interface interface)
{
    struct adviser a = {s, interface, {""}};
    strata_task_query q = {.size = sizeof q,
                           .channel = query->channel,
                           .agent = strata_agent_name(s),
                           .flags = STRATA_QUERY_UNPAUSED,
                           .channels = query->channels,
                           .channel_count = query->channel_count};
    (void)strata_review_each(s, &q, offer_review, &a);
    if (a.advice.text[0] == '\0')
        offer_landing(&a);

    q.view = STRATA_TASKS_CLAIMED;
    if (a.advice.text[0] == '\0')
        (void)strata_task_each(s, &q, offer_take_over, &a);
    return a.advice;
}
