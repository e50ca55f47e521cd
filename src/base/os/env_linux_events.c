/*
 * env_linux_events.c - the calls that macOS lacks. Most of them wait for an event where
 * env_portable_events.c has to poll. See os_internal.h.
 */
#ifndef ST_PORTABLE
#include "base/os/file_events.h"
#include "base/os/file_replace.h"
#include "base/os/os_internal.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/futex.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/vfs.h>
#include <unistd.h>

/* --- what other programs do to files ---------------------------------------------------------- */

#define NAMES  (IN_MOVED_TO | IN_MOVED_FROM | IN_CREATE | IN_DELETE | IN_MASK_ADD)
#define ALWAYS (IN_MASK_ADD | IN_ONLYDIR | IN_DONT_FOLLOW | IN_DELETE_SELF | IN_MOVE_SELF)

bool st_file_watch_open(struct st_file_watch *w)
{
    *w = (struct st_file_watch){.fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC)};
    w->open = w->fd >= 0;
    return w->open;
}

void st_file_watch_close(struct st_file_watch *w)
{
    if (w->open)
        close(w->fd);
    w->open = false;
}

int st_file_watch_wait(struct st_file_watch *w, int ms)
{
    return st_fd_wait(w->fd, ms);
}

bool st_file_watch_add(struct st_file_watch *w, const char *dir, enum st_file_events events)
{
    static const uint32_t masks[] = {
        [ST_EVENTS_NAMES] = NAMES,
        [ST_EVENTS_EDITS] = NAMES | IN_CLOSE_WRITE | IN_MODIFY,
        [ST_EVENTS_REPLACED] = IN_MOVED_TO,
        [ST_EVENTS_GROWTH] = IN_MODIFY | IN_CREATE,
    };
    return inotify_add_watch(w->fd, dir, masks[events] | ALWAYS) >= 0;
}

void st_file_watch_drain(struct st_file_watch *w, bool *lost, bool *moved)
{
    char buf[16384] __attribute__((aligned(__alignof__(struct inotify_event))));
    ssize_t n;
    *lost = *moved = false;
    while ((n = read(w->fd, buf, sizeof buf)) > 0)
        for (char *p = buf; p < buf + n;) {
            const struct inotify_event *e = (const struct inotify_event *)(void *)p;
            *lost = *lost || (e->mask & IN_Q_OVERFLOW) != 0;
            *moved =
                *moved || (e->mask & (IN_IGNORED | IN_DELETE_SELF | IN_MOVE_SELF | IN_ISDIR)) != 0;
            p += sizeof *e + e->len;
        }
}

/* These also refuse a lease if their server has not delegated the file. */
static bool is_on_network(int fd)
{
    static const uint32_t nfs = 0x6969, cifs = 0xff534d42, smb2 = 0xfe534d42;
    struct statfs disk;
    uint32_t type = fstatfs(fd, &disk) == 0 ? (uint32_t)disk.f_type : 0;
    return type == nfs || type == cifs || type == smb2;
}

/* The kernel refuses a read lease while a process has the file open for writing. If a writer
 * arrives while we hold the lease, we get a signal that is ignored. */
enum st_writers st_file_writers(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
    if (fd < 0)
        return ST_WRITERS_UNKNOWN;
    enum st_writers writers = ST_WRITERS_NONE;
    if (fcntl(fd, F_SETSIG, SIGURG) < 0 || fcntl(fd, F_SETLEASE, F_RDLCK) < 0)
        writers = errno == EAGAIN && !is_on_network(fd) ? ST_WRITERS_SOME : ST_WRITERS_UNKNOWN;
    else
        (void)fcntl(fd, F_SETLEASE, F_UNLCK);
    close(fd);
    return writers;
}

/* --- descriptors and processes ---------------------------------------------------------------- */

void st_file_create(const char *path)
{
    (void)mknod(path, S_IFREG | 0666, 0);
}

int st_os_pipe(int fds[2])
{
    return pipe2(fds, O_CLOEXEC);
}

int st_os_socket_pair(int fds[2])
{
    return socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds);
}

int st_os_nameless_file(void)
{
    return memfd_create("strata", MFD_CLOEXEC);
}

int st_os_process_fd(pid_t id)
{
    return (int)syscall(SYS_pidfd_open, id, 0);
}

static void end_with_parent(int signal_number)
{
    prctl(PR_SET_PDEATHSIG, signal_number);
}

void (*const st_os_end_with_parent)(int) = end_with_parent;

int st_os_poll(struct pollfd *fds, nfds_t count, int ms, const sigset_t *blocked)
{
    struct timespec limit = st_timespec_of((unsigned)ms * ST_NS_PER_MS);
    return ppoll(fds, count, ms >= 0 ? &limit : NULL, blocked);
}

/* Uses a timer, because poll() does not count the time of a suspend. */
bool st_os_wait_until(int fd, enum st_clock_kind clock, uint64_t until_ms)
{
    static _Thread_local int timer = -1;
    if (timer < 0)
        timer = timerfd_create(st_os_clock(clock), TFD_CLOEXEC);
    struct pollfd polls[2] = {{.fd = fd, .events = POLLIN}, {.fd = timer, .events = POLLIN}};
    struct itimerspec at = {.it_value = {.tv_sec = (time_t)(until_ms / 1000),
                                         .tv_nsec = (long)(until_ms % 1000) * 1000000}};
    uint64_t now = st_clock_ms(clock), left = until_ms > now ? until_ms - now : 0;
    (void)timerfd_settime(timer, TFD_TIMER_ABSTIME, &at, NULL);
    return poll(polls, 2, left < INT_MAX ? (int)left : INT_MAX) > 0 && polls[0].revents != 0;
}

/* --- shared memory ---------------------------------------------------------------------------- */

void st_os_futex_wait(void *ctx, uint32_t *word, uint32_t expected, uint64_t timeout_ns)
{
    (void)ctx;
    struct timespec t = st_timespec_of(timeout_ns);
    syscall(SYS_futex, word, FUTEX_WAIT, expected, &t, NULL, 0);
}

void st_os_futex_wake_all(void *ctx, uint32_t *word)
{
    (void)ctx;
    syscall(SYS_futex, word, FUTEX_WAKE, INT_MAX, NULL, NULL, 0);
}

#endif
