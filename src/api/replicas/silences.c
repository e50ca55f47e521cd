/*
 * silences.c - which sync services have stopped sending heartbeats (engine/sync/service_heartbeats.h).
 *
 * Silence is measured up to this replica's latest look at the remote, and not up to now. So a machine that has
 * slept, or cannot reach the remote, accuses nobody. The sender's clock tells only the time between its own signs.
 *
 * Each sync that has sent everything leaves <state>/sync/heartbeats, with a line for each other service. Its
 * three times are by this machine's clock:
 *
 *   <newest heartbeat> <when that was sent> <until when an outage excuses it> <latest look>
 */
#include "api/replicas/replicas.h"

#include "base/git/git_refusal.h"
#include "base/os/file_replace.h"
#include "engine/sync/unsent.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#define NOTE_FILE "sync/heartbeats"
/* After an outage, a service may first have to wait out a request that hangs. */
#define RECOVERY_MS (ST_GIT_NETWORK_WAIT_MS + UINT64_C(5) * 60 * 1000)

struct sighting {
    struct st_service_heartbeat beat;
    uint64_t sent_ms, excused_ms, looked_ms;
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
           st_take_digits(&line, INT64_MAX, &out->excused_ms) && st_take_text(&line, " ") &&
           st_take_digits(&line, INT64_MAX, &out->looked_ms);
}

static void add_sighting(struct st_buf *note, const struct sighting *seen)
{
    st_service_heartbeat_add(note, &seen->beat);
    st_buf_printf(note, " %" PRIu64 " %" PRIu64 " %" PRIu64 "\n", seen->sent_ms, seen->excused_ms,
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

static uint64_t deadline_ms(const struct sighting *seen)
{
    return seen->sent_ms + ST_REPLICA_PATIENCE_MS + seen->beat.interval_ms;
}

static bool is_silent(const struct sighting *seen)
{
    return !seen->beat.is_off && seen->looked_ms >= MAX(deadline_ms(seen), seen->excused_ms);
}

/* --- in a sync -------------------------------------------------------------------------------- */

/* Of failed manual syncs, only the last one is noted. */
static bool ends_long_outage(const struct st_sync *y, uint64_t now_ms)
{
    struct st_unsent last = {0};
    st_unsent_read_failure(y->log, y->remote, &last);
    uint64_t since_ms = st_outage_read(y->log, y->remote).since_ms;
    if (since_ms == 0)
        since_ms = last.failed_ms;
    return since_ms != 0 && now_ms >= since_ms + RECOVERY_MS;
}

/* Whatever its sender's clock says, a new heartbeat came after the last look. A new replica has had none. */
static uint64_t estimate_sent_ms(const struct st_log *log, const struct sighting *last,
                                 uint64_t time_ms)
{
    if (last->looked_ms != 0)
        return MAX(last->looked_ms, last->sent_ms + (time_ms - last->beat.time_ms));

    uint64_t synced_ms = st_sync_succeeded_ms(log);
    return synced_ms != 0 ? MAX(synced_ms, time_ms) : UINT64_MAX;
}

static void look_again(const struct st_sync *y, const struct st_service_heartbeat *beat,
                       struct sighting *seen)
{
    /* The machine may have slept since it asked the remote. */
    const struct st_env *env = y->log->env;
    uint64_t now_ms = env->wall_ms(env->ctx);
    uint64_t looked_ms = now_ms - (env->boot_ns(env->ctx) - y->git_ledger.asked_ns) / ST_NS_PER_MS;

    if (beat->time_ms > seen->beat.time_ms)
        *seen = (struct sighting){.beat = *beat,
                                  .sent_ms = estimate_sent_ms(y->log, seen, beat->time_ms)};
    seen->sent_ms = MIN(seen->sent_ms, now_ms);

    /* The remote may have been down or full for that service too. An earlier silence stays one. */
    bool is_refused = st_git_refusal_read(y->log->dir, y->remote).since_ms != 0;
    if (!is_silent(seen) && (is_refused || ends_long_outage(y, now_ms)))
        seen->excused_ms = now_ms + RECOVERY_MS + beat->interval_ms;
    seen->looked_ms = looked_ms;
}

uint64_t st_silences_review(strata *s, const struct st_sync *y)
{
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    char *before = read_note(s);
    struct st_service_heartbeat beat;
    struct sighting seen;

    /* This remote says nothing about the services that use another one. */
    for (struct st_str rest = st_str_of(before); take_sighting(&rest, &seen);)
        if (st_service_heartbeat_find(y, seen.beat.replica, &beat) == 0)
            add_sighting(&note, &seen);

    uint64_t next_ms = UINT64_MAX;
    for (size_t i = 0; i < y->ref_count; i++) {
        size_t count = st_service_heartbeat_find(y, y->refs[i].replica, &beat);
        if (!st_sync_is_newest_of_another(y, i) || count == 0 || count >= ST_HEARTBEAT_REFS_MAX)
            continue;

        seen = find_sighting(before, beat.replica);
        look_again(y, &beat, &seen);
        add_sighting(&note, &seen);
        uint64_t due_ms = MAX(deadline_ms(&seen), seen.excused_ms);
        if (due_ms > seen.looked_ms)
            next_ms = MIN(next_ms, due_ms);
    }
    free(before);
    st_replicas_store_note(s, NOTE_FILE, &note);
    return next_ms;
}

/* --- afterwards ------------------------------------------------------------------------------- */

bool st_silences_may_exist(strata *s)
{
    char *note = read_note(s);
    bool found = false;
    struct sighting seen;
    for (struct st_str rest = st_str_of(note); !found && take_sighting(&rest, &seen);)
        found = is_silent(&seen);
    free(note);
    return found;
}

void st_replica_read_heartbeat(strata *s, uint64_t replica, struct st_replica_state *r)
{
    char *note = r->has_service ? read_note(s) : NULL;
    struct sighting seen = find_sighting(note, replica);
    free(note);

    if (seen.beat.time_ms == 0)
        return;

    r->has_service = !seen.beat.is_off;
    if (!r->has_service)
        return;

    r->heartbeat_ms = seen.beat.time_ms;
    r->as_of_ms = MAX(r->as_of_ms, MIN(seen.sent_ms, seen.beat.time_ms));
    r->misses_heartbeat = seen.looked_ms >= deadline_ms(&seen);
    r->is_silent = is_silent(&seen) && !r->may_be_off;
}
