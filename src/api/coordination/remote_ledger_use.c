/* remote_ledger_use.c - what callers of the ledger do differently if it is on a Git remote. */
#include "api/coordination/ledger_access.h"

#include "api/handle/background_wake.h"
#include "api/internal/git_remotes.h"

#include <sys/param.h>

/* A lease is renewed this many times in its duration, so that some attempts may fail. */
#define RENEWALS_IN_TERM 6

/* A ledger on a remote changes what many commands do, so it is opened for the question. */
static bool is_open(strata *s)
{
    if (s == NULL)
        return false;
    if (s->ledger == NULL && st_git_ledger_is_used(s->log.dir)) {
        strata_error kept = s->error;
        (void)st_lib_ledger_open(s);
        s->error = kept;
    }
    return s->ledger != NULL;
}

const char *st_remote_ledger_name(strata *s)
{
    return is_open(s) ? st_ledger_remote(s->ledger) : NULL;
}

struct st_git_refusal st_remote_ledger_refusal(strata *s)
{
    const char *remote = st_remote_ledger_name(s);
    return remote != NULL ? st_git_refusal_read(s->log.dir, remote) : (struct st_git_refusal){0};
}

static struct st_engine_traits traits_of(strata *s)
{
    return is_open(s) ? st_ledger_traits(s->ledger) : (struct st_engine_traits){0};
}

bool st_lib_is_slow(strata *s)
{
    return traits_of(s).is_slow;
}

bool st_lib_carries_records(strata *s)
{
    return traits_of(s).carries_records;
}

bool st_lib_has_service(strata *s)
{
    return traits_of(s).has_service;
}

int st_lib_refresh(strata *s, uint64_t age_ms)
{
    if (st_remote_ledger_name(s) == NULL)
        return STRATA_OK;

    /* If the ledger has left the remote meanwhile, the caller learns that from its next step. */
    enum st_code code = st_git_ledger_refresh(s->ledger, age_ms);
    return st_ledger_remote(s->ledger) != NULL ? st_lib_ledger_code(s, code) : STRATA_OK;
}

int st_remote_ledger_refresh(strata *s)
{
    return st_lib_refresh(s, ST_GIT_POLL_MS);
}

bool st_remote_ledger_is_lost(strata *s)
{
    uint64_t fetched_ms = st_remote_ledger_fetched_ms(s);
    return fetched_ms != 0 && st_clock_ms(ST_CLOCK_WALL) >= fetched_ms + ST_GIT_PRESENCE_MS;
}

void st_remote_ledger_set_deadline(strata *s, uint64_t deadline_ms)
{
    if (s != NULL)
        s->deadline_ms = deadline_ms;
}

int st_remote_ledger_send(strata *s)
{
    if (st_remote_ledger_name(s) == NULL)
        return STRATA_OK;

    int code = strata_flush(s);
    if (code != STRATA_OK || !st_git_ledger_has_unsent(s->ledger))
        return code;
    return st_lib_ledger_code(s, st_git_ledger_exchange(s->ledger, true, 0));
}

bool st_lib_leave_upkeep(strata *s)
{
    if (!st_lib_is_slow(s))
        return false;
    s->has_left_upkeep = true;
    st_background_wake(s);
    return true;
}

bool st_names_are_local(strata *s)
{
    return st_remote_ledger_name(s) != NULL;
}

bool st_lib_is_caller(strata *s, const char *holder, bool is_here)
{
    return strcmp(holder, s->agent) == 0 && (is_here || !st_names_are_local(s));
}

bool st_lib_is_namesakes(strata *s, const struct st_lease *lease)
{
    return st_names_are_local(s) && st_str_equal(lease->holder, st_str_of(s->agent)) &&
           !st_ledger_may_hold(s->ledger, lease);
}

bool st_remote_ledger_is_stopped(strata *s)
{
    return st_remote_ledger_name(s) != NULL && st_git_ledger_contact(s->ledger).is_stopped;
}

uint64_t st_remote_ledger_fetched_ms(strata *s)
{
    uint64_t heard_ns =
        st_remote_ledger_name(s) != NULL ? st_git_ledger_contact(s->ledger).heard_ns : 0;
    uint64_t age_ms = st_clock_ms(ST_CLOCK_BOOT) - heard_ns / ST_NS_PER_MS;
    return heard_ns != 0 ? st_clock_ms(ST_CLOCK_WALL) - age_ms : 0;
}

uint64_t st_lease_default_ms(strata *s, uint64_t usual_ms)
{
    uint64_t presence_ms = traits_of(s).presence_ms;
    return MAX(usual_ms, presence_ms);
}

uint64_t st_lease_renewal_ms(strata *s, uint64_t term_ms, uint64_t renewed_ms)
{
    struct st_engine_traits traits = traits_of(s);
    if (traits.round_ms != 0 && term_ms >= traits.presence_ms)
        return (renewed_ms / traits.round_ms + 1) * traits.round_ms;
    return renewed_ms + term_ms / RENEWALS_IN_TERM;
}
