/* limit_times.c - see limit_times.h. */
#include "formats/limit_times.h"

#include "core/base.h"

#include <time.h>

#define SPAN_NUMBER_MAX 10000000

/* "Dec 29th, 2026 ". If the text begins with no month, it takes nothing and succeeds. */
static bool take_date(struct st_str *text, struct tm *time)
{
    static const char *const months[] = {"Jan ", "Feb ", "Mar ", "Apr ", "May ", "Jun ",
                                         "Jul ", "Aug ", "Sep ", "Oct ", "Nov ", "Dec "};
    int month = 0;
    while (month < 12 && !st_take_text(text, months[month]))
        month++;
    if (month == 12)
        return true;

    uint64_t day, year;
    if (!st_take_digits(text, 31, &day))
        return false;
    (void)st_take_until(text, ' ');
    if (!st_take_digits(text, 9999, &year) || !st_take_text(text, " "))
        return false;

    time->tm_year = (int)year - 1900;
    time->tm_mon = month;
    time->tm_mday = (int)day;
    return true;
}

/* "10:15 PM" */
static bool take_clock(struct st_str *text, struct tm *time)
{
    uint64_t hour, minute;
    if (!st_take_digits(text, 12, &hour) || !st_take_text(text, ":") ||
        !st_take_digits(text, 59, &minute))
        return false;

    bool is_afternoon = st_take_text(text, " PM");
    if (!is_afternoon && !st_take_text(text, " AM"))
        return false;

    time->tm_hour = (int)(hour % 12) + (is_afternoon ? 12 : 0);
    time->tm_min = (int)minute;
    time->tm_sec = 0;
    return true;
}

uint64_t limit_time_local(const char *text, uint64_t now_ms)
{
    struct st_str rest = st_str_of(text);
    time_t now = (time_t)(now_ms / 1000);
    struct tm time;
    tzset();
    if (localtime_r(&now, &time) == NULL || !take_date(&rest, &time) || !take_clock(&rest, &time))
        return 0;

    time.tm_isdst = -1;
    time_t seconds = mktime(&time);
    return seconds > 0 ? ((uint64_t)seconds + 60) * 1000 : 0;
}

uint64_t limit_time_span(const char *text)
{
    struct st_str rest = st_str_of(text);
    uint64_t span_ms = 0;
    uint64_t number, fraction;
    while (st_take_digits(&rest, SPAN_NUMBER_MAX, &number)) {
        if (st_take_text(&rest, ".") && st_take_digits(&rest, UINT64_MAX / 100, &fraction))
            number++;

        if (st_take_text(&rest, "ms"))
            span_ms += number;
        else if (st_take_text(&rest, "s"))
            span_ms += number * 1000;
        else if (st_take_text(&rest, "m"))
            span_ms += number * 60 * 1000;
        else if (st_take_text(&rest, "h"))
            span_ms += number * 3600 * 1000;
        else
            return 0;
    }
    return span_ms;
}
