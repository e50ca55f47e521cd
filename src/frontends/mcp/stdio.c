/*
 * stdio.c - the process: reads lines from standard input, writes answers to standard output, keeps
 * the time.
 *
 * One thread, which never waits for the client with a request in its hands: what cannot be written
 * is kept, and beyond MCP_OUTPUT_SIZE_MAX no further request is read. A client that reads nothing
 * for MCP_STALL_MS is taken for dead. The end of standard input, a closed standard output and a
 * signal end the process.
 */
#include "frontends/mcp/stdio.h"

#include "base/os/this_process.h"
#include "frontends/mcp/jsonrpc.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

struct stdio {
    struct mcp_server *server;
    struct mcp_lines in;
    char *out; /* answers; owned */
    size_t out_size, written;
    uint64_t wrote_ms; /* when the client last took something, or had nothing to take */
    uint64_t stall_ms;
    bool dry; /* no whole line is left in `in`, and there was room for answers to all */
    bool no_memory, gone, ended;
};

static volatile sig_atomic_t stopped;

static void stop(int signal)
{
    (void)signal;
    stopped = 1;
}

/* A clock that goes on while the machine sleeps would take a sleeping client for dead. */
static uint64_t now_ms(void)
{
    return st_clock_ms(ST_CLOCK_AWAKE);
}

/* --- output ----------------------------------------------------------------------------------- */

static size_t pending(const struct stdio *x)
{
    return x->out_size - x->written;
}

static void keep(void *arg, const char *line, size_t n)
{
    struct stdio *x = arg;
    if (x->written > 0) {
        memmove(x->out, x->out + x->written, pending(x));
        x->out_size -= x->written;
        x->written = 0;
    }
    if (x->out_size == 0)
        x->wrote_ms = now_ms();
    char *out = realloc(x->out, x->out_size + n);
    if (out == NULL) {
        x->no_memory = true;
        return;
    }
    memcpy(out + x->out_size, line, n);
    x->out = out;
    x->out_size += n;
}

static void drain(struct stdio *x, uint64_t now)
{
    while (pending(x) > 0 && !x->gone) {
        ssize_t n = st_output_try(x->out + x->written, pending(x));
        if (n < 0 && errno == EINTR)
            continue;
        if (n < 0) {
            x->gone = errno != EAGAIN && errno != EWOULDBLOCK;
            break;
        }
        x->written += (size_t)n;
        x->wrote_ms = now;
    }
    if (pending(x) == 0)
        x->written = x->out_size = 0;
}

/* --- input ------------------------------------------------------------------------------------ */

static void take_lines(struct stdio *x)
{
    const char *line = NULL;
    size_t n = 0;
    x->dry = false;
    while (!x->gone && pending(x) < MCP_OUTPUT_SIZE_MAX) {
        enum mcp_line got = mcp_lines_next(&x->in, &line, &n);
        x->dry = got == MCP_LINE_NONE;
        if (x->dry)
            break;
        mcp_server_line(x->server, got == MCP_LINE_WHOLE ? line : NULL, n, now_ms());
        drain(x, now_ms());
    }
}

static void take_bytes(struct stdio *x)
{
    size_t room;
    char *p = mcp_lines_room(&x->in, &room);
    if (p == NULL) {
        x->no_memory = true;
        return;
    }
    ssize_t n = st_input_read(p, room);
    if (n > 0)
        mcp_lines_added(&x->in, (size_t)n);
    else if (n == 0 || (errno != EINTR && errno != EAGAIN))
        x->ended = true;
}

/* --- the loop --------------------------------------------------------------------------------- */

static int wait_ms_of(const struct stdio *x, uint64_t now)
{
    int ms = mcp_server_next_ms(x->server);
    if (pending(x) == 0)
        return x->dry ? ms : 0;
    uint64_t left = x->wrote_ms + x->stall_ms > now ? x->wrote_ms + x->stall_ms - now : 0;
    return ms >= 0 && (uint64_t)ms < left ? ms : (int)(left < INT_MAX ? left : INT_MAX);
}

static void turn(struct stdio *x)
{
    uint64_t now = now_ms();
    bool reads = !x->ended && x->dry;
    int events = st_streams_wait(reads, pending(x) > 0, wait_ms_of(x, now));
    if (events < 0)
        return;
    if ((events & ST_OUTPUT_GONE) != 0)
        x->gone = true;
    drain(x, now_ms());
    if ((events & ST_INPUT_READY) != 0)
        take_bytes(x);
    take_lines(x);
    mcp_server_tick(x->server, now_ms());
    drain(x, now_ms());
}

static bool stalled(const struct stdio *x)
{
    return pending(x) > 0 && now_ms() - x->wrote_ms >= x->stall_ms;
}

static int loop(struct stdio *x, strata_error *error)
{
    st_on_end_signals(stop);
    st_defer_end_signals();
    st_end_on_closed_pipe(false);
    bool idle = false; /* nothing more can come, and all is written */
    while (!x->gone && !x->no_memory && !stopped && !idle && !stalled(x)) {
        turn(x);
        if (x->ended && x->dry && !x->gone) {
            mcp_server_end(x->server, now_ms());
            drain(x, now_ms());
            idle = pending(x) == 0;
        }
    }
    if (stopped && !x->gone) {
        mcp_server_end(x->server, now_ms());
        drain(x, now_ms());
    }
    if (!x->no_memory && !stalled(x))
        return STRATA_OK;
    error->code = x->no_memory ? STRATA_NO_MEMORY : STRATA_TIMEOUT;
    (void)snprintf(error->message, sizeof error->message, "%s",
                   x->no_memory ? "out of memory"
                                : "the client does not read its answers any more");
    return error->code;
}

int mcp_stdio(const struct mcp_service *service, uint32_t wait_ms, strata_error *error)
{
    struct stdio x = {.dry = true, .stall_ms = wait_ms != 0 ? wait_ms : MCP_STALL_MS};
    x.server = mcp_server_new(service, keep, &x);
    int code = x.server != NULL ? loop(&x, error) : STRATA_NO_MEMORY;
    mcp_server_free(x.server);
    mcp_lines_release(&x.in);
    free(x.out);
    return code;
}
