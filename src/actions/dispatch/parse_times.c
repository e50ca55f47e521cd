/* parse_times.c - see parse_times.h. */
#include "actions/dispatch/parse_times.h"

#include "actions/output/escapes_and_times.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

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

void typed_span_write(uint64_t ms, char text[TYPED_SPAN_SIZE])
{
    size_t i = UNIT_COUNT - 1;
    while (ms % units[i].ms != 0)
        i--;
    (void)snprintf(text, TYPED_SPAN_SIZE, "%" PRIu64 "%s", ms / units[i].ms, units[i].name);
}

/* --- times ------------------------------------------------------------------------------------ */

/* strptime(3), but only the exact form: no spaces, no missing zeros. Moves *p behind it. */
static bool parse_exact(const char **p, const char *format, struct tm *tm)
{
    char again[16];
    *tm = (struct tm){0};
    if (strptime(*p, format, tm) == NULL)
        return false;
    size_t n = strftime(again, sizeof again, format, tm);
    if (strncmp(*p, again, n) != 0)
        return false;
    *p += n;
    return true;
}

static bool parse_day(const char **p, int64_t *ms)
{
    struct tm tm;
    if (!parse_exact(p, "%Y-%m-%d", &tm) || tm.tm_year < 70)
        return false;
    int day = tm.tm_mday;
    *ms = (int64_t)timegm(&tm) * 1000;
    return tm.tm_mday == day; /* timegm() moves February 30 into March */
}

/* "10:00:00", "10:00:00.123" */
static bool parse_clock(const char **p, int64_t *ms)
{
    struct tm tm;
    if (!parse_exact(p, "%H:%M:%S", &tm) || tm.tm_sec > 60)
        return false;
    *ms += ((tm.tm_hour * 60 + tm.tm_min) * 60 + tm.tm_sec) * (int64_t)1000;
    if (**p == '.') {
        int64_t scale = 100;
        const char *start = ++*p;
        for (; **p >= '0' && **p <= '9'; (*p)++, scale /= 10)
            *ms += (**p - '0') * scale;
        return *p != start;
    }
    return true;
}

/* "Z", "+01:00" */
static bool parse_zone(const char **p, int64_t *ms)
{
    char sign = *(*p)++;
    if (sign == 'Z' || sign == 'z')
        return true;
    struct tm tm;
    if ((sign != '+' && sign != '-') || !parse_exact(p, "%H:%M", &tm))
        return false;
    *ms -= (sign == '+' ? 1 : -1) * (tm.tm_hour * 60 + tm.tm_min) * (int64_t)60000;
    return true;
}

static bool parse_time(const char *p, bool end_of_day, int64_t *ms)
{
    if (!parse_day(&p, ms))
        return false;
    if (*p != '\0')
        return strchr("Tt ", *p++) != NULL && parse_clock(&p, ms) && parse_zone(&p, ms) &&
               *p == '\0';
    *ms += end_of_day ? 86400000 - 1 : 0;
    return true;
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
