/* time_zone.c - see time_zone.h. */
#include "base/pure/time_zone.h"

#include "base/pure/date.h"

#define HEADER_SIZE 44
#define TYPE_SIZE   6
#define HOUR_S      INT64_C(3600)

/* --- the rule at the end of the file, such as "CET-1CEST,M3.5.0,M10.5.0/3" --------------------- */

static bool is_letter(char c)
{
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
}

/* "CET" or "<+0330>" */
static bool take_abbreviation(struct st_str *s)
{
    if (st_take_text(s, "<"))
        return st_take_until(s, '>').n > 0;

    size_t size = 0;
    while (size < s->n && is_letter(s->p[size]))
        size++;
    return st_take_front(s, size).n > 0;
}

/* "-1", "2:45" */
static bool take_clock(struct st_str *s, int64_t *seconds)
{
    bool negative = st_take_text(s, "-");
    if (!negative)
        (void)st_take_text(s, "+");

    uint64_t hours = 0, minutes = 0, rest = 0;
    bool valid = st_take_digits(s, 167, &hours);
    if (valid && st_take_text(s, ":"))
        valid = st_take_digits(s, 59, &minutes);
    if (valid && st_take_text(s, ":"))
        valid = st_take_digits(s, 59, &rest);

    *seconds = (int64_t)((hours * 60 + minutes) * 60 + rest) * (negative ? -1 : 1);
    return valid;
}

static bool is_offset(int64_t seconds)
{
    return seconds > -ST_DAY_S && seconds < ST_DAY_S;
}

/* The text counts westwards, and we count eastwards. */
static bool take_offset(struct st_str *s, int64_t *offset_s)
{
    bool valid = take_clock(s, offset_s);
    *offset_s = -*offset_s;
    return valid && is_offset(*offset_s);
}

/* ",M10.5.0/3" */
static bool take_change(struct st_str *s, struct st_zone_change *out)
{
    uint64_t month, week, weekday;
    bool valid = st_take_text(s, ",M") && st_take_digits(s, 12, &month) && st_take_text(s, ".") &&
                 st_take_digits(s, 5, &week) && st_take_text(s, ".") &&
                 st_take_digits(s, 6, &weekday);
    if (!valid || month == 0 || week == 0)
        return false;

    *out = (struct st_zone_change){(int64_t)month, (int64_t)week, (int64_t)weekday, 2 * HOUR_S};
    return !st_take_text(s, "/") || take_clock(s, &out->time_s);
}

static bool parse_rule(struct st_str text, struct st_zone *zone)
{
    if (!take_abbreviation(&text) || !take_offset(&text, &zone->winter_offset_s))
        return false;
    if (text.n == 0)
        return true;

    zone->has_summer = true;
    zone->summer_offset_s = zone->winter_offset_s + HOUR_S;
    if (!take_abbreviation(&text) || text.n == 0)
        return false;
    if (text.p[0] != ',' && !take_offset(&text, &zone->summer_offset_s))
        return false;
    return take_change(&text, &zone->summer_begins) && take_change(&text, &zone->summer_ends);
}

/* --- the listed changes ----------------------------------------------------------------------- */

/* Big-endian, with a sign. */
static int64_t number_at(const unsigned char *p, size_t size)
{
    uint64_t bits = p[0] >= 0x80 ? UINT64_MAX : 0;
    for (size_t i = 0; i < size; i++)
        bits = bits << 8 | p[i];
    return (int64_t)bits;
}

static bool types_are_valid(const struct st_zone *zone, uint64_t type_count)
{
    for (size_t i = 0; i < zone->change_count; i++)
        if (zone->type_indexes[i] >= type_count)
            return false;

    for (size_t i = 0; i < type_count; i++)
        if (!is_offset(number_at(zone->types + i * TYPE_SIZE, 4)))
            return false;
    return type_count > 0;
}

/* Takes a header and its data: RFC 8536, 3.1 and 3.2. */
static bool take_block(struct st_str *bytes, size_t time_size, struct st_zone *zone)
{
    enum { UT_FLAGS, STANDARD_FLAGS, LEAP_SECONDS, CHANGES, TYPES, LETTERS, COUNTS };
    if (bytes->n < HEADER_SIZE || memcmp(bytes->p, "TZif", 4) != 0)
        return false;

    const unsigned char *header = (const unsigned char *)st_take_front(bytes, HEADER_SIZE).p;
    uint64_t counts[COUNTS];
    for (size_t i = 0; i < COUNTS; i++)
        counts[i] = (uint32_t)number_at(header + 20 + 4 * i, 4);

    uint64_t size = counts[CHANGES] * (time_size + 1) + counts[TYPES] * TYPE_SIZE +
                    counts[LETTERS] + counts[STANDARD_FLAGS] + counts[UT_FLAGS];
    if (counts[LEAP_SECONDS] > 0 || size > bytes->n)
        return false;

    zone->change_count = (size_t)counts[CHANGES];
    zone->time_size = time_size;
    zone->times = (const unsigned char *)st_take_front(bytes, (size_t)size).p;
    zone->type_indexes = zone->times + zone->change_count * time_size;
    zone->types = zone->type_indexes + zone->change_count;
    return types_are_valid(zone, counts[TYPES]);
}

bool st_zone_parse(struct st_str bytes, struct st_zone *out)
{
    *out = (struct st_zone){.change_count = 0};
    bool first_version = bytes.n > 4 && bytes.p[4] == '\0';
    if (!take_block(&bytes, 4, out))
        return false;
    if (first_version)
        return true;

    /* Later versions repeat the data with times of 64 bits. */
    if (!take_block(&bytes, 8, out) || !st_take_text(&bytes, "\n"))
        return false;

    struct st_str rule = st_take_until(&bytes, '\n');
    out->has_rule = rule.n > 0;
    return !out->has_rule || parse_rule(rule, out);
}

/* --- offsets ---------------------------------------------------------------------------------- */

static int64_t local_time_of(const struct st_zone_change *change, int64_t year)
{
    int64_t first = st_date_days((struct st_date){year, change->month, 1});
    int64_t day = first + (change->weekday - st_date_weekday(first) + 7) % 7;
    day += (change->week - 1) * 7;
    if (st_date_of(day).month != change->month)
        day -= 7;
    return day * ST_DAY_S + change->time_s;
}

static int64_t offset_by_rule(const struct st_zone *zone, int64_t utc_s)
{
    if (!zone->has_summer)
        return zone->winter_offset_s;

    int64_t year = st_date_of((utc_s + zone->winter_offset_s) / ST_DAY_S).year;
    int64_t begins = local_time_of(&zone->summer_begins, year) - zone->winter_offset_s;
    int64_t ends = local_time_of(&zone->summer_ends, year) - zone->summer_offset_s;

    /* In the south, the summer spans the turn of the year. */
    bool summer = begins < ends ? utc_s >= begins && utc_s < ends : utc_s >= begins || utc_s < ends;
    return summer ? zone->summer_offset_s : zone->winter_offset_s;
}

int64_t st_zone_offset(const struct st_zone *zone, int64_t utc_s)
{
    size_t passed = 0, end = zone->change_count;
    while (passed < end) {
        size_t middle = passed + (end - passed) / 2;
        if (number_at(zone->times + middle * zone->time_size, zone->time_size) <= utc_s)
            passed = middle + 1;
        else
            end = middle;
    }

    if (passed == zone->change_count && zone->has_rule)
        return offset_by_rule(zone, utc_s);
    if (zone->types == NULL)
        return 0;

    size_t type = passed > 0 ? zone->type_indexes[passed - 1] : 0;
    return number_at(zone->types + type * TYPE_SIZE, 4);
}

int64_t st_zone_utc(const struct st_zone *zone, int64_t local_s)
{
    /* An offset is below a day, and no zone changes twice in two days. So only these two matter. */
    int64_t before = st_zone_offset(zone, local_s - ST_DAY_S);
    int64_t after = st_zone_offset(zone, local_s + ST_DAY_S);
    if (before == after || st_zone_offset(zone, local_s - before) == before)
        return local_s - before;
    if (st_zone_offset(zone, local_s - after) == after)
        return local_s - after;

    /* The clock skipped this time. The change lies between its two readings. */
    int64_t low = local_s - after, high = local_s - before;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        if (st_zone_offset(zone, middle) == before)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}
