/* parse_times.h - durations and times as people type them. All results are milliseconds. */
#ifndef ST_ACTIONS_TYPED_TIMES_H
#define ST_ACTIONS_TYPED_TIMES_H

#include <stdbool.h>
#include <stdint.h>

/* 100 years: far more than anyone means, and far from an overflow. */
#define TYPED_SPAN_MS_MAX ((uint64_t)3155760000000)

/* Formats for an error; they take the parameter and the wrong text. */
#define TYPED_NUMBER_WRONG "%s takes a whole number, not `%s`"
#define TYPED_SPAN_WRONG   "%s takes a duration such as 500ms, 10s, 5m, 2h or 7d, not `%s`"
#define TYPED_PAST_WRONG                                                                           \
    "%s takes a time such as 2026-11-23, 2026-11-23T10:00:00Z, 2h (ago), `yesterday 18:00`, "      \
    "`today 18:00`, or 12:27 if that has passed today, not `%s`"

/* "500ms", "10s", "5m", "2h", "7d", "1w"; a bare number means seconds. */
bool typed_span_read(const char *text, uint64_t *ms);
/* The value of --per, for strata_op_period_key(). */
bool typed_period_read(const char *text, int *per);
#define TYPED_PERIOD_WRONG                                                                         \
    "--per is hour, day, week, month, or a duration from 1s to 366d such as 15m, not `%s`"
/* With the largest unit that divides it: "90s", "2h". */
#define TYPED_SPAN_SIZE 24
void typed_span_write(uint64_t ms, char text[TYPED_SPAN_SIZE]);

/* RFC 3339, a local time, a day in UTC, or an age such as "2h". A day means its first millisecond, or with
 * end_of_day its last. The library takes 0 for "no bound", so the result is at least 1. */
bool typed_past_read(const char *text, bool end_of_day, uint64_t *ms);
/* The same, but a duration is a delay from now. */
bool typed_future_read(const char *text, uint64_t *ms);

#endif
