/* links_internal.h - shared by the files that implement exchange.h. Times are on the boot clock. */
#ifndef SERVE_LINKS_INTERNAL_H
#define SERVE_LINKS_INTERNAL_H

#include "api/internal/service_exchange.h"
#include "base/os/env.h"
#include "base/os/threads.h"
#include "frontends/serve/exchange/exchange.h"

/* A request waits so long for news. After half as long again without a byte, its connection is dead. */
#define LINK_WAIT_MS    10000
#define LINK_SILENCE_MS (LINK_WAIT_MS * 3 / 2)

/* A thread that sends requests to one machine. */
struct link_caller {
    struct st_thread thread;
    struct peer_client *client;
    struct exchange_link *link;
    uint64_t retry_ms; /* the last pause after a failure; 0: the last request worked */
    uint64_t after_ms; /* no request before then */
};

/* All about one other machine. It is never freed. */
struct exchange_link {
    struct exchange *x;
    struct exchange_link *next;
    char name[PEER_NAME_SIZE], address[PEER_ADDRESS_SIZE];
    bool listed;
    struct st_contact *contact; /* needs x->desk */
    struct st_contact_state state;
    struct link_caller puller, pusher;
    uint64_t changes;   /* counts what may make a delivery due */
    uint64_t turn;      /* counts the waits for a delivery; only the last one goes on */
    uint64_t delivered; /* the checksum of the last delivery */
    uint64_t heard_ms;  /* its last letter; 0: none yet */
    uint64_t lost_ms;   /* when a connection to it last broke */
    unsigned pulls;     /* its requests that wait here */
    struct st_fault unreached, failed; /* of the connection; of a letter, on either side */
    uint64_t failed_ms;
};

struct exchange {
    const char *name, *tree, *state_dir;
    struct peer_keys keys;
    struct st_thread state_watcher, tree_watcher;
    /* A thread is in at most one of the two monitors. It may wait for the disk only in `desk`. */
    struct st_monitor desk;
    struct st_office *office;
    struct st_monitor monitor;
    struct exchange_link *links;
};

static inline uint64_t link_now_ms(void)
{
    return st_clock_ms(ST_CLOCK_BOOT);
}

/* In the monitor. NULL: the machine is not on the list. */
struct exchange_link *link_find(struct exchange *x, const char *name);

/* The threads. The first two take a link_caller, the others the exchange. */
void *link_pull(void *arg);
void *link_push(void *arg);
void *exchange_watch_state(void *arg);
void *exchange_watch_tree(void *arg);

#endif
