/* sync_service.c - see api/internal/sync_service.h. */
#include "api/internal/sync_service.h"

#include "api/coordination/ledger_access.h"
#include "api/handle/background_wake.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"
#include "api/replicas/replicas.h"
#include "api/workspace.h"
#include "base/git/git_refusal.h"
#include "base/os/disk_space.h"
#include "engine/store/log/lanes.h"
#include "engine/sync/sync_pace.h"
#include "engine/sync/unsent.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* A listing does not show all upkeep, such as the new ref after an archive. So a sync comes this often. */
#define UPKEEP_MS (UINT64_C(60) * 60 * 1000)

/* Most shorter outages end without an operator. */
#define OUTAGE_MS_MIN (UINT64_C(60) * 60 * 1000)

/* A machine can be off for the other three quarters of a day without an alarm. */
#define HEARTBEAT_MS (ST_REPLICA_PATIENCE_MS / 4)
/* An operator waits for the sign-off, and may be offline. */
#define SIGN_OFF_MS 20000

struct st_sync_service {
    uint64_t interval_ms;
    bool is_paced;
    uint32_t network_ms;
    struct st_probe probe;
    bool is_listed; /* in this round */
    bool has_news;  /* that listing shows something that is not here */
    struct st_sync_pace pace;
    uint64_t exchanged_ms; /* 0: never, or the last try has failed */
    uint64_t ledger_moves; /* before that */

    /* By the wall clock. */
    uint64_t beat_ms;   /* when the next heartbeat is due */
    uint64_t review_ms; /* the same, of any service */
};

/* The time also passes while the machine sleeps, so a round is due when it wakes up. */
static uint64_t now_ms(const strata *s)
{
    return s->log.env->boot_ns(s->log.env->ctx) / ST_NS_PER_MS + 1;
}

struct st_sync_service *st_sync_service_new(const char *remote, uint64_t interval_ms,
                                            uint32_t network_ms)
{
    struct st_sync_service *service = calloc(1, sizeof *service);
    if (service == NULL)
        return NULL;

    *service = (struct st_sync_service){.interval_ms = interval_ms,
                                        .is_paced = interval_ms == 0,
                                        .network_ms = network_ms,
                                        .review_ms = UINT64_MAX};
    snprintf(service->probe.remote, sizeof service->probe.remote, "%s", remote);
    return service;
}

void st_sync_service_free(struct st_sync_service *service)
{
    if (service != NULL)
        st_probe_release(&service->probe);
    free(service);
}

const struct st_sync_listing *st_sync_service_follow(struct st_sync_service *service,
                                                     const struct st_sync *y)
{
    st_probe_aim(&service->probe, y);
    bool saves_fetch = service->is_listed && !service->has_news;
    service->is_listed = false;
    return saves_fetch ? &service->probe.listing : NULL;
}

/* --- heartbeats ------------------------------------------------------------------------------- */

static uint64_t wall_ms(const strata *s)
{
    return s->log.env->wall_ms(s->log.env->ctx);
}

/* Fills in the next heartbeat. False: this replica has announced no service, so nobody expects one. */
static bool prepare_heartbeat(strata *s, struct st_service_heartbeat *beat)
{
    if (st_log_is_ephemeral(&s->log) || st_lib_begin(s) != STRATA_OK)
        return false;

    bool has_service = st_replica_fact_is_set(s, s->replica_id, ST_REPLICA_SERVICE);
    st_lib_end(s);

    beat->replica = s->log.identity.replica;
    beat->time_ms = wall_ms(s);
    return has_service;
}

static int beat_if_due(strata *s, struct st_sync_service *service, struct st_sync *y)
{
    struct st_service_heartbeat beat = {.interval_ms = service->interval_ms};
    bool is_clock_set_back = service->beat_ms > wall_ms(s) + HEARTBEAT_MS;
    bool is_due = is_clock_set_back || wall_ms(s) >= service->beat_ms;
    if (!is_due || !prepare_heartbeat(s, &beat))
        return STRATA_OK;

    /* The records may still travel. So this is never the error that ends the service. */
    enum st_code code = st_service_heartbeat_push(y, beat);
    if (code != ST_OK && code != ST_LIMIT)
        return st_lib_fail(s, ST_UNAVAILABLE, "%s", y->fault.message);

    if (code != ST_OK)
        st_lib_notice(s, "cannot renew this service's heartbeat: %s", y->fault.message);
    service->beat_ms = wall_ms(s) + (code == ST_OK ? HEARTBEAT_MS : UPKEEP_MS);
    return STRATA_OK;
}

int st_sync_exchange_heartbeats(strata *s, struct st_sync_service *service, struct st_sync *y)
{
    /* A remote that does not take our heartbeat may not take theirs either. */
    int code = service != NULL ? beat_if_due(s, service, y) : STRATA_OK;
    if (code != STRATA_OK)
        return code;

    uint64_t review_ms = st_silences_review(s, y);
    if (service != NULL)
        service->review_ms =
            service->beat_ms > wall_ms(s) ? MIN(review_ms, service->beat_ms) : review_ms;
    return STRATA_OK;
}

static int sign_off_at(void *handle, const char *remote)
{
    strata *s = handle;
    char git_dir[ST_PATH_SIZE], url[ST_REMOTE_SIZE];
    struct st_service_heartbeat beat = {.is_off = true};
    if (!prepare_heartbeat(s, &beat) || !st_lib_repository(s, s->dir, git_dir))
        return STRATA_OK;

    struct st_sync y;
    struct st_fault ignored;
    bool is_sent = false;
    if (st_sync_begin(&y, &s->log, git_dir, false, &ignored) == ST_OK) {
        enum st_sync_consent consent = ST_SYNC_NOTHING;
        st_git_limit(&y.git, SIGN_OFF_MS);
        if (st_sync_remote(&y, remote, url) == ST_OK)
            (void)st_sync_agreed(&y, url, &consent);
        if (consent != ST_SYNC_NOTHING && st_sync_look_without_fetch(&y) == ST_OK)
            is_sent = st_service_heartbeat_push(&y, beat) == ST_OK;
        st_sync_end(&y);
    }
    if (!is_sent)
        st_lib_notice(s,
                      "cannot tell %s that the service is removed; run `strata sync` within a day, "
                      "or the other machines report it as silent",
                      remote);
    return STRATA_OK;
}

void st_sync_service_sign_off(strata *s)
{
    (void)strata_sync_remotes(s, sign_off_at, s);
}

/* --- what waits here -------------------------------------------------------------------------- */

enum waiting { WAITS_NOTHING, WAITS_CONFIRMATION, WAITS_CHANGE };

static enum waiting find_unsent(strata *s, const char *remote)
{
    struct st_tail tail;
    ST_AUTO(st_vector_release) struct st_vector sent = {.alloc = s->log.alloc};
    if (st_log_is_ephemeral(&s->log) || st_log_tail(&s->log, &tail) != ST_OK)
        return WAITS_CONFIRMATION;

    (void)st_holding_note_read(&s->log, remote, &sent);
    struct st_writer own = st_log_writer(&s->log);
    struct st_dot last_sent = {own, st_vector_get(&sent, own)};
    if (last_sent.counter >= tail.counter)
        return WAITS_NOTHING;

    ST_AUTO(st_record_reading_end) struct st_record_reading r;
    st_record_reading_begin(&r, s, last_sent);
    while (st_record_reading_next(&r))
        if (st_record_is_change(&r.record))
            return WAITS_CHANGE;
    return WAITS_CONFIRMATION;
}

/* Only a sync that succeeds ends such a note, whichever process has left it. */
static bool has_trouble(strata *s, const char *remote)
{
    struct st_unsent last = {0};
    st_unsent_read_failure(&s->log, remote, &last);
    return last.failed_ms != 0 || st_git_refusal_read(s->log.dir, remote).since_ms != 0;
}

static void owe_exchange(strata *s, struct st_sync_pace *pace)
{
    if (pace->owed_ms == 0)
        pace->owed_ms = now_ms(s);
}

/* Returns whether more than a confirmation waits. */
static bool look_here(strata *s, struct st_sync_service *service)
{
    struct st_sync_pace *pace = &service->pace;
    const char *remote = service->probe.remote;
    enum waiting waiting = find_unsent(s, remote);
    if (waiting != WAITS_CHANGE)
        pace->changed_ms = 0;
    else if (pace->changed_ms == 0)
        pace->changed_ms = pace->active_ms = now_ms(s);

    /* A ledger on the remote has to name each change too. Any other ledger is published in our own ref. */
    bool has_ledger = st_lib_ledger_is_on(s, remote);
    bool ledger_waits = has_ledger
                            ? st_git_ledger_has_unsent(s->ledger)
                            : st_ledger_moves(s->log.env, s->log.dir) != service->ledger_moves;
    bool has_work = waiting == WAITS_CHANGE || ledger_waits || has_trouble(s, remote);
    if (has_work || waiting == WAITS_CONFIRMATION)
        owe_exchange(s, pace);

    /* The background process would push the same records, beyond the pace. */
    if (has_ledger && service->is_paced && pace->failures == 0)
        st_background_note(s, ST_NOTE_SENT);
    return has_work;
}

uint64_t st_sync_service_pause_ms(strata *s, struct st_sync_service *service)
{
    if (service->pace.looked_ms == 0)
        return 0;

    (void)look_here(s, service);
    uint64_t due_ms = st_sync_pace_due_ms(&service->pace), now = now_ms(s);
    return due_ms > now ? due_ms - now : 0;
}

/* --- what is new there ------------------------------------------------------------------------ */

static void count_pushes(strata *s, struct st_sync_service *service, uint64_t listed_before_ns)
{
    const struct st_probe *probe = &service->probe;
    for (unsigned i = 0; i < probe->own_pushes + probe->other_pushes; i++)
        st_sync_pace_note_push(&service->pace, i < probe->own_pushes, now_ms(s));

    /* The ledger's ref usually moves in the same push as a replica's. If it has moved alone, that was for
     * an entry, such as a claim. */
    if (!probe->has_ledger_moved || probe->own_pushes + probe->other_pushes > 0)
        return;

    bool is_own = st_lib_ledger_is_on(s, probe->remote) &&
                  st_git_ledger_contact(s->ledger).pushed_ns >= listed_before_ns;
    st_sync_pace_note_push(&service->pace, is_own, now_ms(s));
}

static bool has_ledger_news(strata *s, const struct st_probe *probe)
{
    if (!st_lib_ledger_is_on(s, probe->remote))
        return probe->has_ledger_moved;
    return !st_git_ledger_confirm_tip(s->ledger, probe->ledger_tip, probe->listing.asked_ns);
}

static enum st_sync_step choose_step(strata *s, struct st_sync_service *service)
{
    struct st_sync_pace *pace = &service->pace;
    bool has_work = look_here(s, service);
    bool has_news = service->probe.has_news || has_ledger_news(s, &service->probe);
    service->has_news = has_news;
    bool needs_upkeep = now_ms(s) >= service->exchanged_ms + UPKEEP_MS;
    if (service->probe.has_news || service->probe.has_new_heartbeat || needs_upkeep)
        owe_exchange(s, pace);

    /* With a fixed interval, only a confirmation waits. A long interval is pause enough for that too. */
    uint64_t send_ms = st_sync_pace_send_ms(pace);
    bool has_paused = now_ms(s) >= pace->looked_ms + ST_CONFIRM_PAUSE_MS;
    bool has_anything = has_news || send_ms != UINT64_MAX;
    bool sends_now = !service->is_paced && (has_work || (has_paused && has_anything));
    if (sends_now || send_ms <= now_ms(s) || wall_ms(s) >= service->review_ms)
        return ST_SYNC_EXCHANGES;
    return has_news ? ST_SYNC_RECEIVES : ST_SYNC_SKIPS;
}

enum st_sync_step st_sync_service_begin(strata *s, struct st_sync_service *service)
{
    char git_dir[ST_PATH_SIZE];
    struct st_sync_pace *pace = &service->pace;
    uint64_t listed_before_ns = service->probe.listing.asked_ns;
    pace->seed = s->log.identity.replica;
    if (pace->active_ms == 0)
        pace->active_ms = now_ms(s);

    enum st_sync_step step = ST_SYNC_EXCHANGES;
    service->is_listed = service->exchanged_ms != 0 && st_lib_repository(s, s->dir, git_dir) &&
                         st_probe_run(&service->probe, &s->log, git_dir, service->network_ms);
    if (service->is_listed) {
        count_pushes(s, service, listed_before_ns);
        step = choose_step(s, service);
    }

    pace->looked_ms = now_ms(s);
    if (step == ST_SYNC_EXCHANGES)
        service->ledger_moves = st_ledger_moves(s->log.env, s->log.dir);

    /* The listing shows that both sides have all, as a sync would. */
    if (step == ST_SYNC_SKIPS && st_sync_pace_send_ms(pace) == UINT64_MAX)
        st_sync_note_success(&s->log);
    return step;
}

void st_sync_service_end(strata *s, struct st_sync_service *service, enum st_sync_step step,
                         bool has_failed)
{
    struct st_sync_pace *pace = &service->pace;
    pace->looked_ms = now_ms(s);
    pace->failures = has_failed ? pace->failures + 1 : 0;
    if (has_failed) {
        service->exchanged_ms = 0;
        if (!st_disk_has_at_most(s->log.dir, ST_DISK_NEARLY_FULL)) /* that has its own item */
            st_outage_extend(&s->log, service->probe.remote);
    } else if (step == ST_SYNC_EXCHANGES) {
        service->exchanged_ms = now_ms(s);
        pace->changed_ms = pace->owed_ms = 0;
    }
}

bool st_state_is_replaced(strata *s)
{
    return st_log_present(&s->log, 0) == ST_UNAVAILABLE;
}

uint64_t st_sync_failing_since_ms(strata *s, const char *remote)
{
    struct st_outage outage = st_outage_read(&s->log, remote);
    return outage.lasted_ms >= OUTAGE_MS_MIN ? outage.since_ms : 0;
}
