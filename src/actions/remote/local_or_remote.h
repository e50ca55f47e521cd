/*
 * local_or_remote.h - how `once`, `spend`, `lock` and `work` reach their workspace, here or on a server.
 *
 * Each reach_NAME() is strata_NAME() if it gets a handle. With NULL, it calls an action on the server
 * of STRATA_URL, and lends what it returns until the next call.
 *
 * A server cannot see whether a process lives. So there, all that a command holds has a term, and
 * nothing has a run file. A call that a caller makes while its command runs gives up within seconds.
 */
#ifndef ST_CLI_REMOTE_REACH_H
#define ST_CLI_REMOTE_REACH_H

#include "actions/output/prompt.h"
#include "api/internal/job_evidence.h"

#include <jansson.h>

const strata_error *reach_last_error(strata *s);
/* On a server, *run is 0 and *fd is -1. */
int reach_run_begin(strata *s, uint64_t *run, int *fd);

/* --- local_or_remote_ledger.c --------------------------------------------------------------------------- */

/* From a server, *out has only the token and left_ms. */
int reach_lock_acquire(strata *s, const char *name, uint64_t ttl_ms, uint64_t wait_ms, uint64_t run,
                       strata_lock *out);
int reach_lock_renew(strata *s, const char *name, uint64_t token, uint64_t ttl_ms);
[[nodiscard]] int reach_lock_release(strata *s, const char *name, uint64_t token);
int reach_server_fence(const char *name, uint64_t token);

int reach_op_period_key(strata *s, const char *key, int per, const char *zone, uint64_t age_ms,
                        char out[STRATA_NAME_SIZE_MAX + 1]);
[[nodiscard]] int reach_output_part_put(strata *s, const char *key, uint64_t token, uint64_t number,
                                        struct st_str part);
int reach_output_part_get(strata *s, uint64_t token, uint64_t number, struct st_str *out);
/* For a server, the request needs a term. If the operation is to run, *left_ms is what is left of it. */
int reach_op_begin(strata *s, const strata_op_request *request, uint64_t portable,
                   strata_op_answer *answer, uint64_t *left_ms);
/* Right after that call has answered STRATA_OP_PRUNED. */
enum st_pruned_outcome reach_op_pruned(strata *s, const strata_op_request *request,
                                       uint64_t portable);
int reach_op_renew(strata *s, const char *key, uint64_t token, uint64_t term_ms);
int reach_op_report(strata *s, const char *key, uint64_t token, struct st_str result, int executor);
int reach_op_refuse(strata *s, const char *key, uint64_t token, const char *proof, int executor);
int reach_op_abandon(strata *s, const char *key, uint64_t token, int executor);
int reach_op_retry(strata *s, const char *key);
int reach_op_checked(strata *s, const char *key, const char *evidence, struct st_str result);
int reach_op_get(strata *s, const char *key, strata_operation *out);

/* strata_spend_settle() with STRATA_AMOUNT_NONE. */
[[nodiscard]] int reach_spend_make_unknown(strata *s, const char *key);
/* From a server, the spend has only its key, state, unit and set_aside. */
int reach_spend_get(strata *s, const char *key, strata_spend_visit *visit, void *arg);

/* The last output of a command. A server gets it at the end. */
struct reach_output {
    int kind; /* STRATA_OUTPUT_... */
    const char *name;
    strata_output_writer *writer;
    struct st_buf tail; /* for a server */
};
/* Borrows the name. */
struct reach_output reach_output_begin(strata *s, int kind, const char *name);
/* `output` may be NULL. */
void reach_output_add(struct reach_output *output, struct st_str bytes);
void reach_output_end(struct reach_output *output, bool succeeded);

/* --- local_or_remote_tasks.c ---------------------------------------------------------------------------- */

void reach_beat(strata *s);
/* A server takes only the channels from the query. */
int reach_task_next(strata *s, const strata_task_query *query, uint64_t wait_ms, uint64_t term_ms,
                    uint64_t run, strata_task_taken *out);

/* From a server, a task has only its title, key, state, checkpoint, in_review and finished. */
int reach_task_get(strata *s, const char *id, strata_task *out);
/* And its details have only the commit, and the rules for the timeout and the attempts. */
int reach_task_describe(strata *s, const char *id, unsigned flags, strata_task_details *out);
/* These two take the details that the last call has lent. The JSON is a new reference. */
json_t *reach_task_json(strata *s, const strata_task_details *details);
const char *reach_task_last_result(strata *s, const strata_task_details *details);
/* brief_write(). A server takes only the task and the template from the request. */
int reach_brief_write(strata *s, const struct brief_request *request, struct st_buf *out);

int reach_task_check(strata *s, const char *id, uint64_t token);
int reach_task_renew(strata *s, const char *id, uint64_t token, uint64_t term_ms);
int reach_task_checkpoint(strata *s, const char *id, uint64_t token, struct st_str text,
                          uint64_t term_ms);
/* strata_task_update() for this one rule. */
int reach_task_limit_attempts(strata *s, const char *id, uint64_t attempts);

int reach_task_not_now(strata *s, const char *id, uint64_t token, const char *why);
[[nodiscard]] int reach_task_set_aside(strata *s, const char *id, uint64_t token, const char **why);
/* Only for a server; see actions/tasks/partial_work.h. */
int reach_task_tell_partial(const char *id, uint64_t token, uint64_t elapsed_ms,
                            struct st_str message);
[[nodiscard]] int reach_task_finish(strata *s, const strata_task_end *end);

#endif
