/* usage_limit_times.c - see usage_limit_times.h. */
#include "runner/clients/usage_limit_times.h"

#include "base/os/terminal.h"
#include "base/pure/buffer.h"
#include "base/pure/date.h"

#define DAY_S           86400
#define SPAN_NUMBER_MAX 10000000

/* "Dec 29th, 2026 ". If the text begins with no month, it takes nothing and succeeds. */
static bool take_date(struct st_str *text, int64_t *days)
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

    *days = st_date_days((struct st_date){(int64_t)year, month + 1, (int64_t)day});
    return true;
}

/* "10:15 PM" */
static bool take_clock(struct st_str *text, int64_t *minutes)
{
    uint64_t hour, minute;
    if (!st_take_digits(text, 12, &hour) || !st_take_text(text, ":") ||
        !st_take_digits(text, 59, &minute))
        return false;

    bool is_afternoon = st_take_text(text, " PM");
    if (!is_afternoon && !st_take_text(text, " AM"))
        return false;

    *minutes = (int64_t)((hour % 12 + (is_afternoon ? 12 : 0)) * 60 + minute);
    return true;
}

uint64_t limit_time_local(const char *text, uint64_t now_ms)
{
    struct st_str rest = st_str_of(text);
    int64_t now_s = (int64_t)(now_ms / 1000);
    int64_t offset_s = st_local_offset_s(now_s);
    int64_t days = (now_s + offset_s) / DAY_S;
    int64_t minutes;
    if (!take_date(&rest, &days) || !take_clock(&rest, &minutes))
        return 0;

    /* The clocks may change before then. */
    int64_t local_s = days * DAY_S + (minutes + 1) * 60;
    int64_t utc_s = local_s - st_local_offset_s(local_s - offset_s);
    return utc_s > 0 ? (uint64_t)utc_s * 1000 : 0;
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
