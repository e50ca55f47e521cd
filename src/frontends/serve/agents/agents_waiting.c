/*
 * agents_waiting.c - a call that waits. It sleeps on the thread of its connection, until the watcher
 * (agents_watcher.c) sees something for it.
 */
#include "frontends/serve/agents/agents_internal.h"

#include "base/os/file_io.h"
#include "base/os/network_listener.h"

#include <inttypes.h>
#include <stdlib.h>

/* An agent counts as waiting for ten seconds after a sign. */
#define SIGN_MS 5000

static int socket_of(const struct agents_request *r)
{
    return MHD_get_connection_info(r->connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

static bool book_wait(struct agents_request *r)
{
    st_monitor_enter(&r->server->books);
    bool has_room = r->account->waiting_count < r->secret.waiting_max;
    r->account->waiting_count += has_room;
    st_monitor_leave(&r->server->books);
    return has_room;
}

static void waiter_free(struct agents_waiter *waiter)
{
    st_buf_release(&waiter->names);
    free(waiter);
}

static struct agents_waiter *waiter_new(const struct agents_request *r,
                                        const struct action_awaited *awaited)
{
    struct agents_waiter *waiter = calloc(1, sizeof *waiter);
    out_need_memory(waiter != NULL);
    ST_ASSERT(waiter != NULL);
    waiter->request = r;
    waiter->event = awaited->event;
    st_monitor_init(&waiter->monitor);

    waiter->names = st_buf_new();
    for (const char *const *name = awaited->names; name != NULL && *name != NULL; name++)
        st_buf_add(&waiter->names, *name, strlen(*name) + 1);
    out_need_memory(!waiter->names.failed);

    /* The watcher may have passed over news since the first try. So a second one follows at once. */
    waiter->signals = AGENTS_SIGNAL_TRY;
    return waiter;
}

bool agents_wait_begin(struct agents_request *r, const struct action_awaited *awaited,
                       struct agents_answer *refusal)
{
    if (r->waiter != NULL)
        return true;
    if (!book_wait(r))
        return agents_refuse(refusal, MHD_HTTP_TOO_MANY_REQUESTS, STRATA_LIMIT,
                             "try again in a second",
                             "the access token %s allows %" PRIu64 " waiting calls", r->secret.name,
                             r->secret.waiting_max);

    r->waiter = waiter_new(r, awaited);
    /* A machine that vanishes closes nothing, and its call would keep its claims alive. */
    st_socket_probe_silence(socket_of(r));

    struct agents_server *server = r->server;
    st_monitor_enter(&server->room);
    struct agents_waiter **end = &server->waiters;
    while (*end != NULL)
        end = &(*end)->next;
    *end = r->waiter;
    st_monitor_wake_all(&server->room);
    st_monitor_leave(&server->room);
    return true;
}

void agents_wait_end(struct agents_request *r)
{
    struct agents_server *server = r->server;
    struct agents_waiter *waiter = r->waiter;
    if (waiter == NULL)
        return;

    st_monitor_enter(&server->room);
    struct agents_waiter **place = &server->waiters;
    while (*place != waiter)
        place = &(*place)->next;
    *place = waiter->next;
    st_monitor_leave(&server->room);

    st_monitor_enter(&server->books);
    r->account->waiting_count--;
    st_monitor_leave(&server->books);

    if (waiter->signed_ms != 0)
        agents_sign(r, NULL);
    waiter_free(waiter);
    r->waiter = NULL;
}

void agents_signal(struct agents_waiter *waiter, enum agents_signal signal)
{
    st_monitor_enter(&waiter->monitor);
    waiter->signals |= signal;
    st_monitor_wake_all(&waiter->monitor);
    st_monitor_leave(&waiter->monitor);
}

static unsigned take_signals(struct agents_waiter *waiter, uint64_t wait_ms)
{
    st_monitor_enter(&waiter->monitor);
    if (waiter->signals == 0)
        st_monitor_wait(&waiter->monitor, wait_ms);

    unsigned signals = waiter->signals;
    waiter->signals = 0;
    st_monitor_leave(&waiter->monitor);
    return signals;
}

/* A caller sends nothing while it waits. So anything to read is the end of its connection. */
static bool caller_is_gone(const struct agents_request *r)
{
    return st_fd_wait(socket_of(r), 0) > 0;
}

static void sign(struct agents_request *r)
{
    static const char *const commands[] = {
        [AWAITS_TASK] = "next",
        [AWAITS_NEWS] = "wait",
        [AWAITS_MESSAGE] = "inbox",
        [AWAITS_LOCK] = "lock",
    };
    agents_sign(r, commands[r->waiter->event]);
    r->waiter->signed_ms = st_clock_ms(ST_CLOCK_BOOT);
}

enum agents_waking agents_await(struct agents_request *r, uint64_t left_ms)
{
    struct agents_waiter *waiter = r->waiter;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    uint64_t end_ms = now_ms + left_ms;

    for (;;) {
        uint64_t sign_ms = waiter->signed_ms != 0 ? waiter->signed_ms + SIGN_MS : 0;
        uint64_t until_ms = sign_ms < end_ms ? sign_ms : end_ms;
        unsigned signals = take_signals(waiter, until_ms > now_ms ? until_ms - now_ms : 0);
        now_ms = st_clock_ms(ST_CLOCK_BOOT);

        if (caller_is_gone(r))
            return AGENTS_CALLER_GONE;

        bool has_expired = out_now_ms() >= r->secret.until_ms;
        if ((signals & AGENTS_SIGNAL_LAST) != 0 || now_ms >= end_ms || has_expired)
            return AGENTS_TRY_LAST;
        if ((signals & AGENTS_SIGNAL_SIGN) != 0 || now_ms >= sign_ms)
            sign(r);
        if ((signals & AGENTS_SIGNAL_TRY) != 0)
            return AGENTS_TRY_AGAIN;
    }
}
