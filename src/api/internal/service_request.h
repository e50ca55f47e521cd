/*
 * service_request.h - a handle that works for a request with an id. Each of its writes carries the
 * request's tag, so that a server that was killed can tell what the request had done, and go on.
 */
#ifndef ST_SERVICE_REQUEST_H
#define ST_SERVICE_REQUEST_H

#include "strata.h"

/* The ends of the log and of the ledger at some moment. Later writes come after them. */
struct st_write_ends {
    uint64_t cursor, position;
};

/* What an interrupted request had put into the log and the ledger. */
enum st_earlier_writes {
    ST_WROTE_NOTHING,
    ST_WROTE_SOME,        /* if the action runs again now, it makes none of them a second time */
    ST_WRITES_UNREADABLE, /* for now */
    ST_WRITES_FORGOTTEN,  /* an archive has taken them, or the ledger was shrunk */
};

/* A random tag. */
uint64_t st_service_new_tag(void);
/* An end that cannot be read is 0. */
struct st_write_ends st_service_write_ends(strata *s);

void st_service_request_begin(strata *s, uint64_t tag);
/* A killed process may have left a write halfway. After this, it is either there or lost for good.
 * False: that cannot be decided now, for example because the cluster does not answer. */
bool st_service_settle_writes(strata *s);
/* After that: collects the writes with its tag. */
enum st_earlier_writes st_service_request_resume(strata *s, struct st_write_ends since);
void st_service_request_end(strata *s);

#endif
