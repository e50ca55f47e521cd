/*
 * unreceived.h - lists the shared files of a whole directory that this worktree lacks.
 *
 * After an update, each such file is written, excepted, on hold, or in <home>/unreceived. That file has the lines
 * "CAUSE SINCE_MS PATH\tREASON". They become pending items, and tell the other replicas that this one is blocked.
 * The list of tracked files cannot hold them, because 0.9.0 would record and write any file that it finds there.
 */
#ifndef ST_UNRECEIVED_H
#define ST_UNRECEIVED_H

#include "api/files/rules/candidates.h"
#include "api/internal/absent_files.h"

/* A file with this reason is listed in any tracked directory. */
#define ST_NEEDS_DROPPED "its text needs a version that was dropped; sync the replica that saved it"

/* Whether a whole directory has no such list yet, as after an upgrade. */
bool st_unreceived_are_unknown(strata *s);
/* The next update looks for such files in all records. */
void st_unreceived_look_again(strata *s);
/* Adds the listed files to the received ones, so that they are judged again. */
void st_unreceived_recall(strata *s, struct st_path_candidates *received);
/* Under the lock: writes the list anew, after the update has tried these candidates. */
[[nodiscard]] int st_unreceived_store(strata *s, const struct st_path_candidates *received);

#endif
