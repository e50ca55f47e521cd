/*
 * operator_guard.h - keeps a write of a fact from doing what only a person may do.
 *
 * A pause, or the answer to a case, is a fact of one of Strata's own entities. Its command asks for a
 * person. But facts, views, imports and settled conflicts can write the same attribute, and all of them
 * end in st_lib_append(). So the guard sits there. The column `for_people` in engine/core/own_entities.c says
 * which writes it refuses. A command that has made its own check passes ST_APPEND_UNGUARDED.
 */
#ifndef ST_LIB_TASKS_PERSON_GUARD_H
#define ST_LIB_TASKS_PERSON_GUARD_H

#include "api/handle/handle.h"

void st_person_guard_install(strata *s);

/* --- changes of tasks that would have the same effect ----------------------------------------- */

/* Outside a read: refuses to move a task out of a channel that a person has paused. Updates, imports and
 * edits of views all come here, through st_twins_before_record(). */
int st_person_check_channels(strata *s, const struct st_op *ops, size_t count);
/* Within a read, before an import gives a task this state. A file knows nothing of questions, and a tick
 * is no review of one's own work. Returns what the task has to wait for instead, or NULL. */
const char *st_person_awaited(strata *s, const char *entity, const strata_task *t,
                              const char *state);

#endif
