/* watchdog.c - see watchdog.h. */
#include "base/os/watchdog.h"

#include "base/os/os_internal.h"
#include "base/os/process_mark.h"
#include "base/os/this_process.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* Sent instead of a time: the command has ended. */
#define OVER 0

/* How often to check whether a process group has ended. Milliseconds. */
#define LOOK_MS 10

/* The highest descriptor, if the system does not list them. Its limit may be a billion. */
#define FD_GUESS 16384

/* --- the watchdog's side: descriptor 0 comes from the wrapper --------------------------------- */

enum told { TOLD_TIME, TOLD_OVER, TOLD_DEATH, TOLD_NOTHING };

static enum told hear(uint64_t *until_ms)
{
    uint64_t value;
    if (ST_RETRY(read(0, &value, sizeof value)) != sizeof value)
        return TOLD_DEATH;
    if (value == OVER)
        return TOLD_OVER;
    *until_ms = value;
    return TOLD_TIME;
}

/* Returns whether the command's group has a member. */
static bool signal_group(const struct st_watchdog *g, pid_t group, int number)
{
    if (g->descendants != NULL)
        return st_descendants_signal(g->descendants, ST_ANY_GROUP, number);
    return kill(-group, number) == 0 || errno == EPERM;
}

static void end_group(const struct st_watchdog *g, pid_t group, uint64_t kill_ms, bool orphan)
{
    /* If the machine has slept through the term, another holder may be at work. So nothing may resume. */
    if (st_clock_ms(ST_CLOCK_BOOT) < kill_ms) {
        (void)signal_group(g, group, SIGTERM);
        (void)signal_group(g, group, SIGCONT); /* a stopped process handles no signal */
        st_marked_ask_to_end(g->mark, group);
    }

    /* Once the group is empty, its id may pass to another. */
    uint64_t ignored;
    bool has_group = true;
    while (st_clock_ms(ST_CLOCK_BOOT) < kill_ms) {
        has_group = has_group && signal_group(g, group, 0);
        if (!has_group && !st_marked_live(g->mark))
            return;

        struct pollfd p = {.fd = orphan ? -1 : 0, .events = POLLIN};
        if (poll(&p, 1, LOOK_MS) <= 0)
            continue;
        enum told told = hear(&ignored); /* a longer term comes too late */
        if (told == TOLD_OVER)
            return;
        orphan = told == TOLD_DEATH;
    }
    if (g->descendants != NULL)
        st_descendants_kill(g->descendants);
    else if (has_group)
        kill(-group, SIGKILL);
    st_marked_kill(g->mark);
}

static void watch(const struct st_watchdog *g, pid_t group)
{
    const enum st_clock_kind clock = ST_CLOCK_BOOT;
    uint64_t until_ms = g->until_ms;
    enum told told = TOLD_NOTHING;
    while (told != TOLD_DEATH && st_clock_ms(ST_CLOCK_BOOT) < until_ms) {
        told = st_os_wait_until(0, clock, until_ms) ? hear(&until_ms) : TOLD_NOTHING;
        if (told == TOLD_OVER)
            return;
    }
    uint64_t kill_ms = st_clock_ms(ST_CLOCK_BOOT) + ST_COMMAND_GRACE_MS;
    end_group(g, group, MIN(kill_ms, until_ms + g->grace_ms), told == TOLD_DEATH);
}

static int note_highest(void *arg, const char *name)
{
    long fd = strtol(name, NULL, 10), *highest = arg;
    *highest = fd > *highest ? fd : *highest;
    return 0;
}

/* Listing a directory allocates memory. After a fork(), a sanitizer's allocator may be locked for ever by a thread
 * that the child lacks. So the list is only for macOS and Linux before 5.9, which lack close_range(2). */
void st_close_other_files(void)
{
    if (st_os_close_from(STDERR_FILENO + 1))
        return;

    long highest = 0;
    if (st_env_posix()->list(NULL, "/dev/fd", note_highest, &highest) < 0)
        highest = FD_GUESS;
    for (int fd = STDERR_FILENO + 1; fd <= highest; fd++)
        close(fd);
}

static void become(int from, pid_t group, const struct st_watchdog *g)
{
    st_on_end_signals(NULL);
    setsid();
    st_mark_take(ST_MARK_NONE);
    st_os_process_name("strata-guardian");
    /* Close all of the wrapper's files, including its output and run file. */
    int null = open("/dev/null", O_RDWR);
    if (dup2(from, 0) < 0 || dup2(null, 1) < 0 || dup2(null, 2) < 0)
        _exit(1);
    st_close_other_files();
    (void)send(0, "r", 1, MSG_NOSIGNAL);
    watch(g, group);
    _exit(0);
}

/* --- the wrapper's side ----------------------------------------------------------------------- */

bool st_watchdog_start(struct st_watchdog *g, pid_t group)
{
    int fds[2];
    if (st_os_socket_pair(fds) < 0)
        return false;
    g->pid = fork();
    if (g->pid == 0) {
        close(fds[1]);
        become(fds[0], group, g);
    }
    close(fds[0]);
    g->fd = fds[1];
    if (g->pid < 0) {
        st_fd_close(&g->fd);
        return false;
    }

    /* Until it has its own session, Ctrl-Z would stop it too. */
    char ready;
    ST_RETRY(read(g->fd, &ready, 1));
    return true;
}

static void tell(struct st_watchdog *g, uint64_t value)
{
    /* If the watchdog was killed, the wrapper continues alone. */
    ST_RETRY(send(g->fd, &value, sizeof value, MSG_NOSIGNAL));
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
    ST_RETRY(waitpid(g->pid, NULL, 0));
}
