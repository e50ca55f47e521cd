/* process.c - see process.h. */
#include "base/os/process.h"

#include "base/os/file_io.h"
#include "base/os/os_internal.h"
#include "base/os/other_process.h"
#include "base/os/process_sandbox.h"
#include "base/os/sandbox_relay.h"
#include "base/os/shell_job.h"
#include "base/os/this_process.h"

#include <alloca.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* Where the kernel cannot tell that a process has ended, we look after pauses. Most commands are
 * short, so the first pauses are too. macOS reports a process that wakes up 150 times a second, so
 * they grow while nothing happens. Milliseconds. */
#define PAUSE_MS_MIN 2
#define PAUSE_MS_MAX 100
/* A pause is this share of the silence before it, which limits how late we notice the end. */
#define PAUSE_SHARE     4
#define STEP_MS_DEFAULT 100
/* A filter such as `tee` prints the last lines of a script just after its end. Milliseconds. */
#define LATE_OUTPUT_MS 250
/* A slow one goes on, with pauses that are shorter than the first of these, and for at most the second. */
#define FILTER_PAUSE_MS 1000
#define FILTER_MS_MAX   2000

/* The channels to a new process. REPORT carries the errno of a failed execution. GO carries one
 * byte when we are ready for the command. */
enum { IN, OUT, ERR, REPORT, GO, CHANNELS };
enum { OURS, THEIRS };
enum { CHANGES = 4 }; /* to the environment: the caller's two lists, the wrapper's, and the mark */
enum { END = 3 };     /* in st_process.fds */

extern char **environ; /* NOLINT(readability-redundant-declaration): macOS declares none */

const char *const *st_process_environment(void)
{
    return (const char *const *)environ;
}

static volatile sig_atomic_t forwarded, command_group;

static void forward(int number)
{
    forwarded = number;
    if (command_group > 0)
        kill(-(pid_t)command_group, number);
}

/* --- starting --------------------------------------------------------------------------------- */

static size_t count_of(const char *const *list)
{
    size_t n = 0;
    while (list != NULL && list[n] != NULL)
        n++;
    return n;
}

static bool names(const char *const *list, const char *variable)
{
    for (; list != NULL && *list != NULL; list++) {
        size_t n = strcspn(*list, "=*");
        bool is_prefix = strcmp(*list + n, "*") == 0;
        if (strncmp(variable, *list, n) == 0 && (is_prefix || variable[n] == '='))
            return true;
    }
    return false;
}

/* The caller frees the list; the strings are borrowed. NULL: out of memory. */
static const char **environment_of(const char *const *const changes[CHANGES])
{
    size_t n = 0, count = count_of((const char *const *)environ);
    size_t room = count + 1;
    for (size_t i = 0; i < CHANGES; i++)
        room += count_of(changes[i]);

    const char **list = calloc(room, sizeof *list);
    if (list == NULL)
        return NULL;
    for (size_t i = 0; i < count; i++)
        if (!names(changes[0], environ[i]) && !names(changes[1], environ[i]) &&
            !names(changes[2], environ[i]) && !names(changes[3], environ[i]))
            list[n++] = environ[i];
    for (size_t i = 0; i < CHANGES; i++)
        for (const char *const *e = changes[i]; e != NULL && *e != NULL; e++)
            if (strchr(*e, '=') != NULL)
                list[n++] = *e;
    return list;
}

static bool waits_for_go(const struct st_process *p)
{
    return p->watchdog != NULL || p->joins_job;
}

/* Sockets where we write: a process that has ended then raises no SIGPIPE. */
static bool channels_open(const struct st_process *p, int ends[CHANNELS][2])
{
    if (p->take != NULL && (st_os_pipe(ends[OUT]) < 0 || st_os_pipe(ends[ERR]) < 0))
        return false;
    if (waits_for_go(p) && st_os_socket_pair(ends[GO]) < 0)
        return false;
    if (st_os_pipe(ends[REPORT]) < 0)
        return false;
    if (p->kind != ST_PROCESS_DETACHED)
        return true;
    return st_os_socket_pair(ends[IN]) == 0 && fcntl(ends[IN][OURS], F_SETFL, O_NONBLOCK) == 0;
}

/* A script without `#!` is for the shell. Unlike other C libraries, musl leaves that to the caller. */
void st_process_replace(const char *const *argv)
{
    static const char *const shell[] = {"/bin/sh", "-c", "exec \"$0\" \"$@\""};
    execvp(argv[0], (char *const *)(uintptr_t)argv);
    if (errno != ENOEXEC)
        return;
    size_t size = (count_of(argv) + 1) * sizeof *argv;
    char **words = alloca(sizeof shell + size); /* no malloc() after a fork */
    memcpy(words, shell, sizeof shell);
    memcpy((char *)words + sizeof shell, argv, size);
    execv(shell[0], words);
}

/* In the child: only what may be called between fork and exec. */
static void become(const struct st_process *p, const struct st_wrapped *wrapped, const char **env,
                   int ends[CHANNELS][2], pid_t parent)
{
    char go;
    if (waits_for_go(p) && (close(ends[GO][OURS]) < 0 || read(ends[GO][THEIRS], &go, 1) != 1))
        _exit(127);
    signal(SIGPIPE, SIG_DFL);
    st_mark_take(p->mark);
    if (p->kind == ST_PROCESS_DETACHED) {
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        setsid();
        if (st_os_end_with_parent != NULL)
            st_os_end_with_parent(p->kill_orphan ? SIGKILL : SIGTERM);
        if (getppid() != parent)
            _exit(127);
    } else if (p->joins_job) {
        st_job_restore_signals();
    } else if (p->kind == ST_PROCESS_COMMAND) {
        st_on_end_signals(NULL);
        setpgid(0, 0);
        if (isatty(IN))
            ends[IN][THEIRS] = open("/dev/null", O_RDONLY | O_CLOEXEC);
    }
    bool ready = p->dir == NULL || chdir(p->dir) == 0;
    for (int i = IN; ready && i <= ERR; i++)
        ready = ends[i][THEIRS] < 0 || dup2(ends[i][THEIRS], i) == i;
    if (p->inherit_fd > 0)
        fcntl(p->inherit_fd, F_SETFD, 0);
    environ = (char **)(uintptr_t)env;
    if (ready && wrapped->relay_fd > 0)
        st_relay_run(wrapped->relay_fd, p->argv);
    if (p->closes_other_files)
        st_close_other_files();
    if (ready)
        st_process_replace(wrapped->argv != NULL ? wrapped->argv : p->argv);
    if (p->kind != ST_PROCESS_DETACHED)
        (void)!write(ends[REPORT][THEIRS], &errno, sizeof errno);
    _exit(127);
}

/* A command with a term begins only when its watchdog runs. */
static bool command_begin(struct st_process *p, int *go)
{
    if (p->joins_job)
        st_descendants_set_command(&p->descendants, p->id);
    else
        setpgid(p->id, p->id);

    if (p->watchdog != NULL)
        p->watchdog->descendants = p->joins_job ? &p->descendants : NULL;
    if (p->watchdog != NULL && !st_watchdog_start(p->watchdog, p->id)) {
        st_fd_close(go);
        waitpid(p->id, NULL, 0);
        st_descendants_release(&p->descendants);
        return false;
    }

    if (p->joins_job) {
        st_job_begin();
    } else {
        command_group = (sig_atomic_t)p->id;
        st_on_end_signals(forward);
    }
    if (waits_for_go(p) && send(*go, "g", 1, MSG_NOSIGNAL) < 0 && errno != EPIPE)
        p->error = errno;
    return true;
}

bool st_process_start(struct st_process *p)
{
    int ends[CHANNELS][2];
    memset(ends, -1, sizeof ends);
    if (p->kind == ST_PROCESS_COMMAND) {
        signal(SIGPIPE, SIG_IGN);
        signal(SIGCHLD, SIG_DFL); /* if it is ignored, the kernel drops the status */
        fflush(NULL);
    }

    ST_AUTO(st_wrapped_release) struct st_wrapped wrapped;
    if (!st_process_wrap(p, &wrapped))
        return false;

    p->joins_job = p->joins_job && st_process_place() != 0;
    if (p->joins_job)
        st_descendants_init(&p->descendants, p->inherit_fd);

    char setting[ST_MARK_SETTING_SIZE];
    const char *const of_mark[] = {
        p->joins_job ? p->descendants.setting : st_mark_setting(p->mark, setting), NULL};
    const char *const *const changes[] = {p->environment[0], p->environment[1], wrapped.environment,
                                          of_mark};
    const char **env = environment_of(changes);
    pid_t parent = getpid();
    p->id = env != NULL && channels_open(p, ends) ? fork() : -1;
    if (p->id == 0)
        become(p, &wrapped, env, ends, parent);
    free(env);
    for (int i = 0; i < CHANNELS; i++)
        st_fd_close(&ends[i][THEIRS]);
    bool good = p->id > 0 && (p->kind != ST_PROCESS_COMMAND || command_begin(p, &ends[GO][OURS]));
    st_fd_close(&ends[GO][OURS]);
    /* Until its program runs, the child has our signal handlers and may lack its own group, so it would
     * miss a request to end. The pipe closes when the program starts. */
    if (good)
        ST_RETRY(read(ends[REPORT][OURS], &p->error, sizeof p->error));
    st_fd_close(&ends[REPORT][OURS]);
    for (int i = IN; i <= ERR; i++) {
        p->fds[i] = ends[i][OURS];
        if (!good)
            st_fd_close(&p->fds[i]);
    }
    p->orphan_guard = (struct st_watchdog){.until_ms = ST_NO_DEADLINE};
    if (good && p->kind == ST_PROCESS_DETACHED && st_os_end_with_parent == NULL)
        (void)st_watchdog_start(&p->orphan_guard, p->id);
    p->silent_ms = 0;
    p->fds[END] = good ? st_os_process_fd(p->id) : -1;
    return good;
}

/* --- running ---------------------------------------------------------------------------------- */

static void feed(struct st_process *p)
{
    ssize_t n = p->input.n > 0 ? send(p->fds[IN], p->input.p, p->input.n, MSG_NOSIGNAL) : 0;
    if (n > 0)
        p->input = (struct st_str){p->input.p + n, p->input.n - (size_t)n};
    /* If it wants no more, its status says why. */
    if ((p->input.n == 0 && !p->keep_input) || (n < 0 && errno != EAGAIN && errno != EINTR)) {
        /* On macOS, another thread's child may have got the socket before it was close-on-exec. */
        shutdown(p->fds[IN], SHUT_WR);
        st_fd_close(&p->fds[IN]);
    }
}

/* Reads once, and returns the bytes. Reads a command's output in small pieces, because a slow
 * reader of our output delays renewals. */
static int pump(struct st_process *p, int stream)
{
    char buf[65536];
    ssize_t n = read(p->fds[stream], buf, p->kind == ST_PROCESS_COMMAND ? 8192 : sizeof buf);
    if (n < 0 && errno != EINTR)
        p->read_error = errno;
    if (n > 0)
        p->take(p->arg, stream, (struct st_str){buf, (size_t)n});
    else if (n == 0 || errno != EINTR)
        st_fd_close(&p->fds[stream]);
    return n > 0 ? (int)n : 0;
}

bool st_process_ended(struct st_process *p)
{
    int status;
    if (p->ended)
        return true;
    pid_t id = waitpid(p->id, &status, p->joins_job ? WNOHANG | WUNTRACED : WNOHANG);
    if (id > 0 && WIFSTOPPED(status)) {
        /* An editor may suspend only itself. But the shell takes the terminal back only when we stop. */
        if (WSTOPSIG(status) == SIGTSTP && st_is_in_foreground())
            (void)raise(SIGTSTP);
        return false;
    }

    p->ended = id != 0;
    if (id < 0) {
        p->status = 127; /* other code has waited for our child, so its status is lost */
        if (p->kind == ST_PROCESS_PLAIN)
            p->error = errno;
    } else if (id > 0) {
        p->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
        p->status = p->signal != 0 ? 128 + p->signal : WEXITSTATUS(status);
    }
    return p->ended;
}

/* How long a step of at most `ms` (-1: no limit) may sleep. */
static int sleep_ms(const struct st_process *p, int ms)
{
    if (p->fds[END] >= 0)
        return ms;

    /* The end of a process closes its output, unless a descendant has it too. That ends the pause early. */
    bool end_wakes_us = p->fds[OUT] >= 0;
    int pause_ms = PAUSE_MS_MIN + p->silent_ms / PAUSE_SHARE;
    if (end_wakes_us || pause_ms > PAUSE_MS_MAX)
        pause_ms = PAUSE_MS_MAX;
    return ms >= 0 && ms < pause_ms ? ms : pause_ms;
}

void st_process_step(struct st_process *p, int ms)
{
    struct pollfd polls[END + 1];
    for (int i = IN; i <= END; i++)
        polls[i] = (struct pollfd){.fd = p->fds[i], .events = i == IN ? POLLOUT : POLLIN};
    if (p->keep_input && p->input.n == 0)
        polls[IN].fd = -1;

    int limit_ms = sleep_ms(p, ms);
    if (poll(polls, END + 1, limit_ms) != 0)
        p->silent_ms = 0;
    else if (p->silent_ms < PAUSE_MS_MAX * PAUSE_SHARE)
        p->silent_ms += limit_ms;

    if (polls[IN].revents != 0)
        feed(p);
    for (int i = OUT; i <= ERR; i++)
        if (polls[i].revents != 0)
            pump(p, i);
    if (p->joins_job)
        st_job_pass_signals(&p->descendants);
}

void st_process_close_output(struct st_process *p)
{
    st_fd_close(&p->fds[OUT]);
}

int st_process_output_fd(const struct st_process *p)
{
    return p->fds[OUT];
}

void st_process_stop(struct st_process *p, bool force)
{
    if (p->joins_job) {
        if (force)
            st_descendants_kill(&p->descendants);
        else
            (void)st_descendants_signal(&p->descendants, ST_ANY_GROUP, SIGTERM);
        return;
    }

    /* If the id of a process that has ended is in use again, so is that of its group. */
    bool is_reused = p->ended && kill(p->id, 0) == 0;
    if (!p->ended || (p->kind == ST_PROCESS_COMMAND && !is_reused))
        kill(-p->id, force ? SIGKILL : SIGTERM);

    if (force)
        st_marked_kill(p->mark);
    else
        st_marked_ask_to_end(p->mark, p->id);
}

/* An orphan stays in its group until process 1 reaps it, which that of a container may never do. And
 * bubblewrap always leaves one. */
bool st_process_group_lives(struct st_process *p)
{
    if (p->joins_job)
        return st_descendants_signal(&p->descendants, ST_ANY_GROUP, 0);

    bool has_member = kill(-p->id, 0) == 0 && !st_process_group_has_only_zombies((uint32_t)p->id);
    return has_member || st_marked_live(p->mark);
}

bool st_process_was_asked_to_end(void)
{
    return forwarded != 0;
}

/* What is in the pipe, and no more: a descendant may go on filling it. */
static void drain(struct st_process *p, int stream)
{
    int left = 0;
    if (p->fds[stream] >= 0 && ioctl(p->fds[stream], FIONREAD, &left) == 0)
        while (left > 0 && st_fd_wait(p->fds[stream], 0) > 0)
            left -= pump(p, stream);
}

/* A descendant would die of SIGPIPE if its pipe had no reader. So a process of its own reads on, until the last
 * writer has gone. If our stream has no reader itself, the output is dropped. */
static void relay(int from, int stream)
{
    pid_t id = fork();
    if (id != 0)
        return;

    st_on_end_signals(NULL);
    setsid();
    st_os_process_name("strata-output");
    if (dup2(from, IN) < 0 || chdir("/") < 0)
        _exit(1);
    close(stream == OUT ? ERR : OUT);
    st_close_other_files();

    char buf[8192];
    for (;;) {
        ssize_t n = ST_RETRY(read(IN, buf, sizeof buf));
        if (n <= 0)
            _exit(0);
        (void)st_fd_write(stream, (struct st_str){buf, (size_t)n});
    }
}

/* Reads until the streams end, or standard output falls silent. False: it has done neither in time. */
static bool read_late_output(struct st_process *p)
{
    uint64_t start_ms = st_clock_ms(ST_CLOCK_AWAKE), until_ms = start_ms + LATE_OUTPUT_MS;
    for (uint64_t now_ms = start_ms; now_ms < until_ms; now_ms = st_clock_ms(ST_CLOCK_AWAKE)) {
        if (p->fds[OUT] < 0 && p->fds[ERR] < 0)
            return true;
        if (p->fds[OUT] >= 0 && now_ms - start_ms > FILTER_MS_MAX)
            return false;

        struct pollfd polls[] = {{p->fds[OUT], POLLIN, 0}, {p->fds[ERR], POLLIN, 0}};
        (void)poll(polls, 2, (int)(until_ms - now_ms));
        if (polls[0].revents != 0 && pump(p, OUT) > 0)
            until_ms = st_clock_ms(ST_CLOCK_AWAKE) + FILTER_PAUSE_MS;
        if (polls[1].revents != 0)
            pump(p, ERR);
    }
    return true;
}

/* A silent descendant is a server. One that keeps printing may be a filter, so the output is not known to be whole. */
static void hand_over_output(struct st_process *p)
{
    p->has_endless_output = !read_late_output(p);
    for (int i = OUT; i <= ERR; i++)
        if (p->fds[i] >= 0)
            relay(p->fds[i], i);
}

void st_process_finish(struct st_process *p)
{
    p->keep_input = false;
    while (!st_process_ended(p))
        st_process_step(p, -1);
    drain(p, OUT);
    drain(p, ERR);
    if (p->relays_late_output)
        hand_over_output(p);
    for (int i = IN; i <= END; i++)
        st_fd_close(&p->fds[i]);
    if (p->watchdog != NULL)
        st_watchdog_end(p->watchdog);
    if (p->orphan_guard.pid > 0)
        st_watchdog_end(&p->orphan_guard);
    if (p->joins_job) {
        p->forwarded = st_job_end(&p->descendants, p->signal);
        st_descendants_release(&p->descendants);
    } else if (p->kind == ST_PROCESS_COMMAND) {
        command_group = 0;
        st_on_end_signals(NULL);
        p->forwarded = forwarded;
        forwarded = 0;
    }
}

enum st_process_awaited st_process_await(struct st_process *p, const struct st_process_deadline *d)
{
    uint64_t start_ms = st_clock_ms(d->clock);
    int step_ms = d->step_ms > 0 ? d->step_ms : STEP_MS_DEFAULT;
    while (!st_process_ended(p)) {
        uint64_t spent_ms = st_clock_ms(d->clock) - start_ms;
        uint64_t left_ms = d->limit_ms != 0 ? d->limit_ms - spent_ms : UINT64_MAX;
        if (d->limit_ms != 0 && spent_ms >= d->limit_ms)
            return ST_PROCESS_LATE;
        if (d->goes_on != NULL && !d->goes_on(d->arg))
            return ST_PROCESS_CALLED_OFF;

        st_process_step(p, left_ms < (uint64_t)step_ms ? (int)left_ms : step_ms);
    }
    return ST_PROCESS_ENDED;
}

void st_process_end(struct st_process *p, uint64_t grace_ms)
{
    if (grace_ms > 0 && !st_process_ended(p)) {
        st_process_stop(p, false);
        (void)st_process_await(
            p, &(struct st_process_deadline){.clock = ST_CLOCK_AWAKE, .limit_ms = grace_ms});
    }
    st_process_stop(p, true);
    st_process_finish(p);
}

enum st_process_awaited st_process_finish_by(struct st_process *p,
                                             const struct st_process_deadline *d)
{
    enum st_process_awaited awaited = st_process_await(p, d);
    st_process_end(p, d->grace_ms);
    return awaited;
}

void st_process_take_output(void *buf, int stream, struct st_str bytes)
{
    if (stream == 1)
        st_buf_add_str(buf, bytes);
}

void st_process_take_both(void *bufs, int stream, struct st_str bytes)
{
    st_buf_add_str((struct st_buf *)bufs + (stream == 2), bytes);
}

int st_process_run(struct st_process *p)
{
    if (!st_process_start(p))
        return -1;
    st_process_finish(p);
    if (p->error == 0)
        p->error = p->read_error;
    return p->error == 0 ? p->status : -1;
}
