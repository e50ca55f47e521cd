/*
 * unsent_results.h - the results of operations whose report has not reached a Git remote.
 *
 * A refusal or an outage may outlast the executor. So it leaves <state>/results/<fencing token>,
 * which has the key, a zero byte and the result. The ledger accepts a report until the operation is
 * settled or runs again, also while it is in doubt.
 */
#ifndef ST_UNSENT_RESULTS_H
#define ST_UNSENT_RESULTS_H

#include "api/coordination/ledger_access.h"

#define ST_UNSENT_RESULTS_DIR "results"

/* After the report has failed with `code`. A saved result may still reach the ledger, so the error
 * then becomes STRATA_OUTCOME_UNKNOWN. With another engine, it only returns `code`. */
[[nodiscard]] int st_unsent_result_save(strata *s, const struct st_command *report, int code);
void st_unsent_result_forget(strata *s, uint64_t token);
/* Reports them and the notes of unstarted.h, and returns whether some are left. Keeps the handle's error.
 * Needs an open ledger. */
[[nodiscard]] bool st_unsent_results_send(strata *s);

#endif
