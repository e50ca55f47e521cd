/* recurring_output.h - rules and their occurrences, as all front ends print them. */
#ifndef ST_OUTPUT_RECURRING_OUTPUT_H
#define ST_OUTPUT_RECURRING_OUTPUT_H

#include "actions/output/task_output.h"

/* Null if the task does not recur. With `whole`, also the last result. */
json_t *out_json_recurrence(const strata_task *t, bool whole);
json_t *out_json_next_times(const strata_recurrence *r);

/* Times are on the clock of the rule's zone. For any other task, the next two give "". */
/* "Mon 2027-01-04 07:00, Tue 2027-01-05 07:00, Wed 2027-01-06 07:00 (Europe/Berlin)" */
struct out_sentence out_next_times(const strata_task *rule);
/* "every 0 7 * * * in UTC; last Sun 2027-01-03 07:00, done; next Mon 2027-01-04 07:00" */
struct out_sentence out_rule_summary(const strata_task *rule);

/* For a rule, its times. For an occurrence, its key and the last result. `job` may be NULL. */
void out_put_recurrence(FILE *f, const strata_task *t, const struct st_job_note *job);

/* A value of the attribute skipped_at: "2 times, ... to ...: REASON". "" if it is none. */
struct out_sentence out_skips(const char *value, size_t size);

#endif
