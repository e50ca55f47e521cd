/* amount.c - see amount.h. */
#include "engine/strong/rules/amount.h"

#include "base/pure/date.h"

#define DECIMALS 6

bool st_amount_parse(struct st_str text, uint64_t *amount)
{
    if (!st_take_digits(&text, ST_AMOUNT_MAX / ST_AMOUNT_ONE, amount) ||
        (text.n > 0 && (!st_take_text(&text, ".") || text.n == 0)))
        return false;
    *amount *= ST_AMOUNT_ONE;
    uint64_t place = ST_AMOUNT_ONE / 10;
    for (size_t i = 0; i < text.n; i++, place /= 10) {
        if (text.p[i] < '0' || text.p[i] > (place > 0 ? '9' : '0'))
            return false;
        *amount += place * (uint64_t)(text.p[i] - '0');
    }
    return *amount <= ST_AMOUNT_MAX;
}

const char *st_amount_text(uint64_t amount, char out[ST_AMOUNT_SIZE])
{
    char *p = out + ST_AMOUNT_SIZE;
    int decimals = DECIMALS, decimals_min = amount % ST_AMOUNT_ONE == 0 ? 0 : 2;
    for (; decimals > decimals_min && amount % 10 == 0; decimals--)
        amount /= 10;
    *--p = '\0';
    for (int digits = 0; amount > 0 || digits <= decimals; amount /= 10) {
        *--p = (char)('0' + amount % 10);
        if (++digits == decimals)
            *--p = '.';
    }
    return p;
}

const char *const st_per_names[ST_PER_COUNT] = {"total", "day", "week", "month", "year"};

static struct st_period days(int64_t first, int64_t end)
{
    return (struct st_period){first > 0 ? (uint64_t)first * ST_DAY_MS : 0,
                              (uint64_t)end * ST_DAY_MS};
}

static int64_t first_day(int64_t year, int64_t month)
{
    return st_date_days((struct st_date){year + (month - 1) / 12, (month - 1) % 12 + 1, 1});
}

struct st_period st_period_of(enum st_per per, uint64_t time_ms)
{
    int64_t day = (int64_t)(time_ms / ST_DAY_MS), monday = day - (day + 3) % 7;
    struct st_date date = st_date_of(day);
    switch (per) {
    case ST_PER_DAY:
        return days(day, day + 1);
    case ST_PER_WEEK:
        return days(monday, monday + 7);
    case ST_PER_MONTH:
        return days(first_day(date.year, date.month), first_day(date.year, date.month + 1));
    case ST_PER_YEAR:
        return days(first_day(date.year, 1), first_day(date.year + 1, 1));
    default:
        return days(0, 0);
    }
}
