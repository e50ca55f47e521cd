/* http_response.c - see http_response.h. */
#include "base/os/http_response.h"

#include <stdlib.h>
#include <strings.h>

bool st_take_through(struct st_str *s, const char *mark, struct st_str *before)
{
    const char *at = s->n > 0 ? memmem(s->p, s->n, mark, strlen(mark)) : NULL;
    if (at == NULL)
        return false;
    *before = st_take_front(s, (size_t)(at - s->p));
    return st_take_text(s, mark);
}

/* Takes headers or trailers, and the empty line. Sets *size if one of them gives it. */
static enum st_http_progress take_headers(struct st_str *s, uint64_t *size)
{
    static const char name[] = "content-length: ";
    for (struct st_str line; st_take_through(s, "\r\n", &line);) {
        if (line.n == 0)
            return ST_HTTP_WHOLE;
        if (line.n < sizeof name || strncasecmp(line.p, name, sizeof name - 1) != 0)
            continue;
        st_take_front(&line, sizeof name - 1);
        if (!st_take_digits(&line, ST_HTTP_RESPONSE_SIZE_MAX, size))
            return ST_HTTP_BROKEN;
    }
    return ST_HTTP_PART;
}

static enum st_http_progress take_chunks(struct st_str s, struct st_buf *body)
{
    for (struct st_str line; st_take_through(&s, "\r\n", &line);) {
        if (line.n == 0 || line.n > 8 || strspn(line.p, "0123456789abcdefABCDEF") != line.n)
            return ST_HTTP_BROKEN;
        uint64_t size = strtoull(line.p, NULL, 16);
        if (size == 0)
            return take_headers(&s, &size);
        if (s.n < size + 2)
            break;
        st_buf_add_str(body, st_take_front(&s, size));
        if (!st_take_text(&s, "\r\n"))
            return ST_HTTP_BROKEN;
    }
    return ST_HTTP_PART;
}

enum st_http_progress st_http_response(struct st_str received, uint64_t *status,
                                       struct st_buf *body)
{
    struct st_str line;
    uint64_t size = UINT64_MAX;
    if (received.n > ST_HTTP_RESPONSE_SIZE_MAX)
        return ST_HTTP_BROKEN;
    if (!st_take_through(&received, "\r\n", &line))
        return ST_HTTP_PART;
    if (!st_take_text(&line, "HTTP/1.1 ") || !st_take_digits(&line, 999, status))
        return ST_HTTP_BROKEN;
    enum st_http_progress progress = take_headers(&received, &size);
    if (progress != ST_HTTP_WHOLE)
        return progress;
    st_buf_reset(body);
    if (size == UINT64_MAX)
        progress = take_chunks(received, body);
    else if (received.n < size)
        progress = ST_HTTP_PART;
    else
        st_buf_add(body, received.p, size);
    return st_buf_allocate(body) ? progress : ST_HTTP_BROKEN;
}
