/* times.h - timestamps in JSON and YAML. Pure. */
#ifndef ST_ENTRY_TIMES_H
#define ST_ENTRY_TIMES_H

#include "engine/entries/entries.h"

/* Two timestamps can be compared only if they have the same form. */
enum st_time_form {
    ST_TIME_NONE,
    ST_TIME_UNIX,    /* seconds or milliseconds, from 2017 on, so that few other numbers pass */
    ST_TIME_ZONED,   /* an ISO 8601 date and time, with "Z" or an offset */
    ST_TIME_NO_ZONE, /* one without; it is read as UTC */
};

struct st_timestamp {
    enum st_time_form form;
    int64_t us; /* since 1970 */
};

struct st_timestamp st_timestamp_of(struct st_str value);
/* Whether a member's key plainly says when something last happened, as "last_run" does. Any other time may be a cursor,
 * and a later one would make a program skip work. By the first rules, each key is a stamp. */
bool st_is_stamp(const struct st_node *member, uint64_t rules);

#endif
