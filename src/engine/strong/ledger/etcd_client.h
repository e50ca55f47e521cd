/* etcd_client.h - connections to etcd's JSON gateway, through the sockets in <state>/cluster. */
#ifndef ST_ETCD_CLIENT_H
#define ST_ETCD_CLIENT_H

#include "base/os/file_io.h"
#include "engine/strong/ledger/etcd_http.h"
#include "engine/strong/rules/cluster_state.h"

struct st_etcd_link {
    int fd;
    bool forwarded;
    uint64_t opened_ms;
    struct st_buf request, received;
    struct st_str unsent;
};

struct st_etcd_client {
    struct st_pathname dir;
    struct st_etcd_link links[2]; /* the first stays open; the second repeats a slow request */
    struct st_etcd_link watch;
    bool forward_first;
    char token[2048];
    struct st_buf body; /* of the next request */
    struct st_buf text; /* of the last reply, with a NUL behind it */
    struct st_etcd_reply reply;
    bool pending;  /* a copy of the last request has no verdict, and may still take effect */
    char why[200]; /* of the last failure */
};

enum st_etcd_outcome {
    ST_ETCD_ANSWERED,
    ST_ETCD_UNREACHED, /* no socket, or no leader */
    ST_ETCD_SILENT,
    ST_ETCD_FULL,     /* over the quota; etcd may have applied the request nevertheless */
    ST_ETCD_REJECTED, /* another error */
};

enum {
    ST_ETCD_REPEAT = 1, /* the request may arrive twice, so repeat it while it has no answer */
    ST_ETCD_LEADER = 2, /* a member without a leader refuses it at once */
};

void st_etcd_client_open(struct st_etcd_client *c, const struct st_alloc *alloc,
                         const char *state_dir);
void st_etcd_client_close(struct st_etcd_client *c);
/* The clock of all waits for etcd. */
uint64_t st_etcd_now_ms(void);
/* Empties c->body, and returns it. */
struct st_buf *st_etcd_body(struct st_etcd_client *c);
enum st_etcd_outcome st_etcd_post(struct st_etcd_client *c, const char *path, unsigned how,
                                  uint64_t until_ms);
/* Opens the watch in c->body, unless one is open. True if it reports anything within `ms`. */
bool st_etcd_watch(struct st_etcd_client *c, uint64_t ms);

#endif
