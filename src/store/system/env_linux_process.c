/*
 * env_linux_process.c - the watchdog, and the parts of process.h and this_process.h that need
 * Linux.
 */
#include "store/system/process.h"
#include "store/system/this_process.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

/* Sent instead of a time: the command has ended. */
#define OVER 0

/* How often to check whether a process group has ended. Milliseconds. */
#define LOOK_MS 10

int st_process_end_fd(pid_t id)
{
    return (int)syscall(SYS_pidfd_open, id, 0);
}

void st_process_end_with_parent(void)
{
    prctl(PR_SET_PDEATHSIG, SIGTERM);
}

bool st_program_path(char out[ST_PATH_SIZE])
{
    return st_link_read("/proc/self/exe", out);
}

bool st_input_replace(const char *line)
{
    int fd = memfd_create("input", MFD_CLOEXEC);
    bool good = fd >= 0 && dprintf(fd, "%s\n", line) >= 0 && lseek(fd, 0, SEEK_SET) == 0 &&
                dup2(fd, STDIN_FILENO) >= 0;
    st_fd_close(&fd);
    return good;
}

/* --- the watchdog's side: descriptor 0 comes from the wrapper --------------------------------- */

enum told { TOLD_TIME, TOLD_OVER, TOLD_DEATH, TOLD_NOTHING };

static enum told hear(uint64_t *until_ms)
{
    uint64_t value;
    if (TEMP_FAILURE_RETRY(read(0, &value, sizeof value)) != sizeof value)
        return TOLD_DEATH;
    if (value == OVER)
        return TOLD_OVER;
    *until_ms = value;
    return TOLD_TIME;
}

/* Waits for a message from the wrapper, or for the deadline. Uses a timer, because poll() does not
 * count the time of a suspend. */
static enum told await(int timer, uint64_t *until_ms)
{
    struct pollfd polls[2] = {{.fd = 0, .events = POLLIN}, {.fd = timer, .events = POLLIN}};
    struct itimerspec at = {.it_value = {.tv_sec = (time_t)(*until_ms / 1000),
                                         .tv_nsec = (long)(*until_ms % 1000) * 1000000}};
    uint64_t now = st_clock_ms(ST_CLOCK_BOOT);
    if (now >= *until_ms)
        return TOLD_NOTHING;
    uint64_t left = *until_ms - now;
    (void)timerfd_settime(timer, TFD_TIMER_ABSTIME, &at, NULL);
    int ready = poll(polls, 2, left < INT_MAX ? (int)left : INT_MAX);
    return ready > 0 && polls[0].revents != 0 ? hear(until_ms) : TOLD_NOTHING;
}

static bool lives(pid_t group)
{
    return kill(-group, 0) == 0 || errno == EPERM;
}

static void end_group(pid_t group, uint64_t kill_ms, bool orphan)
{
    uint64_t ignored;
    kill(-group, SIGTERM);
    kill(-group, SIGCONT); /* a stopped process handles no signal */
    while (st_clock_ms(ST_CLOCK_BOOT) < kill_ms && lives(group)) {
        struct pollfd p = {.fd = orphan ? -1 : 0, .events = POLLIN};
        if (poll(&p, 1, LOOK_MS) <= 0)
            continue;
        enum told told = hear(&ignored); /* a longer term comes too late */
        if (told == TOLD_OVER)
            return;
        orphan = told == TOLD_DEATH;
    }
#ifndef ST_DEFECT_GUARD_ASKS_ONLY
    kill(-group, SIGKILL);
#endif
}

static void watch(pid_t group, uint64_t until_ms, uint64_t grace_ms)
{
#ifdef ST_DEFECT_GUARD_TIMER_STOPS
    int timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
#else
    int timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
#endif
    enum told told = TOLD_NOTHING;
#ifdef ST_DEFECT_GUARD_NONE
    while (told != TOLD_DEATH && told != TOLD_OVER)
        told = hear(&until_ms);
    return;
#endif
#ifdef ST_DEFECT_GUARD_FORGETS_WRAPPER
    while (st_clock_ms(ST_CLOCK_BOOT) < until_ms) {
        sleep(told == TOLD_DEATH); /* as if it were still there */
#else
    while (told != TOLD_DEATH && st_clock_ms(ST_CLOCK_BOOT) < until_ms) {
#endif
        told = await(timer, &until_ms);
        if (told == TOLD_OVER)
            return;
    }
    uint64_t kill_ms = st_clock_ms(ST_CLOCK_BOOT) + ST_COMMAND_GRACE_MS;
    end_group(group, kill_ms < until_ms + grace_ms ? kill_ms : until_ms + grace_ms,
              told == TOLD_DEATH);
}

static void become(int from, pid_t group, uint64_t until_ms, uint64_t grace_ms)
{
    st_on_end_signals(NULL);
    setsid();
    prctl(PR_SET_NAME, "strata-guardian");
    /* Close all of the wrapper's files, including its output and run file. */
    int null = open("/dev/null", O_RDWR);
    if (dup2(from, 0) < 0 || dup2(null, 1) < 0 || dup2(null, 2) < 0 || close_range(3, ~0U, 0) < 0)
        _exit(1);
    watch(group, until_ms, grace_ms);
    _exit(0);
}

/* --- the wrapper's side ----------------------------------------------------------------------- */

bool st_watchdog_start(struct st_watchdog *g, pid_t group)
{
    int fds[2];
    if (pipe2(fds, O_CLOEXEC) < 0)
        return false;
    g->pid = fork();
    if (g->pid == 0) {
        close(fds[1]);
        become(fds[0], group, g->until_ms, g->grace_ms);
    }
    close(fds[0]);
    g->fd = fds[1];
    if (g->pid < 0)
        st_fd_close(&g->fd);
    return g->pid > 0;
}

static void tell(struct st_watchdog *g, uint64_t value)
{
    /* If the watchdog was killed, SIGPIPE is ignored, and the wrapper continues alone. */
    TEMP_FAILURE_RETRY(write(g->fd, &value, sizeof value));
}

void st_watchdog_extend(struct st_watchdog *g, uint64_t until_ms)
{
    if (until_ms != g->until_ms)
        tell(g, until_ms);
    g->until_ms = until_ms;
}

void st_watchdog_end(struct st_watchdog *g)
{
    tell(g, OVER);
    close(g->fd);
    TEMP_FAILURE_RETRY(waitpid(g->pid, NULL, 0));
}
