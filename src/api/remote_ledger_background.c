/*
 * remote_ledger_background.c - the process that uses the network for the commands that must not wait for it.
 *
 * It does for a ledger on a Git remote what the service does in a cluster, but only while there is
 * something to do. If it dies, leases only lapse, and records travel with the next entry.
 */
#include "api/coordination/ledger_access.h"

#include "api/coordination/unsent_results.h"
#include "api/handle/background_wake.h"
#include "api/internal/git_remotes.h"
#include "api/internal/service_local_reports.h"
#include "api/storage/redact.h"
#include "api/tasks/tasks.h"
#include "engine/store/log/lanes.h"
#include "engine/sync/sync.h"

#include <sys/param.h>

/* Below the time for which a command that cannot reach the remote keeps trying (git_turn.c). */
#define STEP_MS 200
#define LOOK_MS 1000
/* A renewal at the start of a round is a heartbeat too, and carries the records. So it goes first. */
#define RENEWALS_MS 3000
/* Between two pushes that carry only records, and after a failure. */
#define PAUSE_MS        20000
#define REDACT_DELAY_MS 3000
/* The pauses after a refusal double, from this up to PAUSE_MS. */
#define RETRY_MS_MIN 2000

struct background {
    strata *s;
    struct st_tending tending;
    uint64_t now_ms, looked_ms;
    uint64_t tried_ms;   /* the end of its last request */
    uint64_t unsent_ms;  /* since when it has seen unsent records; 0: there are none */
    uint64_t failing_ms; /* since when its requests fail; 0: they do not */
    uint64_t refused_ms; /* since when the remote refuses its records; 0: it does not */
    uint64_t upkeep_ms;  /* when it may next fetch for upkeep that is due */
    uint64_t redact_ms;  /* when to carry out a redaction; 0: none is due */
    uint64_t busy_ms;    /* when it last had a reason to stay */
    uint64_t changes;    /* of the logs, at its last look */
    bool owes_results;
    uint64_t reports_failing_ms; /* since when its reports on its holdings fail; 0: they do not */
    uint64_t retry_ms;           /* when to try them again */
};

/* A request of any process, since the last exchange. A declined push does not count. */
static bool request_has_failed(const struct background *b)
{
    return st_git_ledger_contact(b->s->ledger).failed_ns / ST_NS_PER_MS > b->tried_ms;
}

/* The note lets the next command replace this process, also after it has given up. */
static void note_outcome(const struct background *b, enum st_code code)
{
    strata *s = b->s;
    bool is_noted = st_background_noted_ms(s, ST_NOTE_FAILING) != 0;
    if (code == ST_OK)
        (void)st_background_remove_note(s, ST_NOTE_FAILING);
    else if (!is_noted && st_ledger_remote(s->ledger) != NULL && request_has_failed(b))
        st_background_note(s, ST_NOTE_FAILING);
}

static void exchange(struct background *b, bool always_pushes)
{
    strata *s = b->s;
    enum st_code code = st_git_ledger_exchange(s->ledger, always_pushes, 0);
    note_outcome(b, code);
    b->tried_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (code != ST_OK) {
        b->failing_ms = b->failing_ms != 0 ? b->failing_ms : b->tried_ms;
        return;
    }

    b->failing_ms = 0;
    (void)st_task_settle(s);
}

static bool is_awaited(const struct background *b)
{
    return b->now_ms < st_background_noted_ms(b->s, ST_NOTE_AWAITED) + ST_GIT_POLL_MS;
}

/* An entry often follows a record at once, and then carries it. While commands run, one surely does.
 * A sync carries the records too. */
static bool records_are_due(const struct background *b, uint64_t pushed_ms)
{
    if (b->unsent_ms == 0 || b->now_ms < b->unsent_ms + LOOK_MS || pushed_ms > b->unsent_ms)
        return false;
    if (st_task_reports_are_locked(b->s))
        return false;
    if (b->refused_ms == 0 && st_background_noted_ms(b->s, ST_NOTE_URGENT) >= pushed_ms)
        return true;

    bool has_paused = b->now_ms >= st_background_noted_ms(b->s, ST_NOTE_SENT) + PAUSE_MS;
    return !b->tending.has_commands && has_paused && !st_sync_is_running(&b->s->log);
}

/* An entry that waits or is under way takes the records along, so it goes first. */
static void send_records(struct background *b)
{
    strata *s = b->s;
    st_background_note(s, ST_NOTE_SENT);
    if (b->failing_ms == 0)
        exchange(b, false);
    if (st_ledger_remote(s->ledger) != NULL && st_git_ledger_has_unsent(s->ledger))
        exchange(b, true);

    /* Renewals may still get through, so this is no outage, during which they would pause. */
    if (!st_remote_ledger_refuses(s)) {
        b->refused_ms = 0;
        return;
    }
    b->failing_ms = 0;
    if (b->refused_ms == 0)
        b->refused_ms = b->tried_ms;
}

static bool heartbeat_is_due(const struct background *b, uint64_t pushed_ms)
{
    uint64_t round_ms = b->now_ms - b->now_ms % ST_GIT_ROUND_MS;
    return b->tending.has_commands && pushed_ms < round_ms && b->now_ms >= round_ms + RENEWALS_MS;
}

/* A refusal is no outage, since other pushes may get through. So only these reports pause, until any push ends it. */
static void report_holdings(struct background *b)
{
    strata *s = b->s;
    if (b->now_ms < b->retry_ms && st_remote_ledger_refuses(s))
        return;

    b->owes_results = st_unsent_results_send(s); /* before their runs are reported as dead */
    st_tend_holdings(s, &b->tending);

    bool has_pushed_results =
        b->owes_results && st_remote_ledger_refusal(s).answer < ST_GIT_DECLINED;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (!b->tending.has_failed && !has_pushed_results) {
        b->reports_failing_ms = 0;
        return;
    }

    if (b->reports_failing_ms == 0)
        b->reports_failing_ms = now_ms;
    b->retry_ms = now_ms + MIN(RETRY_MS_MIN + now_ms - b->reports_failing_ms, PAUSE_MS);
}

static void use_remote(struct background *b)
{
    strata *s = b->s;
    b->tending.renews_all = b->now_ms / ST_GIT_ROUND_MS != b->looked_ms / ST_GIT_ROUND_MS;
    report_holdings(b);
    s->has_left_upkeep = false;
    (void)st_task_settle(s);
    if (st_ledger_remote(s->ledger) == NULL)
        return;

    struct st_git_contact contact = st_git_ledger_contact(s->ledger);
    uint64_t pushed_ms = contact.pushed_ns / ST_NS_PER_MS;
    if (st_remote_ledger_is_left(s) || !st_git_ledger_has_unsent(s->ledger))
        b->unsent_ms = b->refused_ms = 0;
    else if (b->unsent_ms == 0 || pushed_ms > b->unsent_ms)
        b->unsent_ms = b->now_ms;

    /* In an ephemeral clone, each command that needs news fetches them itself. */
    bool wants_news = !st_log_is_ephemeral(&s->log) && (b->tending.has_commands || is_awaited(b));
    if (records_are_due(b, pushed_ms) && !st_git_ledger_is_pausing(s->ledger)) {
        send_records(b);
    } else if (heartbeat_is_due(b, pushed_ms)) {
        exchange(b, true);
    } else if (s->has_left_upkeep && b->now_ms >= b->upkeep_ms) {
        b->upkeep_ms = b->now_ms + ST_GIT_POLL_MS;
        exchange(b, false);
    } else if (wants_news && b->now_ms >= contact.heard_ns / ST_NS_PER_MS + ST_GIT_POLL_MS) {
        exchange(b, false);
    }
}

static uint64_t count_changes(const strata *s)
{
    return st_log_moves(s->log.env, s->log.dir) + st_ledger_moves(s->log.env, s->log.dir);
}

/* A redaction that was ordered here is carried out by its command, which reports what it has found. So
 * this process leaves it time. */
static void follow_redactions(struct background *b, bool has_news)
{
    if (b->redact_ms == 0 && has_news && st_lib_redact_unfinished(b->s))
        b->redact_ms = b->now_ms + REDACT_DELAY_MS;
    if (b->redact_ms == 0 || b->now_ms < b->redact_ms)
        return;

    b->redact_ms = 0;
    if (st_lib_redact_unfinished(b->s))
        st_lib_redact_due(b->s);
}

static void look(struct background *b)
{
    bool pauses = b->failing_ms != 0 && b->now_ms < b->tried_ms + PAUSE_MS;
    uint64_t changes = count_changes(b->s);
    follow_redactions(b, changes != b->changes);
    b->changes = changes;
    if (!pauses)
        use_remote(b);
    b->looked_ms = b->now_ms;

    /* This process may lack the network or the credentials that the next command has. So it outlasts a
     * long outage only for a running command, or for upkeep such as a kept `done`. */
    bool has_given_up = b->failing_ms != 0 && b->now_ms > b->failing_ms + ST_GIT_PRESENCE_MS;
    bool stays_refused = b->refused_ms != 0 && b->now_ms > b->refused_ms + ST_GIT_PRESENCE_MS;
    bool has_records = b->unsent_ms != 0 && !stays_refused;
    bool has_results = b->owes_results && st_remote_ledger_refusal(b->s).answer < ST_GIT_DECLINED;
    bool has_reports =
        b->reports_failing_ms != 0 && b->now_ms < b->reports_failing_ms + ST_GIT_PRESENCE_MS;
    bool has_work =
        b->tending.has_agents || has_reports || has_records || has_results || b->redact_ms != 0;
    bool must_stay = b->tending.has_commands || is_awaited(b) || b->s->has_left_upkeep;
    if (must_stay || (has_work && !has_given_up))
        b->busy_ms = b->now_ms;
}

static bool still_applies(strata *s, int lock)
{
    struct st_file_info info;
    bool state_exists = s->log.env->fstat(s->log.env->ctx, lock, &info) >= 0 && !info.unlinked;
    return state_exists && st_remote_ledger_name(s) != NULL && st_ledger_here(s->ledger) &&
           st_ledger_remote(s->ledger) != NULL;
}

/* False: the workspace or its ledger has gone. */
static bool work(struct background *b, int lock)
{
    b->busy_ms = b->looked_ms = b->tried_ms = st_clock_ms(ST_CLOCK_BOOT);

    /* The login that was refused may have been that of an earlier process. */
    if (st_remote_ledger_refusal(b->s).answer == ST_GIT_NO_LOGIN)
        exchange(b, false);

    for (bool is_first = true; still_applies(b->s, lock); is_first = false) {
        b->now_ms = st_clock_ms(ST_CLOCK_BOOT);
        if (is_first || b->now_ms >= b->looked_ms + LOOK_MS)
            look(b);
        else if (request_has_failed(b)) /* perhaps in a sandbox, where this process is not */
            exchange(b, false);
        if (b->looked_ms > b->busy_ms + LOOK_MS)
            return true;
        st_sleep_ms(STEP_MS);
    }
    return false;
}

void st_background_leave_to_sync(strata *s)
{
    s->will_sync = true;
}

void st_background_resume(strata *s)
{
    if (s == NULL)
        return;

    bool is_owed = s->owes_wake && st_lib_carries_records(s) && st_git_ledger_has_unsent(s->ledger);
    s->will_sync = s->owes_wake = false;
    if (is_owed)
        st_background_wake(s);
}

/* A command that has found the lock taken relies on this process, until it may wake another one. So the
 * process watches for that long after it has let go. */
void st_background_run(strata *s)
{
    struct background b = {.s = s};
    s->is_background = true;
    for (int lock = st_background_lock(s); lock >= 0; lock = st_background_lock(s)) {
        bool was_left = st_remote_ledger_is_left(s);
        bool is_idle = work(&b, lock);
        st_fd_close(&lock);
        if (!is_idle)
            return;

        st_sleep_ms(ST_BACKGROUND_WAKE_MS);
        if (count_changes(s) == b.changes || (st_remote_ledger_is_left(s) && !was_left))
            return;
    }
}
