/* shared_tasks.c - see shared_tasks.h. */
#include "frontends/cli/common/shared_tasks.h"

#include "api/internal/remote_ledger.h"
#include "engine/core/own_entities.h"

/* Several times what a fetch from a hosted remote takes. */
#define BRIEF_FETCH_MS 5000
/* Enough to write the largest proposal. If its holder dies, the others wait this long. */
#define LOCK_LEASE_MS 60000
#define LOCK_WAIT_MS  (2ull * LOCK_LEASE_MS)

static bool is_shared(struct cli *c)
{
    return st_lib_carries_records(c->s) && !st_remote_ledger_is_left(c->s);
}

static void warn_of_age(struct cli *c)
{
    const char *why = cli_format(c, "%s", strata_last_error(c->s)->message);
    uint64_t fetched_ms = st_remote_ledger_fetched_ms(c->s);
    cli_warn(c,
             "this may be out of date: the last fetch was %s, and `strata sync` tries again (%s)",
             fetched_ms != 0 ? say_age(fetched_ms).text : "before the last reboot", why);
}

void shared_tasks_fetch(struct cli *c)
{
    if (is_shared(c) && st_remote_ledger_refresh(c->s) != STRATA_OK)
        warn_of_age(c);
}

void shared_tasks_fetch_briefly(struct cli *c)
{
    uint64_t wait_ms = c->wait_ms != 0 ? c->wait_ms : BRIEF_FETCH_MS;
    st_remote_ledger_set_deadline(c->s, st_clock_ms(ST_CLOCK_AWAKE) + wait_ms);
    shared_tasks_fetch(c);
    st_remote_ledger_set_deadline(c->s, 0);
}

void shared_tasks_push(struct cli *c)
{
    if (is_shared(c) && st_remote_ledger_send(c->s) != STRATA_OK)
        cli_warn(c, "other clones do not have this yet; `strata sync` sends it (%s)",
                 strata_last_error(c->s)->message);
}

int shared_tasks_lock(struct cli *c, uint64_t *token)
{
    *token = 0;
    if (!is_shared(c))
        return 0;

    strata_lock lock;
    int code = strata_lock_acquire(c->s, ST_PLAN_LOCK, LOCK_LEASE_MS, LOCK_WAIT_MS, 0, &lock);
    if (code == STRATA_TIMEOUT)
        return cli_error(
            c, code, "nothing was added; try again when `strata lock list` no longer lists it",
            "another clone has held the lock " ST_PLAN_LOCK " for %s", say_span(LOCK_WAIT_MS).text);

    if (code == STRATA_OK)
        *token = lock.token;
    else
        cli_warn(c, "another clone may do the same meanwhile (%s)",
                 strata_last_error(c->s)->message);
    return 0;
}

/* The release carries the records. If it fails, the lease ends the lock. */
void shared_tasks_unlock(struct cli *c, uint64_t token)
{
    if (token != 0)
        (void)strata_lock_release(c->s, ST_PLAN_LOCK, token);
    shared_tasks_push(c);
}
