/*
 * archiving_by_jobs.h - lets ephemeral clones follow the automatic rule, so that joining stays quick while no
 * lasting replica is online. Only a rule that drops history makes the ledger's ref shorter, so only that is shared.
 */
#ifndef ST_ARCHIVING_BY_JOBS_H
#define ST_ARCHIVING_BY_JOBS_H

#include "api/handle/handle.h"
#include "api/internal/front_storage.h"

/* Records the rule for jobs, or its end, if the ledger is on a remote. */
[[nodiscard]] int st_jobs_archive_rule_set(strata *s, const strata_archive_rule *rule,
                                           bool drops_versions);
bool st_jobs_drop_versions(strata *s);
int st_jobs_archive_rule_get(strata *s, strata_archive_rule *out);
/* In an ephemeral clone that has just fetched. */
[[nodiscard]] int st_jobs_archive_if_due(strata *s);

/* archiving.c: strata_archive(), also in an ephemeral clone. */
[[nodiscard]] int st_lib_archive(strata *s, const strata_archive_options *o,
                                 struct st_dropped_versions *versions, strata_archived *out);

#endif
