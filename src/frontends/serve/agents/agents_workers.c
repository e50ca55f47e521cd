/*
 * agents_workers.c - the threads that have the handles.
 *
 * An action touches much of its thread's stack, and that memory stays. If actions ran on the threads
 * of the connections, each waiting agent would keep that much. So a few workers run them all.
 */
#include "frontends/serve/agents/agents_internal.h"

#include "base/os/file_replace.h"

#include <stdlib.h>

/* A monitor needs a time limit, although each change wakes it. */
#define FOREVER_MS 3600000

/* --- handles ---------------------------------------------------------------------------------- */

void agents_handle_close(struct agents_handle *handle)
{
    /* Closing would end the wait of the agent that has used the handle last. */
    if (handle->s != NULL)
        st_service_act_as(handle->s, NULL);
    strata_close(handle->s);
    handle->s = NULL;
}

bool agents_handle_open(struct agents_handle *handle, const char *state_dir, strata_error *error)
{
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    uint64_t inode = st_file_stamp_follow(state_dir).inode;
    bool is_fresh = inode == handle->inode && now_ms - handle->opened_ms < AGENTS_HANDLE_MS_MAX;
    if (handle->s != NULL && is_fresh)
        return true;

    agents_handle_close(handle);
    const strata_options options = {
        .size = sizeof options,
        .state_dir = state_dir,
        .program = "strata serve",
    };
    if (strata_open(state_dir, &options, &handle->s, error) != STRATA_OK)
        return false;

    st_service_leave_work_tree(handle->s);
    handle->opened_ms = now_ms;
    handle->inode = inode;
    return true;
}

/* --- the pool --------------------------------------------------------------------------------- */

struct agents_errand {
    void (*run)(struct agents_errand *errand, strata *s);
    struct agents_request *request;
    strata_error error; /* if `run` was not called */
};

struct agents_worker {
    struct agents_worker *next_idle;
    const char *state_dir;
    struct agents_handle handle;
    struct st_monitor monitor;
    struct agents_errand *errand; /* NULL: it has done the last one */
};

static void *do_errands(void *arg)
{
    struct agents_worker *worker = arg;
    st_monitor_enter(&worker->monitor);
    for (;;) {
        if (worker->errand == NULL)
            st_monitor_wait(&worker->monitor,
                            worker->handle.s != NULL ? AGENTS_HANDLE_MS_MAX : FOREVER_MS);

        struct agents_errand *errand = worker->errand;
        if (errand == NULL) {
            agents_handle_close(&worker->handle);
            continue;
        }

        if (agents_handle_open(&worker->handle, worker->state_dir, &errand->error)) {
            st_service_act_as(worker->handle.s, errand->request->agent);
            errand->run(errand, worker->handle.s);
        }
        worker->errand = NULL;
        st_monitor_wake_all(&worker->monitor);
    }
    return NULL;
}

static struct agents_worker *start_worker(const char *state_dir)
{
    struct agents_worker *worker = calloc(1, sizeof *worker);
    if (worker == NULL)
        return NULL;

    worker->state_dir = state_dir;
    st_monitor_init(&worker->monitor);
    if (st_thread_start(&(struct st_thread){0}, do_errands, worker))
        return worker;

    free(worker);
    return NULL;
}

/* Takes the worker that was busy last, because its handle is open. NULL: none can start. */
static struct agents_worker *take_worker(struct agents_server *server)
{
    st_monitor_enter(&server->pool);
    while (server->idle_workers == NULL && server->worker_count == AGENTS_WORKERS_MAX)
        st_monitor_wait(&server->pool, FOREVER_MS);

    struct agents_worker *worker = server->idle_workers;
    if (worker != NULL) {
        server->idle_workers = worker->next_idle;
    } else {
        worker = start_worker(server->state_dir);
        server->worker_count += worker != NULL;
    }
    st_monitor_leave(&server->pool);
    return worker;
}

static void return_worker(struct agents_server *server, struct agents_worker *worker)
{
    st_monitor_enter(&server->pool);
    worker->next_idle = server->idle_workers;
    server->idle_workers = worker;
    st_monitor_wake_one(&server->pool);
    st_monitor_leave(&server->pool);
}

static void run_errand(struct agents_errand *errand)
{
    struct agents_server *server = errand->request->server;
    struct agents_worker *worker = take_worker(server);
    if (worker == NULL) {
        errand->error.code = STRATA_NO_MEMORY;
        return;
    }

    st_monitor_enter(&worker->monitor);
    worker->errand = errand;
    st_monitor_wake_all(&worker->monitor);
    while (worker->errand != NULL)
        st_monitor_wait(&worker->monitor, FOREVER_MS);
    st_monitor_leave(&worker->monitor);

    return_worker(server, worker);
}

/* --- jobs of routes --------------------------------------------------------------------------- */

struct route_job {
    struct agents_errand errand; /* comes first, so that a pointer to it leads here */
    void (*job)(void *arg, strata *s);
    void *arg;
    struct agents_answer *refusal;
    bool has_run;
};

/* The body, or a wait, may have taken long. So the secret is checked again. */
static void run_job(struct agents_errand *errand, strata *s)
{
    struct route_job *job = (struct route_job *)errand;
    struct agents_request *r = errand->request;
    job->has_run = agents_check_secret(r, s, job->refusal);
    if (!job->has_run)
        return;

    /* A sign of life extends claims, and that is a write. */
    if (!r->secret.read_only)
        st_service_arrive(s, false);
    job->job(job->arg, s);
}

bool agents_work(struct agents_request *r, void (*job)(void *arg, strata *s), void *arg,
                 struct agents_answer *refusal)
{
    struct route_job made = {
        .errand = {.run = run_job, .request = r},
        .job = job,
        .arg = arg,
        .refusal = refusal,
    };
    run_errand(&made.errand);
    if (made.errand.error.code != STRATA_OK)
        return agents_refuse_for_state(refusal, made.errand.error.code);
    return made.has_run;
}

struct action_caller agents_caller(const struct agents_request *r)
{
    return (struct action_caller){
        .agent = r->agent,
        .is_known_agent = true,
        .why_no_person = ", and an access token is only for agents",
        .interface = OUT_TOOLS,
        .secret = &r->secret,
        .never_sleeps = true,
    };
}

/* --- signs of life ---------------------------------------------------------------------------- */

struct sign_of_wait {
    struct agents_errand errand; /* comes first, so that a pointer to it leads here */
    const char *command;
};

static void run_sign(struct agents_errand *errand, strata *s)
{
    const char *command = ((struct sign_of_wait *)errand)->command;
    if (command != NULL)
        strata_agent_sign(s, command);
    else
        st_service_arrive(s, true);
}

void agents_sign(struct agents_request *r, const char *command)
{
    struct sign_of_wait sign = {.errand = {.run = run_sign, .request = r}, .command = command};
    if (!r->secret.read_only)
        run_errand(&sign.errand);
}
