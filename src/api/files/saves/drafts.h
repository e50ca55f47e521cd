/* drafts.h - see drafts.c. */
#ifndef ST_DRAFTS_H
#define ST_DRAFTS_H

#include "api/files/list/worktree.h"

/* In an ephemeral clone, each append is a push. So between these two calls, appends there only make drafts, which
 * share a push. No read shows a draft, and so nothing may depend on one, until st_files_push_drafts() has
 * succeeded for it. st_files_end() pushes the rest. False: the clone is not ephemeral. */
bool st_files_draft_begin(strata *s);
/* Returns the number of the last draft since the beginning; 0: there was none. */
uint64_t st_files_draft_end(strata *s);
/* Returns when the remote has the drafts up to that number. */
[[nodiscard]] int st_files_push_drafts(strata *s, uint64_t number);
/* Whether the host has refused the drafts for their content or their size. */
bool st_files_drafts_are_declined(strata *s);
/* Forgets the drafts. Until st_files_end(), each record then has its own push. */
void st_files_stop_drafting(strata *s);

#endif
