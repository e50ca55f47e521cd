/*
 * clocks.c - whether the machines agree on the time, and on the time zone.
 *
 * One push from a wrong clock counts against this machine for an hour, even if that clock was corrected
 * since. So only a longer disagreement is a pending item. <state>/clock-differs has two times: when this
 * machine first found it, and when last.
 *
 * The zone of a replica is the fact ID.zone of ST_REPLICAS_ENTITY.
 */
#include "api/internal/clocks.h"

#include "api/coordination/ledger_access.h"
#include "api/facts/facts.h"
#include "api/internal/replica_states.h"
#include "base/os/file_replace.h"
#include "base/os/zone_files.h"
#include "engine/store/log/lanes.h"

#include <inttypes.h>
#include <stdio.h>

#define CLOCK_FILE "clock-differs"
#define LASTING_MS (60ull * 60 * 1000)
/* A service looks every second, and need not write as often. */
#define NOTE_INTERVAL_MS (10ull * 60 * 1000)
/* After a longer gap, a disagreement is a new one. Machines with a daily job meet once a day. */
#define GAP_MS_MAX (25 * LASTING_MS)

struct disagreement {
    uint64_t first_ms, latest_ms;
};

static bool read_disagreement(const strata *s, uint64_t now_ms, struct disagreement *out)
{
    char text[48] = "";
    (void)st_file_head(st_path_in(s->log.dir, CLOCK_FILE).text, text, sizeof text);
    struct st_str rest = st_str_of(text);
    bool is_whole = st_take_digits(&rest, INT64_MAX, &out->first_ms) && st_take_text(&rest, " ") &&
                    st_take_digits(&rest, INT64_MAX, &out->latest_ms);
    return is_whole && out->latest_ms <= now_ms && now_ms <= out->latest_ms + GAP_MS_MAX;
}

void st_clock_note_disagreement(strata *s)
{
    if (s->ledger == NULL || s->log.read_only || st_ledger_clock_error_ms(s->ledger) == 0)
        return;

    struct disagreement noted;
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    if (!read_disagreement(s, now_ms, &noted))
        noted = (struct disagreement){.first_ms = now_ms};
    if (now_ms < noted.latest_ms + NOTE_INTERVAL_MS)
        return;

    char text[48];
    struct st_fault ignored; /* the hour only begins again */
    (void)snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64 "\n", noted.first_ms, now_ms);
    (void)st_file_put_shared(s->log.env, st_path_in(s->log.dir, CLOCK_FILE).text, st_str_of(text),
                             false, &ignored);
}

int64_t st_clock_lasting_error_ms(strata *s, uint64_t *since_ms)
{
    struct disagreement noted;
    if (!read_disagreement(s, s->log.env->wall_ms(s->log.env->ctx), &noted))
        return 0;
    if (noted.latest_ms <= noted.first_ms + LASTING_MS || st_lib_ledger_open(s) != STRATA_OK)
        return 0;

    /* A read brings what other processes have learnt about the clocks. */
    if (st_ledger_peek(s->ledger) != ST_OK)
        return 0;
    st_ledger_end(s->ledger);
    *since_ms = noted.first_ms;
    return st_ledger_clock_error_ms(s->ledger);
}

/* --- time zones ------------------------------------------------------------------------------- */

#define ID_SIZE   16
#define NAME_SIZE 32

/* Within a read: lends a fact about a replica. Empty if it is not set. */
static struct st_str replica_fact(strata *s, const char *id, const char *suffix)
{
    struct st_attribute a;
    char name[NAME_SIZE];
    (void)snprintf(name, sizeof name, "%s%s", id, suffix);
    bool is_set = st_fact_read(s, ST_REPLICAS_ENTITY, name, &a) == ST_OK && a.shown < a.count;
    return is_set && a.present ? a.items[a.shown].value : ST_STR("");
}

void st_replica_announce_zone(strata *s)
{
    char zone[ST_ZONE_NAME_SIZE];
    if (s->log.read_only || st_log_is_ephemeral(&s->log) || !st_zone_of_machine(zone) ||
        st_lib_begin(s) != STRATA_OK)
        return;

    bool is_known = st_str_equal(replica_fact(s, s->replica_id, ST_REPLICA_ZONE), st_str_of(zone));
    st_lib_end(s);
    if (is_known)
        return;

    char name[NAME_SIZE];
    (void)snprintf(name, sizeof name, "%s" ST_REPLICA_ZONE, s->replica_id);
    const strata_op op = {STRATA_SET, ST_REPLICAS_ENTITY, name, zone, .value_size = STRATA_NUL};
    struct st_untagged untagged = st_untagged_begin(s);
    (void)strata_write(s, &op, 1, 0, NULL, NULL); /* the next call tries again */
    st_untagged_end(&untagged);
}

static int add_zone(void *list, const strata_attribute *a)
{
    bool is_zone =
        strlen(a->attribute) > ID_SIZE && strcmp(a->attribute + ID_SIZE, ST_REPLICA_ZONE) == 0;
    if (is_zone && a->shown != NULL) {
        st_buf_add_item(list, (struct st_str){a->attribute, ID_SIZE});
        st_buf_add_item(list, st_str_of(a->shown->value));
    }
    return 0;
}

void st_other_zones_list(strata *s, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf all = st_buf_new();
    const strata_fact_query query = {.size = sizeof query, .entity = ST_REPLICAS_ENTITY};
    (void)strata_fact_each(s, &query, add_zone, &all);
    if (all.failed || st_lib_begin(s) != STRATA_OK)
        return;

    for (struct st_str rest = st_buf_str(&all); rest.n > 0;) {
        const char *id = st_take_until(&rest, '\0').p;
        struct st_str zone = st_take_until(&rest, '\0');
        bool is_gone = replica_fact(s, id, ST_REPLICA_HAS_LEFT).n > 0 ||
                       replica_fact(s, id, ST_REPLICA_RETIRED).n > 0;
        if (!is_gone && strcmp(id, s->replica_id) != 0)
            st_buf_add_item(out, zone);
    }
    st_lib_end(s);
}
