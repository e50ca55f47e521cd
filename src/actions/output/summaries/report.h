/*
 * report.h - what the fleet did in a period. `strata report`, the last screen of `strata run`, the page
 * and a notification all show this one object. docs/reference/json.md lists its members.
 *
 * A report is derived from the log and the ledger, so it covers all agents, and survives any crash.
 */
#ifndef ST_OUTPUT_REPORT_H
#define ST_OUTPUT_REPORT_H

#include "actions/output/escapes_and_times.h"
#include "actions/output/run_records.h"
#include "engine/core/own_entities.h"

#include <stdio.h>

/* On the wall clock. */
struct report_period {
    uint64_t since_ms, until_ms;
    const struct run_record *run; /* borrowed; NULL: the period is not that of a run */
};

/* The report of a run also has the tasks that it left unfinished, and that have ended since. */
struct report_period report_period_of(const struct run_record *run);
/* Events count until then. A crashed run ends with its last heartbeat, but its jobs go on for some seconds. */
uint64_t report_last_event_ms(struct report_period period);

/* Sets *out to a new report, whose lists have at most `limit` entries (0: all). Returns a code of
 * strata.h. */
int report_make(strata *s, struct report_period period, size_t limit, json_t **out);
/* Removes all that may quote an agent or a command's output. */
void report_remove_quotes(json_t *report);

/* --- report_tasks.c --------------------------------------------------------------------------- */

/* Sets the members "done", "failed", "cancelled", "unfinished" and "causes". `ended` has, by task, the time
 * of its last end. Returns a code of strata.h. */
int report_add_tasks(strata *s, struct report_period period, json_t *ended, size_t limit,
                     json_t *report);
/* Counts the unfinished tasks of the query, without recurring rules and their parts. */
int report_count_unfinished(strata *s, strata_task_query query, uint64_t *count);

/* --- report_words.c --------------------------------------------------------------------------- */

/* For an array of tasks' ids, a new string such as "1-3, 7". */
json_t *report_task_numbers(const json_t *ids);
/* The start of a task's result, on one line. */
struct out_excerpt report_summary_of(struct st_str result);
/* For a report's "costs", a new array with the sum for each unit. */
json_t *report_cost_totals(const json_t *costs);

struct report_span_words {
    char text[40]; /* "2 h 5 min" */
};
struct report_span_words report_span(uint64_t ms);
/* The start of the period, or the workspace's first record if that is later. */
uint64_t report_counted_since_ms(const json_t *report);

/* --- report_text.c ---------------------------------------------------------------------------- */

/* Git's usual abbreviation. */
#define REPORT_COMMIT_SHOWN 7

void report_put(FILE *f, const json_t *report);
/* One line with the counts and the cost, as a new string. */
json_t *report_summary(const json_t *report);
/* What became of a done task's work: "on main, 1a2b3c4" or "no code"; "" without a landing rule. */
struct out_excerpt report_work_of(const json_t *task);
/* The lines of the section "Worth a look", as a new array of strings. */
json_t *report_remark_lines(const json_t *report);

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
 * `queued` has [from, to] for each time that a task waited to land. Returns a code of strata.h.
 * Nothing counts as waiting before `oldest_ms`. */
int report_add_time(strata *s, struct report_period period, uint64_t oldest_ms,
                    const json_t *queued, json_t *report);
/* Adds "lanes" to the report's chart: for each job, when it held which task. Returns a code of strata.h. */
int report_add_lanes(strata *s, struct report_period period, json_t *report);

#endif
