/*
 * schedule_times.c - prints the next times of schedules, for croner_times.mjs.
 *
 * Each line of the input is "ZONE<tab>SECONDS<tab>EXPRESSION". Its answer is a line with four times
 * in seconds, or "refused".
 */
#include "base/os/zone_files.h"
#include "engine/causal/cron_schedule.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TIMES 4

static void print_times(const struct st_schedule *schedule, const struct st_zone *zone,
                        int64_t start_s)
{
    int64_t before_s = start_s;
    for (int i = 0; i < TIMES; i++) {
        int64_t time_s = st_schedule_next(schedule, zone, before_s);
        printf("%" PRId64 "%c", time_s, i + 1 < TIMES ? ' ' : '\n');

        /* Looking back has to find the same times. */
        ST_ASSERT(st_schedule_latest(schedule, zone, start_s, time_s) == time_s);
        ST_ASSERT(st_schedule_latest(schedule, zone, start_s, time_s - 1) ==
                  (i > 0 ? before_s : 0));
        before_s = time_s;
    }
}

int main(void)
{
    struct st_zone_file file = {.bytes = NULL};
    char line[512];
    while (fgets(line, sizeof line, stdin) != NULL) {
        char *rest = line;
        const char *zone = strsep(&rest, "\t");
        int64_t start_s = strtoll(strsep(&rest, "\t"), NULL, 10);
        if (st_zone_load(&file, zone) != ST_OK)
            return 77;

        struct st_schedule schedule;
        struct st_schedule_fault fault;
        if (st_schedule_parse(st_str_of(rest), &schedule, &fault))
            print_times(&schedule, &file.zone, start_s);
        else
            puts("refused");
    }
    st_zone_file_release(&file);
    return 0;
}
