/* staging.h - see staging.c. */
#ifndef ST_STAGING_H
#define ST_STAGING_H

#include "api/files/git/activity.h"

/* If not, a file that arrives is untracked to Git, and blocks the pull that adds it. */
bool st_git_stages_new_files(strata *s);
/* If records travel with commits, adds the files with `is_new` to Git's index, and removes the
 * deleted ones, and those that have gone on hold for a secret. Clears that flag, and `cuts_unshown`. */
void st_git_stage_new_files(strata *s);
/* Whether it has had to leave that for later, because the user's Git was at work. */
bool st_git_staging_is_due(const strata *s);
/* Takes the uncommitted files out of the index whose entries this exception has just dropped. */
void st_git_unstage_excepted(strata *s, const char *exception);
/* The same for these files and folders, whoever has staged them. Each has a NUL, and no final slash. */
void st_git_unstage_covered(strata *s, struct st_str names);

/* Ends the conflicts that an autostash has left between shared deletions and shared edits. Sets `is_new` of the
 * uncommitted files that have left the index. */
void st_git_repair_index(struct st_git_activity *a);
/* Gives the index the present text of each uncommitted file, so that it keeps no version that is dropped. */
void st_git_stage_anew(strata *s);

/* Git refuses to rebase over staged files. So a job turns on autostash, also if only the library tracks its files. */
void st_job_allow_rebase(strata *s);

#endif
