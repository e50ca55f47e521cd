/* task_output.h - tasks and messages, as all front ends print them. */
#ifndef ST_OUTPUT_TASK_OUTPUT_H
#define ST_OUTPUT_TASK_OUTPUT_H

#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"

/* 143 as a number, a name with a suffix as a text, and "" as null. */
json_t *out_json_task_name(const char *id);
/* With `whole`, also what can be large. */
json_t *out_json_task(const strata_task *t, bool whole);
json_t *out_json_task_details(const strata_task_details *d);
/* The answer to a change: the task, and what is ready now. */
json_t *out_json_task_changed(const strata_task_details *d);
json_t *out_json_rules(const strata_rules *r);
json_t *out_json_comment(const strata_comment *c);
json_t *out_json_message(const strata_message *m);

/* The state, as it follows "is". */
static inline struct out_excerpt out_task_state(const strata_task *t)
{
    return out_excerpt(t->in_review ? "in review" : t->state);
}
/* A line such as "data       TEXT", unless the text is empty. */
void out_put_field(FILE *f, const char *name, const char *text, size_t size);
/* The reason; in whole lines if it tells why the task did not land. */
void out_put_reason(FILE *f, const strata_task *t);
/* The checkpoint, with its author and age, and the result; the newer one first. */
void out_put_progress(FILE *f, const strata_task_details *d);
/* "ann, 5 min ago" */
void out_put_checkpoint_origin(FILE *f, const strata_task_details *d);
/* "review, 3 attempts". False: no rule is set, and nothing was printed. */
bool out_put_rules(FILE *f, const char *before, const strata_rules *r);
/* What a worker has to know beside the task: rules, comments, what its last holder left, and missing
 * commits. With `all`, no comment is left out. `job`: that of the reader, if it is an agent of `run`. */
struct st_job_note;
void out_put_briefing(FILE *f, const strata_task_details *d, bool all,
                      const struct st_job_note *job);
/* "14 is ready now; group 3 is done"; "" if the change had no effects. */
struct out_sentence {
    char text[600];
};
struct out_sentence out_effects(const strata_task_details *d);
/* ". 2 blocks the most (7 tasks): ..."; "" if no task blocks another. */
struct out_sentence out_bottleneck(strata *s);

/* The shell command that brings the commit into the work tree. */
#define OUT_COMMAND_SIZE 64
void out_commit_command(const strata_commit *c, char out[OUT_COMMAND_SIZE]);

#endif
