/*
 * request_tag.h - lets a request that a kill has interrupted go on where it stopped.
 *
 * While a handle works for a request, each record and each entry of the ledger carries the request's
 * tag. So the tag is stored if and only if the write is. To resume the request, the server collects
 * these *earlier* writes (api/internal/service_request.h), and runs the action again. Where the action
 * comes to one of them, it gets that write's outcome, and writes nothing.
 *
 * A record has the tag as its incarnation, which only a heartbeat needs for itself.
 */
#ifndef ST_REQUEST_TAG_H
#define ST_REQUEST_TAG_H

#include "base/util/arena.h"
#include "engine/core/record.h"

/* This bit of a record's tag says that it was appended with ST_APPEND_ONCE. */
#define ST_TAG_ONCE 1U

/* An earlier record that was appended with ST_APPEND_ONCE. */
struct st_earlier_record {
    struct st_earlier_record *next;
    struct st_dot dot;
    struct st_hlc time;
    struct st_op *ops; /* of each, only the kind, the entity, the attribute and the value */
    size_t op_count;
    bool is_recalled;
};

/* All zero: the handle works for no request. */
struct st_request_tag {
    uint64_t tag; /* even */
    struct st_earlier_record *records;
    struct st_earlier_entry *entries; /* see api/coordination/earlier_entries.h */
    struct st_arena memory;           /* of both lists */
};

void st_request_tag_release(struct st_request_tag *request);

/* Puts the tag into a record that is about to be appended. */
void st_request_tag_record(const struct st_request_tag *request, struct st_record *r, bool once);
/* Copies a record of the request to the end of the list. False: out of memory. */
bool st_earlier_record_add(struct st_request_tag *request, const struct st_record *r);
/* If the request has appended this record before, sets its dot, its time and the name of its new
 * entity. Each earlier record stands for one append. */
bool st_earlier_record_recall(struct st_request_tag *request, struct st_record *r);
/* Whether an earlier record has written this attribute. */
bool st_earlier_record_writes(const struct st_request_tag *request, const char *entity,
                              const char *attribute);

#endif
