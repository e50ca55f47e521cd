/*
 * landing_output.h - rules of landing and the queue, as text and as JSON (docs/reference/json.md).
 */
#ifndef ST_OUTPUT_LANDING_OUTPUT_H
#define ST_OUTPUT_LANDING_OUTPUT_H

#include "actions/output/json.h"
#include "actions/output/print_lines.h"

/* The start of a warning, when the setup changes. */
#define LANDING_SETUP_WHEN_STAYS                                                                   \
    "--setup-when still applies, so the new setup is skipped until one of its files changes. "     \
    "If it builds the project, checks will test an old build"

json_t *out_json_landing_rule(const strata_landing_rule *rule);
/* Such an object as one line: "land: main, check: make test". */
/* The same, with each further part that is set. */
json_t *out_json_landing_settings(const strata_landing_settings *settings);
void out_put_landing_rule(FILE *f, const char *before, const json_t *rule);
/* Which of its parts come from the rules file, and which do not. Prints nothing if none does. */
void out_put_landing_sources(FILE *f, json_t *rule);
/* "--land, --guard" for the lines of strata_landing_settings.missing. */
struct say_words out_landing_options(const char *parts);

/* The step of a lander that rests while work waits for another task's turn. That task follows. */
#define OUT_LANDING_BEHIND "behind the conflict of "

/* Sets *out to a new {"lander_runs", "holds", "queue"}. The task that a lander works on has its step
 * and the end of its check's output. Returns a code of strata.h. */
int out_landing_overview(strata *s, json_t **out);
/* The same at a cost that does not grow with the queue. "queue" has only the first task, the one that
 * a lander works on, and the task `id` (may be NULL). "count" says how long it really is. */
int out_landing_glance(strata *s, const char *id, json_t **out);

/* What keeps a task in the merge queue from landing by itself. */
enum landing_obstacle {
    LANDING_OBSTACLE_NONE,
    LANDING_OBSTACLE_GUARD,
    LANDING_OBSTACLE_REQUEST,       /* its pull request is open, or too many others are */
    LANDING_OBSTACLE_REQUEST_ENDED, /* but the target branch lacks its change */
    LANDING_OBSTACLE_RULE,          /* this machine lacks a part of it */
    LANDING_OBSTACLE_PAUSE,
    LANDING_OBSTACLE_NO_PROCESS,
};
/* Also sets *progress to a new string, as in the task's entry. Returns a code of strata.h. */
int out_landing_obstacle(strata *s, const char *id, enum landing_obstacle *obstacle,
                         json_t **progress);

/* The entry of a task in such an overview, or NULL. Lent. */
const json_t *out_landing_entry(const json_t *overview, const char *id);
/* "2 tasks wait to land; 7: checking for 5 s", or "" if the queue is empty. */
struct say_words out_landing_summary(const json_t *overview);
/* The entry that a lander works on, or else the first; NULL: the queue is empty. Lent. */
const json_t *out_landing_current(const json_t *overview);
/* The end of the running check's output, if the entry has it. */
void out_put_landing_output(FILE *f, const json_t *entry);
/* One line for each task, and that output. */
void out_put_landing_overview(FILE *f, const json_t *overview);

/* Sets *tasks to a new object. For each task that waits because of guarded files, it has their names. */
int out_landing_guarded(strata *s, json_t **tasks);

#endif
