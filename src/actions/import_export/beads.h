/*
 * beads.h - what the import and the export of the tracker beads share
 * (docs/reference/import-export.md).
 *
 * An issue's id is the task's key, and its description is the task's data. Import keeps the other
 * fields as JSON, the *rest*. Export starts from the rest, and changes what no longer holds.
 */
#ifndef ST_FORMATS_BEADS_H
#define ST_FORMATS_BEADS_H

#include "actions/import_export/import.h"
#include "actions/output/json.h"

/* This prefix and a state make a label, if beads has no status for the state. */
#define BEADS_STATE_LABEL "strata:"
/* Holds a task that must run only if another one fails. */
#define BEADS_IF_FAILED "if_failed"
/* In the rest: the task got its time from defer_until. Tasks stored before 0.3.0 lack it. */
#define BEADS_TIME_TAKEN "strata_not_before"
/* A task without a key has this prefix and its number as its id. While that is another task's key, the id gets
 * the ending. */
#define BEADS_MADE_PREFIX "strata-"
#define BEADS_MADE_ENDING "-own"
/* The search for an issue's epics ends here, as parents may form a cycle. Plans have 2 or 3. */
#define BEADS_LEVELS_MAX 16

bool beads_is_blocking(const char *type);
/* The status that comes closest to a state. */
const char *beads_status_for(const char *state);
/* The state that an issue's status and labels name. Lent by the issue. */
const char *beads_state_of(const json_t *issue);
/* A day, or a time with or without a zone. *strict: it follows RFC 3339, so beads reads it. */
bool beads_time(const char *text, uint64_t *ms, bool *strict);

#endif
