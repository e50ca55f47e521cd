/*
 * remote_post.h - one attempt to post a request to the server.
 *
 * `strata` links no library for TLS. So for https:// or a proxy, another program carries the
 * request: strata-serve, or else curl. Both get the body on standard input, and the rest through a
 * pipe, in the form of curl's configuration. Both print the answer and then its status in three
 * digits, and exit with a code of libcurl.
 */
#ifndef ST_CLI_REMOTE_POST_H
#define ST_CLI_REMOTE_POST_H

#include "actions/remote/remote_settings.h"
#include "base/os/file_io.h"

/* The first argument with which strata-serve carries a request. The second is the pipe's path. */
#define REMOTE_CARRY "--carry"

#define REMOTE_HEADERS_MAX 4

enum remote_fate {
    REMOTE_ANSWERED,
    REMOTE_NOT_SENT,   /* the server has certainly not got the request */
    REMOTE_UNTRUSTED,  /* the same, and a repeat would not help: the server has not proved itself */
    REMOTE_NO_CARRIER, /* the same: no program here can carry it */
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

/* The path of strata-serve that belongs to `program`, the path of strata. False: it is not there. */
bool remote_find_serve(const char *program, struct st_pathname *out);

#endif
