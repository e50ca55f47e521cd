/* retrying.c - see retrying.h. */
#include "runner/host/retrying.h"

#include "actions/remote/local_or_remote.h"
#include "actions/remote/remote_call.h"
#include "api/internal/service_recovery.h"
#include "base/os/disk_space.h"

#include <errno.h>

#define SLOW_PAUSE_MS 200
#define FULL_PAUSE_MS 500
/* An outage is one warning. If no call has failed for this long, the next failure is a new outage. */
#define OUTAGE_GAP_MS 60000

volatile sig_atomic_t host_end_asked;
static int ending_fd = -1;

static void on_signal(int number)
{
    host_end_asked = number;
}

void host_watch_signals(void)
{
    st_on_end_signals(on_signal);
    remote_give_up_when(&host_end_asked);
}

/* Returns false if the worker has to end. */
static bool pause_because(struct host *h, const char *why, uint64_t pause_ms)
{
    static uint64_t last_ms;
    if (host_end_asked != 0)
        return false;

    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (last_ms == 0 || now_ms - last_ms > OUTAGE_GAP_MS)
        host_warn(h, "%s; the worker keeps trying", why);
    last_ms = now_ms;

    st_sleep_ms(pause_ms);
    return true;
}

void host_end_waits_with(int fd)
{
    ending_fd = fd;
}

/* A full disk may stay so for hours. So a job whose leader has gone must not wait on. */
static bool pause_for_room(struct host *h, const char *why)
{
    bool is_ended = ending_fd >= 0 && st_fd_wait(ending_fd, 0) > 0;
    return !is_ended && pause_because(h, why, FULL_PAUSE_MS);
}

bool host_says_disk_full(const char *output)
{
    return strstr(output, strerror(ENOSPC)) != NULL || strstr(output, strerror(EDQUOT)) != NULL;
}

bool host_pause_for_room(struct host *h)
{
    return pause_for_room(h, "no space left on the disk");
}

bool host_try_again(struct host *h, int code, uint64_t since_ms, uint64_t patience_ms)
{
    strata_error error = *reach_last_error(h->s);
    if (code == STRATA_NO_SPACE)
        return pause_for_room(h, error.message);

    /* Git and the index do not always say why they could not write. */
    if (code == STRATA_IO && h->s != NULL && st_disk_is_full(strata_state_dir(h->s)))
        return host_pause_for_room(h);

    /* If another copy decides, waiting does not help. But a server or a cluster may come back. */
    bool may_return =
        code == STRATA_UNAVAILABLE && (h->s == NULL || strata_coordinator_here(h->s) == STRATA_OK);
    bool slow = code == STRATA_TIMEOUT || code == STRATA_OUTCOME_UNKNOWN || may_return;
    bool patient = st_clock_ms(ST_CLOCK_AWAKE) - since_ms < patience_ms;
    return slow && patient && pause_because(h, error.message, SLOW_PAUSE_MS);
}

bool host_wait_for_room(struct host *h)
{
    int error = errno;
    bool full = error == ENOSPC || error == EDQUOT;
    bool again = full && host_pause_for_room(h);
    errno = error;
    return again;
}

bool host_awaits_recovery(const struct host *h)
{
    return h->s != NULL && st_recovery_is_open(h->s);
}
