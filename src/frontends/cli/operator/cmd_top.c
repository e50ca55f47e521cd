/* cmd_top.c - top: what needs a person, the agents and the tasks, live in a terminal. */
#include "base/os/terminal.h"
#include "base/util/alloc.h"
#include "frontends/cli/operator/top.h"

#include <stdlib.h>

/* Silence and dead processes write nothing, so the workspace is read at this interval. */
#define READ_MS 900

static void show_live(struct top *t)
{
    uint64_t read_ms = top_now_ms();
    while (!t->ends) {
        if (top_now_ms() - read_ms >= READ_MS || t->typing == &t->find) {
            (void)top_read(t);
            read_ms = top_now_ms();
        }
        top_draw(t);
        int byte = cli_flush(t->c) == 0 ? st_terminal_read(READ_MS) : ST_TERMINAL_GONE;
        while (byte >= 0) {
            top_key(t, byte);
            byte = t->ends ? ST_TERMINAL_IDLE : st_terminal_read(0);
        }
        if (byte == ST_TERMINAL_GONE)
            return;
        if (byte == ST_TERMINAL_REDRAW)
            top_replace(&t->screen, NULL);
    }
}

static int cmd_top(struct cli *c)
{
    ST_AUTO(top_release)
    struct top t = {.c = c, .typed.alloc = st_alloc_libc(), .find.alloc = st_alloc_libc()};
    const char *terminal = getenv("TERM");
    if (c->json)
        return cli_usage(c, "top has no --json; `pending`, `agent list` and `list` have its data");
    int code = top_read(&t);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if ((terminal != NULL && strcmp(terminal, "dumb") == 0) || !st_terminal_enter()) {
        top_print(&t);
        return 0;
    }
    show_live(&t);
    (void)cli_flush(c);
    st_terminal_leave();
    return 0;
}

/* clang-format off */
const struct cli_command cli_top_commands[] = {
    {"top", "", 0, 0, {NULL},
     "watch the workspace live, and answer what waits for you",
     "Shows the pending items, the agents and the tasks. j and k choose an item, a number goes "
     "to an answer, and Enter runs the command that it shows. ? lists all keys, and q quits. "
     "Without a terminal, it prints the three lists once.",
     {{"strata top", "until you press q"}},
     cmd_top, CLI_READS | CLI_OPENS},
    {0},
};
/* clang-format on */
