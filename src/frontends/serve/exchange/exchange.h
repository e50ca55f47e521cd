/*
 * exchange.h - the exchange of records between the machines of a cluster. It has its own threads,
 * and keeps the index and the files of the work tree current. docs/internals/cluster-exchange.md
 * describes it.
 *
 * It runs until the process ends, which may happen at any moment.
 */
#ifndef SERVE_EXCHANGE_H
#define SERVE_EXCHANGE_H

#include "frontends/serve/peers/peers.h"

struct exchange;

struct exchange_peer {
    const char *name;    /* the common name in its certificate */
    const char *address; /* "HOST:PORT"; "" or NULL: it only connects */
};

struct exchange_peer_state {
    bool connected;     /* in either direction */
    bool current;       /* this machine has all that the peer had at the last contact */
    uint64_t silent_ms; /* since that contact; UINT64_MAX: there was none */
    char problem[ST_FAULT_TEXT_SIZE]; /* for people; "": none */
};

/* Call it once. `name` is this machine's. Borrows the texts of all arguments for ever. NULL: no
 * memory or thread is left. */
struct exchange *exchange_start(const char *name, const char *tree, const char *state_dir,
                                const struct peer_keys *keys);
struct peer_route exchange_route(struct exchange *x);
/* Copies the list of machines, which may include this one. All other callers are refused. Cheap
 * if nothing has changed. */
void exchange_set_peers(struct exchange *x, const struct exchange_peer *peers, size_t count);
/* False: it is not on the list. */
bool exchange_peer_state(struct exchange *x, const char *name, struct exchange_peer_state *out);
/* Drops the connections and connects at once, as after a change of network. */
void exchange_reconnect(struct exchange *x);

#endif
