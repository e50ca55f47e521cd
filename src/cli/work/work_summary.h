/* work_summary.h - counts what a worker has done. A task may take several attempts. */
#ifndef ST_CLI_WORK_SUMMARY_H
#define ST_CLI_WORK_SUMMARY_H

#include "cli/base/cli.h"
#include "run/verdict.h"

struct work_tally {
    uint64_t attempts, failed_attempts;
    json_t *outcomes; /* by task, that of its last attempt; NULL before the first */
};

void work_tally_add(struct work_tally *t, const char *task, enum work_outcome outcome);
/* Prints the sums as a note. */
void work_tally_print(const struct work_tally *t, struct cli *c);
void work_tally_release(struct work_tally *t);

#endif
