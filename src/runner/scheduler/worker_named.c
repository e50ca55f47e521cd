/* worker_named.c - a job takes the task that its leader names, such as one that keeps its turn. */
#include "runner/scheduler/worker.h"

struct named_search {
    const char *task;
    bool is_found;
};

static int note_task(void *arg, const strata_task *t)
{
    struct named_search *search = arg;
    search->is_found = strcmp(t->id, search->task) == 0;
    return search->is_found;
}

/* A claim by name knows no channels and no assignment. So the task must be one that `next` could give. */
int work_take_named(struct worker *w, const struct job_order *order)
{
    struct named_search search = {.task = order->task};
    strata_task_query query = work_query(w->settings, order->taker);
    (void)strata_task_each(w->h->s, &query, note_task, &search);
    if (!search.is_found)
        return STRATA_TIMEOUT;

    int code =
        strata_task_claim(w->h->s, order->task, w->settings->term_ms, w->run, &w->attempt.task);
    return code == STRATA_OK ? code : STRATA_TIMEOUT;
}
