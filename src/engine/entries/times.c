/* times.c - see times.h. */
#include "engine/entries/times.h"

#include "base/pure/rfc3339.h"

#define US_PER_S   INT64_C(1000000)
#define UNIX_S_MIN UINT64_C(1500000000)
#define UNIX_S_MAX UINT64_C(9999999999)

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

static struct st_timestamp read_iso(struct st_str text)
{
    struct st_rfc3339 t;
    if (!st_rfc3339_read(text, &t) || !st_rfc3339_is_in_range(&t, 24))
        return (struct st_timestamp){0};

    bool has_small_letter = t.separator == 't' || text.p[text.n - 1] == 'z';
    if (t.separator == 0 || has_small_letter)
        return (struct st_timestamp){0};
    return (struct st_timestamp){t.zone.n > 0 ? ST_TIME_ZONED : ST_TIME_NO_ZONE,
                                 st_rfc3339_seconds(&t) * US_PER_S + t.ns / 1000};
}

struct st_timestamp st_timestamp_of(struct st_str value)
{
    struct st_timestamp time = read_unix(value);
    return time.form != ST_TIME_NONE ? time : read_iso(value);
}
