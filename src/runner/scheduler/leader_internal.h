/* leader_internal.h - what the files of the pure leader share. */
#ifndef ST_RUN_LEADER_INTERNAL_H
#define ST_RUN_LEADER_INTERNAL_H

#include "runner/scheduler/leader.h"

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

static inline uint32_t leader_job_count(const struct leader *l)
{
    return 2 * l->settings.jobs;
}

/* --- leader.c --------------------------------------------------------------------------------- */

struct leader_task *leader_task_row(struct leader *l, uint32_t task);
struct leader_task leader_task_of(const struct leader *l, uint32_t task);
bool leader_job_has_task(const struct leader *l, uint32_t task);
/* Whether the run takes no further task. */
bool leader_is_ending(const struct leader *l);
void leader_begin_to_end(struct leader *l, int status);
void leader_note_spare_tree(struct leader *l, uint32_t task);

/* --- leader_reports.c ------------------------------------------------------------------------- */

void leader_hear_report(struct leader_turn *t, const struct leader_event *report);
void leader_hear_death(struct leader_turn *t, const struct leader_event *death);
void leader_hear_lander(struct leader_turn *t, const struct leader_event *news);
void leader_hear_landers_end(struct leader *l);

/* --- leader_precedence.c ---------------------------------------------------------------------- */

void precedence_begin(struct leader *l, const struct leader_event *news);
void precedence_see(struct leader_turn *t, const struct leader_event *seen);
/* The first task whose precedence is of this kind; 0: there is none. */
uint32_t precedence_find(const struct leader *l, enum leader_precedence kind);
/* `task` may be 0, or have none. */
void precedence_lapse(struct leader_turn *t, uint32_t task);

/* --- leader_suspect_tasks.c ------------------------------------------------------------------------ */

bool suspects_exist(const struct leader *l);
/* Of a job that works; a review makes no suspect. */
void suspects_job_ended(struct leader_turn *t, const struct leader_event *report);
/* The service works again. */
void suspects_clear(struct leader *l);

/* --- leader_limits.c -------------------------------------------------------------------------- */

/* Takes over what other processes have recorded. */
void brakes_see(struct leader_turn *t, const struct leader_sight *sight);
/* How many jobs may be at work now. */
uint32_t brakes_allowed_jobs(const struct leader_turn *t);
void brakes_job_runs(struct leader_turn *t, const struct leader_job *job);
void brakes_job_ended(struct leader_turn *t, const struct leader_event *report);

#endif
