/* exchange_peers.c - starts the exchange, and keeps its list of machines. See exchange.h. */
#include "frontends/serve/exchange/links_internal.h"

#include <stdio.h>
#include <stdlib.h>

/* An error that lasts comes again within this time. */
#define FAILURE_SHOWN_MS 5000

struct exchange *exchange_start(const char *name, const char *tree, const char *state_dir,
                                const struct peer_keys *keys)
{
    static struct exchange x;
    ST_ASSERT(x.name == NULL);
    x = (struct exchange){.name = name, .tree = tree, .state_dir = state_dir, .keys = *keys};
    st_monitor_init(&x.desk);
    st_monitor_init(&x.monitor);
    x.office = st_office_new(state_dir, (struct st_opener){strata_open, strata_close});
    bool started = x.office != NULL &&
                   st_thread_start(&x.state_watcher, exchange_watch_state, &x) &&
                   st_thread_start(&x.tree_watcher, exchange_watch_tree, &x);
    return started ? &x : NULL;
}

static struct exchange_link *link_named(struct exchange *x, const char *name)
{
    struct exchange_link *link = x->links;
    while (link != NULL && strcmp(link->name, name) != 0)
        link = link->next;
    return link;
}

struct exchange_link *link_find(struct exchange *x, const char *name)
{
    struct exchange_link *link = link_named(x, name);
    return link != NULL && link->listed ? link : NULL;
}

static void link_add(struct exchange *x, const char *name)
{
    struct exchange_link *link = calloc(1, sizeof *link);
    if (link == NULL || (link->contact = st_contact_new()) == NULL) {
        free(link);
        return;
    }
    (void)snprintf(link->name, sizeof link->name, "%s", name);
    link->puller.link = link->pusher.link = link;
    link->x = x;
    link->next = x->links;
    x->links = link;
}

static void caller_restart(struct link_caller *c, void *(*run)(void *arg))
{
    c->retry_ms = c->after_ms = 0;
    if (c->client == NULL)
        c->client = peer_client_new(&c->link->x->keys);
    if (c->thread.started)
        peer_client_interrupt(c->client);
    else if (c->client == NULL || !st_thread_start(&c->thread, run, c))
        st_fail(&c->link->unreached, ST_NO_MEMORY, "no memory or thread is left for a connection");
}

static void link_restart(struct exchange_link *link)
{
    caller_restart(&link->puller, link_pull);
    caller_restart(&link->pusher, link_push);
    link->turn++;
    st_monitor_wake_all(&link->x->monitor);
}

/* `peer` NULL: the machine has left. */
static void link_update(struct exchange_link *link, const struct exchange_peer *peer)
{
    const char *address = peer != NULL && peer->address != NULL ? peer->address : "";
    link->listed = peer != NULL;
    if (strcmp(link->address, address) == 0)
        return;
    (void)snprintf(link->address, sizeof link->address, "%s", address);
    link_restart(link);
}

void exchange_set_peers(struct exchange *x, const struct exchange_peer *peers, size_t count)
{
    st_monitor_enter(&x->monitor);
    for (size_t i = 0; i < count; i++)
        if (strcmp(peers[i].name, x->name) != 0 && link_named(x, peers[i].name) == NULL)
            link_add(x, peers[i].name);
    for (struct exchange_link *link = x->links; link != NULL; link = link->next) {
        size_t i = 0;
        while (i < count && strcmp(peers[i].name, link->name) != 0)
            i++;
        link_update(link, i < count ? &peers[i] : NULL);
    }
    st_monitor_leave(&x->monitor);
}

void exchange_reconnect(struct exchange *x)
{
    st_monitor_enter(&x->monitor);
    for (struct exchange_link *link = x->links; link != NULL; link = link->next)
        link_restart(link);
    st_monitor_leave(&x->monitor);
}

static void describe(const struct exchange_link *link, struct exchange_peer_state *out)
{
    const struct st_fault *failed = &link->failed;
    out->silent_ms = link->heard_ms != 0 ? link_now_ms() - link->heard_ms : UINT64_MAX;
    out->connected = out->silent_ms < LINK_SILENCE_MS && link->heard_ms > link->lost_ms;
    out->current = link->state.current;
    if (failed->code != ST_OK && link_now_ms() < link->failed_ms + FAILURE_SHOWN_MS)
        (void)snprintf(out->problem, sizeof out->problem, "%.300s%s%.200s", failed->message,
                       failed->hint[0] != '\0' ? "; " : "", failed->hint);
    else if (link->state.forked)
        (void)snprintf(
            out->problem, sizeof out->problem,
            "%s has a diverged history of a log, because a machine was rolled back; if this lasts, "
            "see \"Restored machines\" in docs/internals/cluster-exchange.md",
            link->name);
    else if (!out->connected && link->unreached.code != ST_OK)
        (void)snprintf(out->problem, sizeof out->problem, "%s", link->unreached.message);
}

bool exchange_peer_state(struct exchange *x, const char *name, struct exchange_peer_state *out)
{
    *out = (struct exchange_peer_state){.silent_ms = UINT64_MAX};
    st_monitor_enter(&x->monitor);
    const struct exchange_link *link = link_find(x, name);
    if (link != NULL)
        describe(link, out);
    st_monitor_leave(&x->monitor);
    return link != NULL;
}
