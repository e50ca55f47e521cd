/*
 * recurring.h - shared by the files that implement recurring tasks; see strata/recurring.h.
 *
 * The log has the recurring tasks, their occurrences and their skips. What is due follows from these and
 * the clock alone, so no copy can move another one's place in a schedule. Times count seconds.
 *
 * The public API and the stored records call a recurring task a "rule". Tasks reach this folder only
 * through api/tasks/task_hooks.h.
 */
#ifndef ST_RECURRING_H
#define ST_RECURRING_H

#include "api/tasks/task_draft.h"
#include "base/os/zone_files.h"
#include "engine/causal/cron_schedule.h"
#include "engine/causal/occurrence.h"

/* The reasons of the policy's cancellations begin so. */
#define ST_SKIPPED         "skipped: "
#define ST_SKIP_EXPIRED    "it expired before an agent asked for it"
#define ST_SKIP_UNFINISHED "it was left unfinished, and a later occurrence replaced it"

/* --- recurring_read.c: all of it runs within a read ------------------------------------------- */

/* Begin with {0}. One of these can read many recurring tasks, and then keeps their zone. */
struct st_recurring {
    char entity[ST_NUMBERED_SIZE + 1];
    struct st_series series;
    enum st_task_state state;
    bool runs; /* neither paused nor ended */
    bool is_group;
    char copy[ST_AGENT_SIZE_MAX + 1]; /* if it is for agent@copy */

    struct st_schedule schedule;
    struct st_zone_file zone;
    char fault[256]; /* if this is not empty, the two above are unknown */
    int64_t since_s; /* only later times count */
    int64_t late_s;  /* 0: an occurrence does not expire */

    struct st_skips skips; /* the last ones, or zeros; the reason is lent by the arena */
};
void st_recurring_release(struct st_recurring *recurring);
/* ST_NOT_FOUND: the task is no recurring task. */
enum st_code st_recurring_read(strata *s, const char *entity, int64_t now_s,
                               struct st_recurring *recurring);
/* Reads the texts of `every` and `tz`. If they are wrong, it sets recurring->fault. */
void st_recurring_parse(struct st_recurring *recurring, struct st_str every, const char *zone_name);

static inline int64_t st_recurring_next(const struct st_recurring *recurring, int64_t after_s)
{
    int64_t from_s = after_s > recurring->since_s ? after_s : recurring->since_s;
    return st_schedule_next(&recurring->schedule, &recurring->zone.zone, from_s);
}
static inline int64_t st_recurring_now(const strata *s)
{
    return (int64_t)(s->log.env->wall_ms(s->log.env->ctx) / 1000);
}
/* Whether a record comes from a clock that is far ahead of ours. */
static inline bool st_written_ahead(const struct st_item *item, int64_t now_s)
{
    return item->time.ms > (uint64_t)now_s * 1000 + ST_CLOCK_AHEAD_MS_MAX;
}

struct st_occurrence {
    int64_t time_s; /* 0: there is none */
    char entity[ST_NUMBERED_SIZE + 1];
    enum st_task_state state;
    bool is_task; /* false once it is archived */
};
void st_occurrence_name(struct st_series series, int64_t time_s, char out[ST_NUMBERED_SIZE + 1]);

/* Sets of states, for a search. */
enum {
    ST_RAN = 1 << ST_TASK_DONE | 1 << ST_TASK_FAILED,
    ST_SETTLED = 1 << ST_TASK_DONE | 1 << ST_TASK_CANCELLED,
    ST_FINISHED = ST_RAN | 1 << ST_TASK_CANCELLED,
    ST_ANY_STATE = ST_FINISHED | 1 << ST_TASK_OPEN | 1 << ST_TASK_HELD,
};
/* The last occurrence in one of these states, up to a time. */
enum st_code st_occurrence_last(strata *s, struct st_series series, unsigned states,
                                int64_t until_s, struct st_occurrence *out);
/* The first unfinished one after out->time_s, up to a time. */
enum st_code st_occurrence_next_open(strata *s, struct st_series series, int64_t until_s,
                                     struct st_occurrence *out);

/* Lists of entities, each with its NUL byte. This one has all recurring tasks. */
enum st_code st_recurring_list(strata *s, struct st_buf *out);
/* A task, and all its parts if it is a group. Each group precedes its parts. */
enum st_code st_recurring_tree(strata *s, const char *root, struct st_buf *out);

/* --- recurring_describe.c --------------------------------------------------------------------- */

/* Within a read: a task's times for a line of a view, lent by the arena. NULL: it does not recur. */
const char *st_recurring_mark(void *s, struct st_str entity);
/* For st_task_fill(). *out is lent by the arena. ST_NOT_FOUND: the task does not recur. */
enum st_code st_recurrence_read(strata *s, const strata_task *t, const strata_recurrence **out);

/* --- recurring_write.c ------------------------------------------------------------------------ */

/* Checks `every`, `tz` and `late_ms`, and completes the draft of a recurring task.
 * entity NULL: the task is new. *recurs: after the change. */
int st_draft_schedule(struct st_task_draft *d, const char *entity, bool *recurs);

/* Completes any record that writes to a recurring task. It needs room for ST_RECURRING_OPS more
 * operations. */
void st_recurring_add_ops(strata *s, const char *entity, struct st_record *r);
/* The operation that makes every copy look at all recurring tasks. */
struct st_op st_recurring_changed_op(void);

/* --- recurring_make.c ------------------------------------------------------------------------- */

/* Writes an occurrence, unless it exists. Does not wait for the disk. With `announce`, the other
 * copies will look at the recurring task before they hand it out. */
[[nodiscard]] int st_occurrence_make(strata *s, const struct st_recurring *recurring,
                                     int64_t time_s, bool announce);

/* --- recurring_policy.c, recurring_due.c ------------------------------------------------------ */

/* Writes what the policy demands for one task. *wake_s: before then, it demands nothing more. */
[[nodiscard]] int st_recurring_advance(strata *s, const char *entity, int64_t now_s,
                                       struct st_recurring *recurring, int64_t *wake_s);

/* An agent only happens to ask first. So the policy's records have no author. */
struct st_acting st_act_without_name(strata *s);

/* Within a read: a number that changes with `changed_at`. 0: the workspace has no recurring tasks. */
uint64_t st_recurring_stamp(strata *s);
/* Advances the recurring tasks that are due. */
[[nodiscard]] int st_recurring_settle(strata *s, uint64_t stamp);

/* --- recurring_late_ends.c -------------------------------------------------------------------- */

/* Makes each occurrence done that an agent has finished while the policy cancelled it elsewhere. */
[[nodiscard]] int st_recurring_keep_late_ends(strata *s);

/* --- recurring_archive.c ---------------------------------------------------------------------- */

/* Takes the settled occurrences up to this time out of the live data. */
[[nodiscard]] int st_recurring_archive(strata *s, uint64_t until_ms);

#endif
