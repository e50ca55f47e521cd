/*
 * serve_main.c - the program strata-serve. `strata serve` starts it, with its socket and its lock
 * open (frontends/cli/cmd_serve.c). It keeps nothing in memory, so any signal may end it.
 */
#include "frontends/serve/serve.h"

#include "api/internal/remote_ledger.h"
#include "base/os/listener.h"
#include "base/os/process.h"
#include "base/os/service_calls.h"
#include "base/os/this_process.h"
#include "base/os/threads.h"
#include "frontends/notify/notify.h"
#include "frontends/serve/agents/agents.h"
#include "frontends/serve/cluster/cluster_supervisor.h"

/* After an update, the old program starts the new one with these. */
enum { ARG_PROGRAM = 1, ARG_TREE, ARG_STATE_DIR, ARG_PERSON, ARG_LISTENER, ARG_LOCK, ARG_COUNT };

/* Children must not keep the descriptor open after this process has ended. */
static int adopt(const char *number)
{
    struct st_str text = st_str_of(number);
    uint64_t fd;
    bool open = st_take_decimal(&text, INT32_MAX, &fd) && st_fd_set_inherited((int)fd, false);
    return open ? (int)fd : -1;
}

static void *report_changes(void *arg)
{
    struct serve *server = arg;
    struct st_file_watch watch = {0};
    notify_end_inherited();
    for (;;) {
        request_ids_prune(&server->request_ids);
        json_auto_t *targets = notify_targets(&server->link);
        if (json_array_size(targets) > 0)
            notify_start(server->own_program, server->tree, server->state_dir);
        serve_wake_streams(server, serve_await_change(&watch, server->state_dir));
        st_sleep_ms(SERVE_PAUSE_MS);
    }
    return NULL;
}

#ifdef HAVE_CLUSTER
static int serve_with_cluster(struct serve *server, char **argv, int listener)
{
    if (st_thread_start(&(struct st_thread){0}, report_changes, server)) {
        if (cluster_keep(argv[0], server->tree, server->state_dir) == CLUSTER_IS_OVER)
            st_end_with_threads();
        if (st_fd_set_inherited(listener, true) && st_fd_set_inherited(adopt(argv[ARG_LOCK]), true))
            st_process_replace((const char *const *)argv);
    }
    (void)fprintf(stderr, "strata: cannot keep %s running\n", argv[0]);
    return strata_code_exit(STRATA_IO);
}
#endif

/* `strata` is installed beside this program. */
static bool find_strata(char *path)
{
    char *suffix = st_program_path(path) ? strrchr(path, '-') : NULL;
    if (suffix == NULL || strcmp(suffix, "-serve") != 0)
        return false;
    *suffix = '\0';
    return st_is_executable(path);
}

int main(int argc, char **argv)
{
    static struct serve server;
    int status;
    st_background_set_program(find_strata);
    if (notify_main(argc, argv, &status))
        return status;
#ifdef HAVE_AGENTS
    if (agents_main(argc, argv, &status))
        return status;
#endif
#ifdef HAVE_CLUSTER
    if (cluster_main(argc, argv, &status))
        return status;
#endif
    int listener = argc == ARG_COUNT ? adopt(argv[ARG_LISTENER]) : -1;
    if (listener < 0 || adopt(argv[ARG_LOCK]) < 0 ||
        !page_link_read(argv[ARG_STATE_DIR], &server.link)) {
        (void)fputs("strata-serve: start this program with `strata serve`\n", stderr);
        return strata_code_exit(STRATA_USAGE);
    }
    server.program = argv[ARG_PROGRAM];
    server.tree = argv[ARG_TREE];
    server.state_dir = argv[ARG_STATE_DIR];
    server.person = argv[ARG_PERSON];
    (void)snprintf(server.key_name, sizeof server.key_name, "strata-%08x",
                   (unsigned)st_checksum(server.link.key, PAGE_KEY_HALF));
    st_end_on_closed_pipe(false);
    if (!serve_start(&server, listener)) {
        (void)fputs("strata: cannot start the server: no memory or thread is left\n", stderr);
        return strata_code_exit(STRATA_IO);
    }
    server.own_program = argv[0];
#ifdef HAVE_CLUSTER
    return serve_with_cluster(&server, argv, listener);
#else
    (void)report_changes(&server);
#endif
}
