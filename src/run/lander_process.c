/* lander_process.c - see lander_process.h. */
#include "run/lander_process.h"

#include "run/job_process.h"
#include "store/system/alloc.h"

static void take(void *lander, int stream, struct st_str bytes)
{
    struct run_lander *l = lander;
    if (stream != 1) {
        (void)st_fd_write(stream, bytes);
        return;
    }

    while (bytes.n > 0) {
        bool ends_line = memchr(bytes.p, '\n', bytes.n) != NULL;
        st_buf_add_str(&l->line, st_take_until(&bytes, '\n'));
        if (!ends_line)
            return;

        json_auto_t *json = json_loadb(l->line.p, l->line.n, 0, NULL);
        struct landing_event event = landing_event_from_json(json);
        l->hear(l->arg, &event);
        st_buf_reset(&l->line);
    }
}

bool run_lander_start(struct host *h, struct run_lander *l, const char *setup)
{
    ST_ASSERT(!l->runs);
    const char *argv[RUN_OWN_WORDS_MAX + 6] = {NULL};
    size_t count = run_own_command(h, "land", argv);
    argv[count++] = "--follow";
    argv[count++] = "--json";
    argv[count++] = "--of-run";
    if (setup != NULL) {
        argv[count++] = "--run-setup";
        argv[count] = setup;
    }

    l->line = (struct st_buf){.alloc = st_alloc_libc()};
    l->process =
        (struct st_process){.kind = ST_PROCESS_DETACHED, .argv = argv, .take = take, .arg = l};
    l->runs = st_process_start(&l->process);
    return l->runs;
}

static void finish(struct run_lander *l)
{
    st_process_finish(&l->process);
    st_buf_release(&l->line);
    l->runs = false;
}

int run_lander_fd(const struct run_lander *l)
{
    return l->runs ? st_process_output_fd(&l->process) : -1;
}

bool run_lander_read(struct run_lander *l)
{
    if (!l->runs)
        return false;

    st_process_step(&l->process, 0);
    if (!st_process_ended(&l->process))
        return false;

    finish(l);
    return true;
}

void run_lander_stop(struct run_lander *l)
{
    if (!l->runs)
        return;

    st_process_stop(&l->process, false);
    finish(l);
}
