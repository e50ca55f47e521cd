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

/* What an interrupted request had done. */
enum st_earlier_writes {
    ST_WROTE_NOTHING,
    /* If the action runs again now, it makes no write a second time. A cluster that does not answer
     * may also have entries that this machine lacks, and refuses their repeats. */
    ST_MAY_HAVE_WRITTEN,
    ST_WRITES_UNKNOWN, /* they cannot be read, or are archived: the action must not run */
};

/* A random tag. */
uint64_t st_service_new_tag(void);
/* An end that cannot be read is 0. */
struct st_write_ends st_service_write_ends(strata *s);

void st_service_request_begin(strata *s, uint64_t tag);
/* After the begin of a repeat: collects the writes with its tag. */
enum st_earlier_writes st_service_request_resume(strata *s, struct st_write_ends since);
void st_service_request_end(strata *s);

#endif
