/* clocks.h - whether the machines agree on the time, and on the time zone. */
#ifndef ST_CLOCKS_H
#define ST_CLOCKS_H

#include "base/pure/buffer.h"
#include "strata.h"

/* Tells the other replicas this machine's time zone, unless they know. A failure is ignored. */
void st_replica_announce_zone(strata *s);
/* Appends the time zone of each other replica that has told it and has not left, with a NUL. */
void st_other_zones_list(strata *s, struct st_buf *out);

/* After contact with the other machines: notes whether their clocks disagree with this one. */
void st_clock_note_disagreement(strata *s);
/* How far this clock is ahead of theirs, if they have disagreed for over an hour, and still do. Else 0. */
int64_t st_clock_lasting_error_ms(strata *s, uint64_t *since_ms);

#endif
