/* cron_schedule.c - see cron_schedule.h. */
#include "engine/causal/cron_schedule.h"

#include "base/pure/date.h"

#define FIELD_COUNT 5
#define LAST_DAY    UINT64_C(1)
#define LAST_WEEK   5
/* Multiplying a set of weekdays by this repeats it in all five weeks. */
#define EACH_WEEK UINT64_C(0x10204081)

/* The rarest day is a fifth Monday in February: around the year 2100, it takes 40 years. */
#define SEARCHED_DAYS (INT64_C(41) * 366)
/* A longer duration is a slip. */
#define PERIOD_S_MAX (3660 * ST_DAY_S)

static bool has_bit(uint64_t bits, int64_t index)
{
    return (bits >> index & 1) != 0;
}

static bool refuse(struct st_schedule_fault *fault, const char *cause, struct st_str part)
{
    *fault = (struct st_schedule_fault){cause, part};
    return false;
}

/* --- words ------------------------------------------------------------------------------------ */

static bool is_space(char c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

/* Empty at the end of the text. */
static struct st_str take_word(struct st_str *text)
{
    while (text->n > 0 && is_space(text->p[0]))
        st_take_front(text, 1);

    size_t size = 0;
    while (size < text->n && !is_space(text->p[size]))
        size++;
    return st_take_front(text, size);
}

/* Takes the first `size` letters of `lower`, in any letter case. */
static bool take_letters(struct st_str *s, const char *lower, size_t size)
{
    if (s->n < size)
        return false;

    for (size_t i = 0; i < size; i++)
        if ((s->p[i] | 0x20) != lower[i])
            return false;
    st_take_front(s, size);
    return true;
}

/* --- the fields of an expression -------------------------------------------------------------- */

enum cron_index { MINUTE, HOUR, DAY, MONTH, WEEKDAY };

static const char *const month_names[] = {"january",  "february", "march",  "april",     "may",
                                          "june",     "july",     "august", "september", "october",
                                          "november", "december", NULL};
static const char *const weekday_names[] = {"sunday",   "monday", "tuesday",  "wednesday",
                                            "thursday", "friday", "saturday", NULL};

static const struct cron_field {
    uint64_t min, max;
    const char *const *names; /* from `min` on */
    const char *values;
} fields[FIELD_COUNT] = {
    [MINUTE] = {0, 59, NULL, "a minute is 0 to 59"},
    [HOUR] = {0, 23, NULL, "an hour is 0 to 23"},
    [DAY] = {1, 31, NULL, "a day of the month is 1 to 31, or L for the last"},
    [MONTH] = {1, 12, month_names, "a month is 1 to 12, or JAN to DEC"},
    [WEEKDAY] = {0, 7, weekday_names, "a day of the week is 0 to 7, or SUN to SAT"},
};

static bool take_value(struct st_str *s, const struct cron_field *field, uint64_t *value)
{
    for (size_t i = 0; field->names != NULL && field->names[i] != NULL; i++) {
        const char *name = field->names[i];
        *value = field->min + i;
        if (take_letters(s, name, strlen(name)) || take_letters(s, name, 3))
            return true;
    }
    return st_take_digits(s, 99, value) && *value >= field->min && *value <= field->max;
}

/* "*", "5", "1-5", each with an optional step. */
static bool parse_range(struct st_str item, enum cron_index index, uint64_t *bits,
                        struct st_schedule_fault *fault)
{
    const struct cron_field *field = &fields[index];
    struct st_str rest = item;
    uint64_t first = field->min, last = field->max, step = 1;

    bool all = st_take_text(&rest, "*") || st_take_text(&rest, "?");
    if (!all && !take_value(&rest, field, &first))
        return refuse(fault, field->values, item);

    bool has_last = !all && st_take_text(&rest, "-");
    if (has_last && !take_value(&rest, field, &last))
        return refuse(fault, field->values, item);

    bool has_step = st_take_text(&rest, "/");
    uint64_t step_max = field->max - field->min + 1;
    if (has_step && (!st_take_digits(&rest, 99, &step) || step == 0 || step > step_max))
        return refuse(fault, "a step (after /) must be at least 1, and stay within its field",
                      item);
    if (rest.n > 0)
        return refuse(fault, field->values, item);

    if (!all && !has_last && !has_step)
        last = first;
    if (index == WEEKDAY && last == 0 && first > 0) /* FRI-SUN */
        last = 7;
    if (first > last)
        return refuse(fault, "a range must begin with its lower value", item);

    for (uint64_t value = first; value <= last; value += step)
        *bits |= UINT64_C(1) << value;
    return true;
}

/* "FRI#2", "5L". False: the item has another form. */
static bool parse_weekday_of_month(struct st_str item, uint64_t *weekdays)
{
    uint64_t weekday, week = LAST_WEEK + 1;
    if (!take_value(&item, &fields[WEEKDAY], &weekday))
        return false;

    bool numbered = st_take_text(&item, "#");
    bool last = take_letters(&item, "l", 1);
    bool valid = last || (numbered && st_take_digits(&item, 99, &week) && week >= 1 && week <= 5);
    if (!valid || item.n > 0)
        return false;

    *weekdays |= UINT64_C(1) << ((week - 1) * 7 + weekday % 7);
    return true;
}

static bool parse_item(struct st_str item, enum cron_index index, uint64_t *bits,
                       struct st_schedule_fault *fault)
{
    struct st_str rest = item;
    if (index == DAY && take_letters(&rest, "l", 1) && rest.n == 0) {
        *bits |= LAST_DAY;
        return true;
    }
    if (index != WEEKDAY)
        return parse_range(item, index, bits, fault);
    if (parse_weekday_of_month(item, bits))
        return true;

    uint64_t week = 0;
    bool valid = parse_range(item, index, &week, fault);
    *bits |= ((week | week >> 7) & 0x7f) * EACH_WEEK; /* 7 is Sunday too */
    return valid;
}

static bool parse_field(struct st_str word, enum cron_index index, uint64_t *bits,
                        struct st_schedule_fault *fault)
{
    if (word.p[word.n - 1] == ',')
        return refuse(fault, "a list must not end with a comma", word);

    while (word.n > 0)
        if (!parse_item(st_take_until(&word, ','), index, bits, fault))
            return false;
    return true;
}

static bool is_any(struct st_str word)
{
    return st_str_equal(word, ST_STR("*")) || st_str_equal(word, ST_STR("?"));
}

static bool parse_expression(struct st_str text, struct st_schedule *out,
                             struct st_schedule_fault *fault)
{
    struct st_str words[FIELD_COUNT];
    for (size_t i = 0; i < FIELD_COUNT; i++)
        words[i] = take_word(&text);
    if (words[WEEKDAY].n == 0 || take_word(&text).n > 0)
        return refuse(fault,
                      "a cron expression has five fields: minute, hour, day of the month, month, "
                      "day of the week",
                      ST_STR(""));

    uint64_t *const bits[] = {&out->minutes, &out->hours, &out->days, &out->months, &out->weekdays};
    for (enum cron_index i = MINUTE; i <= WEEKDAY; i++)
        if (!parse_field(words[i], i, bits[i], fault))
            return false;
    out->either_day = !is_any(words[DAY]) && !is_any(words[WEEKDAY]);
    out->differs_from_cron =
        out->either_day && (words[DAY].p[0] == '*' || words[WEEKDAY].p[0] == '*');

    const struct st_zone utc = {.change_count = 0};
    if (st_schedule_next(out, &utc, 0) == ST_NEVER_S)
        return refuse(fault, "it never fires, because none of its months has such a day",
                      ST_STR(""));
    return true;
}

/* --- single words ----------------------------------------------------------------------------- */

static const struct {
    const char *name, *expression;
} nicknames[] = {
    {"hourly", "0 * * * *"},   {"daily", "0 0 * * *"},   {"midnight", "0 0 * * *"},
    {"weekly", "0 0 * * 0"},   {"monthly", "0 0 1 * *"}, {"yearly", "0 0 1 1 *"},
    {"annually", "0 0 1 1 *"},
};

static const struct {
    const char *name;
    int64_t seconds;
} period_units[] = {{"s", 1},    {"min", 60},     {"m", 60},
                    {"h", 3600}, {"d", ST_DAY_S}, {"w", 7 * ST_DAY_S}};

/* 0: the text does not begin with a number and its unit. */
static int64_t take_span(struct st_str *s)
{
    uint64_t count;
    if (!st_take_digits(s, UINT32_MAX, &count))
        return 0;

    for (size_t i = 0; i < sizeof period_units / sizeof *period_units; i++)
        if (st_take_text(s, period_units[i].name))
            return (int64_t)count * period_units[i].seconds;
    return 0;
}

static bool parse_word(struct st_str word, struct st_schedule *out, struct st_schedule_fault *fault)
{
    for (size_t i = 0; i < sizeof nicknames / sizeof *nicknames; i++) {
        struct st_str rest = word;
        (void)st_take_text(&rest, "@");
        if (take_letters(&rest, nicknames[i].name, strlen(nicknames[i].name)) && rest.n == 0)
            return parse_expression(st_str_of(nicknames[i].expression), out, fault);
    }

    do {
        int64_t span_s = take_span(&word);
        out->period_s += span_s;
        if (span_s == 0 || out->period_s > PERIOD_S_MAX)
            return refuse(fault,
                          "it is neither a cron expression nor a duration from 1s to 3660d, with "
                          "the unit s, m, h, d or w",
                          ST_STR(""));
    } while (word.n > 0);
    return true;
}

bool st_schedule_parse(struct st_str text, struct st_schedule *out, struct st_schedule_fault *fault)
{
    *out = (struct st_schedule){.period_s = 0};
    struct st_str rest = text;
    struct st_str first = take_word(&rest);
    if (take_word(&rest).n == 0)
        return parse_word(first, out, fault);
    return parse_expression(text, out, fault);
}

/* --- times ------------------------------------------------------------------------------------ */

#define EVERY_HOUR ((UINT64_C(1) << 24) - 1)
/* Longer than any change of a clock for daylight saving time, and the hour after it. */
#define REAL_TIME_SEARCH_S (INT64_C(4) * 3600)

static bool day_matches(const struct st_schedule *schedule, int64_t day)
{
    struct st_date date = st_date_of(day);
    if (!has_bit(schedule->months, date.month))
        return false;

    bool is_last = st_date_of(day + 1).month != date.month;
    bool by_number = has_bit(schedule->days, date.day) || (is_last && has_bit(schedule->days, 0));

    int64_t weekday = st_date_weekday(day);
    bool in_last_week = st_date_of(day + 7).month != date.month;
    bool by_weekday = has_bit(schedule->weekdays, (date.day - 1) / 7 * 7 + weekday) ||
                      (in_last_week && has_bit(schedule->weekdays >> LAST_WEEK * 7, weekday));

    return schedule->either_day ? by_number || by_weekday : by_number && by_weekday;
}

/* The first minute of a day that matches, from this one on. -1: there is none. */
static int64_t first_minute(const struct st_schedule *schedule, int64_t from)
{
    for (int64_t hour = from / 60; hour < 24; hour++) {
        int64_t start = hour == from / 60 ? from % 60 : 0;
        uint64_t left = schedule->minutes >> start;
        if (has_bit(schedule->hours, hour) && left != 0)
            return hour * 60 + start + __builtin_ctzll(left);
    }
    return -1;
}

static int64_t next_local(const struct st_schedule *schedule, int64_t after_s)
{
    int64_t start_s = after_s < 0 ? 0 : after_s + 60;
    int64_t first_day = start_s / ST_DAY_S;
    for (int64_t day = first_day; day < first_day + SEARCHED_DAYS; day++) {
        if (!day_matches(schedule, day))
            continue;

        int64_t minute = first_minute(schedule, day == first_day ? start_s % ST_DAY_S / 60 : 0);
        if (minute >= 0)
            return day * ST_DAY_S + minute * 60;
    }
    return ST_NEVER_S;
}

/* Each local time fires once, whatever a change of the clock does to it. */
static int64_t next_by_wall_clock(const struct st_schedule *schedule, const struct st_zone *zone,
                                  int64_t after_s)
{
    int64_t time_s = after_s;

    /* In the second pass of a repeated hour, the next local times have fired already. */
    int64_t local_s = after_s + st_zone_offset(zone, after_s);
    while (time_s <= after_s) {
        local_s = next_local(schedule, local_s);
        if (local_s >= ST_NEVER_S)
            return ST_NEVER_S;
        time_s = st_zone_utc(zone, local_s);
    }
    return time_s;
}

/* Each real minute fires if the clock shows a time that matches. */
static int64_t next_by_real_time(const struct st_schedule *schedule, const struct st_zone *zone,
                                 int64_t after_s)
{
    for (int64_t time_s = (after_s / 60 + 1) * 60; time_s < ST_NEVER_S;) {
        for (int64_t end_s = time_s + REAL_TIME_SEARCH_S; time_s < end_s; time_s += 60) {
            int64_t local_s = time_s + st_zone_offset(zone, time_s);
            if (local_s >= 0 && has_bit(schedule->minutes, local_s / 60 % 60) &&
                day_matches(schedule, local_s / ST_DAY_S))
                return time_s;
        }

        /* Each hour of a day that matches has a time. So this day does not match. */
        time_s = next_by_wall_clock(schedule, zone, time_s - 1);
    }
    return ST_NEVER_S;
}

int64_t st_schedule_next(const struct st_schedule *schedule, const struct st_zone *zone,
                         int64_t after_s)
{
    int64_t time_s;
    if (schedule->period_s != 0)
        time_s = (after_s / schedule->period_s + 1) * schedule->period_s;
    else if (schedule->hours == EVERY_HOUR)
        time_s = next_by_real_time(schedule, zone, after_s);
    else
        time_s = next_by_wall_clock(schedule, zone, after_s);
    return time_s < ST_NEVER_S ? time_s : ST_NEVER_S;
}

int64_t st_schedule_latest(const struct st_schedule *schedule, const struct st_zone *zone,
                           int64_t after_s, int64_t now_s)
{
    int64_t latest_s = st_schedule_next(schedule, zone, after_s);
    if (latest_s > now_s)
        return 0;

    /* No time lies between `end_s` and now. Each step at least halves the rest. */
    int64_t end_s = now_s;
    while (latest_s < end_s) {
        int64_t middle_s = latest_s + (end_s - latest_s) / 2;
        int64_t later_s = st_schedule_next(schedule, zone, middle_s);
        if (later_s <= end_s)
            latest_s = later_s;
        else
            end_s = middle_s;
    }
    return latest_s;
}
