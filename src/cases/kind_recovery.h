/* kind_recovery.h - the cases that a recovery leaves. Functions return a code of strata.h. */
#ifndef ST_CASES_KIND_RECOVERY_H
#define ST_CASES_KIND_RECOVERY_H

#include "cases/cases_internal.h"

/* Adds what is left, and the answer that settles the unstarted keys, to the case "new-keys". */
int out_new_keys_case_describe(strata *s, struct out_case *c);

/* OUT_QUARANTINE: in a cluster, one case for each ledger in quarantine. */
int out_quarantine_cases_find(struct out_cases *all);
int out_quarantine_case_describe(strata *s, struct out_case *c);

/* Sets *out to a new array of the operations that only this ledger in quarantine has. */
int out_lost_operations(strata *s, const char *name, json_t **out);
/* One of them for people, as a new string. */
json_t *out_lost_operation_line(const json_t *operation);

#endif
