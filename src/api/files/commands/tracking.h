/* tracking.h - see tracking.c. */
#ifndef ST_TRACKING_H
#define ST_TRACKING_H

#include "api/files/list/worktree.h"

/* The entry of a file that has to be tracked. Adds one if a rule takes a new or deleted file. */
int st_tracked_entry(strata *s, const char *given, struct st_file_entry **e);

/* A view has been added to this file. If a rule has tracked the file, that ends. */
[[nodiscard]] int st_tracked_yield_to_view(strata *s, const char *path);
/* A view has been removed from this file, so a rule may track it again. */
[[nodiscard]] int st_tracked_follow_view(strata *s, const char *path);

#endif
