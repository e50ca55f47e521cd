/*
 * env_portable_events.c - what stands in for env_linux_events.c on macOS. It uses only calls that Linux has
 * too, so the tests can run it. See os_internal.h.
 */
#ifdef ST_PORTABLE
#include "base/os/file_events.h"
#include "base/os/file_replace.h"
#include "base/os/os_internal.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <unistd.h>

/* How often to look at directories and at the clock: a person does not notice it. Milliseconds. */
#define POLL_MS 100
/* The same for a watch that may lag. A service runs all day, and each wake-up costs battery. */
#define LAGGING_POLL_MS 1000
/* Large directories are looked at less often, so that it takes only this share of the time. */
#define POLL_SHARE 50
/* How often to look for a closed output. Only the end of an idle server waits for it. Milliseconds. */
#define HANGUP_MS 1000
/* The writes with which a program saves a file follow each other sooner. Milliseconds. */
#define QUIET_MS 5
/* A fraction of a flush, which is what a process waits for. */
#define FUTEX_POLL_NS 250000

/* The next step of a wait of `ms` (-1: no limit) that began at `start`. 0: the wait is over. */
static int step_ms(uint64_t start, int ms, int step)
{
    int64_t left = ms - (int64_t)(st_clock_ms(ST_CLOCK_AWAKE) - start);
    if (ms < 0 || left > step)
        return step;
    return left > 0 ? (int)left : 0;
}

/* --- what other programs do to files ---------------------------------------------------------- */

struct st_polled_dir {
    struct st_polled_dir *next;
    bool contents;         /* of its files count too */
    uint64_t names, files; /* checksums of the directory's stamp, and of its files' stamps */
    char path[];
};

struct stamp_sum {
    const char *dir;
    uint64_t sum;
};

static uint64_t names_now(const struct st_polled_dir *d)
{
    struct st_file_stamp stamp = st_file_stamp_follow(d->path);
    return st_checksum(&stamp, sizeof stamp);
}

static int add_stamp(void *arg, const char *name)
{
    struct stamp_sum *s = arg;
    struct st_file_stamp stamp;
    struct st_fault fault;
    if (st_file_stamp_get(st_path_in(s->dir, "%s", name).text, &stamp, &fault) == ST_OK)
        s->sum += st_checksum(&stamp, sizeof stamp);
    return 0;
}

static uint64_t files_now(const struct st_polled_dir *d)
{
    struct stamp_sum s = {d->path, 0};
    if (d->contents)
        (void)st_env_posix()->list(NULL, d->path, add_stamp, &s);
    return s.sum;
}

bool st_file_watch_open(struct st_file_watch *w)
{
    *w = (struct st_file_watch){.open = true};
    return true;
}

void st_file_watch_close(struct st_file_watch *w)
{
    while (w->polled != NULL) {
        struct st_polled_dir *d = w->polled;
        w->polled = d->next;
        free(d);
    }
    w->open = false;
}

bool st_file_watch_add(struct st_file_watch *w, const char *dir, enum st_file_events events)
{
    bool contents = events == ST_EVENTS_EDITS || events == ST_EVENTS_GROWTH;
    if (st_is_link(dir) || !st_is_directory(dir)) {
        errno = ENOTDIR;
        return false;
    }
    struct st_polled_dir *d;
    for (d = w->polled; d != NULL; d = d->next)
        if (d->contents == contents && strcmp(d->path, dir) == 0)
            return true;
    size_t size = strlen(dir) + 1;
    if ((d = malloc(sizeof *d + size)) == NULL)
        return false;
    *d = (struct st_polled_dir){.next = w->polled, .contents = contents};
    memcpy(d->path, dir, size);
    d->names = names_now(d);
    d->files = files_now(d);
    w->polled = d;
    return true;
}

int st_file_watch_wait(struct st_file_watch *w, int ms)
{
    int pause_ms = w->may_lag ? LAGGING_POLL_MS : POLL_MS;
    for (uint64_t start = st_clock_ms(ST_CLOCK_AWAKE);;) {
        uint64_t before = st_clock_ms(ST_CLOCK_AWAKE);
        for (const struct st_polled_dir *d = w->polled; d != NULL; d = d->next)
            if (d->names != names_now(d) || d->files != files_now(d))
                return 1;
        int took = (int)(st_clock_ms(ST_CLOCK_AWAKE) - before);
        int step = step_ms(start, ms, pause_ms + (took < POLL_MS ? took : POLL_MS) * POLL_SHARE);
        if (step == 0)
            return 0;
        if (poll(NULL, 0, step) < 0)
            return -1;
    }
}

void st_file_watch_drain(struct st_file_watch *w, bool *lost, bool *moved)
{
    *lost = *moved = false;
    for (struct st_polled_dir *d = w->polled; d != NULL; d = d->next) {
        uint64_t names = names_now(d);
        *moved = *moved || names != d->names;
        d->names = names;
        d->files = files_now(d);
    }
}

/* Editors take no lock, so only the file can tell: it has just been emptied, or is still changing. */
enum st_writers st_file_writers(const char *path)
{
    struct stat st;
    if (lstat(path, &st) < 0)
        return ST_WRITERS_UNKNOWN;
    uint64_t age_ns = (uint64_t)(st_clock_ns(ST_CLOCK_WALL) - st_timespec_ns(st.st_mtim));
    uint64_t quiet_ms = st.st_size == 0 ? ST_WRITER_WAIT_MS : QUIET_MS;
    return age_ns < quiet_ms * ST_NS_PER_MS ? ST_WRITERS_SOME : ST_WRITERS_UNKNOWN;
}

/* --- descriptors and processes ---------------------------------------------------------------- */

/* Only root may call mknod(2) on macOS. A file that did not exist has no locks to lose. */
void st_file_create(const char *path)
{
    (void)st_file_write(path, ST_FILE_NEW, ST_STR(""));
}

static int close_on_exec(int fds[2])
{
    (void)fcntl(fds[0], F_SETFD, FD_CLOEXEC);
    (void)fcntl(fds[1], F_SETFD, FD_CLOEXEC);
    return 0;
}

int st_os_pipe(int fds[2])
{
    return pipe(fds) < 0 ? -1 : close_on_exec(fds);
}

int st_os_socket_pair(int fds[2])
{
    return socketpair(AF_UNIX, SOCK_STREAM, 0, fds) < 0 ? -1 : close_on_exec(fds);
}

int st_os_nameless_file(void)
{
    const char *dir = getenv("TMPDIR");
    struct st_pathname path =
        st_path_in(dir != NULL && *dir != '\0' ? dir : "/tmp", "strata-XXXXXX");
    int fd = mkostemp(path.text, O_CLOEXEC);
    if (fd >= 0)
        unlink(path.text);
    return fd;
}

int st_os_process_fd(pid_t id)
{
    (void)id;
    return -1;
}

void (*const st_os_end_with_parent)(int) = NULL;

/* On macOS, poll(2) does not support devices such as terminals. So pselect(2) waits, and poll(2) only
 * tells whether the other end has gone. */
static int select_once(struct pollfd *fds, nfds_t count, int ms, const sigset_t *blocked)
{
    struct timespec limit = st_timespec_of((unsigned)ms * ST_NS_PER_MS);
    fd_set in, out;
    FD_ZERO(&in);
    FD_ZERO(&out);
    for (struct pollfd *f = fds; f < fds + count; f++)
        if (f->fd >= 0 && f->events != 0)
            FD_SET(f->fd, f->events == POLLIN ? &in : &out);
    if (pselect(STDERR_FILENO + 1, &in, &out, NULL, &limit, blocked) < 0)
        return -1;
    int ready = 0;
    for (struct pollfd *f = fds; f < fds + count; f++) {
        struct pollfd end = {.fd = f->fd, .events = f->events == POLLIN ? POLLIN : POLLOUT};
        bool set = f->fd >= 0 && (FD_ISSET(f->fd, &in) || FD_ISSET(f->fd, &out));
        (void)poll(&end, 1, 0);
        f->revents = (short)((set ? f->events : 0) | (end.revents & (POLLERR | POLLHUP)));
        ready += f->revents != 0;
    }
    return ready;
}

int st_os_poll(struct pollfd *fds, nfds_t count, int ms, const sigset_t *blocked)
{
    for (uint64_t start = st_clock_ms(ST_CLOCK_AWAKE);;) {
        int step = step_ms(start, ms, HANGUP_MS), ready = select_once(fds, count, step, blocked);
        if (ready != 0 || step == 0)
            return ready;
    }
}

bool st_os_wait_until(int fd, enum st_clock_kind clock, uint64_t until_ms)
{
    /* poll(2) does not count a suspend, so only short steps keep a deadline. Without one, none are needed. */
    if (until_ms == ST_NO_DEADLINE)
        return st_fd_wait(fd, -1) > 0;

    uint64_t now = st_clock_ms(clock), left = until_ms > now ? until_ms - now : 0;
    return st_fd_wait(fd, left < POLL_MS ? (int)left : POLL_MS) > 0;
}

/* --- shared memory ---------------------------------------------------------------------------- */

void st_os_futex_wait(void *ctx, uint32_t *word, uint32_t expected, uint64_t timeout_ns)
{
    (void)ctx;
    struct timespec t = st_timespec_of(timeout_ns < FUTEX_POLL_NS ? timeout_ns : FUTEX_POLL_NS);
    if (__atomic_load_n(word, __ATOMIC_ACQUIRE) == expected)
        nanosleep(&t, NULL);
}

void st_os_futex_wake_all(void *ctx, uint32_t *word)
{
    (void)ctx, (void)word;
}

#endif
