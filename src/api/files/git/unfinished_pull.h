/* unfinished_pull.h - a rebase or merge that Git has not finished, and the stash that it has yet to apply. */
#ifndef ST_UNFINISHED_PULL_H
#define ST_UNFINISHED_PULL_H

#include "api/files/git/activity.h"

#define ST_REASON_REBASING                                                                         \
    "Git is rebasing, so the shared files wait until it has finished, or for a minute at most"

/* Git stops a rebase if a file changes between two of its steps. So during its first minute, Strata writes none.
 * A rebase that lasts longer waits for the user, and must not keep the files from syncing. */
bool st_git_is_in_young_rebase(const strata *s);
/* At a conflict, or for an edit. */
bool st_git_rebase_has_stopped(const strata *s);

/* Whether a hook runs this update, and Git will still apply an autostash. */
bool st_git_awaits_autostash(struct st_git_activity *a);
/* Git runs the last hook of a pull before it applies the autostash, and the user pops a stash even later. Both fail
 * if the file has changed by then. So the update of that hook leaves such a file alone. */
bool st_git_will_unstash(strata *s, const struct st_file_entry *e);

#endif
