/*
 * cron_schedule.h - the times of a recurring task: a cron expression in a zone, or a duration.
 *
 * An expression has five fields: minute, hour, day of the month, month, day of the week. A field is
 * a list of `*`, `5` or `1-5`, each with an optional step such as `/2`. Months and days of the week
 * also have names. `L` is the last day of the month, `FRI#2` the second Friday, and `5L` the last
 * one. If neither field for the day is `*`, a day has to match only one of them.
 *
 * If every hour matches, the times follow real time through a change of the clock. Otherwise each local time fires once.
 *
 * A duration, such as `90m` or `1h30m`, counts from 1970 in UTC. So it needs no start, and no zone.
 *
 * Times count seconds since 1970.
 */
#ifndef ST_CORE_SCHEDULE_H
#define ST_CORE_SCHEDULE_H

#include "base/pure/time_zone.h"

/* Later than every time. It begins the year 10000, which no record can spell. */
#define ST_NEVER_S INT64_C(253402300800)

struct st_schedule {
    int64_t period_s; /* 0: it is an expression */

    /* One bit for each value that matches. */
    uint64_t minutes, hours, months;
    uint64_t days;     /* bit 0: the last day */
    uint64_t weekdays; /* seven bits for each week of the month, then seven for its last days */
    bool either_day;
    /* Cron wants both days to match if one of the two fields begins with `*`, also with a step. */
    bool differs_from_cron;
};

/* Why a text is no schedule. */
struct st_schedule_fault {
    const char *cause;  /* static */
    struct st_str part; /* lent by the text; empty if the cause concerns all of it */
};

/* False also for an expression that never fires. */
bool st_schedule_parse(struct st_str text, struct st_schedule *out,
                       struct st_schedule_fault *fault);

/* The first time after `after_s`, or ST_NEVER_S. */
int64_t st_schedule_next(const struct st_schedule *schedule, const struct st_zone *zone,
                         int64_t after_s);
/* The last time that is after `after_s`, and not after `now_s`. 0: there is none. */
int64_t st_schedule_latest(const struct st_schedule *schedule, const struct st_zone *zone,
                           int64_t after_s, int64_t now_s);

#endif
