/* memory_tracking.h - what `track` and `untrack` mean for the memory of projects under `share --clients`. */
#ifndef ST_MEMORY_TRACKING_H
#define ST_MEMORY_TRACKING_H

#include "api/files/list/worktree.h"

/* Other machines read memory only under its project's name. So `track` shares none that has no link: it ends
 * its exception and sets *has_ended_exception, or else fails. Needs the lock. */
int st_memory_track_check(strata *s, const char *given, bool *has_ended_exception);
/* Fails for a host or a folder of projects, which only `share` can keep local. */
int st_memory_untrack_check(strata *s, const char *given);

#endif
