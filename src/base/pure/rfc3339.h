/*
 * rfc3339.h - the one reader of dates and times in the form of RFC 3339, section 5.6.
 *
 * It also reads the looser spellings of other tools, and tells which one it has found:
 *
 *     YYYY-MM-DD [ ("T" | "t" | " ") hh:mm [:ss] [. DIGITS] ] [ [" "] ("Z" | "z" | "UTC" | OFFSET) ]
 *     OFFSET: ("+" | "-") hh [":"] [mm]
 *
 * Each caller accepts a part of these. Replicas must agree on merges and on stored tasks, so their parts never change.
 */
#ifndef ST_RFC3339_H
#define ST_RFC3339_H

#include "base/pure/buffer.h"
#include "base/pure/date.h"

/* A part that the text lacks is 0. */
struct st_rfc3339 {
    struct st_date date;
    char separator; /* before the hour; 0: the text has only a day */
    int64_t hour, minute, second, ns;
    bool has_seconds;
    size_t fraction_size; /* with its point */
    struct st_str zone;   /* as written; lent by the text */
    bool is_west;
    int64_t zone_hour, zone_minute;
};

/* Reads all of the text. Does not check the ranges of the numbers. */
bool st_rfc3339_read(struct st_str text, struct st_rfc3339 *out);
/* Allows the day 31 in each month, and a leap second in each minute. */
bool st_rfc3339_is_in_range(const struct st_rfc3339 *t, int64_t hour_max);
/* Whether the zone is spelled as the RFC demands: "Z", "z" or "+01:00". */
bool st_rfc3339_has_strict_zone(const struct st_rfc3339 *t);
/* Since 1970, without the fraction. A time without a zone counts as UTC. */
int64_t st_rfc3339_seconds(const struct st_rfc3339 *t);
/* The same with the fraction, rounded down. */
int64_t st_rfc3339_ms(const struct st_rfc3339 *t);

#endif
