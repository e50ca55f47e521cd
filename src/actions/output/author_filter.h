/* author_filter.h - what `--by` selects in the timeline, and what each author has done. An `int` is a code of strata.h. */
#ifndef ST_OUTPUT_AUTHOR_FILTER_H
#define ST_OUTPUT_AUTHOR_FILTER_H

#include "actions/output/timeline.h"

#define OUT_BY_HELP "only the changes of this machine, agent, session or person, or AGENT@MACHINE"

bool out_entry_is_by(strata *s, const json_t *entry, const char *by);
/* `entries` has all that `by` selects now. If that name is unknown or ambiguous, returns a new string that says so and
 * lists the candidates. Otherwise NULL. */
json_t *out_author_refusal(strata *s, const char *by, const json_t *entries);
/* Appends a row for each author who has changed files, tasks or facts since that time. */
int out_author_summary(strata *s, uint64_t since_ms, json_t *rows);
void out_row_add(json_t *row, const char *key, uint64_t count); /* to a number that it has */

#endif
