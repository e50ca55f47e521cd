/* this_process.c - see this_process.h. */
#include "base/os/this_process.h"

#include "base/os/os_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* The process may hold a lock, so this is well below the 10 s that others wait for one. Seconds. */
#define BUS_WAIT_S   3
#define BUS_RETRY_MS 50

static const int end_signals[] = {SIGINT, SIGTERM, SIGHUP};
#define END_SIGNALS (sizeof end_signals / sizeof end_signals[0])
static sigset_t blocked_in_wait;

bool st_program_lasting_path(char out[ST_PATH_SIZE])
{
    if (!st_program_path(out))
        return false;
    for (const char *list = getenv("PATH"); list != NULL && *list != '\0'; list += *list == ':') {
        char dir[ST_PATH_SIZE], real[ST_PATH_SIZE];
        size_t n = strcspn(list, ":");
        snprintf(dir, sizeof dir, "%.*s", (int)n, list);
        list += n;
        if (!st_real_path(dir, real))
            continue;
        struct st_pathname link = st_path_in(real, "%s", strrchr(out, '/') + 1);
        if (st_is_same_file(link.text, out))
            return snprintf(out, ST_PATH_SIZE, "%s", link.text) < ST_PATH_SIZE;
    }
    return true;
}

/* A static program knows only the users of /etc/passwd. */
const char *st_user_name(void)
{
    const struct passwd *user = getpwuid(getuid());
    return user != NULL ? user->pw_name : getenv("LOGNAME");
}

bool st_is_of_other_user(const char *path)
{
    struct stat info;
    return stat(path, &info) == 0 && info.st_uid != geteuid();
}

bool st_environment_set(const char *name, const char *value)
{
    return setenv(name, value, 1) == 0;
}

bool st_user_state_dir(struct st_pathname *out)
{
    const char *state = getenv("XDG_STATE_HOME");
    bool is_set = state != NULL && state[0] == '/';
    const char *base = is_set ? state : getenv("HOME");
    if (base == NULL || base[0] != '/')
        return false;
    *out = st_path_in(base, "%sstrata", is_set ? "" : ".local/state/");
    return true;
}

struct st_pathname st_user_temp_dir(const char *name)
{
    return st_path_in("/tmp", "%s-%lu", name, (unsigned long)geteuid());
}

bool st_private_directory_make(const char *path)
{
    (void)mkdir(path, S_IRWXU);

    struct stat info;
    bool is_ours = lstat(path, &info) == 0 && S_ISDIR(info.st_mode) && info.st_uid == geteuid();
    return is_ours && (info.st_mode & (S_IRWXG | S_IRWXO)) == 0;
}

void st_host_name(char *out, size_t size)
{
    memset(out, 0, size);
    gethostname(out, size - 1);
}

/* --- standard streams ------------------------------------------------------------------------- */

/* If the caller left descriptor 0, 1 or 2 closed, the next open file would get it, and output would
 * go into the state. Standard output stays unwritable, so that a lost answer still counts as a
 * failure. */
void st_streams_open(void)
{
    int fd;
    while ((fd = open("/dev/null", O_RDWR)) >= 0 && fd <= STDERR_FILENO) {
        if (fd == STDOUT_FILENO) {
            close(fd);
            (void)open("/dev/null", O_RDONLY);
        }
    }
    st_fd_close(&fd);
    /* musl would write the first line at once. If that failed, fflush() could not tell why. */
    static char buffer[16384];
    if (!isatty(STDOUT_FILENO))
        (void)setvbuf(stdout, buffer, _IOFBF, sizeof buffer);
}

struct st_pathname st_input_path(void)
{
    struct stat info;
    struct st_pathname path;
    if (fstat(STDIN_FILENO, &info) != 0 || !S_ISREG(info.st_mode) || info.st_nlink == 0 ||
        lseek(STDIN_FILENO, 0, SEEK_CUR) != 0)
        return (struct st_pathname){""};
    return st_descriptor_path(STDIN_FILENO, path.text) ? path : (struct st_pathname){""};
}

bool st_stream_has_file(int fd, const char *path)
{
    struct stat opened, named;
    return fstat(fd, &opened) == 0 && stat(path, &named) == 0 && opened.st_dev == named.st_dev &&
           opened.st_ino == named.st_ino;
}

bool st_stream_appends(int fd)
{
    int flags = fcntl(fd, F_GETFL);
    return flags >= 0 && (flags & O_APPEND) != 0;
}

void st_stream_append_to(int fd, const char *path)
{
    int opened = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
    if (opened >= 0)
        (void)dup2(opened, fd);
    st_fd_close(&opened);
}

bool st_input_reopen(const char *path)
{
    if (lseek(STDIN_FILENO, 0, SEEK_CUR) != 0)
        return false;

    int opened = open(path, O_RDONLY | O_CLOEXEC);
    bool is_reopened = opened >= 0 && dup2(opened, STDIN_FILENO) >= 0;
    st_fd_close(&opened);
    return is_reopened;
}

/* One for standard output, one for standard error. */
#define TERMINAL_STREAMS_MAX 2

static struct terminal_stream {
    FILE *stream;
    bool (*take)(void *arg, struct st_str bytes);
    void *arg;
} terminal_streams[TERMINAL_STREAMS_MAX];

static size_t terminal_stream_count;

#ifdef __APPLE__
static int hand_on(void *cookie, const char *p, int n)
{
    const struct terminal_stream *t = cookie;
    return n == 0 || t->take(t->arg, (struct st_str){p, (size_t)n}) ? n : -1;
}

static FILE *open_handing_on(struct terminal_stream *t)
{
    return funopen(t, NULL, hand_on, NULL, NULL);
}
#else
static ssize_t hand_on(void *cookie, const char *p, size_t n)
{
    const struct terminal_stream *t = cookie;
    if (n == 0 || t->take(t->arg, (struct st_str){p, n}))
        return (ssize_t)n;
#ifdef __GLIBC__
    return 0; /* glibc would count -1 as bytes that were written */
#else
    return -1;
#endif
}

static FILE *open_handing_on(struct terminal_stream *t)
{
    return fopencookie(t, "w", (cookie_io_functions_t){.write = hand_on});
}
#endif

FILE *st_terminal_stream(bool (*take)(void *arg, struct st_str bytes), void *arg, bool buffered)
{
    if (terminal_stream_count == TERMINAL_STREAMS_MAX)
        return NULL;

    struct terminal_stream *t = &terminal_streams[terminal_stream_count++];
    *t = (struct terminal_stream){.take = take, .arg = arg};
    t->stream = open_handing_on(t);
    if (t->stream != NULL)
        (void)setvbuf(t->stream, NULL, buffered ? _IOLBF : _IONBF, 0);
    return t->stream;
}

bool st_is_terminal(FILE *stream)
{
    for (size_t i = 0; i < terminal_stream_count; i++)
        if (terminal_streams[i].stream == stream)
            return true;

    return isatty(fileno(stream));
}

bool st_is_in_foreground(void)
{
    return tcgetpgrp(STDIN_FILENO) == getpgrp();
}

ssize_t st_input_read(void *out, size_t size)
{
    return read(STDIN_FILENO, out, size);
}

bool st_input_replace(const char *line)
{
    int fd = st_os_nameless_file();
    bool good = fd >= 0 && dprintf(fd, "%s\n", line) >= 0 && lseek(fd, 0, SEEK_SET) == 0 &&
                dup2(fd, STDIN_FILENO) >= 0;
    st_fd_close(&fd);
    return good;
}

int st_input_keep(void)
{
    return fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0);
}

void st_input_restore(int kept)
{
    if (kept >= 0)
        (void)dup2(kept, STDIN_FILENO);
    st_fd_close(&kept);
}

/* Without blocking, and without changing the mode of a descriptor that others may share: if
 * poll() reports room, PIPE_BUF bytes fit. */
ssize_t st_output_try(const char *p, size_t n)
{
    struct pollfd fd = {.fd = STDOUT_FILENO, .events = POLLOUT};
    if (st_os_poll(&fd, 1, 0, NULL) <= 0 || (fd.revents & POLLOUT) == 0) {
        errno = (fd.revents & (POLLERR | POLLNVAL)) != 0 ? EPIPE : EAGAIN;
        return -1;
    }
    return write(STDOUT_FILENO, p, n < PIPE_BUF ? n : PIPE_BUF);
}

int st_streams_wait(bool reads, bool writes, int ms)
{
    struct pollfd fds[2] = {
        {.fd = reads ? STDIN_FILENO : -1, .events = POLLIN},
        /* Also without anything to write: a closed pipe is reported in any case. */
        {.fd = STDOUT_FILENO, .events = (short)(writes ? POLLOUT : 0)},
    };
    if (st_os_poll(fds, 2, ms, &blocked_in_wait) < 0)
        return -1;
    bool gone = (fds[1].revents & (POLLERR | POLLHUP | POLLNVAL)) != 0;
    return (fds[0].revents != 0 ? ST_INPUT_READY : 0) | (gone ? ST_OUTPUT_GONE : 0);
}

/* --- signals ---------------------------------------------------------------------------------- */

void st_on_end_signals(void (*handler)(int number))
{
    struct sigaction action = {.sa_handler = handler != NULL ? handler : SIG_DFL};
    for (size_t i = 0; i < END_SIGNALS; i++)
        sigaction(end_signals[i], &action, NULL);
}

void st_on_end_signals_but_nohup(void (*handler)(int number))
{
    struct sigaction hangup;
    sigaction(SIGHUP, NULL, &hangup);
    st_on_end_signals(handler);
    if (hangup.sa_handler == SIG_IGN)
        sigaction(SIGHUP, &hangup, NULL);
}

void st_defer_end_signals(void)
{
    sigset_t blocked;
    sigemptyset(&blocked);
    sigprocmask(SIG_SETMASK, NULL, &blocked_in_wait);
    for (size_t i = 0; i < END_SIGNALS; i++) {
        sigaddset(&blocked, end_signals[i]);
        sigdelset(&blocked_in_wait, end_signals[i]);
    }
    sigprocmask(SIG_BLOCK, &blocked, NULL);
}

static struct {
    bool (*prepare)(void *arg);
    void *arg;
    unsigned grace_s;
    pid_t owner; /* a child has the handler until its program runs */
    struct sigaction earlier[END_SIGNALS];
    volatile sig_atomic_t asked_by;
} postponed;

void st_end_as_asked(void)
{
    sigset_t asked;
    sigemptyset(&asked);
    sigaddset(&asked, postponed.asked_by);
    (void)signal(postponed.asked_by, SIG_DFL);
    sigprocmask(SIG_UNBLOCK, &asked, NULL);
    (void)raise(postponed.asked_by);
    _exit(128 + postponed.asked_by); /* process 1 ignores it */
}

static void on_grace_over(int number)
{
    (void)number;
    st_end_as_asked();
}

static void on_postponed(int number)
{
    if (postponed.asked_by != 0)
        return;

    int saved = errno;
    postponed.asked_by = number;
    if (getpid() != postponed.owner || !postponed.prepare(postponed.arg))
        st_end_as_asked();
    (void)signal(SIGALRM, on_grace_over);
    alarm(postponed.grace_s);
    errno = saved;
}

void st_postpone_end(bool (*prepare)(void *arg), void *arg, unsigned grace_s)
{
    struct sigaction action = {.sa_handler = on_postponed, .sa_flags = SA_RESTART};
    postponed.prepare = prepare;
    postponed.arg = arg;
    postponed.grace_s = grace_s;
    postponed.owner = getpid();
    for (size_t i = 0; i < END_SIGNALS; i++) {
        sigaction(end_signals[i], NULL, &postponed.earlier[i]);
        if (postponed.earlier[i].sa_handler != SIG_IGN)
            sigaction(end_signals[i], &action, NULL);
    }
}

bool st_postpone_end_finish(void)
{
    for (size_t i = 0; i < END_SIGNALS && postponed.asked_by == 0; i++)
        sigaction(end_signals[i], &postponed.earlier[i], NULL);
    return postponed.asked_by != 0;
}

bool st_defer_ctrl_z(bool defers)
{
    sigset_t stop, before;
    sigemptyset(&stop);
    sigaddset(&stop, SIGTSTP);
    sigprocmask(defers ? SIG_BLOCK : SIG_UNBLOCK, &stop, &before);
    return sigismember(&before, SIGTSTP) == 1;
}

void st_end_on_closed_pipe(bool ends)
{
    (void)signal(SIGPIPE, ends ? SIG_DFL : SIG_IGN);
}

void st_keep_exit_codes(void)
{
    signal(SIGCHLD, SIG_DFL);
}

void st_at_exit(void (*function)(void))
{
    (void)atexit(function);
}

void st_exit_now(int status)
{
    _exit(status);
}

static struct {
    int (*give_up)(void *arg);
    void *arg;
    uint64_t first_s, last_s; /* of the current series of faults */
} bus;

/* A return repeats the access. */
static void on_bus(int number, siginfo_t *info, void *context)
{
    (void)context;
    /* Apple silicon reports each SIGBUS as BUS_ADRALN (xnu, bsd/dev/arm/unix_signal.c). */
    if (info->si_code != BUS_ADRERR && info->si_code != BUS_ADRALN) {
        (void)signal(number, SIG_DFL);
        (void)raise(number);
        return;
    }
    int saved = errno;
    uint64_t now_s = st_clock_ms(ST_CLOCK_AWAKE) / 1000;
    if (now_s - bus.last_s > BUS_WAIT_S)
        bus.first_s = now_s;
    bus.last_s = now_s;
    if (now_s - bus.first_s >= BUS_WAIT_S)
        _exit(bus.give_up(bus.arg));
    st_sleep_ms(BUS_RETRY_MS);
    errno = saved;
}

void st_on_map_fault(int (*give_up)(void *arg), void *arg)
{
    struct sigaction action = {.sa_sigaction = on_bus, .sa_flags = SA_SIGINFO};
    bus.give_up = give_up;
    bus.arg = arg;
    (void)sigaction(SIGBUS, &action, NULL);
}
