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
/* In the rest: an object with what the task has only so that it is ready when `bd ready` lists it. Its members are
 * "state", "not_before", and "depends" with ids as its keys. Export leaves those out. */
#define BEADS_DERIVED "strata_derived"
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
const char *beads_state_of(const json_t *issue, bool is_group);
/* A word such as "gate" if `bd ready` never lists such an issue; otherwise NULL. Static. */
const char *beads_kind_of_record(const json_t *issue);
bool beads_is_kind_of_record(const char *word);
/* Gives the item a copy of its rest, which the import owns. */
void beads_keep_rest(struct import *im, const json_t *rest, strata_task_item *item);
/* A day, or a time with or without a zone. *strict: it follows RFC 3339, so beads reads it. */
bool beads_time(const char *text, uint64_t *ms, bool *strict);

/* The second pass of an import (beads_links.c). Until then, each link has the type of its dependency as its kind. */
void beads_link_issues(struct import *im);

#endif
