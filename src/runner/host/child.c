#include "runner/host/child.h"

#include "base/os/shell_job.h"
#include "base/util/alloc.h"

#include <errno.h>
#include <stdlib.h>

/* Interval between checks of the clock while a child runs. Milliseconds. */
#define LOOK_MS 20

struct child_term child_term_begin(uint64_t term_ms, uint64_t left_ms)
{
    return (struct child_term){.ms = term_ms,
                               .until_ms = st_clock_ms(ST_CLOCK_BOOT) + left_ms - term_ms / 10};
}

uint64_t child_term_end_ms(const struct child_term *term)
{
    return term->until_ms + term->ms / 10;
}

void child_term_renewed(struct child_term *term, int code, uint64_t asked_ms)
{
    term->is_unsure = false;
    if (code == STRATA_OK)
        term->until_ms = asked_ms + term->ms - term->ms / 10;
    term->lost |= code == STRATA_CONFLICT || st_clock_ms(ST_CLOCK_BOOT) >= term->until_ms;
}

const char *child_find(struct host *h, const char *program)
{
    if (strchr(program, '/') != NULL)
        return st_is_executable(program) ? program : NULL;

    const char *path = getenv("PATH");
    int error = ENOENT;
    for (char *rest = host_format(h, "%s", path != NULL ? path : "/usr/bin:/bin");
         rest != NULL && *rest != '\0';) {
        const char *dir = strsep(&rest, ":");
        const char *file = host_format(h, "%s/%s", dir[0] != '\0' ? dir : ".", program);
        if (st_is_executable(file))
            return file;
        if (errno == EACCES)
            error = EACCES;
    }
    errno = error;
    return NULL;
}

int child_check(struct host *h, const char *program)
{
    return child_find(h, program) != NULL ? 0 : errno;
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
    struct st_buf *kept = stream == 1 ? &c->out : &c->err;
    reach_output_add(c->output, bytes);
    if (c->costs != NULL && stream == 1)
        agent_costs_add(c->costs, bytes);
    if (c->see != NULL)
        c->see(c->tick_arg, stream, bytes);
    if (!c->silent && !st_fd_write(stream, bytes) && stream == 1)
        c->output_error = errno;
    size_t room = c->keep - kept->n;
    st_buf_add(kept, bytes.p, bytes.n < room ? bytes.n : room);
    c->cut |= bytes.n > room || kept->failed;

    /* Neither a reader nor the record wants more, and a command such as `yes` ends only by a broken pipe. */
    if (c->process.joins_job && stream == 1 && c->output_error == EPIPE && bytes.n > room)
        st_process_close_output(&c->process);
}

static bool must_stop(const struct child *c, bool ended)
{
    bool end_stops = c->process.status != 0 ? c->failure_stops : c->success_stops;
    return c->stop || c->timed_out || (c->term != NULL && c->term->lost) || (ended && end_stops);
}

/* Returns when the child has ended. After a stop, so has its process group. */
static void supervise(strata *s, struct child *c, struct st_process *p, uint64_t start)
{
    uint64_t next_tick = start + c->tick_ms, asked_ms = 0;
    bool ended = false, killed = false;
    while (!ended || (asked_ms != 0 && !killed && st_process_group_lives(p))) {
        if (ended)
            st_sleep_ms(LOOK_MS); /* the step no longer waits */
        st_process_step(p, LOOK_MS);
        ended = st_process_ended(p);
        uint64_t now = st_clock_ms(ST_CLOCK_BOOT);
        c->timed_out = c->timeout_ms != 0 && now - start >= c->timeout_ms;
        if (c->term != NULL && st_job_has_resumed()) {
            c->term->is_unsure = true;
            next_tick = now;
        }
        uint64_t guarded_ms = c->term != NULL ? c->term->until_ms : 0;
        if (c->tick != NULL && now >= next_tick && (!ended || asked_ms != 0) &&
            !must_stop(c, false)) {
            next_tick = now + c->tick_ms;
            c->tick(c->tick_arg);
        }
        /* If a renewal hung until the watchdog struck, its success comes too late. */
        if (c->term != NULL && st_clock_ms(ST_CLOCK_BOOT) >= guarded_ms)
            c->term->lost = true;
        else if (c->term != NULL)
            st_watchdog_extend(p->watchdog, c->term->until_ms);
        if (asked_ms == 0 && (c->is_done || must_stop(c, ended))) {
            asked_ms = now;
            st_process_stop(p, false);
        } else if (asked_ms != 0 && now - asked_ms >= ST_COMMAND_GRACE_MS) {
            killed = true;
            st_process_stop(p, true);
        }
        strata_agent_sign(s, NULL);
    }
}

bool child_run(struct host *h, struct child *child)
{
    struct st_watchdog watchdog = {0};
    struct st_process *p = &child->process;
    p->kind = ST_PROCESS_COMMAND;
    p->take = child->keep > 0 ? take : NULL;
    p->arg = child;
    child->out = child->err = (struct st_buf){.alloc = st_alloc_libc()};
    if (child->term != NULL) {
        child->term->lost |= st_clock_ms(ST_CLOCK_BOOT) >= child->term->until_ms;
        if (child->term->lost)
            return false; /* the grant came too late: another holder may be at work */
        watchdog.grace_ms = term_grace(child->term->ms);
        watchdog.until_ms = child->term->until_ms;
        watchdog.mark = p->mark;
        p->watchdog = &watchdog;
    }
    if (h->show_notices != NULL)
        h->show_notices(h); /* those about the grant */

    /* The child may run for a while before this process does again, and that time counts. */
    uint64_t start_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (st_process_start(p)) {
        supervise(h->s, child, p, start_ms);
        st_process_finish(p);
    } else {
        p->error = errno;
    }
    p->watchdog = NULL;
    if (child->is_done)
        p->status = p->signal = 0;
    if (child->term != NULL)
        child->term->lost |= st_clock_ms(ST_CLOCK_BOOT) >= child->term->until_ms;
    if (p->read_error != 0) {
        child->cut = true;
        child->output_error = p->read_error;
    }
    if (child->output_error != 0)
        *h->output_error = child->output_error;
    return p->error == 0 && p->status == 0 && !child->timed_out;
}

bool child_was_stopped(const struct child *child)
{
    return child->stop || child->timed_out || child->process.signal != 0 ||
           child->process.forwarded != 0;
}

void child_release(struct child *c)
{
    st_buf_release(&c->out);
    st_buf_release(&c->err);
}
