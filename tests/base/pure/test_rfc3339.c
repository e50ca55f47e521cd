/* test_rfc3339.c - the spellings of a time that merges and stored tasks accept. Replicas must agree on them. */
#include "engine/causal/task.h"
#include "engine/entries/times.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define TEN_MS INT64_C(1772359200000) /* 2026-03-01T10:00:00Z */

static const struct {
    const char *text;
    bool is_of_task;
    enum st_time_form in_merge;
    int64_t ms_after_ten;
} spellings[] = {
    {"2026-03-01T10:00:00Z", true, ST_TIME_ZONED, 0},
    {"2026-03-01T10:00:00.250Z", true, ST_TIME_ZONED, 250},
    {"2026-03-01T09:59:60Z", true, ST_TIME_ZONED, 0},
    {"2026-02-29T10:00:00Z", true, ST_TIME_ZONED, 0},
    {"1969-12-31T23:59:59Z", false, ST_TIME_ZONED, -TEN_MS - 1000},
    {"2026-03-01T10:00:00.25Z", false, ST_TIME_ZONED, 250},
    {"2026-03-01T10:00:00.2500000000000Z", false, ST_TIME_ZONED, 250},
    {"2026-03-01T10:00:00.Z", false, ST_TIME_ZONED, 0},
    {"2026-03-01T10:00Z", false, ST_TIME_ZONED, 0},
    {"2026-03-01 10:00:00Z", false, ST_TIME_ZONED, 0},
    {"2026-03-01T10:00:00 UTC", false, ST_TIME_ZONED, 0},
    {"2026-03-01T11:30:00+01:30", false, ST_TIME_ZONED, 0},
    {"2026-03-01T08:30:00 -0130", false, ST_TIME_ZONED, 0},
    {"2026-03-01T11:00:00+01", false, ST_TIME_ZONED, 0},
    {"2026-03-01T11:00:00+01:", false, ST_TIME_ZONED, 0},
    {"2026-02-28T24:00:00-10:00", false, ST_TIME_ZONED, 0},
    {"2026-03-01T24:00:00Z", false, ST_TIME_ZONED, 14 * 3600000},
    {"2026-03-01T10:00:00", false, ST_TIME_NO_ZONE, 0},
    {.text = "2026-03-01"},
    {.text = "2026-03-01Z"},
    {.text = "2026-03-01t10:00:00Z"},
    {.text = "2026-03-01T10:00:00z"},
    {.text = "2026-03-01T10:00:00 z"},
    {.text = "2026-03-01T10:00:00 "},
    {.text = "2026-03-01T10:00:00Z "},
    {.text = "2026-03-01T10:00:00+24:00"},
    {.text = "2026-03-01T10:00:61Z"},
    {.text = "2026-03-01T25:00:00Z"},
    {.text = "2026-13-01T10:00:00Z"},
    {.text = "2026-03-00T10:00:00Z"},
    {.text = "2026-3-01T10:00:00Z"},
    {.text = ""},
};

static void each_reader_accepts_its_spellings(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof spellings / sizeof *spellings; i++) {
        struct st_str text = st_str_of(spellings[i].text);
        int64_t wanted_ms = TEN_MS + spellings[i].ms_after_ten;

        uint64_t ms = 0;
        bool is_of_task = st_time_parse(text, &ms);
        if (is_of_task != spellings[i].is_of_task || (is_of_task && (int64_t)ms != wanted_ms))
            fail_msg("a task reads `%s` wrongly", text.p);

        struct st_timestamp time = st_timestamp_of(text);
        bool is_time = time.form != ST_TIME_NONE;
        if (time.form != spellings[i].in_merge || (is_time && time.us != wanted_ms * 1000))
            fail_msg("a merge reads `%s` wrongly", text.p);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_reader_accepts_its_spellings)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
