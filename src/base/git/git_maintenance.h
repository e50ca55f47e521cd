/*
 * git_maintenance.h - Git's housekeeping, which Strata's fetches leave out to save a process each.
 *
 * `git gc --auto` counts objects and ignores their size, so it may never remove a replaced snapshot. Therefore two
 * full collections follow whenever Strata's refs have lost history, whoever has changed them. An object in a pack
 * counts as new while Git reuses any part of that pack. So the first collection sets the unreachable objects
 * apart, and the second removes them when their grace period is over.
 *
 * The files are in <state>/sync. Times are in seconds.
 *
 *   maintained   its modification time is that of the last check
 *   gc-refs      the ids and names of Strata's refs then; without it, they count as replaced
 *   gc-began     when the last collection began
 *   gc-waiting   the time of each first collection whose second is still to come
 */
#ifndef ST_GIT_MAINTENANCE_H
#define ST_GIT_MAINTENANCE_H

/* At most once an hour, starts the check in the background, without a time limit. A failure is not reported.
 * The process outlives the caller, so an ephemeral clone must not call this. */
void st_git_maintain_if_due(const char *git_dir, const char *state_dir);

#endif
