/* held_tasks.h - adds a task that waits for an operator from its first record on, or that continues another. */
#ifndef ST_HELD_TASKS_H
#define ST_HELD_TASKS_H

#include "strata.h"

/* As strata_task_add(), but a new task has this open question. NULL: none. */
[[nodiscard]] int st_task_add_asking(strata *s, const strata_task_new *task, unsigned flags,
                                     const char *question, char id[STRATA_TASK_SIZE],
                                     bool *existed);
/* Gives its question to a task that has the state STRATA_STATE_ASKING. */
[[nodiscard]] int st_task_list_question(strata *s, const char *id, const char *question,
                                        unsigned flags);
/* Gives the rest of a partial task that task's plan and landing rule. An agent must not change the rule of other
 * work, so nothing happens if `rest` was added before `since_ms`. */
int st_task_inherit(strata *s, const char *rest, const char *task, uint64_t since_ms);

#endif
