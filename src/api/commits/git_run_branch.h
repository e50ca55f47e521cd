/*
 * git_run_branch.h - a night's branch: a target that reaches its *source*, such as origin/main, by a pull request.
 *
 * A forge deletes the branch after a merge, and a squash or a rebase hides that the source has its work.
 * So the remote and each clone keep references below refs/strata-nights/BRANCH/:
 *
 *   tip-N        the last commit that the branch was seen at. N grows when its history begins anew, so
 *                no push needs force
 *   source-N     where the source was then. A pull request that was merged later has had all of tip-N
 *   merged-HASH  a commit of an earlier history, whose work the source has got
 *
 * With the first, any machine can tell whether a deleted branch had unmerged work. They keep the commits
 * that the tasks' records name.
 */
#ifndef ST_GIT_NIGHT_H
#define ST_GIT_NIGHT_H

#include "api/commits/git_target.h"

/* In a clone, the target's name follows, as in refs/strata-nights/origin/night/tip-1. */
#define ST_GIT_NIGHTS       "refs/strata-nights/"
#define ST_GIT_NIGHT_MERGED "merged-"

struct st_git_night {
    struct st_git_target target, source;
    char notice[4 * ST_GIT_REF_SIZE + 400]; /* what a person must hear of; "": nothing */
};

/* ST_NOT_FOUND: the two are not different branches of one remote. */
enum st_code st_git_night_find(struct st_git *g, const char *target, const char *source,
                               struct st_git_night *out);
/* Fetches both branches, and keeps the night's tip. If the remote lacks that branch, it begins anew at the
 * source. But if it had work that the source lacks, it comes back as it was, unless it also had commits that
 * were taken off the source, or reviewers have dropped that work from its pull request. */
enum st_code st_git_night_ensure(struct st_git *g, struct st_git_night *night);

/* Adds to `out` the names of all night's branches that this clone has known, one on each line. */
enum st_code st_git_night_names(struct st_git *g, struct st_buf *out);

/* Finds the newest commit of `tip` that a forced push has taken off the source. A merge cannot remove it, so
 * the pull request would bring it back. Only this clone's reflog tells. False: none is known. */
bool st_git_night_taken_off(struct st_git *g, const struct st_git_night *night, const char *tip,
                            char out[ST_OBJECT_ID_SIZE]);

/* --- git_run_branch_merged.c ----------------------------------------------------------------------- */

struct st_git_night_state {
    /* The newest commit whose work a squash or a rebase has brought to the source. "": none. */
    char merged[ST_OBJECT_ID_SIZE];
    bool has_news; /* the branch has a change that the source never got */
};

/* `tip` and `source` are revisions. It changes nothing, and uses no network. */
enum st_code st_git_night_compare(struct st_git *g, const char *tip, const char *source,
                                  struct st_git_night_state *out);
/* The commit to merge into `tip` in place of `source`. It has the source's files and history. If the source
 * has a part of the branch under other hashes, it also has that part as an ancestor. So Git takes only what
 * the source has changed since, even if that is a revert. */
enum st_code st_git_night_stand_in(struct st_git *g, const char *tip, const char *source,
                                   char out[ST_OBJECT_ID_SIZE]);

#endif
