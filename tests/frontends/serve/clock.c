/*
 * clock.c - through LD_PRELOAD, runs a command PAGE_AGO_S seconds in the past. Terms are on the
 * boot clock, so that moves too. It gets a day more, because it cannot be negative.
 */
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t id, struct timespec *t)
{
    const char *ago = getenv("PAGE_AGO_S");
    int result = (int)syscall(SYS_clock_gettime, id, t);
    if (result == 0 && ago != NULL && (id == CLOCK_REALTIME || id == CLOCK_BOOTTIME))
        t->tv_sec += (id == CLOCK_BOOTTIME ? 24 * 60 * 60 : 0) - atol(ago);
    return result;
}
