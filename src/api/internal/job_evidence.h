/* job_evidence.h - the jobs behind operations and locks, and how pruned keys ended. For Strata's own programs. */
#ifndef ST_JOB_EVIDENCE_H
#define ST_JOB_EVIDENCE_H

#include "strata.h"

struct st_job_evidence {
    char name[STRATA_NAME_SIZE_MAX + 1]; /* "": it was granted to no job, or cannot be read */
    uint64_t pushed_ms;                  /* the job's last push, by its own clock; 0: unknown */
};

/* Both need an open ledger, and end no loan. So a visitor of strata_lock_each() may call them. */
struct st_job_evidence st_operation_job(strata *s, const char *key);
struct st_job_evidence st_lock_job(strata *s, const char *name);
/* Whether the operation may still run in another job, until an operator says that the job is gone. */
bool st_operation_awaits_job(strata *s, const char *key);

/* A server sends these numbers. */
enum st_pruned_outcome {
    ST_PRUNED_UNKNOWN,
    ST_PRUNED_SUCCESS,
    ST_PRUNED_FAILURE,
    ST_PRUNED_MISMATCH,
};
/* For a request that has got STRATA_OP_PRUNED. */
enum st_pruned_outcome st_pruned_outcome(strata *s, const strata_op_request *request,
                                         uint64_t portable);

#endif
