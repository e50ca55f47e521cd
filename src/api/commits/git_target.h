/* git_target.h - what a target means: a local branch such as "main", or a remote's such as "origin/main". */
#ifndef ST_GIT_TARGET_H
#define ST_GIT_TARGET_H

#include "base/git/git.h"
#include "strata_limits.h"

#define ST_GIT_REF_SIZE (STRATA_NAME_SIZE_MAX + 16)

/* The commit of a landing task is pinned by this reference and its full id, also on the remote of a
 * target such as "origin/main". */
#define ST_LANDING_PINS "refs/strata-landing/"

struct st_git_target {
    char remote[STRATA_NAME_SIZE_MAX + 1]; /* "": the branch is local */
    char branch[ST_GIT_REF_SIZE];          /* "refs/heads/main", here or on the remote */
    char ref[ST_GIT_REF_SIZE];             /* what shows it in this repository */
    bool is_composed;                      /* it has several repositories; see composed.h */
};

/* A local branch may have a slash too. So the name is a remote's if, and only if, that remote exists.
 * The branch need not exist. After a failure, *out is the local branch. */
enum st_code st_git_target_find(struct st_git *g, const char *name, struct st_git_target *out);
/* Brings out->ref up to date with the remote or the members, if there are any. */
enum st_code st_git_target_fetch(struct st_git *g, const struct st_git_target *target);
/* Whether the repository has a commit that was handed in, if need be after a fetch from the target's remote.
 * It makes no reference. */
bool st_git_target_fetch_pin(struct st_git *g, const struct st_git_target *target,
                             const char *commit);
/* Git LFS uploads its objects in a hook. So a push without hooks needs this first. Does nothing in a
 * repository without such objects. */
[[nodiscard]] enum st_code st_git_push_large_files(struct st_git *g, const char *common_dir,
                                                   const char *remote, const char *commit);

#endif
