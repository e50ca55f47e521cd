/*
 * time_zone.h - a time zone, read from the bytes of a TZif file (RFC 8536).
 *
 * The C library knows one zone for the whole process, and takes an unknown one for UTC. We need a
 * zone for each rule, and an error. All times count seconds since 1970. A *local* time counts them
 * as if the zone's wall clock showed UTC.
 */
#ifndef ST_CORE_ZONE_H
#define ST_CORE_ZONE_H

#include "base/pure/buffer.h"

#define ST_DAY_S INT64_C(86400)

/* The day and time at which summer time begins or ends, in each year. */
struct st_zone_change {
    int64_t month, week, weekday; /* the week 5 is the last one; Sunday is 0 */
    int64_t time_s;               /* on the clock before the change; may exceed a day */
};

/* A zeroed one is UTC. */
struct st_zone {
    /* The changes that the file lists. They are lent by its bytes. */
    size_t change_count, time_size;
    const unsigned char *times, *type_indexes, *types;

    /* What holds after them. */
    bool has_rule, has_summer;
    int64_t winter_offset_s, summer_offset_s;
    struct st_zone_change summer_begins, summer_ends;
};

/* False: these are no TZif data, or they count leap seconds. The zone borrows the bytes. */
bool st_zone_parse(struct st_str bytes, struct st_zone *out);

/* How far the zone's clock is ahead of UTC at this moment. */
int64_t st_zone_offset(const struct st_zone *zone, int64_t utc_s);
/* The first moment at which the clock shows this time or a later one. So a time in a repeated hour
 * means its first pass, and a time in a skipped hour means the end of that hour. */
int64_t st_zone_utc(const struct st_zone *zone, int64_t local_s);

#endif
