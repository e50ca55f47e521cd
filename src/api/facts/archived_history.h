/* archived_history.h - the history before the snapshot's cut. All within a read. A notice names
 * each gap that a call meets. */
#ifndef ST_ARCHIVED_HISTORY_H
#define ST_ARCHIVED_HISTORY_H

#include "api/facts/facts.h"

/* Prepares the two calls below. */
enum st_code st_archived_begin(strata *s);
/* Reads the event after *cursor. ST_NOT_FOUND: that is in a gap, and *cursor is now the gap's end. */
enum st_code st_archived_next(strata *s, uint64_t *cursor, struct st_past_op *out);
/* Goes from past->cursor to the write before it, on an entity or one attribute. Begin with a cursor
 * of 0. Gaps that begin after as_of_ms do not matter. ST_NOT_FOUND: there is no earlier write. */
enum st_code st_archived_before(strata *s, struct st_str entity, struct st_str attribute,
                                uint64_t as_of_ms, struct st_past_op *past);

#endif
