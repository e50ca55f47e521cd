/* env_linux_events.c - what other programs do to files: inotify(7) and file leases. */
#include "store/system/file_events.h"
#include "store/system/file_replace.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/inotify.h>
#include <unistd.h>

#define NAMES  (IN_MOVED_TO | IN_MOVED_FROM | IN_CREATE | IN_DELETE | IN_MASK_ADD)
#define ALWAYS (IN_ONLYDIR | IN_DONT_FOLLOW | IN_DELETE_SELF | IN_MOVE_SELF)

int st_file_events_open(void)
{
    return inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
}

bool st_file_events_add(int fd, const char *dir, enum st_file_events events)
{
    static const uint32_t masks[] = {
        [ST_EVENTS_NAMES] = NAMES,
        [ST_EVENTS_EDITS] = NAMES | IN_CLOSE_WRITE | IN_MODIFY,
        [ST_EVENTS_REPLACED] = IN_MOVED_TO,
        [ST_EVENTS_GROWTH] = IN_MODIFY | IN_CREATE,
    };
    return inotify_add_watch(fd, dir, masks[events] | ALWAYS) >= 0;
}

void st_file_events_drain(int fd, bool *lost, bool *moved)
{
    char buf[16384] __attribute__((aligned(__alignof__(struct inotify_event))));
    ssize_t n;
    *lost = *moved = false;
    while ((n = read(fd, buf, sizeof buf)) > 0)
        for (char *p = buf; p < buf + n;) {
            const struct inotify_event *e = (const struct inotify_event *)(void *)p;
#ifndef ST_DEFECT_WATCH_OVERFLOW
            *lost = *lost || (e->mask & IN_Q_OVERFLOW) != 0;
#endif
#ifndef ST_DEFECT_WATCH_DIRECTORIES
            *moved =
                *moved || (e->mask & (IN_IGNORED | IN_DELETE_SELF | IN_MOVE_SELF | IN_ISDIR)) != 0;
#endif
            p += sizeof *e + e->len;
        }
}

/* The kernel refuses a read lease while a process has the file open for writing. If a writer
 * arrives while we hold the lease, we get a signal that is ignored. */
static bool is_being_written(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
    if (fd < 0)
        return false;
    bool written =
        fcntl(fd, F_SETSIG, SIGURG) == 0 && fcntl(fd, F_SETLEASE, F_RDLCK) < 0 && errno == EAGAIN;
    if (!written)
        (void)fcntl(fd, F_SETLEASE, F_UNLCK);
    close(fd);
    return written;
}

void st_file_await_writers(const struct st_env *env, const char *path)
{
#ifndef ST_DEFECT_WRITERS_UNSEEN
    uint64_t until_ns = env->boot_ns(env->ctx) + ST_WRITER_WAIT_MS * UINT64_C(1000000);
    while (is_being_written(path) && env->boot_ns(env->ctx) < until_ns)
        env->sleep_ns(env->ctx, 2000000);
#else
    (void)env, (void)path, (void)is_being_written;
#endif
}
