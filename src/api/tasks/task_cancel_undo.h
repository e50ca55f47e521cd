/*
 * task_cancel_undo.h - cancelling the task of an undo; see api/landing/landing_undo.c.
 *
 * If the revert never lands, the code of the undone tasks stays on the target. So the record that cancels the
 * undo also gives them their "done" back. Otherwise an agent would do their work a second time.
 */
#ifndef ST_TASK_CALL_OFF_H
#define ST_TASK_CALL_OFF_H

#include "api/tasks/tasks.h"

/* Of a task that was done when a person undid it: its `commit`, and on a second line its `landed`. */
#define ST_DONE_BEFORE_UNDO "done_before_undo"

/* Outside a read, in place of cancelling the task. STRATA_NOT_FOUND: it is no undo that has yet to land. */
[[nodiscard]] int st_task_call_off_undo(strata *s, const char *entity);

bool st_task_is_called_off(const strata_task *t);
/* Such an undo stays cancelled, because its revert would take off tasks that count as done. */
int st_task_refuse_called_off(strata *s, const strata_task *t);

#endif
