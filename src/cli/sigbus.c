/* sigbus.c - see sigbus.h. */
#include "cli/sigbus.h"

#include "cli/child.h"

#include <errno.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

#define RETRY_NS 50000000

static struct {
    struct cli *c;
    bool records, wraps;
    time_t first_s, last_s; /* of the current series of faults */
} bus;

/* The fault comes from an access to a mapped file, never from inside malloc or stdio: printing is safe. */
static void give_up(void)
{
    int status = cli_error(
        bus.c, bus.records ? STRATA_OUTCOME_UNKNOWN : STRATA_IO,
        bus.records ? "free some disk space; `strata log` shows what this command recorded"
                    : "free some disk space and try again",
        "cannot use the shared memory of the state: the disk is full or fails, or a file was cut "
        "short");
    (void)cli_flush(bus.c);
    _exit(bus.wraps ? child_wrapped(status) : status);
}

/* A return repeats the access. */
static void on_bus(int number, siginfo_t *info, void *context)
{
    (void)context;
    if (info->si_code != BUS_ADRERR) {
        (void)signal(number, SIG_DFL);
        (void)raise(number);
        return;
    }
    int saved = errno;
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    if (now.tv_sec - bus.last_s > BUS_WAIT_S)
        bus.first_s = now.tv_sec;
    bus.last_s = now.tv_sec;
    if (now.tv_sec - bus.first_s >= BUS_WAIT_S)
        give_up();
    nanosleep(&(struct timespec){.tv_nsec = RETRY_NS}, NULL);
    errno = saved;
}

void bus_catch(struct cli *c, bool records, bool wraps)
{
    struct sigaction action = {.sa_sigaction = on_bus, .sa_flags = SA_SIGINFO};
    bus.c = c;
    bus.records = records;
    bus.wraps = wraps;
    (void)sigaction(SIGBUS, &action, NULL);
}
