/* operations.h - shared by the files that implement once-only operations. */
#ifndef ST_OPERATIONS_H
#define ST_OPERATIONS_H

#include "api/coordination/ledger_access.h"

/* Reads an operation into *out, lent by the arena, and its row into *known, whose strings are not
 * valid. If there is none, the state is ST_OPERATION_NONE. */
int st_operation_look(strata *s, const char *key, strata_operation *out,
                      struct st_operation *known);
/* The same, but if the executor is dead, first records its lapse and sets *lapsed. If it had
 * started, the operation is then in doubt. */
[[nodiscard]] int st_operation_update(strata *s, const char *key, strata_operation *out,
                                      struct st_operation *known, bool *lapsed);
/* ST_RUN_ENDED also if it has no run. */
enum st_run_state st_operation_run(strata *s, const struct st_operation *o);
/* Submits a command that takes the executor for dead. If that rests on the loss of its machine, and
 * the machine is back, nothing is recorded. */
[[nodiscard]] int st_operation_submit_over(strata *s, const struct st_operation *known,
                                           struct st_command c);
/* strata_op_start() and strata_op_report() in one entry, without a result. It closes `executor` on success. */
[[nodiscard]] int st_operation_commit_granted(strata *s, const char *key, uint64_t token,
                                              int executor);
/* Copies an operation into the arena. `alive`: its executor lives. False: out of memory. */
bool st_operation_for_caller(strata *s, const struct st_operation *from, bool alive,
                             strata_operation *out);
/* Sets the error for a missing key: pruned, or unknown. Only the copy that decides can know that a
 * key is unknown. */
int st_operation_unknown(strata *s, const char *key);

/* Within a read: the given task if that is a valid name, else that of the agent's newest claim, or "". */
enum st_code st_operation_task(strata *s, const char *given, char task[STRATA_TASK_SIZE]);
/* The command that describes a proposal. It borrows the texts. */
struct st_command st_operation_description(const struct st_command *propose, struct st_str command,
                                           const char *directory, const char *task);
void st_operation_output_remove(const strata *s, const char *key);

/* ledger_texts.c. If the key has a text already, that stays. */
[[nodiscard]] int st_ledger_text_put(strata *s, const char *key, struct st_str text);
/* Lends the text, as last received. Empty: there is none. */
int st_ledger_text_get(strata *s, const char *key, struct st_str *out);

#endif
