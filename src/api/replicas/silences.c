/*
 * silences.c - which sync services have stopped sending heartbeats (engine/sync/service_heartbeats.h).
 *
 * An old heartbeat proves little: a clock may be wrong, the remote may have been down, or the machine may now
 * run a release that sends none. So a sync that finds one first *asks*: it adds that heartbeat's time to the
 * fact ID.missed. A service answers with a heartbeat. An older release confirms the fact, and so tells its
 * version. Only a later sync that finds no answer calls the service silent.
 *
 * Each sync that has sent everything leaves <state>/sync/heartbeats, with a line for each other service. Its
 * three times are by this machine's clock:
 *
 *   <newest heartbeat> <when that was sent> <when this replica asked, or 0> <latest look>
 */
#include "api/replicas/replicas.h"

#include "base/os/file_replace.h"
#include "engine/core/version_rows.h"
#include "engine/sync/sync.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#define NOTE_FILE                     "sync/heartbeats"
#define FIRST_RELEASE_WITH_HEARTBEATS "0.10.0"
/* After an outage, a service may first have to wait out a request that hangs. */
#define ANSWER_MS (ST_GIT_NETWORK_WAIT_MS + UINT64_C(5) * 60 * 1000)

struct sighting {
    struct st_service_heartbeat beat;
    uint64_t sent_ms, asked_ms, looked_ms;
};

static char *read_note(strata *s)
{
    return st_file_read(st_path_in(s->log.dir, NOTE_FILE).text, SIZE_MAX, NULL);
}

static bool take_sighting(struct st_str *note, struct sighting *out)
{
    struct st_str line = st_take_until(note, '\n');
    return st_service_heartbeat_take(&line, &out->beat) && st_take_text(&line, " ") &&
           st_take_digits(&line, INT64_MAX, &out->sent_ms) && st_take_text(&line, " ") &&
           st_take_digits(&line, INT64_MAX, &out->asked_ms) && st_take_text(&line, " ") &&
           st_take_digits(&line, INT64_MAX, &out->looked_ms);
}

static void add_sighting(struct st_buf *note, const struct sighting *seen)
{
    st_service_heartbeat_add(note, &seen->beat);
    st_buf_printf(note, " %" PRIu64 " %" PRIu64 " %" PRIu64 "\n", seen->sent_ms, seen->asked_ms,
                  seen->looked_ms);
}

/* All zero if there is none. */
static struct sighting find_sighting(const char *note, uint64_t replica)
{
    struct sighting seen;
    for (struct st_str rest = st_str_of(note); take_sighting(&rest, &seen);)
        if (seen.beat.replica == replica)
            return seen;
    return (struct sighting){0};
}

/* Of the next heartbeat, or of the answer. */
static uint64_t deadline_ms(const struct sighting *seen)
{
    if (seen->asked_ms != 0)
        return seen->asked_ms + ANSWER_MS + seen->beat.interval_ms;
    return seen->sent_ms + ST_REPLICA_PATIENCE_MS + seen->beat.interval_ms;
}

static bool is_unanswered(const struct sighting *seen)
{
    return seen->asked_ms != 0 && seen->looked_ms >= deadline_ms(seen);
}

/* --- in a sync -------------------------------------------------------------------------------- */

static bool ask(strata *s, const struct st_service_heartbeat *beat)
{
    char id[17], time[24];
    (void)snprintf(id, sizeof id, "%016" PRIx64, beat->replica);
    (void)snprintf(time, sizeof time, "%" PRIu64, beat->time_ms);
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    bool is_expected = st_replica_fact_is_set(s, id, ST_REPLICA_SERVICE) &&
                       !st_replica_fact_is_set(s, id, ST_REPLICA_MAY_BE_OFF);
    bool is_asked = st_replica_fact_time(s, id, ST_REPLICA_MISSED) >= beat->time_ms;
    st_lib_end(s);
    if (!is_expected)
        return false;

    struct st_replica_attribute name = st_replica_attribute(id, ST_REPLICA_MISSED);
    const strata_op op = {STRATA_ADD, ST_REPLICAS_ENTITY, name.text, time,
                          .value_size = STRATA_NUL};
    return is_asked || strata_write(s, &op, 1, 0, NULL, NULL) == STRATA_OK;
}

static void look_again(strata *s, const struct st_service_heartbeat *beat, struct sighting *seen)
{
    /* Whatever its sender's clock says, a new heartbeat came between the last look and this one. */
    if (beat->time_ms > seen->beat.time_ms)
        *seen = (struct sighting){.beat = *beat, .sent_ms = MAX(beat->time_ms, seen->looked_ms)};

    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    seen->looked_ms = now_ms;
    seen->sent_ms = MIN(seen->sent_ms, now_ms);
    seen->asked_ms = MIN(seen->asked_ms, now_ms);

    bool is_missed = !seen->beat.is_off && seen->asked_ms == 0 && now_ms >= deadline_ms(seen);
    if (is_missed && ask(s, &seen->beat))
        seen->asked_ms = now_ms;
}

uint64_t st_silences_review(strata *s, const struct st_sync *y, struct st_buf *note)
{
    char *before = read_note(s);
    struct st_service_heartbeat beat;
    struct sighting seen;

    /* This remote says nothing about the services that use another one. */
    for (struct st_str rest = st_str_of(before); take_sighting(&rest, &seen);)
        if (st_service_heartbeat_find(y, seen.beat.replica, &beat) == 0)
            add_sighting(note, &seen);

    uint64_t next_ms = UINT64_MAX;
    for (size_t i = 0; i < y->ref_count; i++) {
        size_t count = st_service_heartbeat_find(y, y->refs[i].replica, &beat);
        if (!st_sync_is_newest_of_another(y, i) || count == 0 || count >= ST_HEARTBEAT_REFS_MAX)
            continue;

        seen = find_sighting(before, beat.replica);
        look_again(s, &beat, &seen);
        add_sighting(note, &seen);
        if (deadline_ms(&seen) > seen.looked_ms)
            next_ms = MIN(next_ms, deadline_ms(&seen));
    }
    free(before);
    return next_ms;
}

void st_silences_store(strata *s, const struct st_buf *note)
{
    st_replicas_store_note(s, NOTE_FILE, note);
}

/* --- afterwards ------------------------------------------------------------------------------- */

bool st_silences_may_exist(strata *s)
{
    char *note = read_note(s);
    bool found = false;
    struct sighting seen;
    for (struct st_str rest = st_str_of(note); !found && take_sighting(&rest, &seen);)
        found = is_unanswered(&seen);
    free(note);
    return found;
}

void st_replica_read_heartbeat(strata *s, uint64_t replica, uint64_t written_ms,
                               struct st_replica_state *r)
{
    char *note = r->has_service ? read_note(s) : NULL;
    struct sighting seen = find_sighting(note, replica);
    free(note);

    /* Only a record tells the version. So after an upgrade, an idle replica still seems to run the old one. */
    bool is_old = r->version[0] != '\0' &&
                  st_version_is_older(st_str_of(r->version), ST_STR(FIRST_RELEASE_WITH_HEARTBEATS));
    bool is_downgraded = is_old && written_ms > seen.beat.time_ms;
    if (seen.beat.time_ms == 0 || is_downgraded)
        return;
    if (is_old)
        r->version = "";

    r->has_service = !seen.beat.is_off;
    if (!r->has_service)
        return;

    r->heartbeat_ms = seen.beat.time_ms;
    r->as_of_ms = MAX(r->as_of_ms, MIN(seen.sent_ms, seen.beat.time_ms));
    if (seen.asked_ms != 0 && !r->may_be_off)
        r->silence = is_unanswered(&seen) ? ST_SILENCE_CONFIRMED : ST_SILENCE_SUSPECTED;
}
