/* remote_post_direct.c - a post over plain HTTP, on a connection of its own. */
#include "actions/remote/remote_post.h"

#include "actions/output/print_lines.h"
#include "base/os/http_response.h"
#include "base/os/local_socket.h"
#include "base/os/service_calls.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

/* A host that is silent for so long is down, or lies behind a firewall. */
#define CONNECT_MS_MAX 10000
/* Waits are cut into steps, because a suspended machine does not count them. */
#define STEP_MS 500

static void write_request(const struct remote_post *post, struct st_buf *out)
{
    const struct remote_settings *settings = post->settings;
    int authority_size = (int)(settings->path - settings->authority);
    st_buf_printf(out, "POST %s%s HTTP/1.1\r\n", settings->path, post->route);
    st_buf_printf(out, "Host: %.*s\r\n", authority_size, settings->authority);
    for (const char *const *header = post->headers; *header != NULL; header++)
        st_buf_printf(out, "%s\r\n", *header);
    st_buf_printf(out, "Connection: close\r\nContent-Length: %zu\r\n\r\n", post->body.n);
    st_buf_add_str(out, post->body);
    out_need_memory(!out->failed);
}

static enum remote_fate fail(struct remote_post *post, enum remote_fate fate, const char *why)
{
    (void)snprintf(post->why, sizeof post->why, "%s", why);
    return fate;
}

static enum remote_fate exchange(struct remote_post *post, int fd, struct st_str unsent,
                                 uint64_t until_ms)
{
    ST_AUTO(st_buf_release) struct st_buf received = {.alloc = st_alloc_libc()};
    while (st_clock_ms(ST_CLOCK_BOOT) < until_ms) {
        /* A server may refuse a request before it has read all of it. So the answer still counts. */
        if (unsent.n > 0 && !st_local_send(fd, &unsent))
            unsent.n = 0;
        if (st_fd_wait(fd, unsent.n > 0 ? 0 : STEP_MS) <= 0)
            continue;

        bool is_open = st_local_receive(fd, &received);
        if (received.n > ST_HTTP_RESPONSE_SIZE_MAX)
            return REMOTE_TOO_LONG;

        enum st_http_progress progress =
            st_http_response(st_buf_str(&received), &post->status, &post->answer);
        if (progress == ST_HTTP_WHOLE)
            return REMOTE_ANSWERED;
        if (progress == ST_HTTP_BROKEN)
            return fail(post, REMOTE_LOST, "the response is not HTTP/1.1");
        if (!is_open)
            return fail(post, REMOTE_LOST, "the connection ended before the answer");
    }
    return fail(post, REMOTE_LOST, "no answer came in time");
}

enum remote_fate remote_post_directly(struct remote_post *post)
{
    ST_AUTO(st_buf_release) struct st_buf request = {.alloc = st_alloc_libc()};
    write_request(post, &request);

    uint64_t until_ms = st_clock_ms(ST_CLOCK_BOOT) + post->timeout_ms;
    int connect_ms = post->timeout_ms < CONNECT_MS_MAX ? (int)post->timeout_ms : CONNECT_MS_MAX;
    ST_AUTO(st_fd_close)
    int fd = st_socket_connect(post->settings->host, post->settings->port, connect_ms);
    if (fd < 0)
        return fail(post, REMOTE_NOT_SENT, "no connection could be made");
    return exchange(post, fd, st_buf_str(&request), until_ms);
}
