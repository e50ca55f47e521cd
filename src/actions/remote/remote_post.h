/*
 * remote_post.h - one attempt to post a request to the server.
 *
 * `strata` links no library for TLS, since loading one would slow each command. So for https:// or a
 * proxy, the program curl carries the request. It gets the body on standard input, and the rest through
 * a pipe, as its configuration. It prints the answer, and then its status in three digits.
 */
#ifndef ST_CLI_REMOTE_POST_H
#define ST_CLI_REMOTE_POST_H

#include "actions/remote/remote_settings.h"
#include "base/os/file_io.h"

#define REMOTE_HEADERS_MAX 4

enum remote_fate {
    REMOTE_ANSWERED,
    REMOTE_NOT_SENT,   /* the server has certainly not got the request */
    REMOTE_UNTRUSTED,  /* the same, and a repeat would not help: the server has not proved itself */
    REMOTE_NO_CARRIER, /* the same: curl is not installed */
    REMOTE_LOST,       /* the server may have got it */
    REMOTE_TOO_LONG,   /* the answer is larger than ST_HTTP_RESPONSE_SIZE_MAX */
};

struct remote_post {
    /* in; all borrowed */
    const struct remote_settings *settings;
    const char *route;                           /* "/v1/next" */
    const char *headers[REMOTE_HEADERS_MAX + 1]; /* "Name: value"; then NULL */
    struct st_str body;
    uint64_t timeout_ms;
    /* out */
    uint64_t status;
    struct st_buf answer; /* the caller sets it up, and releases it */
    char why[256];        /* there is no answer */
};

enum remote_fate remote_post_directly(struct remote_post *post);
enum remote_fate remote_post_by_carrier(struct remote_post *post);

#endif
