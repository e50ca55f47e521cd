/*
 * outdated_files.h - finds the file for which a lock or key is refused.
 *
 * A refusal leaves the mark <home>/refused/<checksum of the grant>, with the grant and the paths of its name and its
 * input on three lines. While the mark exists, a request looks at the files before it asks the ledger, so waiting
 * costs no push. `pending` looks at them too, and offers the answers. A grant removes the mark.
 */
#ifndef ST_OUTDATED_FILES_H
#define ST_OUTDATED_FILES_H

#include "api/grants/grant_step.h"

bool st_grant_was_refused(const struct st_grant_step *step);
/* After the files were written. STRATA_UNAVAILABLE: the command must not start, and the caller's error says why. */
int st_grant_check_files(struct st_grant_step *step);

#endif
