/*
 * serve_main.c - the program strata-serve. `strata serve` starts it, with its socket and its lock
 * open (cli/cmd_serve.c). It keeps nothing, so any signal may end it.
 */
#include "serve/serve.h"

#include "serve/notify.h"
#include "store/system/listener.h"
#include "store/system/this_process.h"

enum { ARG_PROGRAM = 1, ARG_TREE, ARG_STATE_DIR, ARG_PERSON, ARG_LISTENER, ARG_LOCK, ARG_COUNT };

/* Children must not keep the descriptor open after this process has ended. */
static int adopt(const char *number)
{
    struct st_str text = st_str_of(number);
    uint64_t fd;
    bool open = st_take_decimal(&text, INT32_MAX, &fd) && st_fd_set_inherited((int)fd, false);
    return open ? (int)fd : -1;
}

int main(int argc, char **argv)
{
    static struct serve server;
    struct st_file_watch watch = {0};
    int status;
    if (notify_main(argc, argv, &status))
        return status;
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
    (void)snprintf(server.cookie, sizeof server.cookie, "strata-%08x",
                   (unsigned)st_checksum(server.link.key, PAGE_KEY_HALF));
    st_end_on_closed_pipe(false);
    if (!serve_start(&server, listener)) {
        (void)fputs("strata: cannot start the server: no memory or thread is left\n", stderr);
        return strata_code_exit(STRATA_IO);
    }
    for (;;) {
        notify_step(argv[0], server.tree, server.state_dir, &server.link);
        serve_wake_streams(&server, serve_await_change(&watch, server.state_dir));
        st_sleep_ms(SERVE_PAUSE_MS);
    }
}
