/*
 * peers.h - HTTPS between the machines of a cluster. Each request is a POST of bytes to a path.
 *
 * Both sides show a certificate, and know each other by its key (peer_trust.h). Addresses change, so
 * they are not compared with the certificate. A machine that joins is not known yet: it has the pin
 * of the server's key, and may use only the routes for strangers.
 */
#ifndef SERVE_PEERS_H
#define SERVE_PEERS_H

#include "base/os/fault.h"
#include "base/pure/buffer.h"

/* Of a request or an answer, as both are kept in memory. Bytes. */
#define PEER_BODY_SIZE_MAX ((size_t)16 * 1024 * 1024)
/* A host name of 253 bytes, a port and a NUL. */
#define PEER_ADDRESS_SIZE 264
/* X.509 allows a common name of 64 bytes. */
#define PEER_NAME_SIZE 65
/* More than a cluster has. */
#define PEER_MACHINES_MAX 64

enum {
    PEER_OK = 200,
    PEER_FORBIDDEN = 403,
    PEER_NOT_FOUND = 404,
    PEER_UNAVAILABLE = 503,
};

struct peer_trust;

/* All is borrowed for the life of a server or client. With GnuTLS, libcurl takes keys only as files. */
struct peer_keys {
    const char *certificate, *key; /* paths of PEM files */
    struct peer_trust *trust;      /* NULL: only the authority counts */
    const char *authority;         /* a path; it vouches for any name that it signs. NULL: none */
    /* Instead of all these, for a client: */
    const char *pin; /* of the server, as "sha256//BASE64" */
    bool anonymous;  /* any server will do, so the route has to prove its answer */
};

/* --- peer_server.c ---------------------------------------------------------------------------- */

struct peer_request {
    const char *caller; /* the machine's name; "": a stranger */
    const char *pin;    /* of its key; "": it has shown none */
    struct st_str body; /* with a NUL behind it */
};

struct peer_route {
    const char *path; /* "/join" */
    /* Returns the HTTP status. Each connection has its own thread, so this may wait. */
    unsigned (*answer)(void *arg, const struct peer_request *request, struct st_buf *out);
    void *arg;
    bool for_strangers; /* the route itself must then check the caller */
};

struct peer_server;

/* Listens as st_listen_at() does, until the process ends. Copies the routes. NULL: see the fault. */
struct peer_server *peer_server_start(const char *host, uint16_t *port,
                                      const struct peer_keys *keys, const struct peer_route *routes,
                                      size_t count, struct st_fault *fault);

/* --- peer_client.c ---------------------------------------------------------------------------- */

/* Keeps its connections open. One thread at a time may post with it. */
struct peer_client;

struct peer_client *peer_client_new(const struct peer_keys *keys); /* NULL: out of memory */
void peer_client_free(struct peer_client *client);                 /* accepts NULL */
/* Posts to `address`, which is "HOST:PORT". Gives up if no byte moves for `silence_ms`; a suspend
 * counts. Replaces *answer, and puts a NUL behind it. Returns the HTTP status, or 0 and a fault. */
unsigned peer_post(struct peer_client *client, const char *address, const char *path,
                   struct st_str body, uint64_t silence_ms, struct st_buf *answer,
                   struct st_fault *fault);
/* Lets the current post fail at once, or else the next one. Any thread may call it. */
void peer_client_interrupt(struct peer_client *client);

#endif
