/*
 * period_keys.c - the key of an operation that may run once in each hour, day, week or month.
 *
 * The key names the period, so the ledger needs no rule for it, and no period blocks another.
 *
 * A clock that is ahead would still use up the period that it shows. In a cluster, the other machines
 * expose that clock, and its machine is refused if theirs may show another period. A single machine has
 * no witness at that moment. But later the ledger's order shows the error: earlier periods ran after that
 * one. Then the period gets a second key. One such period is no proof, as the clock may have been behind
 * for that run instead; and a run that is missed does less harm than one that is repeated.
 */
#include "api/coordination/operations.h"

#include "api/internal/clocks.h"
#include "base/os/trace.h"
#include "base/os/zone_files.h"
#include "base/pure/date.h"

#include <inttypes.h>
#include <stdio.h>

#define HOUR_S INT64_C(3600)

/* So many earlier periods must have run later, among so many before it. */
#define WITNESSES_NEEDED 2
#define PERIODS_SEARCHED 31

/* Pushes show only the least error of a clock. The time that one takes may hide this much more. */
#define ERROR_MARGIN_S 90

/* The longest end of a key. */
#define SUFFIX_SIZE sizeof "@2026-12-26T07:00Z.2"

struct calendar_period {
    int64_t start_s;
    char key[STRATA_NAME_SIZE_MAX + 1];
};

struct period_series {
    const char *key;
    int per;
    const struct st_zone *zone;
};

/* An hour is named in UTC, as the local clock shows one hour twice a year. */
static int64_t name_hour(int64_t utc_s, int64_t local_s, char *out, size_t size)
{
    int64_t start_s = utc_s - local_s % HOUR_S;
    int64_t minutes = start_s % ST_DAY_S / 60;
    struct st_date d = st_date_of(start_s / ST_DAY_S);
    snprintf(out, size, "%04d-%02d-%02dT%02d:%02dZ", (int)d.year, (int)d.month, (int)d.day,
             (int)(minutes / 60), (int)(minutes % 60));
    return start_s;
}

/* Names the day, week or month of a day, and returns its first day. */
static int64_t name_days(int per, int64_t day, char *out, size_t size)
{
    struct st_date d = st_date_of(day);
    if (per == STRATA_ONCE_PER_DAY) {
        snprintf(out, size, "%04d-%02d-%02d", (int)d.year, (int)d.month, (int)d.day);
        return day;
    }
    if (per == STRATA_ONCE_PER_MONTH) {
        snprintf(out, size, "%04d-%02d", (int)d.year, (int)d.month);
        return day - (d.day - 1);
    }

    /* ISO 8601: a week begins on Monday, and belongs to the year of its Thursday. */
    int64_t monday = day - (st_date_weekday(day) + 6) % 7, thursday = monday + 3;
    int64_t year = st_date_of(thursday).year;
    int64_t week = (thursday - st_date_days((struct st_date){year, 1, 1})) / 7 + 1;
    snprintf(out, size, "%04d-W%02d", (int)year, (int)week);
    return monday;
}

static struct calendar_period period_at(const struct period_series *series, int64_t utc_s)
{
    struct calendar_period p;
    size_t used = (size_t)snprintf(p.key, sizeof p.key, "%s@", series->key);
    int64_t local_s = utc_s + st_zone_offset(series->zone, utc_s);
    if (series->per == STRATA_ONCE_PER_HOUR) {
        p.start_s = name_hour(utc_s, local_s, p.key + used, sizeof p.key - used);
        return p;
    }

    int64_t day = name_days(series->per, local_s / ST_DAY_S, p.key + used, sizeof p.key - used);
    p.start_s = st_zone_utc(series->zone, day * ST_DAY_S);
    return p;
}

/* Whether the period ran while the clock was ahead; see the head of this file. */
static int ran_early(strata *s, const struct period_series *series, struct calendar_period p,
                     bool *early)
{
    strata_operation o;
    struct st_operation known;
    int code = st_operation_look(s, p.key, &o, &known);
    if (code != STRATA_OK || o.token == 0)
        return code;

    uint64_t token = o.token, start_ms = (uint64_t)p.start_s * 1000;
    int witnesses = 0;
    for (int i = 0; i < PERIODS_SEARCHED && witnesses < WITNESSES_NEEDED && p.start_s > 0; i++) {
        p = period_at(series, p.start_s - 1);
        code = st_operation_look(s, p.key, &o, &known);
        if (code != STRATA_OK)
            return code;

        /* An old period also gets a new token if a person lets it run again today. */
        witnesses += o.token > token && o.started_ms != 0 && o.started_ms < start_ms;
    }

    *early = witnesses == WITNESSES_NEEDED;
    return STRATA_OK;
}

static int load_zone(strata *s, const char *name, struct st_zone_file *out)
{
    char own[ST_ZONE_NAME_SIZE];
    if (name == NULL && !st_zone_of_machine(own)) {
        st_lib_fail(s, ST_INVALID, "the time zone of this machine has no name");
        return st_lib_hint(s, "nothing was recorded; give one, as in --tz Europe/Berlin");
    }
    if (name == NULL)
        name = own;

    enum st_code code = st_zone_load(out, name);
    if (code == ST_OK)
        return STRATA_OK;
    if (code == ST_NO_MEMORY)
        return st_lib_no_memory(s);

    st_lib_fail(s, ST_INVALID, "this machine knows no time zone '%.64s'", name);
    return st_lib_hint(s, code == ST_NOT_FOUND
                              ? "nothing was recorded; install tzdata, or give --tz UTC"
                              : "nothing was recorded; give a name such as Europe/Berlin or UTC");
}

/* Only the direction of the error counts. So if two machines disagree at the start of a period, the one
 * that is behind still runs the command. */
static int check_clock(strata *s, const struct period_series *series, int64_t now_s)
{
    int64_t error_s = st_ledger_clock_error_ms(s->ledger) / 1000;
    if (error_s == 0)
        return STRATA_OK;

    st_clock_note_disagreement(s);
    int64_t margin_s = error_s > 0 ? ERROR_MARGIN_S : -ERROR_MARGIN_S;
    int64_t theirs_s = now_s - error_s - margin_s;
    if (theirs_s >= 0 && period_at(series, theirs_s).start_s == period_at(series, now_s).start_s)
        return STRATA_OK;
    return st_lib_ledger_code(s, st_ledger_check_clock(s->ledger));
}

static bool has_same_period(const struct period_series *series, const char *zone, int64_t now_s)
{
    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    const struct period_series there = {series->key, series->per, &file.zone};
    return st_zone_load(&file, zone) == ST_OK &&
           period_at(&there, now_s).start_s == period_at(series, now_s).start_s;
}

static void warn_of_other_zones(strata *s, const struct period_series *series, const char *own,
                                int64_t now_s)
{
    ST_AUTO(st_buf_release) struct st_buf zones = st_buf_new();
    st_other_zones_list(s, &zones);
    for (struct st_str rest = st_buf_str(&zones); !zones.failed && rest.n > 0;) {
        const char *other = st_take_until(&rest, '\0').p;
        if (has_same_period(series, other, now_s))
            continue;

        st_lib_notice(s,
                      "this machine has the time zone %s, and another has %.64s, so a command may "
                      "run twice or not at all; give the same --tz on all machines",
                      own, other);
        return;
    }
}

int strata_op_period_key(strata *s, const char *key, int per, const char *zone,
                         char out[STRATA_NAME_SIZE_MAX + 1])
{
    ST_ENTER(s);
    if (per < STRATA_ONCE_PER_HOUR || per > STRATA_ONCE_PER_MONTH)
        return st_lib_fail(s, ST_USAGE, "no period has the number %d", per);

    int code = st_lib_ledger_open_for(s, "key", key);
    if (code != STRATA_OK)
        return code;
    if (strlen(key) + SUFFIX_SIZE > STRATA_NAME_SIZE_MAX + 1)
        return st_lib_fail(s, ST_LIMIT, "a key with a period has at most %zu bytes",
                           STRATA_NAME_SIZE_MAX + 1 - SUFFIX_SIZE);

    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    code = load_zone(s, zone, &file);
    if (code == STRATA_OK)
        code = st_lib_refresh(s, 0);
    if (code != STRATA_OK)
        return code;

    const struct period_series series = {key, per, &file.zone};
    int64_t now_s = (int64_t)(s->log.env->wall_ms(s->log.env->ctx) / 1000);
    code = check_clock(s, &series, now_s);
    if (code != STRATA_OK)
        return code;

    if (st_ledger_is_shared(s->ledger))
        st_replica_announce_zone(s);
    if (st_ledger_is_shared(s->ledger) && zone == NULL)
        warn_of_other_zones(s, &series, file.name[0] != '\0' ? file.name : "UTC", now_s);

    struct calendar_period now = period_at(&series, now_s);
    bool early = false;
    code = ran_early(s, &series, now, &early);
    if (early)
        ST_TRACE("once: %s ran while a clock was ahead, so the period has a second key", now.key);

    strcpy(out, now.key);
    if (early)
        strcat(out, ".2");
    return code;
}
