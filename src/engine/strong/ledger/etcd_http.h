/*
 * etcd_http.h - requests to etcd's JSON gateway, and its replies. Pure.
 *
 * In the replies that the engine reads, each string is a number or base64. So a field can be found
 * by its name, and the library needs no JSON parser.
 */
#ifndef ST_ETCD_HTTP_H
#define ST_ETCD_HTTP_H

#include "base/os/http_response.h"

/* Appends `pattern` with " for each '. %k stands for a C string and %v for a struct st_str, both as
 * base64 in quotes; %u stands for a uint64_t in quotes. */
void st_http_add(struct st_buf *out, const char *pattern, ...);

/* The value of the first field with this name, without quotes. Empty if there is none. */
struct st_str st_http_field(struct st_str json, const char *name);
uint64_t st_http_number(struct st_str json, const char *name); /* 0 if there is none */

struct st_etcd_pair {
    struct st_str key, value;
    uint64_t revision; /* of its last change */
};
/* A reply about keys, with at most one range. */
struct st_etcd_reply {
    uint64_t revision;
    bool succeeded;             /* a transaction's comparisons held */
    struct st_etcd_pair *pairs; /* by revision, then by key; lent until the next decode */
    size_t count;
    struct st_buf list, bytes;
};
bool st_http_decode(struct st_str json, struct st_etcd_reply *out);

#endif
