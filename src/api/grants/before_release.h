/* before_release.h - the holder's part of grants.c. */
#ifndef ST_BEFORE_RELEASE_H
#define ST_BEFORE_RELEASE_H

#include "api/grants/grant_step.h"

/* Records the edits. If a file has changed since `granted_ms` and cannot follow, records that, and warns. */
void st_release_record_edits(struct st_grant_step *step, uint64_t granted_ms);
/* The record that the release has to name. Counter 0: none. */
struct st_dot st_release_last_change(struct st_grant_step *step);
/* After the release: warns if it went without that record. */
void st_release_warn_of_unsent(struct st_grant_step *step, struct st_dot record);

#endif
