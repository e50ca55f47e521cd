/*
 * folder_owners.h - which folders this user shares on this machine, and which workspace owns a client's folder.
 *
 * Two workspaces would each take the other's writes for edits. So a folder has one owner: the workspace that has
 * linked it first (front_links.h), and does not except all of it. The lists of links are the only record of that.
 * To find them, each workspace has a symbolic link to its top in $XDG_STATE_HOME/strata/shared-folders/.
 */
#ifndef ST_FOLDER_OWNERS_H
#define ST_FOLDER_OWNERS_H

#include "base/os/file_io.h"
#include "strata.h"

/* `root` is a real path. A failure is ignored, because a sandbox may hide that place. */
void st_shared_folder_register(const char *root);
/* When it was registered. UINT64_MAX: never. */
uint64_t st_shared_folder_since_ms(const char *root);
/* Visits those that are still shared. */
void st_shared_folders_each(void (*visit)(void *arg, const char *root), void *arg);
/* Whether another workspace than that of `root` owns the folder with the real path `target`. */
bool st_folder_has_other_owner(const char *root, const char *target, struct st_pathname *owner);
/* Finds a workspace that has the link in which this path below linked/ lies. */
bool st_linked_path_has_owner(const char *path, struct st_pathname *owner);
/* Under the lock: removes the links to clients' folders that have another owner. The caller then drops the entries
 * behind them, so no file counts as deleted. */
int st_owned_folders_yield(strata *s);

#endif
