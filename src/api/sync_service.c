/* sync_service.c - see api/internal/sync_service.h. */
#include "api/internal/sync_service.h"

#include "api/coordination/ledger_access.h"
#include "api/handle/background_wake.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"
#include "api/replicas/replicas.h"
#include "api/workspace.h"
#include "base/git/git_refusal.h"
#include "engine/store/log/lanes.h"
#include "engine/sync/sync_pace.h"
#include "engine/sync/unsent.h"

#include <stdlib.h>
#include <sys/param.h>

/* A listing does not show all upkeep, such as the new ref after an archive. So a sync comes this often. */
#define UPKEEP_MS (UINT64_C(60) * 60 * 1000)

struct st_sync_service {
    bool is_paced;
    uint32_t network_ms;
    struct st_probe probe;
    bool is_listed; /* in this round */
    struct st_sync_pace pace;
    uint64_t exchanged_ms; /* 0: never, or the last try has failed */
    uint64_t ledger_moves; /* before that */
};

/* The time also passes while the machine sleeps, so a round is due when it wakes up. */
static uint64_t now_ms(const strata *s)
{
    return s->log.env->boot_ns(s->log.env->ctx) / ST_NS_PER_MS + 1;
}

struct st_sync_service *st_sync_service_new(bool is_paced, uint32_t network_ms)
{
    struct st_sync_service *service = calloc(1, sizeof *service);
    if (service != NULL)
        *service = (struct st_sync_service){is_paced, network_ms, .pace.push_count = 1};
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
    bool is_listed = service->is_listed;
    service->is_listed = false;
    return is_listed ? &service->probe.listing : NULL;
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

static void look_here(strata *s, struct st_sync_service *service)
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
    pace->push_count = has_ledger ? 2 : 1;
    if (waiting != WAITS_NOTHING || ledger_waits || has_trouble(s, remote))
        owe_exchange(s, pace);

    /* The background process would push the same records, beyond the pace. */
    if (has_ledger && service->is_paced && pace->failures == 0)
        st_background_note(s, ST_NOTE_SENT);
}

uint64_t st_sync_service_pause_ms(strata *s, struct st_sync_service *service)
{
    if (service->pace.looked_ms == 0)
        return 0;

    look_here(s, service);
    uint64_t due_ms = st_sync_pace_due_ms(&service->pace), now = now_ms(s);
    return due_ms > now ? due_ms - now : 0;
}

/* --- what is new there ------------------------------------------------------------------------ */

static void count_pushes(strata *s, struct st_sync_service *service, uint64_t listed_before_ns)
{
    const struct st_probe *probe = &service->probe;
    for (unsigned i = 0; i < probe->own_pushes + probe->other_pushes; i++)
        st_sync_pace_note_push(&service->pace, i < probe->own_pushes, now_ms(s));

    if (!probe->has_ledger_moved)
        return;

    /* The ledger is one ref, but each machine that has sent something may have pushed it. */
    bool is_own = st_lib_ledger_is_on(s, probe->remote) &&
                  st_git_ledger_contact(s->ledger).pushed_ns >= listed_before_ns;
    if (is_own)
        st_sync_pace_note_push(&service->pace, true, now_ms(s));
    for (unsigned i = 0; i < MAX(probe->other_pushes, is_own ? 0U : 1U); i++)
        st_sync_pace_note_push(&service->pace, false, now_ms(s));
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
    bool has_news = service->probe.has_news || has_ledger_news(s, &service->probe);
    if (service->probe.has_news || now_ms(s) >= service->exchanged_ms + UPKEEP_MS)
        owe_exchange(s, pace);

    uint64_t send_ms = st_sync_pace_send_ms(pace);
    if (!service->is_paced)
        return has_news || send_ms != UINT64_MAX ? ST_SYNC_EXCHANGES : ST_SYNC_SKIPS;
    if (send_ms <= now_ms(s))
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
        look_here(s, service);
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
    } else if (step == ST_SYNC_EXCHANGES) {
        service->exchanged_ms = now_ms(s);
        pace->changed_ms = pace->owed_ms = 0;
    }
}
