/* task_pauses.h - what the rest of the library asks about pauses. */
#ifndef ST_TASK_PAUSES_H
#define ST_TASK_PAUSES_H

#include "api/tasks/tasks.h"

/* Whether an attribute of ST_RULES_ENTITY is a pause, and no rule. */
bool st_pause_is_attribute(struct st_str attribute);
/* Whether a person's pause is in force in such an attribute. *value is that pause, lent by `a`. */
bool st_pause_of_person(strata *s, const struct st_attribute *a, struct st_str *value);
/* Within a read: whether a person has paused this very channel. */
enum st_code st_channel_paused_by_person(strata *s, struct st_str channel, bool *paused);

/* What is paused now. Begin with {.channels = st_buf_new()}, and release that buffer. */
struct st_paused {
    bool workspace;
    struct st_buf channels; /* names, each with its NUL */
};
/* Within a read. */
enum st_code st_paused_read(strata *s, struct st_paused *out);
bool st_paused_covers(const struct st_paused *paused, struct st_str channel);
/* Within a read: whether a pause keeps agents from taking this task. */
enum st_code st_task_is_paused(strata *s, const char *entity, bool *paused);

/* STRATA_TIMEOUT, with the pause in the handle's error, if the query can get no task because of
 * pauses. Otherwise `some` (may be NULL) gets a phrase about a paused channel of the query, or "". */
int st_pause_check_query(strata *s, const strata_task_query *q, char *some, size_t some_size);
/* The same for one task. */
int st_pause_check_task(strata *s, const char *entity);

#endif
