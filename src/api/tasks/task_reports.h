/* task_reports.h - the steps that decide one report. See task_reports.c, and tasks.h for the rest. */
#ifndef ST_TASK_REPORTS_H
#define ST_TASK_REPORTS_H

#include "api/tasks/tasks.h"

struct st_report_decision {
    const char *entity, *text; /* lent by an arena */
    char agent[ST_AGENT_SIZE_MAX + 1];
    struct st_claim_end end;
    bool is_readable;
    int answer; /* of the ledger, if the entry was gathered */
};

/* *out is all zero, and stays so if the task has no report for this machine to decide. */
int st_report_decision_read(strata *s, const char *entity, struct st_arena *arena,
                            struct st_report_decision *out);
/* Submits the end as its agent. STRATA_CONFLICT: it is refused. */
[[nodiscard]] int st_report_decision_submit(strata *s, const struct st_report_decision *d);
/* After a Git remote's refusal: fails with what has happened to the task. */
int st_report_explain_lost_claim(strata *s, const struct st_claim_end *end);
/* Removes the report, without a flush. `code` is its answer, and the handle has the text of a refusal. */
[[nodiscard]] int st_report_decision_end(strata *s, const struct st_report_decision *d, int code);

#endif
