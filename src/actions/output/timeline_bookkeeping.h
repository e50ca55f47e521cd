/* timeline_bookkeeping.h - which entries of the timeline are locks, or Strata's own messages and bookkeeping. */
#ifndef ST_OUTPUT_TIMELINE_BOOKKEEPING_H
#define ST_OUTPUT_TIMELINE_BOOKKEEPING_H

#include "actions/output/json.h"

/* Whether Strata, and not an agent, has chosen to write this attribute of a task, message or file. */
bool out_event_is_automatic(const strata_event *e);

/* Whether the entity has data that only Strata reads, such as the layout of a queue. A rule or an answer is none. */
bool out_entity_is_own_data(const char *entity);

/* Whether the entry is a usual step of the operation that books an attempt on a budget. */
bool out_entry_books_attempt(const json_t *entry);

/* `is_automatic`: one of the entry's events is. */
bool out_entry_is_internal(const json_t *entry, bool is_automatic);

#endif
