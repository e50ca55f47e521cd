/*
 * period_keys.c - the key of an operation that may run once in each period, such as a day.
 *
 * The key names the period, so the ledger needs no rule for it, and no period blocks another.
 * But the machines must agree on the time zone. So the ledger keeps that of a key's first use.
 *
 * A clock that is ahead would still use up the period that it shows. In a cluster, the other machines
 * expose that clock, and its machine is refused if theirs may show another period. A single machine has
 * no witness at that moment. But later the ledger's order shows the error: earlier periods ran after that
 * one. Then the period gets a second key. One such period is no proof, as the clock may have been behind
 * for that run instead; and a run that is missed does less harm than one that is repeated.
 */
#include "api/coordination/operations.h"

#include "api/internal/clocks.h"
#include "api/internal/once_keys.h"
#include "api/internal/replica_states.h"
#include "base/os/file_io.h"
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
#define SUFFIX_SIZE  sizeof "@2026-12-26T07:00Z.2"
#define SECONDS_SIZE strlen(":00")

/* Periods of several days count from a Monday, as weeks do. The epoch began on a Thursday. */
#define EPOCH_AFTER_MONDAY_S (3 * ST_DAY_S)

struct calendar_period {
    int64_t start_s;
    char key[STRATA_NAME_SIZE_MAX + 1];
};

struct period_series {
    const char *key;
    int per;
    const struct st_zone *zone;
};

/* 0: the period is a day, a week or a month. */
static int64_t length_s_of(int per)
{
    if (per == STRATA_ONCE_PER_HOUR)
        return HOUR_S;
    return per > STRATA_ONCE_PER_MONTH ? per - STRATA_ONCE_PER_MONTH : 0;
}

/* The local clock shows one hour twice a year. A short period then comes twice, and a longer one grows.
 * So each is named after its start in UTC. */
static int64_t name_span(const struct period_series *series, int64_t utc_s, int64_t local_s,
                         char *out, size_t size)
{
    int64_t length_s = length_s_of(series->per);
    int64_t passed_s = (local_s + EPOCH_AFTER_MONDAY_S) % length_s;
    int64_t start_s = utc_s - passed_s;
    if (length_s > HOUR_S)
        start_s = st_zone_utc(series->zone, local_s - passed_s);

    char seconds[8] = "";
    if (length_s % 60 != 0)
        snprintf(seconds, sizeof seconds, ":%02d", (int)(start_s % 60));
    int64_t minutes = start_s % ST_DAY_S / 60;
    struct st_date d = st_date_of(start_s / ST_DAY_S);
    snprintf(out, size, "%04d-%02d-%02dT%02d:%02d%sZ", (int)d.year, (int)d.month, (int)d.day,
             (int)(minutes / 60), (int)(minutes % 60), seconds);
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
    if (length_s_of(series->per) != 0) {
        p.start_s = name_span(series, utc_s, local_s, p.key + used, sizeof p.key - used);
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

/* --- the zone of a key ------------------------------------------------------------------------ */

/* 0.11.0 named each period in the zone of the machine that ran it, and left each machine's zone as a fact. A key
 * that it has used goes on in the zone of its latest run, or else that period might run again under another name. */
struct earlier_run {
    strata *s;
    const char *key;
    int per;
    char period_key[STRATA_NAME_SIZE_MAX + 1];
    uint64_t token, machine, started_ms;
    char *zone; /* the result */
    bool has_zone;
};

static enum st_code note_latest_run(void *arg, const struct st_operation *o)
{
    struct earlier_run *run = arg;
    struct st_str rest = o->key;
    if (!st_take_text(&rest, run->key) || !st_take_text(&rest, "@"))
        return ST_SCAN_STOP;

    if (o->started_ms != 0 && o->runs == 1 && o->token > run->token) {
        snprintf(run->period_key, sizeof run->period_key, "%.*s", (int)o->key.n, o->key.p);
        run->token = o->token;
        run->machine = st_ledger_machine_of(run->s->ledger, o->machine);
        run->started_ms = o->started_ms;
    }
    return ST_OK;
}

static bool explains_run(const struct earlier_run *run, const char *zone)
{
    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    const struct period_series series = {run->key, run->per, &file.zone};
    if (st_zone_load(&file, zone) != ST_OK)
        return false;

    struct st_str used = st_str_of(run->period_key);
    return st_take_text(&used, period_at(&series, (int64_t)(run->started_ms / 1000)).key);
}

static int consider_zone(void *arg, const strata_attribute *fact)
{
    struct earlier_run *run = arg;
    const char *suffix = strchr(fact->attribute, '.');
    uint64_t replica;
    bool is_zone = suffix != NULL && strcmp(suffix, ST_REPLICA_ZONE) == 0 &&
                   suffix - fact->attribute == 16 && st_parse_hex64(fact->attribute, &replica);
    if (!is_zone || fact->shown == NULL || !explains_run(run, fact->shown->value))
        return 0;

    /* A machine's number has the high half of its replica's id. */
    if (!run->has_zone || replica >> 32 == run->machine >> 32)
        snprintf(run->zone, ST_ZONE_NAME_SIZE, "%s", fact->shown->value);
    run->has_zone = true;
    return 0;
}

static int choose_first_zone(strata *s, const char *key, int per, char zone[ST_ZONE_NAME_SIZE])
{
    struct earlier_run run = {.s = s, .key = key, .per = per, .zone = zone};
    char after[STRATA_NAME_SIZE_MAX + 2];
    snprintf(after, sizeof after, "%s@", key);
    int code = st_lib_ledger_begin(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_end(s, st_operation_each(st_ledger_rules(s->ledger), ST_OPERATION_NONE,
                                                      st_str_of(after), note_latest_run, &run));
    if (code != STRATA_OK)
        return code;

    bool has_name = st_zone_of_machine(zone);
    if (run.token != 0) {
        const strata_fact_query query = {.size = sizeof query, .entity = ST_REPLICAS_ENTITY};
        run.has_zone = has_name && explains_run(&run, zone);
        (void)strata_fact_each(s, &query, consider_zone, &run);
    }

    /* A CI job has left no zone. */
    if (run.token != 0 && !run.has_zone && explains_run(&run, "UTC")) {
        strcpy(zone, "UTC");
        return STRATA_OK;
    }
    if (run.has_zone || has_name)
        return STRATA_OK;

    st_lib_fail(s, ST_INVALID, "the time zone of this machine has no name");
    return st_lib_hint(s, "nothing was recorded; give one, as in --tz Europe/Berlin");
}

/* Loads the given zone, or else that of the key. If the key has none yet, `may_record` gives it one. */
static int find_zone(strata *s, const char *key, int per, const char *given, bool may_record,
                     struct st_zone_file *out)
{
    char zone_key[sizeof ST_ZONE_KEY_PREFIX + 16], zone[ST_ZONE_NAME_SIZE];
    snprintf(zone_key, sizeof zone_key, ST_ZONE_KEY_PREFIX "%016" PRIx64,
             st_checksum(key, strlen(key)));
    struct st_str recorded;
    int code = st_ledger_text_get(s, zone_key, &recorded);
    if (code != STRATA_OK)
        return code;

    bool is_first_use = recorded.n == 0;
    snprintf(zone, sizeof zone, "%.*s", (int)recorded.n, is_first_use ? "" : recorded.p);
    if (is_first_use && given == NULL)
        code = choose_first_zone(s, key, per, zone);

    const char *chosen = given != NULL ? given : zone;
    if (code == STRATA_OK)
        code = load_zone(s, chosen, out);
    if (code != STRATA_OK || !is_first_use || !may_record)
        return code;

    /* Another machine may be faster. */
    code = st_ledger_text_put(s, zone_key, st_str_of(chosen));
    return code == STRATA_OK ? find_zone(s, key, per, given, false, out) : code;
}

/* --- the key of a period ---------------------------------------------------------------------- */

static int check_series(strata *s, const char *key, int per)
{
    if (per < STRATA_ONCE_PER_HOUR || per > STRATA_ONCE_PER_SECONDS(STRATA_ONCE_PERIOD_S_MAX))
        return st_lib_fail(s, ST_USAGE, "no period has the number %d", per);

    int code = st_lib_ledger_open_for(s, "key", key);
    size_t size_max = STRATA_NAME_SIZE_MAX + 1 - SUFFIX_SIZE;
    if (length_s_of(per) % 60 != 0)
        size_max -= SECONDS_SIZE;
    if (code == STRATA_OK && strlen(key) > size_max)
        return st_lib_fail(s, ST_LIMIT, "a key with a period has at most %zu bytes", size_max);
    return code;
}

int st_period_key(strata *s, const char *key, int per, const char *zone, uint64_t age_ms,
                  char out[STRATA_NAME_SIZE_MAX + 1])
{
    int64_t call_s = (int64_t)(s->log.env->wall_ms(s->log.env->ctx) - age_ms) / 1000;
    out[0] = '\0';
    if (per == STRATA_ONCE_PER_SECONDS(ST_DAY_S))
        per = STRATA_ONCE_PER_DAY;
    else if (per == STRATA_ONCE_PER_SECONDS(7 * ST_DAY_S))
        per = STRATA_ONCE_PER_WEEK;

    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    const struct period_series series = {key, per, &file.zone};
    int code = check_series(s, key, per);
    if (code == STRATA_OK)
        code = find_zone(s, key, per, zone, false, &file);
    if (code != STRATA_OK)
        return code;
    strcpy(out, period_at(&series, call_s).key);

    code = st_lib_refresh(s, 0);
    if (code == STRATA_OK)
        code = find_zone(s, key, per, zone, !s->log.read_only, &file);
    if (code == STRATA_OK)
        code = check_clock(s, &series, call_s);
    if (code != STRATA_OK)
        return code;

    struct calendar_period now = period_at(&series, call_s);
    bool early = false;
    code = ran_early(s, &series, now, &early);
    if (early)
        ST_TRACE("once: %s ran while a clock was ahead, so the period has a second key", now.key);

    strcpy(out, now.key);
    if (early)
        strcat(out, ".2");
    return code;
}

int strata_op_period_key(strata *s, const char *key, int per, const char *zone,
                         char out[STRATA_NAME_SIZE_MAX + 1])
{
    ST_ENTER(s);
    return st_period_key(s, key, per, zone, 0, out);
}

void st_period_note_missed(strata *s, const char *period_key)
{
    strata_error kept = s->error;
    const strata_op op = {STRATA_SET, ST_MISSED_PERIODS_ENTITY, period_key, "yes",
                          .value_size = STRATA_NUL};
    struct st_untagged untagged = st_untagged_begin(s);
    if (period_key[0] != '\0' && !st_operation_is_taken(s, period_key))
        (void)strata_write(s, &op, 1, 0, NULL, NULL); /* the caller fails anyway */
    st_untagged_end(&untagged);
    s->error = kept;
}
