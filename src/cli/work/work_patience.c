/* work_patience.c - see work_patience.h. */
#include "cli/work/work_patience.h"

#include "cli/remote/reach.h"
#include "cli/remote/remote_call.h"
#include "lib/cluster/service_recovery.h"

#include <errno.h>

#define SLOW_PAUSE_MS 200
#define FULL_PAUSE_MS 500
/* An outage is one warning. If no call has failed for this long, the next failure is a new outage. */
#define OUTAGE_GAP_MS 60000

volatile sig_atomic_t work_end_asked;

static void on_signal(int number)
{
    work_end_asked = number;
}

void work_watch_signals(void)
{
    st_on_end_signals(on_signal);
    remote_give_up_when(&work_end_asked);
}

/* Returns false if the worker has to end. */
static bool pause_because(struct cli *c, const char *why, uint64_t pause_ms)
{
    static uint64_t last_ms;
    if (work_end_asked != 0)
        return false;

    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (last_ms == 0 || now_ms - last_ms > OUTAGE_GAP_MS)
        cli_warn(c, "%s; the worker keeps trying", why);
    last_ms = now_ms;

    st_sleep_ms(pause_ms);
    return true;
}

bool work_try_again(struct cli *c, int code, uint64_t since_ms, uint64_t patience_ms)
{
    strata_error error = *reach_last_error(c->s);
    if (code == STRATA_NO_SPACE)
        return pause_because(c, error.message, FULL_PAUSE_MS);

    /* If another copy decides, waiting does not help. But a server or a cluster may come back. */
    bool may_return =
        code == STRATA_UNAVAILABLE && (c->s == NULL || strata_coordinator_here(c->s) == STRATA_OK);
    bool slow = code == STRATA_TIMEOUT || code == STRATA_OUTCOME_UNKNOWN || may_return;
    bool patient = st_clock_ms(ST_CLOCK_AWAKE) - since_ms < patience_ms;
    return slow && patient && pause_because(c, error.message, SLOW_PAUSE_MS);
}

bool work_wait_for_room(struct cli *c)
{
    int error = errno;
    bool full = error == ENOSPC || error == EDQUOT;
    bool again = full && pause_because(c, "no space left on the disk", FULL_PAUSE_MS);
    errno = error;
    return again;
}

bool work_is_paused(const struct cli *c)
{
    return c->s != NULL && st_recovery_is_open(c->s);
}

/* The first write after a restart needs room. A handle that found none stays read-only. */
int work_open(struct cli *c)
{
    while (cli_open(c) == 0 && c->s != NULL && strata_is_read_only(c->s) &&
           strata_check(c->s) == STRATA_NO_SPACE && work_try_again(c, STRATA_NO_SPACE, 0, 0)) {
        strata_close(c->s);
        c->s = NULL;
    }
    return c->status;
}
