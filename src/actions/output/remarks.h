/*
 * remarks.h - what a person should know about a task, although it stops nothing. The report shows it.
 *
 * A remark is the attribute "KIND TASK" of ST_REMARKS_ENTITY. Its value is one line, which follows the
 * task's name in a sentence. The report reads the writes of its period, so a removal hides nothing.
 */
#ifndef ST_OUTPUT_REMARKS_H
#define ST_OUTPUT_REMARKS_H

#include "actions/output/json.h"

/* The last commit of a run has failed its check in a fresh worktree, or that could not run. Each task of the run
 * has the same text, which is a whole sentence. These two are the verdict itself: a later pass removes them, also
 * from the report. */
#define REMARK_FRESH_FAILED  "fresh_check_failed"
#define REMARK_FRESH_UNKNOWN "fresh_check_unknown"
/* The kind for a task that an agent of a run has added; see ST_PHRASE_ADDED_BY. */
#define REMARK_ADDED "added"
/* The commits of a task in several repositories, as in "lib ID, api ID". They are shown with its change. */
#define REMARK_REPOSITORIES "repositories"

/* A remark is an extra, so a failure is ignored. `kind` is one word. `text` NULL removes it. */
void remark_write(strata *s, const char *task, const char *kind, const char *text);
/* Lent until the next call on the handle. Empty if there is none. */
struct st_str remark_read(strata *s, const char *task, const char *kind);
/* A new array of {"name", "commit"}, from that remark. NULL: the task has none. */
json_t *remark_repositories(strata *s, const char *task);
/* If the event writes a remark, sets {"seq", "kind", "text"} in the object, in place of an earlier one. */
void remarks_note(json_t *remarks, const strata_event *e);
/* Sets the text of each failed fresh check that stands, by its task. `target` NULL: of all branches. Returns a code. */
int remarks_find_fresh_failures(strata *s, const char *target, json_t *texts);
struct fresh_failure {
    char target[STRATA_NAME_SIZE_MAX + 1];
    char commit[41]; /* abbreviated, or "unknown" */
};
/* Parses one of those texts. */
struct fresh_failure remark_failure_of(const json_t *text);
/* Moves those of fresh checks from that object to the report's member "fresh_checks". */
void remarks_add_fresh_checks(strata *s, json_t *report, json_t *remarks);
/* If that object has any, sets the report's member "remarks". `limit` 0: all. */
void remarks_add(json_t *report, json_t *remarks, size_t limit);

#endif
