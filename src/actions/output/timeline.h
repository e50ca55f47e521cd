/*
 * timeline.h - the log and the ledger as one list, in words. docs/reference/cases.md describes an
 * entry.
 */
#ifndef ST_OUTPUT_TIMELINE_H
#define ST_OUTPUT_TIMELINE_H

#include "actions/output/json.h"

#define OUT_TIMELINE_KINDS "task|message|fact|file|operation|lock|reservation|agent|copy"

/* NULL and 0 mean no filter. */
struct out_timeline_query {
    const char *by, *task, *key, *kind;
    const char *file; /* or a directory; from the top of the work tree */
    uint64_t since_ms, until_ms;
    const char *before, *after; /* cursors: "older" and "next" of an earlier page */
    bool hides_internal;        /* see timeline_bookkeeping.h */
    bool hides_own_data;        /* see out_entity_is_own_data() */
    size_t limit;
};

bool out_timeline_is_cursor(const char *text);

/* Sets *out to a new {"entries", "more", "older", "next"}: the newest entries that fit, in the
 * order in which they happened. Returns a code of strata.h; STRATA_USAGE: a cursor is malformed. */
int out_timeline(strata *s, const struct out_timeline_query *query, json_t **out);

#endif
