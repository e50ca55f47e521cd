/* parse_times.c - see parse_times.h. */
#include "actions/dispatch/parse_times.h"

#include "actions/output/escapes_and_times.h"
#include "base/os/terminal.h"
#include "base/pure/rfc3339.h"
#include "base/pure/time_zone.h"
#include "base/util/text_scan.h"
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

static int64_t utc_ms_of(int64_t local_ms)
{
    int64_t guess_s = local_ms / 1000 - st_local_offset_s(local_ms / 1000);
    return local_ms - 1000 * st_local_offset_s(guess_s);
}

static bool parse_time(const char *text, bool end_of_day, int64_t *ms)
{
    struct st_rfc3339 t;
    if (!st_rfc3339_read(st_str_of(text), &t) || !st_rfc3339_is_in_range(&t, 23))
        return false;

    bool is_in_month = st_date_of(st_date_days(t.date)).day == t.date.day; /* unlike February 30 */
    bool is_day = t.separator == 0 && t.zone.n == 0;
    bool is_time =
        t.has_seconds && t.fraction_size != strlen(".") && st_rfc3339_has_strict_zone(&t);
    bool is_local = t.separator != 0 && t.zone.n == 0;
    *ms = st_rfc3339_ms(&t) + (is_day && end_of_day ? 86400000 - 1 : 0);

    /* `log` prints no fraction, so its time stands for the whole second. */
    if (is_local)
        *ms = utc_ms_of(*ms) + (end_of_day && t.has_seconds && t.fraction_size == 0 ? 999 : 0);
    return t.date.year >= 1970 && is_in_month && (is_day || is_time || is_local);
}

/* "12:27", "noon", "today" or "yesterday 18:00". Without a day, it is the latest past one; an end must be today's. */
static bool parse_recent_time(const char *text, bool end_of_day, int64_t *ms)
{
    struct st_str rest = st_str_of(text);
    bool is_yesterday = st_take_text(&rest, "yesterday"),
         has_day = is_yesterday || st_take_text(&rest, "today");
    const char *clock = st_line_trim(rest).p;
    if (strcmp(clock, "noon") == 0)
        clock = "12:00";
    else if (has_day && rest.n == 0)
        clock = end_of_day ? "23:59:59" : "00:00";

    int64_t now_s = (int64_t)out_now_ms() / 1000,
            today = (now_s + st_local_offset_s(now_s)) / ST_DAY_S;
    for (int64_t day = today - is_yesterday;; day--) {
        struct st_date date = st_date_of(day);
        char whole[64];
        (void)snprintf(whole, sizeof whole, "%04d-%02d-%02d %s%.20s", (int)date.year,
                       (int)date.month, (int)date.day, strcspn(clock, ":") == 1 ? "0" : "", clock);
        if (!parse_time(whole, end_of_day, ms))
            return false;
        if (has_day || *ms / 1000 <= now_s)
            return true;
        if (end_of_day)
            return false;
    }
}

bool typed_past_read(const char *text, bool end_of_day, uint64_t *ms)
{
    int64_t at = 0;
    uint64_t age;
    if (typed_span_read(text, &age))
        at = (int64_t)out_now_ms() - (int64_t)age;
    else if (!(parse_time(text, end_of_day, &at) || parse_recent_time(text, end_of_day, &at)) ||
             at < 0)
        return false;

    *ms = at > 0 ? (uint64_t)at : 1;
    return true;
}

bool typed_future_read(const char *text, uint64_t *ms)
{
    uint64_t delay;
    if (!typed_span_read(text, &delay))
        return parse_time(text, false, &(int64_t){0}) && typed_past_read(text, false, ms);

    *ms = out_now_ms() + delay;
    return true;
}
