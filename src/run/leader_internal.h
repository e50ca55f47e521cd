/* leader_internal.h - what leader.c and leader_brakes.c share. */
#ifndef ST_RUN_LEADER_INTERNAL_H
#define ST_RUN_LEADER_INTERNAL_H

#include "run/leader.h"

/* One call of leader_decide(). */
struct leader_turn {
    struct leader *l;
    struct leader_time now;
    struct leader_orders *orders;
};

static inline void leader_give(struct leader_turn *t, struct leader_order order)
{
    ST_ASSERT(t->orders->count < LEADER_ORDERS_MAX);
    t->orders->list[t->orders->count++] = order;
}

static inline void leader_tell(struct leader_turn *t, enum leader_notice notice)
{
    leader_give(t, (struct leader_order){.kind = LEADER_TELL, .notice = notice});
}

/* Takes over what other processes have recorded. */
void brakes_see(struct leader_turn *t, const struct leader_sight *sight);
/* How many jobs may be at work now. */
uint32_t brakes_allowed_jobs(const struct leader_turn *t);
void brakes_job_runs(struct leader_turn *t, const struct leader_job *job);
void brakes_job_ended(struct leader_turn *t, const struct leader_event *report);

#endif
