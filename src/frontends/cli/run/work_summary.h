/* work_summary.h - counts what a worker has done. A task may take several attempts. */
#ifndef ST_CLI_WORK_SUMMARY_H
#define ST_CLI_WORK_SUMMARY_H

#include "frontends/cli/common/cli.h"
#include "runner/scheduler/attempt_verdict.h"

struct work_summary {
    uint64_t attempts, failed_attempts;
    json_t *outcomes; /* by task, that of its last attempt; NULL before the first */
};

void work_summary_add(struct work_summary *t, const char *task, enum work_outcome outcome);
/* Prints the sums as a note. */
void work_summary_print(const struct work_summary *t, struct cli *c);
void work_summary_release(struct work_summary *t);

#endif
