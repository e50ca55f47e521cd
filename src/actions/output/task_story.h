/* task_story.h - how `show` begins: a task's outcome, its attempts, and what a person can do now. */
#ifndef ST_OUTPUT_TASK_STORY_H
#define ST_OUTPUT_TASK_STORY_H

#include "actions/output/json.h"

#include <stdio.h>

/* Of a finished task, with its reason. */
void task_story_put_outcome(FILE *f, const strata_task *t);
/* `attempts` is the list of attempts_of_task(). */
void task_story_put_attempts(FILE *f, const strata_task *t, const json_t *attempts);
/* For a failed task: where to see what its agent did. */
void task_story_put_transcript(FILE *f, const strata_task *t, const json_t *attempts);

#endif
