/* range_output.h - the size of a task's change, and its commits. */
#ifndef ST_OUTPUT_RANGE_OUTPUT_H
#define ST_OUTPUT_RANGE_OUTPUT_H

#include "actions/output/json.h"

#include <stdio.h>

/* Adds the spans to the object `change` of docs/reference/json.md. It begins as an empty object. */
void out_change_add(json_t *change, const strata_span *spans, size_t count);
/* Sets the member "change" of `object`, if the task has one. `flags`: of strata_task_range(). Ends what
 * the library has lent. Returns a code of strata.h. */
int out_change_set(strata *s, const char *id, unsigned flags, json_t *object);

/* "lib 1a2b3c4, api 5d6e7f8", from the member "repositories" of a change. */
struct out_commits {
    char text[512];
};
struct out_commits out_repository_commits(const json_t *repositories);

/* "2 files, +30 -4", or "" if the figures are not known. `change` may be NULL. */
struct out_change_size {
    char text[80];
};
struct out_change_size out_change_size(const json_t *change);
/* The line of `show`. Prints nothing if `change` is NULL. With `id` NULL, it names no command. */
void out_put_change(FILE *f, const json_t *change, const char *id);

#endif
