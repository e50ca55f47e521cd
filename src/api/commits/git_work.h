/*
 * git_work.h - which commits are a task's work.
 *
 * A commit brings all its ancestors, but not all that the target lacks are the task's. These are left out:
 *
 * - Commits that have landed under another hash, by a rebase or a squash. An agent that goes on in the
 *   same branch hands them in again. They would conflict with themselves, or undo a revert.
 * - Commits that were once on the target. A person has taken them off, by a reset, an amend or a forced
 *   push, and they must stay off. The target's reflog tells them, and so do the bases of the work.
 * - Copies of those, which an agent's own rebase has put below its work.
 *
 * A lander notes what each commit has become, in <common directory>/strata-landing/NAME/landed. Another
 * machine lacks these notes, so on a remote's branch, the result names its commit in a trailer.
 */
#ifndef ST_GIT_WORK_H
#define ST_GIT_WORK_H

#include "base/git/git.h"

#define ST_GIT_LANDERS_DIR  "strata-landing"
#define ST_GIT_LANDED_NOTES "landed"
#define ST_GIT_TRAILER      "Landed-from"

/* Each needs a merge of a line of history that has since left the target. */
#define ST_GIT_LEFT_OUT_MAX 16

struct st_bases;

/* All is borrowed. */
struct st_git_work_query {
    const char *common_dir;
    /* For a sandboxed worktree, whose own repository has neither the target's reflog nor the notes of the
     * merge queue: the project's common directory. May be NULL. */
    const char *project_dir;
    const char *commit;
    const char *tip; /* of the target */
    const char *ref; /* of the target, in this repository; "": its reflog is not read */
    /* Commits of the target on which the work is known to stand, with white space between. May be NULL. */
    const char *bases;
    const struct st_bases *record; /* of the hand-in; NULL before that */
};

/* The directory that knows the target's past. */
const char *st_git_history_dir(const struct st_git_work_query *query);

struct st_git_work {
    size_t count;       /* of the task's own commits */
    size_t plain_count; /* of those that are no merges */
    bool has_merges, has_root;
    /* One of them amends a commit that was taken off the target, so the two changes are mixed. */
    bool amends_former;
    bool stands_on_former; /* a commit that is left out was taken off the target */
    /* The newest commits that are left out although the target lacks them. */
    char left_out[ST_GIT_LEFT_OUT_MAX][ST_OBJECT_ID_SIZE];
    size_t left_out_count;
    /* The newest commit that it shares with the target. "": none. */
    char fork[ST_OBJECT_ID_SIZE];
    /* The task's change is the difference from this commit. "": the histories are unrelated. */
    char start[ST_OBJECT_ID_SIZE];
};

enum st_code st_git_work_find(struct st_git *g, const struct st_git_work_query *query,
                              struct st_git_work *out);
/* The commit of the target that a lander has made from query->commit, which this repository need not
 * have. ST_NOT_FOUND: none is known. */
enum st_code st_git_work_landed_as(struct st_git *g, const struct st_git_work_query *query,
                                   char result[ST_OBJECT_ID_SIZE]);

/* --- git_former.c ----------------------------------------------------------------------------- */

/* A line of `git log` with this format tells a commit, and what a copy of it keeps. */
#define ST_GIT_IDENTITY_FORMAT "%at %ae %s"

/* Replaces `out` with a line "HASH IDENTITY" for each commit that was once on the target, and no longer is. */
enum st_code st_git_former_commits(struct st_git *g, const struct st_git_work_query *query,
                                   struct st_buf *out);

/* --- git_alike.c ------------------------------------------------------------------------------ */

/* By default, a rebase skips a commit whose patch the upstream has. But Git compares patches without their
 * white space, line breaks and line numbers, and overlooks a revert. So that may lose work. With this
 * option, it applies such a commit like any other. */
#define ST_GIT_KEEP_ALIKE "--reapply-cherry-picks"

/* Appends a line for each such commit of `head`, the oldest first. */
enum st_code st_git_alike_commits(struct st_git *g, const char *upstream, const char *head,
                                  struct st_buf *out);

#endif
