/*
 * report.h - what the fleet did in a period. `strata report`, the last screen of `strata run`, the page
 * and a notification all show this one object. docs/reference/json.md lists its members.
 *
 * A report is derived from the log and the ledger, so it covers all agents, and survives any crash.
 */
#ifndef ST_OUTPUT_REPORT_H
#define ST_OUTPUT_REPORT_H

#include "actions/output/json.h"
#include "engine/core/own_entities.h"

#include <stdio.h>

/* On the wall clock. */
struct report_period {
    uint64_t since_ms, until_ms;
};

/* Sets *out to a new report, whose lists have at most `limit` entries (0: all). Returns a code of
 * strata.h. */
int report_make(strata *s, struct report_period period, size_t limit, json_t **out);

/* Counts the unfinished tasks of the query, without recurring rules and their parts. */
int report_count_unfinished(strata *s, strata_task_query query, uint64_t *count);

/* Notes the period of this copy's last `run`; until_ms 0: it has not ended. False: see errno. */
bool report_note_run(strata *s, struct report_period period);
/* False: there was none. */
bool report_last_run(strata *s, struct report_period *out);

/* --- report_text.c ---------------------------------------------------------------------------- */

/* Git's usual abbreviation. */
#define REPORT_COMMIT_SHOWN 7

void report_put(FILE *f, const json_t *report);
/* One line with the counts and the cost, as a new string. */
json_t *report_summary(const json_t *report);

struct report_span_words {
    char text[40]; /* "2 h 5 min" */
};
struct report_span_words report_span(uint64_t ms);

/* --- report_last_words.c ---------------------------------------------------------------------- */

/* Adds "last_words" to the failed tasks that have some. Transcripts stay on their machine, so a report that
 * leaves it goes without. */
void report_add_last_words(strata *s, json_t *report);

/* --- report_markdown.c ----------------------------------------------------------------------- */

void report_put_markdown(FILE *f, const json_t *report);

/* --- report_run_branch.c --------------------------------------------------------------------------- */

/* Sets the member "nights" if a night's branch has something new. Runs Git. Returns a code of strata.h. */
int report_add_nights(strata *s, json_t *report);
/* For an entry of that list: its command or address, and the sentence before that. Both are lent. */
const char *report_way_to_open(const json_t *night);
const char *report_night_advice(const json_t *night);

/* --- report_time.c ---------------------------------------------------------------------------- */

/* Sets the members "attempts", "time" and "chart", and "queue_delay_ms" if the queue has held the work up.
 * `queued` has [from, to] for each time that a task waited to land. Returns a code of strata.h. */
int report_add_time(strata *s, struct report_period period, const json_t *queued, json_t *report);
/* Adds "lanes" to the report's chart: for each job, when it held which task. Returns a code of strata.h. */
int report_add_lanes(strata *s, struct report_period period, json_t *report);

#endif
