/*
 * renewals.c - what agents hold through this server: claims on tasks, reservations, once-only
 * operations. A claim is renewed while its agent works, a reservation while the process
 * lives. All is given back when the client closes; what
 * the process cannot give back because it was killed is free when its run file is (claims) or
 * lapses.
 */
#include "api/internal/remote_ledger.h"
#include "base/os/file_io.h"
#include "frontends/mcp/session.h"

#include <string.h>

bool mcp_can_hold(const struct mcp_session *x)
{
    return x->held_count < MCP_HELD_MAX;
}

static struct mcp_held *find(const struct mcp_session *x, const struct mcp_agent *a,
                             enum mcp_hold_kind kind, const char *name)
{
    for (size_t i = 0; i < x->held_count; i++) {
        const struct mcp_held *h = &x->held[i];
        if (h->agent == a && h->kind == kind && strcmp(h->name, name) == 0)
            return (struct mcp_held *)(uintptr_t)h;
    }
    return NULL;
}

static void drop(struct mcp_session *x, struct mcp_held *h)
{
    st_lease_forget(h->agent->s, h->token);
    st_fd_close(&h->fd);
    *h = x->held[--x->held_count];
}

void mcp_hold(struct mcp_session *x, struct mcp_agent *a, enum mcp_hold_kind kind, const char *name,
              uint64_t token, int fd)
{
    mcp_let_go(x, a, kind, name); /* of an earlier time */
    if (!mcp_can_hold(x)) {
        /* A claim: it is renewed by the agent's own calls. */
        st_fd_close(&fd);
        return;
    }
    struct mcp_held *h = &x->held[x->held_count++];
    *h = (struct mcp_held){.kind = kind, .agent = a, .token = token, .fd = fd};
    (void)snprintf(h->name, sizeof h->name, "%s", name);
}

uint64_t mcp_held(const struct mcp_session *x, const struct mcp_agent *a, enum mcp_hold_kind kind,
                  const char *name)
{
    const struct mcp_held *h = find(x, a, kind, name);
    return h != NULL ? h->token : 0;
}

int mcp_take_fd(struct mcp_session *x, const struct mcp_agent *a, enum mcp_hold_kind kind,
                const char *name)
{
    struct mcp_held *h = find(x, a, kind, name);
    int fd = h != NULL ? h->fd : -1;
    if (h != NULL)
        h->fd = -1;
    return fd;
}

void mcp_let_go(struct mcp_session *x, const struct mcp_agent *a, enum mcp_hold_kind kind,
                const char *name)
{
    struct mcp_held *h = find(x, a, kind, name);
    if (h != NULL)
        drop(x, h);
}

bool mcp_agent_run(struct mcp_agent *a)
{
    return a->run != 0 || strata_run_begin(a->s, &a->run, &a->run_fd) == STRATA_OK;
}

static int reserve_again(struct mcp_session *x, struct mcp_agent *a, const char *pattern,
                         bool shared, uint64_t *token)
{
    strata_reserve_request r = {
        .size = sizeof r,
        .tree = x->tree,
        .pattern = pattern,
        .shared = shared,
        .ttl_ms = MCP_TERM_MS,
    };
    return strata_reserve(a->s, &r, token);
}

static int find_token(void *arg, const strata_reservation *r)
{
    uint64_t *missing = arg;
    if (r->token == *missing)
        *missing = 0;
    return *missing == 0;
}

/* Reserving again renews; where that gives another token, the old one was taken back or had lapsed.
 */
static int renew_paths(struct mcp_session *x, const struct mcp_held *h)
{
    uint64_t token, missing = h->token;
    if (strata_reserve_each(h->agent->s, x->tree, NULL, NULL, find_token, &missing) == STRATA_OK &&
        missing != 0)
        return STRATA_CONFLICT;
    if (st_lease_renew_later(h->agent->s, h->token))
        return STRATA_OK;

    int code = reserve_again(x, h->agent, h->name, h->kind == MCP_HOLD_SHARED_PATHS, &token);
    if (code != STRATA_OK || token == h->token)
        return code == STRATA_TIMEOUT ? STRATA_CONFLICT : code;
    (void)strata_reserve_release(h->agent->s, x->tree, h->name, token);
    return STRATA_CONFLICT;
}

/* The server answers no call while it renews, so it must not wait for a Git remote. */
static int renew_claim(const struct mcp_held *h)
{
    strata *s = h->agent->s;
    if (st_lease_renew_later(s, h->token))
        return strata_task_check(s, h->name, h->token);
    return strata_task_renew(s, h->name, h->token, 0);
}

/* The sign may also come from a hook or a command of the agent. */
static int renew_task(struct mcp_held *h, uint64_t now_ms)
{
    strata *s = h->agent->s;
    strata_task t;
    uint64_t sign_ms =
        now_ms < h->due_ms ? h->sign_ms : strata_agent_presence(s, h->agent->name).since_ms;
    if (sign_ms == h->sign_ms)
        return STRATA_OK;
    /* At the first look, the claim is new. */
    int code = h->due_ms != 0 ? renew_claim(h) : STRATA_OK;
    if (code == STRATA_OK && strata_task_get(s, h->name, &t) == STRATA_OK) {
        h->sign_ms = sign_ms;
        h->due_ms = now_ms + t.left_ms / (MCP_TERM_MS / MCP_RENEW_MS);
    }
    return code;
}

/* Other copies see only heartbeats. */
static void beat_if_working(const struct mcp_agent *a, uint64_t since_ms)
{
    if (a->name[0] != '\0' && a->used_ms > since_ms && !strata_is_read_only(a->s))
        (void)strata_beat(a->s, NULL);
}

void mcp_session_tick(void *session, uint64_t now_ms)
{
    struct mcp_session *x = session;
    if (now_ms - x->beat_ms >= MCP_BEAT_MS) {
        for (size_t i = 0; i < x->agent_count; i++)
            beat_if_working(&x->agents[i], x->beat_ms);
        x->beat_ms = now_ms;
    }
    bool paths_due = now_ms - x->renewed_ms >= MCP_RENEW_MS;
    if (paths_due)
        x->renewed_ms = now_ms;
    for (size_t i = x->held_count; i-- > 0;) {
        struct mcp_held *h = &x->held[i];
        int code = h->kind == MCP_HOLD_TASK                ? renew_task(h, now_ms)
                   : h->kind != MCP_HOLD_ONCE && paths_due ? renew_paths(x, h)
                                                           : STRATA_OK;
        /* If the coordinator cannot be reached for a moment, nothing is lost. */
        if (code == STRATA_CONFLICT || code == STRATA_NOT_FOUND)
            drop(x, h);
    }
}

void mcp_session_goodbye(struct mcp_session *x)
{
    while (x->held_count > 0) {
        struct mcp_held *h = &x->held[x->held_count - 1];
        if (h->kind == MCP_HOLD_TASK)
            (void)strata_task_release(h->agent->s, h->name, h->token);
        else if (h->kind != MCP_HOLD_ONCE)
            (void)strata_reserve_release(h->agent->s, x->tree, h->name, h->token);
        drop(x, h);
    }
    for (size_t i = 0; i < x->agent_count; i++) {
        struct mcp_agent *a = &x->agents[i];
        if (a->run != 0)
            strata_run_end(a->s, a->run, a->run_fd);
        strata_close(a->s);
    }
}
