/*
 * fuzz_schedule.c - any bytes as a schedule, as the data of a zone, and as a note of skips.
 *
 * The first line is the schedule, and the rest is the zone. A schedule that is accepted has a next
 * time, and looking back finds that time again.
 */
#include "engine/causal/cron_schedule.h"
#include "engine/causal/occurrence.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct st_str rest = {(const char *)data, size};
    struct st_str text = st_take_until(&rest, '\n');

    struct st_skips skips;
    (void)st_skips_decode(text, &skips);

    struct st_schedule schedule;
    struct st_schedule_fault fault = {.cause = NULL};
    if (!st_schedule_parse(text, &schedule, &fault)) {
        ST_ASSERT(fault.cause != NULL && fault.part.n <= text.n);
        return 0;
    }

    const struct st_zone utc = {.change_count = 0};
    int64_t start_s = 1800000000 + (int64_t)size * 86413;
    int64_t time_s = st_schedule_next(&schedule, &utc, start_s);
    ST_ASSERT(time_s > start_s && time_s < ST_NEVER_S);
    ST_ASSERT(st_schedule_latest(&schedule, &utc, start_s, time_s) == time_s);
    ST_ASSERT(st_schedule_latest(&schedule, &utc, start_s, time_s - 1) == 0);

    struct st_zone zone;
    if (st_zone_parse(rest, &zone))
        ST_ASSERT(st_schedule_next(&schedule, &zone, start_s) > start_s);
    return 0;
}
