/* sandbox_relay.c - see sandbox_relay.h. */
#include "base/os/sandbox_relay.h"

#include "base/os/file_replace.h"
#include "base/os/os_internal.h"
#include "base/os/process.h"
#include "base/os/process_link.h"
#include "base/os/this_process.h"
#include "base/util/alloc.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

/* How soon a command is killed after its caller has gone. */
#define LOOK_MS 10

enum { STATUS_CANNOT_RUN = 127, STATUS_KILLED = 128 + SIGKILL };
/* A call passes the three standard streams, and a socket for its request and the exit code. */
enum { CALL_SOCKET = 3, CALL_FDS };

/* Words follow, each with a NUL behind it: the directory, the arguments and the environment. */
struct relay_request {
    size_t size, argument_count, setting_count;
};

static bool pass_fds(int socket_fd, int fds[CALL_FDS], bool sends)
{
    const size_t size = sizeof(int[CALL_FDS]);
    _Alignas(struct cmsghdr) char control[2 * sizeof(struct cmsghdr) + sizeof(int[CALL_FDS])] = {0};
    char byte = 0;
    struct iovec data = {&byte, 1};
    struct msghdr message = {.msg_iov = &data,
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = CMSG_SPACE(sizeof(int[CALL_FDS]))};
    struct cmsghdr *header = (void *)control;
    if (sends) {
        *header = (struct cmsghdr){.cmsg_len = CMSG_LEN(sizeof(int[CALL_FDS])),
                                   .cmsg_level = SOL_SOCKET,
                                   .cmsg_type = SCM_RIGHTS};
        memcpy(CMSG_DATA(header), fds, size);
        return ST_RETRY(sendmsg(socket_fd, &message, MSG_NOSIGNAL)) == 1;
    }

    if (ST_RETRY(recvmsg(socket_fd, &message, 0)) != 1 || header->cmsg_len != CMSG_LEN(size))
        return false;
    memcpy(fds, CMSG_DATA(header), size);
    return true;
}

/* --- outside the sandbox ---------------------------------------------------------------------- */

static struct {
    bool is_wanted, runs;
    char tree[ST_PATH_SIZE];
    struct st_file_stamp wrapper; /* with which it was started */
    struct st_process process;
    int fd;
} relay;

static void stop(void)
{
    if (!relay.runs)
        return;

    relay.runs = false;
    st_fd_close(&relay.fd);
    st_process_end(&relay.process, 0);
}

static void discard(void *arg, int stream, struct st_str bytes)
{
    (void)arg;
    (void)stream;
    (void)bytes;
}

static void start(void)
{
    static char program[ST_PATH_SIZE];
    static char number[16];
    static const char *const argv[] = {program, ST_RELAY_COMMAND, number, NULL};
    int ends[2];
    if (!st_program_path(program) || !st_link_open(ends))
        return;

    (void)snprintf(number, sizeof number, "%d", ends[1]);
    relay.process = (struct st_process){.kind = ST_PROCESS_DETACHED,
                                        .argv = argv,
                                        .dir = relay.tree,
                                        .inherit_fd = ends[1],
                                        .take = discard};
    relay.runs = st_process_start(&relay.process);
    relay.fd = ends[0];
    close(ends[1]);

    char ready;
    if (!relay.runs)
        st_fd_close(&relay.fd);
    else if (!st_link_receive(relay.fd, &ready, 1))
        stop();
}

void st_relay_begin(void)
{
    relay.is_wanted = true;
}

void st_relay_end(void)
{
    stop();
    memset(&relay, 0, sizeof relay);
}

int st_relay_of(const char *tree, const char *wrapper_file)
{
    bool is_taken = relay.tree[0] != '\0' && strcmp(relay.tree, tree) != 0;
    if (!relay.is_wanted || is_taken)
        return -1;

    /* The file is replaced whenever the worktree is made again, or its view may have changed. */
    struct st_file_stamp wrapper = st_file_stamp_follow(wrapper_file);
    bool has_died = relay.runs && st_fd_wait(relay.fd, 0) > 0;
    if (has_died || !st_file_stamp_equal(&wrapper, &relay.wrapper)) {
        stop();
        (void)snprintf(relay.tree, sizeof relay.tree, "%s", tree);
        relay.wrapper = wrapper;
        start();
    }
    return relay.runs ? relay.fd : -1;
}

static size_t add_words(struct st_buf *text, const char *const *words)
{
    size_t count = 0;
    for (; words[count] != NULL; count++)
        st_buf_add(text, words[count], strlen(words[count]) + 1);
    return count;
}

void st_relay_run(int relay_fd, const char *const *argv)
{
    st_on_end_signals(NULL);
    char dir[ST_PATH_SIZE];
    int ends[2];
    if (getcwd(dir, sizeof dir) == NULL || !st_link_open(ends) ||
        !pass_fds(relay_fd, (int[]){0, 1, 2, ends[1]}, true) || dup2(ends[0], 0) < 0)
        _exit(STATUS_CANNOT_RUN);
    st_close_other_files();

    struct st_buf text = {.alloc = st_alloc_libc()};
    struct relay_request request;
    st_buf_add(&text, dir, strlen(dir) + 1);
    request.argument_count = add_words(&text, argv);
    request.setting_count = add_words(&text, st_process_environment());
    request.size = text.n;
    if (text.failed || !st_link_send(0, &request, sizeof request) ||
        !st_link_send(0, text.p, text.n))
        _exit(STATUS_CANNOT_RUN);

    int status;
    _exit(st_link_receive(0, &status, sizeof status) ? status : STATUS_KILLED);
}

/* --- inside ----------------------------------------------------------------------------------- */

static const char **take_words(struct st_str *text, size_t count)
{
    const char **words = calloc(count + 1, sizeof *words);
    if (words == NULL)
        _exit(1);

    for (size_t i = 0; i < count; i++)
        words[i] = st_take_until(text, '\0').p;
    return words;
}

/* What a hook leaves running ends with its call, as it would in a sandbox of its own. */
static _Noreturn void serve_call(const int fds[CALL_FDS])
{
    static const char *const remove_all[] = {"*", NULL};
    int caller = st_link_adopt(fds[CALL_SOCKET]);
    for (int i = 0; i < CALL_SOCKET; i++)
        if (dup2(st_link_adopt(fds[i]), i) < 0)
            _exit(1);

    struct relay_request request;
    char *words = st_link_receive(caller, &request, sizeof request) ? malloc(request.size) : NULL;
    if (words == NULL || !st_link_receive(caller, words, request.size) || chdir(words) < 0)
        _exit(1);

    struct st_str rest = {words, request.size};
    (void)st_take_until(&rest, '\0');
    struct st_process p = {
        .kind = ST_PROCESS_COMMAND, .environment = {remove_all}, .mark = st_mark_new()};
    p.argv = take_words(&rest, request.argument_count);
    p.environment[1] = take_words(&rest, request.setting_count);
    if (!st_process_start(&p))
        _exit(1);

    while (!st_process_ended(&p) && st_fd_wait(caller, 0) <= 0)
        st_process_step(&p, LOOK_MS);
    st_process_end(&p, 0);
    (void)st_link_send(caller, &p.status, sizeof p.status);
    _exit(0);
}

void st_relay_serve(int fd)
{
    (void)signal(SIGCHLD, SIG_IGN);
    if (!st_link_send(fd, "", 1))
        _exit(1);

    int fds[CALL_FDS];
    while (pass_fds(fd, fds, false)) {
        if (fork() == 0) {
            close(fd);
            serve_call(fds);
        }
        for (int i = 0; i < CALL_FDS; i++)
            close(fds[i]);
    }
    _exit(0);
}
