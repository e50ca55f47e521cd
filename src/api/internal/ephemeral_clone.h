/* ephemeral_clone.h - clones without a lasting identity, for Strata's own programs. */
#ifndef ST_EPHEMERAL_CLONE_H
#define ST_EPHEMERAL_CLONE_H

#include "strata.h"

/* Like strata_init(), but it also receives the workspace, whose ledger has to be on a remote of the clone.
 * A new job replaces the clone of an earlier one. The same job only fetches, and takes the new name. */
int st_init_ephemeral(const char *dir, const strata_init_options *options,
                      strata_init_result *result, strata_error *error);

/* Sends a job's edits of shared files as its sync would, without receiving first. Fails if one stays unsent.
 * Does nothing in a lasting clone, or in a linked worktree. Accepts NULL. */
[[nodiscard]] int st_job_send_edits(strata *s);

/* Also accepts NULL. */
bool st_clone_is_ephemeral(const strata *s);
/* Whether the ledger is on a remote that lacks records of this replica. Does not use the network. */
bool st_clone_has_unsent(strata *s);

#endif
