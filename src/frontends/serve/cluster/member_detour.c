/*
 * member_detour.c - lets etcd reach members whose addresses have changed.
 *
 * etcd dials the addresses in its data, and only a majority can change those. If one of two members
 * has kept its address, the other one dials it, and that is enough. If both have moved, neither can.
 * But etcd obeys HTTPS_PROXY. So the service offers a tunnel on loopback (RFC 9110, 9.3.6) that leads
 * from a member's old address to its current one. The members then form a majority with all their
 * data, and enter the new addresses as usual.
 *
 * TLS runs from member to member, so a certificate also names its machine's old address. The tunnel
 * has no keys, and leads only to the port that the cluster's members use among themselves.
 */
#include "frontends/serve/cluster/cluster_service.h"

#include "base/os/listener.h"
#include "base/os/service_calls.h"

#include <stdatomic.h>

/* etcd keeps about eight connections to each of four other members. */
#define TUNNELS_MAX 128
#define CONNECT_MS  2000
/* etcd's streams carry a heartbeat every few seconds, and it dials other connections again. */
#define IDLE_MS    30000
#define CHUNK_SIZE 16384

static struct {
    int listener;
    uint16_t port; /* 0: not open */
    atomic_uint idle_threads, threads;
    struct st_monitor monitor; /* guards the routes */
    json_t *routes;            /* by the endpoint that etcd dials: {address, port} of the machine */
} detour;

/* --- where the members are -------------------------------------------------------------------- */

static struct cluster_text endpoint_in_etcd(const json_t *entry)
{
    struct cluster_text endpoint;
    if (sscanf(out_json_get(entry, "member_url"), "https://%300s", endpoint.text) == 1)
        return endpoint;
    return roster_endpoint(entry, PORT_OF_MEMBERS);
}

static const json_t *place_of(const struct cluster_view *view, const char *name)
{
    return reports_place(roster_entry(view->roster, name), json_object_get(view->reports, name));
}

bool detour_is_needed(const struct cluster_view *view)
{
    const char *name;
    json_t *entry;
    roster_foreach (view->roster, name, entry) {
        struct cluster_text now = roster_endpoint(place_of(view, name), PORT_OF_MEMBERS);
        bool has_moved = strcmp(now.text, endpoint_in_etcd(entry).text) != 0;
        if (entry != view->entry && cluster_flag(entry, "voter") && has_moved)
            return true;
    }
    return false;
}

/* A machine may get the address that another one had. etcd then means the one that had it. */
void detour_aim(const struct cluster_view *view)
{
    if (detour.port == 0)
        return;
    json_t *routes = json_object(), *entry;
    const char *name;
    roster_foreach (view->roster, name, entry) {
        if (entry == view->entry || !roster_has_member(entry))
            continue;
        json_auto_t *place = json_deep_copy(place_of(view, name));
        struct cluster_text listed = roster_endpoint(entry, PORT_OF_MEMBERS);
        json_object_set(routes, endpoint_in_etcd(entry).text, place);
        if (json_object_get(routes, listed.text) == NULL)
            json_object_set(routes, listed.text, place);
    }

    st_monitor_enter(&detour.monitor);
    json_decref(detour.routes);
    detour.routes = routes;
    st_monitor_leave(&detour.monitor);
}

/* --- the tunnel ------------------------------------------------------------------------------- */

/* etcd writes its request at once, and then waits. NULL: it asks for no member. */
static json_t *read_destination(int client)
{
    char request[CHUNK_SIZE] = "";
    struct cluster_text endpoint;
    if (!st_sockets_wait(client, -1, CONNECT_MS) ||
        st_socket_receive(client, request, sizeof request - 1) <= 0 ||
        sscanf(request, "CONNECT %300s", endpoint.text) != 1)
        return NULL;

    st_monitor_enter(&detour.monitor);
    json_t *place = json_incref(json_object_get(detour.routes, endpoint.text));
    st_monitor_leave(&detour.monitor);
    return place;
}

static bool pass_on(int from, int to)
{
    char bytes[CHUNK_SIZE];
    ssize_t n = st_socket_receive(from, bytes, sizeof bytes);
    return n > 0 && st_fd_write(to, (struct st_str){bytes, (size_t)n});
}

static void tunnel(int client)
{
    json_auto_t *place = read_destination(client);
    if (place == NULL)
        return;
    uint16_t port = (uint16_t)(cluster_number(place, "port") + PORT_OF_MEMBERS);
    ST_AUTO(st_fd_close)
    int member = st_socket_connect(out_json_get(place, "address"), port, CONNECT_MS);

    bool open = member >= 0 && st_fd_write(client, ST_STR("HTTP/1.1 200 OK\r\n\r\n"));
    while (open) {
        unsigned ready = st_sockets_wait(client, member, IDLE_MS);
        open = ready != 0;
        if (open && (ready & 1) != 0)
            open = pass_on(client, member);
        if (open && (ready & 2) != 0)
            open = pass_on(member, client);
    }
}

static void add_thread(void);

static void *serve_tunnels(void *arg)
{
    for (;;) {
        ST_AUTO(st_fd_close) int client = st_socket_accept(detour.listener);
        if (client < 0) {
            st_sleep_ms(REPORT_MS);
            continue;
        }
        if (--detour.idle_threads == 0)
            add_thread();
        tunnel(client);
        detour.idle_threads++;
    }
    return arg;
}

static void add_thread(void)
{
    detour.idle_threads++;
    if (detour.threads++ < TUNNELS_MAX &&
        st_thread_start(&(struct st_thread){0}, serve_tunnels, NULL))
        return;
    detour.idle_threads--;
    detour.threads--;
}

uint16_t detour_open(const struct cluster_view *view)
{
    if (detour.port != 0)
        return detour.port;
    detour.listener = st_listen_loopback(&detour.port);
    if (detour.listener < 0)
        return 0;
    st_monitor_init(&detour.monitor);
    detour_aim(view);
    add_thread();
    return detour.port;
}
