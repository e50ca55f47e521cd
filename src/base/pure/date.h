/*
 * date.h - days of the Gregorian calendar, UTC; unlike gmtime(3) and timegm(3), this loads no time
 * zone. Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms".
 */
#ifndef ST_CORE_DATE_H
#define ST_CORE_DATE_H

#include <stdint.h>

struct st_date {
    int64_t year, month, day; /* month and day from 1 */
};

/* Days since 1970-01-01. A day beyond the end of its month counts into the next month. */
int64_t st_date_days(struct st_date d);
/* The inverse. Days before 1970 are negative. */
struct st_date st_date_of(int64_t days);

/* Sunday is 0. The day 0 was a Thursday. */
static inline int64_t st_date_weekday(int64_t days)
{
    return (days % 7 + 7 + 4) % 7;
}

#endif
