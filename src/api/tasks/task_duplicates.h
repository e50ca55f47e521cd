/*
 * task_duplicates.h - what the library adds to engine/causal/task_same_key.h, where tasks with one key and title become one.
 *
 * The index chooses the lead from the log alone. Two things are not in the log, so records note them.
 * First, only the ledger knows claims: a twin that an agent holds becomes the lead. Second, a change
 * of the lead must not bring a folded twin back: so the lead is confirmed before it is changed.
 */
#ifndef ST_TASK_DUPLICATES_H
#define ST_TASK_DUPLICATES_H

#include "api/tasks/tasks.h"

/* The lead of a task, lent until the next read; the entity itself if it is not folded. Within a read.
 * NULL: out of memory. */
const char *st_twins_lead(strata *s, struct st_str entity);
/* These append entities, each with a NUL: the other twins of a task, and what any of its twins
 * depends on. Both are empty if it shares no key. Within a read. */
enum st_code st_twins_list(strata *s, const char *entity, struct st_buf *out);
enum st_code st_twins_dependencies(strata *s, const char *entity, struct st_buf *out);
/* Gives a task the dependencies of its twins, and names all of them by their leads. Within a read. */
enum st_code st_twins_fill(strata *s, struct st_str of, const struct st_task *t, strata_task *out);

/* Notes in the log which folded tasks are held. */
int st_twins_follow_claims(strata *s);
/* After the ledger has granted a task. ST_GRANT_REFUSED: a twin is held or done. */
int st_twins_check_grant(strata *s, const char *entity);

/* Call it outside a read, before a record with these operations on tasks that may have a key.
 * It also refuses what st_person_check_channels() does. */
int st_twins_before_record(strata *s, const struct st_op *ops, size_t count);
/* Before a task is reopened: its finished twins are set aside, or they would keep it finished. */
int st_twins_before_reopening(strata *s, const char *entity);

#endif
