/* once_keys.h - what Strata's own programs need of idempotency keys, beyond strata.h. */
#ifndef ST_ONCE_KEYS_H
#define ST_ONCE_KEYS_H

#include "base/pure/buffer.h"
#include "strata.h"

/* Whether the ledger, as last received, has the key with these parameters. It needs an open ledger. */
bool st_operation_has_parameters(strata *s, const char *key, struct st_str parameters);
/* Whether it has the key, or has pruned it. A key that is free again after a grant does not count. */
bool st_operation_is_taken(strata *s, const char *key);

/* strata_op_begin() for parameters that differ between machines. `portable` is a hash of a form that does not, or 0.
 * A key is still bound to the parameters of its first request, but it accepts others with the same portable form. */
int st_op_begin_portable(strata *s, const strata_op_request *request, uint64_t portable,
                         strata_op_answer *out);

/* strata_op_period_key() for a call that began `age_ms` ago. If the ledger is out of reach, it fails, but `out`
 * has the key as far as this replica knows. After other errors, `out` may be empty. */
int st_period_key(strata *s, const char *key, int per, const char *zone, uint64_t age_ms,
                  char out[STRATA_NAME_SIZE_MAX + 1]);
/* Makes that period a pending item until a call has taken its key. Keeps the handle's error. */
void st_period_note_missed(strata *s, const char *period_key);

/* The parts of the output of the run with this fencing token (engine/strong/rules/once_result.h). */
[[nodiscard]] int st_output_part_put(strata *s, uint64_t token, uint64_t number,
                                     struct st_str part);
/* The same, but on a Git remote, the part may wait for the next one, and share its push. So until the last part or an
 * error, the handle may submit nothing else. After an error, earlier parts may be missing too. */
[[nodiscard]] int st_output_part_gather(strata *s, uint64_t token, uint64_t number,
                                        struct st_str part);
/* Lends the part. Empty: it is missing. */
int st_output_part_get(strata *s, uint64_t token, uint64_t number, struct st_str *out);

#endif
