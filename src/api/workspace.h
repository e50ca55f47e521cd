/* workspace.h - shared by the files that span facts, tasks, files and the ledger. */
#ifndef ST_WORKSPACE_H
#define ST_WORKSPACE_H

#include "api/handle/handle.h"
#include "engine/store/log/log_receive.h"

/* The state directory: `state_dir` if given, else the one of `dir`. */
enum st_code st_lib_state_of(const char *dir, const char *state_dir, char out[ST_PATH_SIZE],
                             struct st_fault *fault);

/* strata_init(). `replica` is 0, or that of ephemeral clones. `workspace` is 0, or the one to join unasked. */
[[nodiscard]] int st_init_state(const char *dir, const strata_init_options *options,
                                uint64_t replica, uint64_t workspace, strata_init_result *result,
                                strata_error *error);
#define ST_HINT_MOVE_FOR_JOBS                                                                      \
    "an operator can put it there with `strata coordinator move --to-remote REMOTE`"

/* Call it after receiving records with log.receive_op set; `code` is the result. Reports what
 * happened, and remembers how many records of other copies wait. */
int st_lib_received(strata *s, enum st_code code, const struct st_received *in);
/* Counts the conflicts. Call it before receiving records: it also gives the log its context. */
int st_lib_pending(strata *s, uint64_t *count);

/* Receives the records that a `git fetch` has brought, and sets *took if there were any. Asks no
 * remote. If Git's references are unchanged, it starts no process and costs about 10 us. Call it
 * outside a read; it resets the arena. After a fault the caller may go on: the next call tries
 * again. */
[[nodiscard]] int st_sync_take_fetched(strata *s, bool *took);
/* The same for one remote, whether its references have changed or not. */
struct st_git_fetched;
[[nodiscard]] int st_sync_take_fetched_from(strata *s, const char *remote,
                                            struct st_git_fetched *ledger);
/* The repository of the state directory, when that is in its usual place; else the one around dir. */
bool st_lib_repository(const strata *s, const char *dir, char out[ST_PATH_SIZE]);

/* --- remote_ledger_host.c --------------------------------------------------------------------- */

extern const struct st_git_host st_lib_git_host;
bool st_lib_ledger_is_on(strata *s, const char *remote);

#endif
