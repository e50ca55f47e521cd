/* rfc3339.c - see rfc3339.h. */
#include "base/pure/rfc3339.h"

/* Takes `before`, and exactly `size` digits. */
static bool take_number(struct st_str *text, const char *before, size_t size, int64_t *out)
{
    if (!st_take_text(text, before) || text->n < size)
        return false;

    struct st_str digits = st_take_front(text, size);
    uint64_t number;
    bool is_number = st_take_digits(&digits, 9999, &number) && digits.n == 0;
    *out = (int64_t)number;
    return is_number;
}

static void take_fraction(struct st_str *text, struct st_rfc3339 *t)
{
    size_t size_before = text->n;
    if (!st_take_text(text, "."))
        return;

    for (int64_t ns = 100000000; text->n > 0 && text->p[0] >= '0' && text->p[0] <= '9'; ns /= 10)
        t->ns += ns * (*st_take_front(text, 1).p - '0');
    t->fraction_size = size_before - text->n;
}

static bool take_clock(struct st_str *text, struct st_rfc3339 *t)
{
    t->separator = *st_take_front(text, 1).p;
    if (!take_number(text, "", 2, &t->hour) || !take_number(text, ":", 2, &t->minute))
        return false;

    t->has_seconds = st_take_text(text, ":");
    if (t->has_seconds && !take_number(text, "", 2, &t->second))
        return false;
    take_fraction(text, t);
    return true;
}

static bool read_zone(struct st_str text, struct st_rfc3339 *t)
{
    t->zone = text;
    (void)st_take_text(&text, " ");
    if (st_take_text(&text, "Z") || st_take_text(&text, "z") || st_take_text(&text, "UTC"))
        return text.n == 0;

    t->is_west = text.n > 0 && text.p[0] == '-';
    if (!take_number(&text, t->is_west ? "-" : "+", 2, &t->zone_hour))
        return false;
    (void)st_take_text(&text, ":");
    return text.n == 0 || (take_number(&text, "", 2, &t->zone_minute) && text.n == 0);
}

bool st_rfc3339_read(struct st_str text, struct st_rfc3339 *t)
{
    *t = (struct st_rfc3339){.zone = ST_STR("")};
    if (!take_number(&text, "", 4, &t->date.year) || !take_number(&text, "-", 2, &t->date.month) ||
        !take_number(&text, "-", 2, &t->date.day))
        return false;

    bool has_clock = text.n > 0 && (text.p[0] == 'T' || text.p[0] == 't' || text.p[0] == ' ');
    if (has_clock && !take_clock(&text, t))
        return false;
    return text.n == 0 || read_zone(text, t);
}

bool st_rfc3339_is_in_range(const struct st_rfc3339 *t, int64_t hour_max)
{
    bool has_month = t->date.month >= 1 && t->date.month <= 12;
    bool has_day = t->date.day >= 1 && t->date.day <= 31;
    bool has_clock = t->hour <= hour_max && t->minute <= 59 && t->second <= 60;
    return has_month && has_day && has_clock && t->zone_hour <= 23 && t->zone_minute <= 59;
}

bool st_rfc3339_has_strict_zone(const struct st_rfc3339 *t)
{
    return t->zone.n == strlen("Z") || (t->zone.n == strlen("+01:00") && t->zone.p[3] == ':');
}

int64_t st_rfc3339_seconds(const struct st_rfc3339 *t)
{
    int64_t offset_s = (t->is_west ? -60 : 60) * (t->zone_hour * 60 + t->zone_minute);
    return ((st_date_days(t->date) * 24 + t->hour) * 60 + t->minute) * 60 + t->second - offset_s;
}

int64_t st_rfc3339_ms(const struct st_rfc3339 *t)
{
    return st_rfc3339_seconds(t) * 1000 + t->ns / 1000000;
}
