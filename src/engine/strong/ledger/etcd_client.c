/*
 * etcd_client.c - see etcd_client.h.
 *
 * If the leader dies, etcd drops the requests under way without a word. If the disk is slow, it
 * answers late. A client cannot tell which, so it keeps waiting on the first connection, and repeats
 * the request on a second one.
 */
#include "engine/strong/ledger/etcd_client.h"

#include "base/os/local_socket.h"

#include <errno.h>
#include <stdio.h>

/* A request is repeated at this interval while an election may be under way, and then ever less often. */
#define REPEAT_MS   150
#define ELECTION_MS 1500
/* After this time, a handle that had to use another member tries its own again. */
#define FORWARDED_MS 60000

uint64_t st_etcd_now_ms(void)
{
    return st_clock_ms(ST_CLOCK_AWAKE);
}

void st_etcd_client_open(struct st_etcd_client *c, const struct st_alloc *alloc,
                         const char *state_dir)
{
    const struct st_buf empty = {.alloc = alloc};
    const struct st_etcd_link closed = {.fd = -1, .request = empty, .received = empty};
    *c = (struct st_etcd_client){.dir = st_path_in(state_dir, ST_CLUSTER_DIR)};
    c->links[0] = c->links[1] = c->watch = closed;
    c->body = c->text = c->reply.list = c->reply.bytes = empty;
}

static void link_release(struct st_etcd_link *l)
{
    st_fd_close(&l->fd);
    st_buf_release(&l->request);
    st_buf_release(&l->received);
}

void st_etcd_client_close(struct st_etcd_client *c)
{
    link_release(&c->links[0]);
    link_release(&c->links[1]);
    link_release(&c->watch);
    st_buf_release(&c->body);
    st_buf_release(&c->text);
    st_buf_release(&c->reply.list);
    st_buf_release(&c->reply.bytes);
}

struct st_buf *st_etcd_body(struct st_etcd_client *c)
{
    st_buf_reset(&c->body);
    return &c->body;
}

/* --- one connection --------------------------------------------------------------------------- */

static bool link_connect(struct st_etcd_client *c, struct st_etcd_link *l)
{
    for (int i = 0; i < 2 && l->fd < 0; i++) {
        l->forwarded = c->forward_first == (i == 0);
        l->fd = st_local_connect(c->dir.text, l->forwarded ? ST_CLUSTER_FORWARD_SOCKET
                                                           : ST_CLUSTER_MEMBER_SOCKET);
    }
    if (l->fd < 0) {
        snprintf(c->why, sizeof c->why, "%s",
                 errno == ENOENT || errno == ECONNREFUSED ? "`strata serve` is not running here"
                                                          : strerror(errno));
        return false;
    }
    c->forward_first = !l->forwarded; /* until an answer comes */
    l->opened_ms = st_etcd_now_ms();
    st_file_head(st_path_in(c->dir.text, ST_CLUSTER_TOKEN_FILE).text, c->token, sizeof c->token);
    c->token[strcspn(c->token, "\r\n")] = '\0';
    return true;
}

/* Begins to send the request. False: nothing was sent. */
static bool link_start(struct st_etcd_client *c, struct st_etcd_link *l, const char *path,
                       unsigned how)
{
    struct st_buf *b = &l->request;
    if (l->fd < 0 && !link_connect(c, l))
        return false;
    st_buf_reset(&l->received);
    st_buf_reset(b);
    st_buf_add_text(b, "POST ");
    st_buf_add_text(b, path);
    st_buf_add_text(b, " HTTP/1.1\r\nHost: localhost\r\nContent-Length: ");
    st_buf_add_u64(b, c->body.n);
    if ((how & ST_ETCD_LEADER) != 0)
        st_buf_add_text(b, "\r\nGrpc-Metadata-Hasleader: true");
    if (c->token[0] != '\0')
        st_buf_add_text(b, "\r\nAuthorization: ");
    st_buf_add_text(b, c->token);
    st_buf_add_text(b, "\r\n\r\n");
    st_buf_add_str(b, st_buf_str(&c->body));
    l->unsent = st_buf_str(b);
    if (b->failed || c->body.failed || !st_local_send(l->fd, &l->unsent)) {
        snprintf(c->why, sizeof c->why, "%s", strerror(errno));
        st_fd_close(&l->fd);
    }
    return l->fd >= 0;
}

/* Sends and receives what it can. Closes a connection that broke. True: the reply is whole. */
static bool link_advance(struct st_etcd_client *c, struct st_etcd_link *l, uint64_t *status)
{
    if (l->fd < 0)
        return false;
    bool sends = l->unsent.n == 0 || st_local_send(l->fd, &l->unsent);
    bool receives = st_local_receive(l->fd, &l->received);
    enum st_http_progress progress = st_http_response(st_buf_str(&l->received), status, &c->text);
    if (!sends || !receives || progress == ST_HTTP_BROKEN)
        st_fd_close(&l->fd);
    return progress == ST_HTTP_WHOLE;
}

/* --- one request ------------------------------------------------------------------------------ */

static enum st_etcd_outcome outcome_of(struct st_etcd_client *c, uint64_t status)
{
    if (status == 200)
        return ST_ETCD_ANSWERED;
    struct st_str message = st_http_field(st_buf_str(&c->text), "message");
    if (st_take_text(&message, "connection error")) /* from the gateway to its own server */
        message = ST_STR("etcd is starting or stopping");
    if (message.n > 0)
        snprintf(c->why, sizeof c->why, "%.*s", (int)message.n, message.p);
    else
        snprintf(c->why, sizeof c->why, "HTTP status %u", (unsigned)status);
    if (strcmp(c->why, "etcdserver: no leader") == 0)
        return ST_ETCD_UNREACHED;
    if (strstr(c->why, "database space exceeded") != NULL)
        return ST_ETCD_FULL;
    c->pending = true;
    return ST_ETCD_REJECTED;
}

/* Waits for a reply on either connection, and makes that one the first. */
static bool await_reply(struct st_etcd_client *c, uint64_t until_ms, uint64_t *status)
{
    struct st_etcd_link *l = c->links;
    for (uint64_t now; l[0].fd >= 0 && (now = st_etcd_now_ms()) < until_ms;) {
        st_local_wait((int[]){l[0].fd, l[1].fd}, (bool[]){l[0].unsent.n > 0, l[1].unsent.n > 0},
                      until_ms - now < 1000 ? (int)(until_ms - now) : 1000);
        if (link_advance(c, &l[0], status))
            return true;
        if (!link_advance(c, &l[1], status))
            continue;
        if (*status == 200 || l[0].forwarded == l[1].forwarded) {
            struct st_etcd_link slow = l[0];
            l[0] = l[1];
            l[1] = slow;
            return true;
        }
        st_fd_close(&l[1].fd); /* the other way is barred, but the first may only be slow */
    }
    return false;
}

enum st_etcd_outcome st_etcd_post(struct st_etcd_client *c, const char *path, unsigned how,
                                  uint64_t until_ms)
{
    struct st_etcd_link *l = c->links;
    uint64_t start = st_etcd_now_ms(), status = 0;
    bool whole = false;
    c->pending = false;
    /* An idle connection is readable only if the other end has closed it. */
    if (l->fd >= 0 &&
        (st_fd_wait(l->fd, 0) != 0 || (l->forwarded && start - l->opened_ms > FORWARDED_MS)))
        st_fd_close(&l->fd);
    if (!link_start(c, l, path, how))
        return ST_ETCD_UNREACHED;
    for (;;) {
        uint64_t now = st_etcd_now_ms();
        uint64_t next = now + (now - start < ELECTION_MS ? REPEAT_MS : (now - start) / 2);
        bool last = (how & ST_ETCD_REPEAT) == 0 || next >= until_ms;
        whole = await_reply(c, last ? until_ms : next, &status);
        st_fd_close(&l[1].fd);
        if (whole || last || l->fd < 0)
            break;
        c->pending = link_start(c, &l[1], path, how) || c->pending;
    }
    if (whole && status == 200)
        c->forward_first = false;
    else
        st_fd_close(&l->fd);
    if (whole)
        return outcome_of(c, status);
    snprintf(c->why, sizeof c->why, "etcd does not answer");
    c->pending = true;
    return ST_ETCD_SILENT;
}

bool st_etcd_watch(struct st_etcd_client *c, uint64_t ms)
{
    struct st_etcd_link *l = &c->watch;
    if (l->fd < 0 && !link_start(c, l, "/v3/watch", ST_ETCD_LEADER))
        return false;
    c->forward_first = false;
    if (st_fd_wait(l->fd, (int)ms) <= 0)
        return false;
    do { /* the events only say that a read is due */
        st_buf_reset(&l->received);
        if (!st_local_receive(l->fd, &l->received) ||
            st_http_field(st_buf_str(&l->received), "message").n > 0)
            st_fd_close(&l->fd);
    } while (l->fd >= 0 && l->received.n > 0);
    return l->fd >= 0;
}
