/* times.c - see times.h. */
#include "engine/entries/times.h"

#include "base/pure/date.h"

#define US_PER_S   INT64_C(1000000)
#define UNIX_S_MIN UINT64_C(1500000000)
#define UNIX_S_MAX UINT64_C(9999999999)

/* Takes exactly `size` digits. */
static bool take_number(struct st_str *text, size_t size, uint64_t max, int64_t *out)
{
    if (text->n < size)
        return false;
    struct st_str digits = st_take_front(text, size);
    uint64_t number = 0;
    bool is_number = st_take_digits(&digits, max, &number) && digits.n == 0;
    *out = (int64_t)number;
    return is_number;
}

/* Takes ".25", if it is there, and returns it in millionths. */
static int64_t take_fraction(struct st_str *text)
{
    int64_t millionths = 0;
    if (!st_take_text(text, "."))
        return 0;
    for (int64_t unit = US_PER_S / 10; text->n > 0 && text->p[0] >= '0' && text->p[0] <= '9';
         unit /= 10)
        millionths += unit * (*st_take_front(text, 1).p - '0');
    return millionths;
}

static struct st_timestamp read_unix(struct st_str text)
{
    uint64_t number;
    if (!st_take_digits(&text, 1000 * UNIX_S_MAX, &number))
        return (struct st_timestamp){0};

    int64_t fraction = take_fraction(&text);
    bool is_ms = number > UNIX_S_MAX;
    if (text.n > 0 || (is_ms ? number / 1000 : number) < UNIX_S_MIN)
        return (struct st_timestamp){0};
    int64_t us = is_ms ? (int64_t)number * 1000 : (int64_t)number * US_PER_S + fraction;
    return (struct st_timestamp){ST_TIME_UNIX, us};
}

static bool take_day(struct st_str *text, int64_t *seconds)
{
    struct st_date date;
    bool is_date = take_number(text, 4, 9999, &date.year) && st_take_text(text, "-") &&
                   take_number(text, 2, 12, &date.month) && st_take_text(text, "-") &&
                   take_number(text, 2, 31, &date.day) && date.month > 0 && date.day > 0;
    if (is_date)
        *seconds = st_date_days(date) * 86400;
    return is_date;
}

static bool take_clock(struct st_str *text, int64_t *seconds)
{
    int64_t hour, minute, second = 0;
    if (!take_number(text, 2, 24, &hour) || !st_take_text(text, ":") ||
        !take_number(text, 2, 59, &minute))
        return false;
    if (st_take_text(text, ":") && !take_number(text, 2, 60, &second))
        return false;
    *seconds = 3600 * hour + 60 * minute + second;
    return true;
}

/* Reads all of the text. */
static bool read_zone(struct st_str text, int64_t *offset_s)
{
    int64_t hours, minutes = 0;
    *offset_s = 0;
    (void)st_take_text(&text, " ");
    if (st_str_equal(text, ST_STR("Z")) || st_str_equal(text, ST_STR("UTC")))
        return true;

    bool is_west = st_take_text(&text, "-");
    if (!(is_west || st_take_text(&text, "+")) || !take_number(&text, 2, 23, &hours))
        return false;
    (void)st_take_text(&text, ":");
    if (text.n > 0 && !take_number(&text, 2, 59, &minutes))
        return false;
    *offset_s = (is_west ? -60 : 60) * (60 * hours + minutes);
    return text.n == 0;
}

static struct st_timestamp read_iso(struct st_str text)
{
    int64_t day_s, clock_s, offset_s = 0;
    bool has_clock = take_day(&text, &day_s) &&
                     (st_take_text(&text, "T") || st_take_text(&text, " ")) &&
                     take_clock(&text, &clock_s);
    int64_t fraction = take_fraction(&text);
    if (!has_clock || (text.n > 0 && !read_zone(text, &offset_s)))
        return (struct st_timestamp){0};
    return (struct st_timestamp){text.n > 0 ? ST_TIME_ZONED : ST_TIME_NO_ZONE,
                                 (day_s + clock_s - offset_s) * US_PER_S + fraction};
}

struct st_timestamp st_timestamp_of(struct st_str value)
{
    struct st_timestamp time = read_unix(value);
    return time.form != ST_TIME_NONE ? time : read_iso(value);
}
