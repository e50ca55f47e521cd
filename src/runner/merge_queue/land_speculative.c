/* land_speculative.c - see land_speculative.h. */
#include "runner/merge_queue/land_speculative.h"

#include "base/pure/buffer.h"

#define NO_CHECK SIZE_MAX

/* A walk along the queue. */
struct ahead_chain {
    const struct land_ahead_view *view;
    bool has[LAND_AHEAD_MAX];     /* for each check */
    struct land_ahead_start next; /* the entry that the walk has reached, and its base */
    size_t jobs;                  /* that the chain needs so far */
};

enum chain_end {
    CHAIN_IS_WHOLE,  /* the queue or the jobs are used up */
    CHAIN_LACKS_ONE, /* the next entry has no check on its base */
    CHAIN_AWAITS_MERGE,
};

bool land_ahead_runs(const struct land_ahead_check *check)
{
    return check->state != LAND_AHEAD_PASSED && check->state != LAND_AHEAD_FAILED;
}

static size_t check_of(const struct land_ahead_view *view, uint64_t work)
{
    for (size_t i = 0; i < view->check_count; i++)
        if (view->checks[i].work == work)
            return i;
    return NO_CHECK;
}

static bool is_queued(const struct land_ahead_view *view, uint64_t work)
{
    for (size_t i = 0; i < view->queue_count; i++)
        if (view->queue[i] == work)
            return true;
    return false;
}

static bool serves_lander(const struct land_ahead_view *view, const struct land_ahead_check *check)
{
    if (check->state == LAND_AHEAD_MERGING)
        return check->base == view->target;
    return check->state != LAND_AHEAD_STOPPING && check->result == view->result &&
           check->rules == view->rules;
}

/* The lander's task always has a job, wherever its check runs. */
static struct ahead_chain begin_chain(const struct land_ahead_view *view)
{
    struct ahead_chain chain = {.view = view, .jobs = 1};
    size_t own = check_of(view, view->work);
    bool has_failed = false;
    if (own != NO_CHECK && serves_lander(view, &view->checks[own])) {
        chain.has[own] = true;
        has_failed = view->checks[own].state == LAND_AHEAD_FAILED;
    }

    if (view->stacks && !has_failed)
        chain.next = (struct land_ahead_start){.on = LAND_ON_RESULT, .base = view->result};
    else
        chain.next = (struct land_ahead_start){.on = LAND_ON_TARGET, .base = view->target};
    return chain;
}

static bool stands_on(const struct land_ahead_check *check, uint64_t base)
{
    return check->state != LAND_AHEAD_STOPPING && check->base == base;
}

static enum chain_end follow_queue(struct ahead_chain *chain)
{
    const struct land_ahead_view *view = chain->view;
    struct land_ahead_start *next = &chain->next;

    for (; next->entry < view->queue_count; next->entry++) {
        size_t index = check_of(view, view->queue[next->entry]);
        if (index == NO_CHECK || !stands_on(&view->checks[index], next->base))
            return chain->jobs < view->jobs ? CHAIN_LACKS_ONE : CHAIN_IS_WHOLE;

        const struct land_ahead_check *check = &view->checks[index];
        if (land_ahead_runs(check) && chain->jobs >= view->jobs)
            return CHAIN_IS_WHOLE;

        chain->has[index] = true;
        chain->jobs += land_ahead_runs(check);
        if (check->state == LAND_AHEAD_MERGING)
            return CHAIN_AWAITS_MERGE;

        if (view->stacks && check->state != LAND_AHEAD_FAILED) {
            next->on = LAND_ON_CHECK;
            next->check = index;
            next->base = check->result;
        }
    }
    return CHAIN_IS_WHOLE;
}

/* A check that is being stopped still has its job, and its task's output. */
static bool has_room_for(const struct land_ahead_view *view, uint64_t work)
{
    size_t jobs = 1;
    for (size_t i = 0; i < view->check_count; i++)
        jobs += land_ahead_runs(&view->checks[i]) && view->checks[i].work != view->work;

    return jobs < view->jobs && view->check_count < LAND_AHEAD_MAX &&
           check_of(view, work) == NO_CHECK;
}

/* All checks up to an entry may run together, with that of the lander's task. So the lowest limit among
 * them ends the chain. */
size_t land_ahead_reach(size_t jobs, const size_t *limits, size_t count)
{
    size_t lowest = SIZE_MAX;
    for (size_t i = 0; i < count; i++) {
        if (limits[i] < jobs && limits[i] < lowest)
            lowest = limits[i];

        size_t together = i + 2;
        if (together > lowest)
            return i;
    }
    return count;
}

struct land_ahead_plan land_ahead_decide(const struct land_ahead_view *view)
{
    ST_ASSERT(view->check_count <= LAND_AHEAD_MAX);
    struct ahead_chain chain = begin_chain(view);
    enum chain_end end = follow_queue(&chain);

    struct land_ahead_plan plan = {.start = chain.next};
    plan.starts = end == CHAIN_LACKS_ONE && has_room_for(view, view->queue[chain.next.entry]);

    /* If the open merge conflicts, the chain goes on as it was. So the checks behind it stay until then. */
    bool is_open = plan.starts || end == CHAIN_AWAITS_MERGE;
    for (size_t i = 0; i < view->check_count; i++) {
        const struct land_ahead_check *check = &view->checks[i];
        bool may_return =
            is_open && check->state != LAND_AHEAD_STOPPING && is_queued(view, check->work);
        plan.drops[i] = !chain.has[i] && !may_return;
        if (check->work == view->work && land_ahead_runs(check))
            plan.lander_waits = true;
    }
    return plan;
}
