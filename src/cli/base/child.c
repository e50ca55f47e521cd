#include "cli/base/child.h"

#include "store/system/file_io.h"
#include "store/system/process.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* Interval between checks of the clock while a child runs. Milliseconds. */
#define LOOK_MS 20

uint64_t child_term_end(uint64_t asked_ms, uint64_t term_ms)
{
    return asked_ms + term_ms - term_ms / 10;
}

int child_check(const char *program)
{
    if (strchr(program, '/') != NULL)
        return st_is_executable(program) ? 0 : errno;
    const char *path = getenv("PATH");
    int error = ENOENT;
    for (const char *p = path != NULL ? path : "/usr/bin:/bin"; *p != '\0';) {
        size_t n = strcspn(p, ":");
        char full[4096];
        int size = n > 0 ? snprintf(full, sizeof full, "%.*s/%s", (int)n, p, program)
                         : snprintf(full, sizeof full, "./%s", program);
        if (size > 0 && size < (int)sizeof full) {
            if (st_is_executable(full))
                return 0;
            if (errno == EACCES)
                error = EACCES;
        }
        p += n;
        p += *p == ':';
    }
    return error;
}

/* A tenth of the term is the margin; the last bit of it is for the watchdog itself. */
static uint64_t term_grace(uint64_t term_ms)
{
    uint64_t grace = term_ms / 10 * 4 / 5;
    return grace < ST_COMMAND_GRACE_MS ? grace : ST_COMMAND_GRACE_MS;
}

static void take(void *arg, int stream, struct st_str bytes)
{
    struct child *c = arg;
    char **kept = stream == 1 ? &c->out : &c->err;
    size_t *size = stream == 1 ? &c->out_size : &c->err_size;
    if (!c->silent && !st_fd_write(stream, bytes) && stream == 1)
        c->output_error = errno;
    size_t room = c->keep - *size, n = bytes.n < room ? bytes.n : room;
    char *p = n > 0 ? realloc(*kept, *size + n) : NULL;
    c->cut = c->cut || n < bytes.n || p == NULL;
    if (p == NULL)
        return;
    memcpy(p + *size, bytes.p, n);
    *kept = p;
    *size += n;
}

static void ask_to_end(const struct st_process *p, uint64_t *asked_ms, uint64_t now)
{
    if (*asked_ms == 0) {
        *asked_ms = now;
        st_process_stop(p, false);
    } else if (now - *asked_ms >= ST_COMMAND_GRACE_MS) {
        st_process_stop(p, true);
    }
}

static void supervise(struct child *c, struct st_process *p)
{
    uint64_t start = st_clock_ms(ST_CLOCK_BOOT), next_tick = start + c->tick_ms, asked_ms = 0;
    do {
        st_process_step(p, LOOK_MS);
        uint64_t now = st_clock_ms(ST_CLOCK_BOOT);
        if (c->timeout_ms != 0 && now - start >= c->timeout_ms) {
            c->timed_out = true;
            ask_to_end(p, &asked_ms, now);
        }
        if (c->tick != NULL && !c->ended_by_tick && now >= next_tick) {
            next_tick = now + c->tick_ms;
            c->ended_by_tick = c->tick(c->tick_arg) != 0;
        }
        if (c->until_ms != NULL)
            st_watchdog_extend(p->watchdog, *c->until_ms);
        if (c->ended_by_tick)
            ask_to_end(p, &asked_ms, now);
    } while (!st_process_ended(p));
}

bool child_run(struct child *c)
{
    struct st_watchdog watchdog = {.grace_ms = term_grace(c->term_ms)};
    struct st_process p = {
        .kind = ST_PROCESS_COMMAND,
        .argv = (const char *const *)c->argv,
        .environment = {c->environment},
        .dir = c->dir,
        .inherit_fd = c->inherit_fd,
        .take = c->keep > 0 ? take : NULL,
        .arg = c,
    };
    if (c->until_ms != NULL) {
        watchdog.until_ms = *c->until_ms;
        p.watchdog = &watchdog;
    }
    if (!st_process_start(&p))
        return false;
    supervise(c, &p);
    st_process_finish(&p);
    c->started = p.error == 0;
    c->error = p.error;
    c->forwarded = p.forwarded;
    c->status = p.status;
    c->signal = p.signal;
    return true;
}

void child_release(struct child *c)
{
    free(c->out);
    free(c->err);
    c->out = c->err = NULL;
}
