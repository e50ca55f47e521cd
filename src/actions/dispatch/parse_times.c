/* parse_times.c - see parse_times.h. */
#include "actions/dispatch/parse_times.h"

#include "actions/output/escapes_and_times.h"
#include "base/pure/rfc3339.h"
#include "strata.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

/* --- durations -------------------------------------------------------------------------------- */

/* Of two names for one unit, the later one is written. */
static const struct {
    const char *name;
    uint64_t ms;
} units[] = {{"ms", 1},    {"", 1000},     {"s", 1000},      {"min", 60000},
             {"m", 60000}, {"h", 3600000}, {"w", 604800000}, {"d", 86400000}};

#define UNIT_COUNT (sizeof units / sizeof units[0])

bool typed_span_read(const char *text, uint64_t *ms)
{
    if (!isdigit((unsigned char)text[0]))
        return false;

    char *unit;
    uint64_t count = strtoull(text, &unit, 10);
    for (size_t i = 0; i < UNIT_COUNT; i++) {
        if (strcmp(unit, units[i].name) == 0) {
            *ms = count * units[i].ms;
            return count <= TYPED_SPAN_MS_MAX / units[i].ms;
        }
    }
    return false;
}

bool typed_period_read(const char *text, int *per)
{
    static const char *const names[] = {"hour", "day", "week", "month"};
    for (*per = STRATA_ONCE_PER_HOUR; *per <= STRATA_ONCE_PER_MONTH; ++*per)
        if (strcmp(text, names[*per]) == 0)
            return true;

    /* A bare number may be meant as minutes or days. */
    uint64_t ms = 0;
    if (!typed_span_read(text, &ms) || text[strspn(text, "0123456789")] == '\0')
        return false;
    if (ms == 0 || ms % 1000 != 0 || ms / 1000 > STRATA_ONCE_PERIOD_S_MAX)
        return false;

    *per = STRATA_ONCE_PER_SECONDS((int)(ms / 1000));
    return true;
}

void typed_span_write(uint64_t ms, char text[TYPED_SPAN_SIZE])
{
    size_t i = UNIT_COUNT - 1;
    while (ms % units[i].ms != 0)
        i--;
    (void)snprintf(text, TYPED_SPAN_SIZE, "%" PRIu64 "%s", ms / units[i].ms, units[i].name);
}

/* --- times ------------------------------------------------------------------------------------ */

static bool parse_time(const char *text, bool end_of_day, int64_t *ms)
{
    struct st_rfc3339 t;
    if (!st_rfc3339_read(st_str_of(text), &t) || !st_rfc3339_is_in_range(&t, 23))
        return false;

    bool is_in_month = st_date_of(st_date_days(t.date)).day == t.date.day; /* unlike February 30 */
    bool is_day = t.separator == 0 && t.zone.n == 0;
    bool is_time =
        t.has_seconds && t.fraction_size != strlen(".") && st_rfc3339_has_strict_zone(&t);
    *ms = st_rfc3339_ms(&t) + (is_day && end_of_day ? 86400000 - 1 : 0);
    return t.date.year >= 1970 && is_in_month && (is_day || is_time);
}

bool typed_past_read(const char *text, bool end_of_day, uint64_t *ms)
{
    int64_t at = 0;
    uint64_t age;
    if (typed_span_read(text, &age))
        at = (int64_t)out_now_ms() - (int64_t)age;
    else if (!parse_time(text, end_of_day, &at) || at < 0)
        return false;

    *ms = at > 0 ? (uint64_t)at : 1;
    return true;
}

bool typed_future_read(const char *text, uint64_t *ms)
{
    uint64_t delay;
    if (!typed_span_read(text, &delay))
        return typed_past_read(text, false, ms);

    *ms = out_now_ms() + delay;
    return true;
}
