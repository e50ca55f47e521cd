/*
 * erased_paths.h - the files and folders that `redact --file` has erased. They stay local in every worktree.
 *
 * Each is a member of a set of ST_REDACTIONS_ENTITY, without a slash at its end. An import must erase nothing, so
 * the set is named after the workspace. api/storage/redact_erasure.c removes the history.
 */
#ifndef ST_ERASED_PATHS_H
#define ST_ERASED_PATHS_H

#include "api/files/list/worktree.h"

struct st_erased_set_name {
    char text[32];
};

struct st_erased_set_name st_erased_set_name(const strata *s);
/* `paths` has a NUL after each. Returns the one that is this path, or a folder above it; NULL. */
const char *st_erased_cover(const struct st_buf *paths, struct st_str path);
/* Outside a read: fills s->files->erased. */
int st_erased_paths_load(strata *s);
/* Under the lock: loads them, drops their entries, and gives each copy here an exception. Touches no file. */
[[nodiscard]] int st_erased_paths_untrack(strata *s);
/* Gives the notices about those that the background process has dropped. */
void st_erased_paths_tell(strata *s);
/* STRATA_DENIED if a loaded path covers this one. */
int st_erased_path_refuse(strata *s, const char *path);

#endif
