/* diagnosis_internal.h - what the files behind diagnosis.h share. An `int` is a code of strata.h. */
#ifndef ST_OUTPUT_DIAGNOSIS_INTERNAL_H
#define ST_OUTPUT_DIAGNOSIS_INTERNAL_H

#include "actions/output/summaries/diagnosis.h"

/* Takes `why`. */
json_t *diagnosis_new(const struct task_facts *t, enum task_cause cause, json_t *why);
/* The words follow "strata", and end with NULL. */
void diagnosis_add_step_words(json_t *diagnosis, const char *label, const char *const *words);
#define DIAGNOSIS_ADD_STEP(diagnosis, label, ...)                                                  \
    diagnosis_add_step_words(diagnosis, label, (const char *const[]){__VA_ARGS__, NULL})
void diagnosis_add_cancel_step(json_t *diagnosis, const struct task_facts *t);

/* For a task in the stage "landing", once the workspace is read. */
int diagnose_landing(struct diagnoser *d, const struct task_facts *t, json_t **out);
/* For a task in the stage "waiting". */
int diagnose_waiting(struct diagnoser *d, const struct task_facts *t, json_t **out);
/* For a task that does not wait for others. */
int diagnose_own_cause(struct diagnoser *d, const struct task_facts *t, json_t **out);

#endif
