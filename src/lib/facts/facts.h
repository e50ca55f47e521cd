/* facts.h - what other parts of the library use of read marks and the history. */
#ifndef ST_FACTS_H
#define ST_FACTS_H

#include "lib/base/handle.h"

/* What the agent last read or wrote of an attribute; counter 0: nothing. */
void st_mark_get(strata *s, const char *entity, const char *attribute, struct st_dot *dot);
void st_mark_set(strata *s, const char *entity, const char *attribute, struct st_dot dot);
/* The agent was shown this attribute. */
void st_mark_read(strata *s, const strata_attribute *a, const struct st_attribute *from);

/* Closes the file of the marks. */
void st_marks_release(strata *s);

/* Finds the operation (dot, op) among the newest operations of an attribute; *number its entry. */
enum st_code st_history_find(strata *s, struct st_str entity, struct st_str attribute,
                             struct st_dot dot, uint32_t op, uint64_t *number);
/* Fills an event from entry `number`. */
enum st_code st_history_event(strata *s, uint64_t number, strata_event *out);
/* The value, member or absence that an event wrote. It borrows the strings of the event. */
strata_item st_item_of_event(const strata_event *e);
/* The attribute as it was: the latest value or absence and the members at that time. */
enum st_code st_history_as_of(strata *s, const char *entity, const char *attribute,
                              uint64_t as_of_ms, strata_attribute *out);
/* The attribute as the writer of entry `number` saw it just before that entry; without names. */
enum st_code st_history_before(strata *s, uint64_t number, strata_attribute *out);

#endif
