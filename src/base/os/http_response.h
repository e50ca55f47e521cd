/* http_response.h - finds the end and the body of a response, from etcd or from `strata serve`. */
#ifndef ST_HTTP_RESPONSE_H
#define ST_HTTP_RESPONSE_H

#include "base/pure/buffer.h"

/* etcd's largest reply has four segments, each a little over one batch, in base64. Bytes. */
#define ST_HTTP_RESPONSE_SIZE_MAX ((size_t)16 * 1024 * 1024)

enum st_http_progress { ST_HTTP_PART, ST_HTTP_WHOLE, ST_HTTP_BROKEN };
/* Reads an HTTP/1.1 response. If it is whole, *body is its body, with a NUL behind it. */
enum st_http_progress st_http_response(struct st_str received, uint64_t *status,
                                       struct st_buf *body);

/* Takes everything up to the end of `mark`. False: it is not there. */
bool st_take_through(struct st_str *s, const char *mark, struct st_str *before);

#endif
