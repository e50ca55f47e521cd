/*
 * git_repair.h - removes those of Strata's refs whose objects are gone.
 *
 * `git gc --prune=now` deletes new objects that no ref names yet. If Strata then writes the ref, every
 * `git fetch` in the clone fails, also the user's. Such a ref keeps nothing, so removing it loses nothing:
 * records and the ledger are fetched or published again. That needs the empty object files of a power cut
 * gone too.
 */
#ifndef ST_GIT_REPAIR_H
#define ST_GIT_REPAIR_H

#include "base/git/git_answer.h"
#include "base/os/fault.h"

#include <stdint.h>

enum st_git_depth {
    ST_GIT_TIPS,        /* the commit of each ref */
    ST_GIT_ALL_OBJECTS, /* also the history and the files of the records and the ledger */
};

/* `git_dir` is the common directory. Returns whether a ref or an empty file was removed. */
[[nodiscard]] bool st_git_repair_refs(const char *git_dir, enum st_git_depth depth);
/* The same for all objects, but only if missing ones could explain this failure. */
[[nodiscard]] bool st_git_repair_after(const char *git_dir, enum st_code code,
                                       enum st_git_answer answer);

/* A number that changes when a tip may have gone. Starts no process. 0: the clone has no ref of Strata. */
uint64_t st_git_refs_mark(const char *git_dir);

#endif
