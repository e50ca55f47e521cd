/* lander_process.c - see lander_process.h. */
#include "runner/scheduler/lander_process.h"

#include "actions/dispatch/call_wire.h"
#include "base/os/job_note.h"
#include "base/os/process_link.h"
#include "base/util/alloc.h"
#include "runner/merge_queue/land_precedence.h"
#include "runner/scheduler/job_process.h"

#include <stdio.h>

#define STANDARD_ERROR 2

static void hear_event(struct run_lander *l, struct st_str line)
{
    json_auto_t *json = json_loadb(line.p, line.n, 0, NULL);
    struct landing_event event = landing_event_from_json(json);
    l->hear(l->arg, &event);
}

/* The lander always speaks JSON, but the person may not have asked for that. So the host says it anew. */
static void pass_message_on(struct run_lander *l, struct st_str line)
{
    json_auto_t *json = json_loadb(line.p, line.n, 0, NULL);
    const json_t *error = json_object_get(json, "error");

    if (json_object_get(json, "note") != NULL) {
        host_note(l->h, "%s", out_json_get(json, "note"));
    } else if (json_object_get(json, "warning") != NULL) {
        host_warn(l->h, "%s", out_json_get(json, "warning"));
    } else if (error != NULL) {
        (void)host_error(l->h, call_wire_code_named(out_json_get(error, "code"), STRATA_IO),
                         out_json_get(error, "hint"), "%s", out_json_get(error, "message"));
    } else {
        (void)st_fd_write(STANDARD_ERROR, line);
        (void)st_fd_write(STANDARD_ERROR, ST_STR("\n"));
    }
}

static void take(void *lander, int stream, struct st_str bytes)
{
    struct run_lander *l = lander;
    struct st_buf *line = stream == STANDARD_ERROR ? &l->message : &l->event;

    while (bytes.n > 0) {
        bool ends_line = memchr(bytes.p, '\n', bytes.n) != NULL;
        st_buf_add_str(line, st_take_until(&bytes, '\n'));
        if (!ends_line)
            return;

        if (stream == STANDARD_ERROR)
            pass_message_on(l, st_buf_str(line));
        else if (l->hear != NULL)
            hear_event(l, st_buf_str(line));
        st_buf_reset(line);
    }
}

static void start(struct host *h, struct run_lander *l, const char *const *argv, int inherit_fd)
{
    l->h = h;
    l->link = -1;
    l->event = (struct st_buf){.alloc = st_alloc_libc()};
    l->message = (struct st_buf){.alloc = st_alloc_libc()};
    l->process = (struct st_process){.kind = ST_PROCESS_DETACHED,
                                     .argv = argv,
                                     .inherit_fd = inherit_fd,
                                     .take = take,
                                     .arg = l};
    l->runs = st_process_start(&l->process);
}

bool run_tidier_start(const struct spare_trees *spare, struct run_lander *l, const char *task)
{
    char order[STRATA_TASK_SIZE + 32];
    (void)snprintf(order, sizeof order, "--tidy=%u:%s", spare->jobs, task);
    const char *argv[RUN_OWN_WORDS_MAX + 7] = {NULL};
    size_t count = run_own_command(spare->h, "land", argv);
    argv[count++] = order;
    argv[count++] = "--json";
    argv[count++] = "--agent";
    argv[count++] = strata_agent_name(spare->h->s);
    if (spare->setup != NULL) {
        argv[count++] = "--run-setup";
        argv[count] = spare->setup;
    }

    start(spare->h, l, argv, -1);
    return l->runs;
}

bool run_lander_start(struct host *h, struct run_lander *l, const char *setup, bool gives_turns)
{
    ST_ASSERT(!l->runs);
    int ends[2] = {-1, -1};
    if (gives_turns && !st_link_open(ends))
        return false;

    char link[16];
    (void)snprintf(link, sizeof link, "%d", ends[1]);
    const char *argv[RUN_OWN_WORDS_MAX + 10] = {NULL};
    size_t count = run_own_command(h, "land", argv);
    argv[count++] = "--follow";
    argv[count++] = "--json";
    argv[count++] = "--of-run";
    argv[count++] = "--agent=" ST_LANDER_NAME;
    if (gives_turns) {
        argv[count++] = "--run-link";
        argv[count++] = link;
    }
    if (setup != NULL) {
        argv[count++] = "--run-setup";
        argv[count] = setup;
    }

    start(h, l, argv, ends[1]);
    st_fd_close(&ends[1]);
    l->link = ends[0];
    if (!l->runs)
        st_fd_close(&l->link);
    return l->runs;
}

/* If it has died, so has each precedence. */
void run_lander_lapse(struct run_lander *l, const char *task)
{
    struct land_lapse lapse = {{0}};
    (void)snprintf(lapse.task, sizeof lapse.task, "%s", task);
    if (l->runs && l->link >= 0)
        (void)st_link_send(l->link, &lapse, sizeof lapse);
}

static void finish(struct run_lander *l)
{
    st_process_finish(&l->process);
    if (l->message.n > 0)
        pass_message_on(l, st_buf_str(&l->message));

    st_fd_close(&l->link);
    st_buf_release(&l->event);
    st_buf_release(&l->message);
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
