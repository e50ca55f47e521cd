/* peer_server.c - answers the requests of other machines. See peers.h. */
#include "frontends/serve/peers/peers.h"

#include "base/os/file_io.h"
#include "base/os/network_listener.h"
#include "base/os/threads.h"
#include "base/util/alloc.h"
#include "frontends/serve/peers/peer_trust.h"

#include <errno.h>
#include <microhttpd.h>
#include <stdlib.h>

/* Longer than any pause of a live client. */
#define IDLE_SECONDS 60u
/* Each takes a thread. A machine needs about three, and leaves dead ones when its network fails. */
#define CONNECTIONS_MAX 512u
/* A request to join has about a kilobyte; the report of a removed machine, one for each machine. */
#define STRANGER_SIZE_MAX ((size_t)64 * 1024)
#define PEM_SIZE          4096

struct peer_server {
    struct MHD_Daemon *daemon;
    struct peer_keys keys;
    char authority[PEM_SIZE], certificate[PEM_SIZE], key[PEM_SIZE];
    size_t route_count;
    struct peer_route routes[];
};

/* A signature takes longer to verify than most answers, so a connection remembers its proof. */
struct peer_connection {
    struct peer_identity proof;
    struct peer_identity caller; /* of the current request */
    struct st_buf body;
};

/* A machine may be removed at any time, so each request asks this anew. */
static bool is_known(const struct peer_server *server, struct MHD_Connection *http,
                     struct peer_connection *c)
{
    gnutls_session_t session =
        MHD_get_connection_info(http, MHD_CONNECTION_INFO_GNUTLS_SESSION)->tls_session;
    if (c->proof.pin.text[0] == '\0')
        c->proof = peer_proof_of(&server->keys, session);
    c->caller = peer_identify(&server->keys, &c->proof);
    return c->caller.name[0] != '\0';
}

static void on_connection(void *arg, struct MHD_Connection *http, void **context,
                          enum MHD_ConnectionNotificationCode event)
{
    struct peer_connection *c = *context;
    (void)arg, (void)http;
    if (event == MHD_CONNECTION_NOTIFY_STARTED) {
        *context = c = calloc(1, sizeof *c);
        if (c != NULL)
            st_buf_init(&c->body, st_alloc_libc());
    } else if (c != NULL) {
        st_buf_release(&c->body);
        free(c);
    }
}

static enum MHD_Result reply(struct MHD_Connection *http, unsigned status, struct st_str text)
{
    struct MHD_Response *response =
        MHD_create_response_from_buffer(text.n, (void *)text.p, MHD_RESPMEM_MUST_COPY);
    if (response == NULL)
        return MHD_NO;
    enum MHD_Result result = MHD_queue_response(http, status, response);
    MHD_destroy_response(response);
    return result;
}

static enum MHD_Result refuse(struct MHD_Connection *http)
{
    return reply(http, PEER_FORBIDDEN, ST_STR("the certificate is not valid here"));
}

/* Both the body and the answer may take long, so the caller is checked after each. */
static enum MHD_Result answer(const struct peer_server *server, struct MHD_Connection *http,
                              struct peer_connection *c, const struct peer_route *route)
{
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf body = c->body;
    st_buf_init(&c->body, st_alloc_libc());
    if (body.failed)
        return MHD_NO;

    bool was_known = is_known(server, http, c);
    if (!was_known && !route->for_strangers)
        return refuse(http);

    struct peer_request request = {
        c->caller.name, c->caller.pin.text, {st_buf_text(&body), body.n}};
    unsigned status = route->answer(route->arg, &request, &out);
    if (was_known && !is_known(server, http, c))
        return refuse(http);
    return out.failed ? MHD_NO : reply(http, status, st_buf_str(&out));
}

static const struct peer_route *route_of(const struct peer_server *server, const char *path)
{
    for (size_t i = 0; i < server->route_count; i++)
        if (strcmp(server->routes[i].path, path) == 0)
            return &server->routes[i];
    return NULL;
}

/* Runs once for the headers, once for each part of the body, and once at the end. */
static enum MHD_Result on_request(void *arg, struct MHD_Connection *http, const char *path,
                                  const char *method, const char *version, const char *bytes,
                                  size_t *size, void **accepted)
{
    struct peer_connection *c =
        MHD_get_connection_info(http, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    (void)version;
    if (c == NULL)
        return MHD_NO;
    size_t size_max = c->caller.name[0] != '\0' ? PEER_BODY_SIZE_MAX : STRANGER_SIZE_MAX;
    if (c->body.n + *size > size_max)
        return MHD_NO;
    if (*accepted != NULL && *size == 0)
        return answer(arg, http, c, *accepted);
    if (*accepted != NULL) {
        st_buf_add(&c->body, bytes, *size);
        *size = 0;
        return MHD_YES;
    }
    const struct peer_route *route = route_of(arg, path);
    if (!is_known(arg, http, c) && (route == NULL || !route->for_strangers))
        return refuse(http);
    if (route == NULL || strcmp(method, "POST") != 0)
        return reply(http, PEER_NOT_FOUND, ST_STR("its version of Strata lacks this request"));
    *accepted = (void *)route;
    return MHD_YES;
}

/* Takes the socket. */
static struct MHD_Daemon *daemon_start(struct peer_server *server, int fd)
{
    /* Without any authority, libmicrohttpd would not ask callers for their certificates. */
    const struct peer_keys *keys = &server->keys;
    const char *authority = keys->authority != NULL ? keys->authority : keys->certificate;
    (void)st_file_head(authority, server->authority, PEM_SIZE);
    (void)st_file_head(keys->certificate, server->certificate, PEM_SIZE);
    (void)st_file_head(keys->key, server->key, PEM_SIZE);

    /* clang-format off */
    return MHD_start_daemon(
        MHD_USE_TLS | MHD_USE_POLL_INTERNAL_THREAD | MHD_USE_THREAD_PER_CONNECTION | MHD_USE_ITC,
        0, NULL, NULL, on_request, server,
        MHD_OPTION_LISTEN_SOCKET, fd,
        MHD_OPTION_HTTPS_MEM_TRUST, server->authority,
        MHD_OPTION_HTTPS_MEM_CERT, server->certificate,
        MHD_OPTION_HTTPS_MEM_KEY, server->key,
        MHD_OPTION_HTTPS_PRIORITIES, "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1",
        MHD_OPTION_NOTIFY_CONNECTION, on_connection, NULL,
        MHD_OPTION_CONNECTION_TIMEOUT, IDLE_SECONDS,
        MHD_OPTION_CONNECTION_LIMIT, CONNECTIONS_MAX,
        MHD_OPTION_THREAD_STACK_SIZE, ST_THREAD_STACK_SIZE,
        MHD_OPTION_END);
    /* clang-format on */
}

struct peer_server *peer_server_start(const char *host, uint16_t *port,
                                      const struct peer_keys *keys, const struct peer_route *routes,
                                      size_t count, struct st_fault *fault)
{
    struct peer_server *server = malloc(sizeof *server + count * sizeof *routes);
    int fd = server != NULL ? st_listen_at(host, port) : -1;
    if (fd >= 0) {
        server->keys = *keys;
        server->route_count = count;
        memcpy(server->routes, routes, count * sizeof *routes);
        server->daemon = daemon_start(server, fd);
        if (server->daemon != NULL)
            return server;
        st_fail(fault, ST_INVALID, "cannot start TLS with this machine's certificate and key");
    } else {
        st_fail(fault, ST_UNAVAILABLE, "cannot listen on %s:%u: %s", host != NULL ? host : "*",
                *port, strerror(errno));
    }
    free(server);
    return NULL;
}
