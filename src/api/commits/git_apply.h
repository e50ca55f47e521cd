/*
 * git_apply.h - the one three-way merge that decides what a change does to a commit.
 *
 * Nothing here changes a worktree, an index or a reference. g->cwd is the top of a worktree, whose
 * attributes select the merge drivers. A list of files has one on each line, quoted as by Git.
 * All functions are questions in the sense of git.h: after a failure, st_git_answered() fails too.
 */
#ifndef ST_GIT_APPLY_H
#define ST_GIT_APPLY_H

#include "base/git/git.h"

/* What `git diff BASE RESULT` shows. Both are borrowed. */
struct st_delta {
    const char *base, *result;
};

enum st_applied { ST_APPLIED_SAME, ST_APPLIED_TREE, ST_APPLIED_CONFLICT, ST_APPLIED_ERROR };

/*
 * Applies the change from B (base) to R (result) onto T, which may be a tree. Git takes the base of a
 * merge from the history, so it gets three new commits that have only the files:
 *
 *     the history, in any shape        landing            undo
 *
 *           o---R                        R'                 B'
 *          /                            /  \               /  \
 *     o---B---o---o---T                B'   tree          R'   tree
 *                                       \  /               \  /
 *                                        T'                 T'
 *
 * So it does not matter whether T has R as an ancestor, a copy of it, or its revert.
 *
 * Work that has merged the target may stand on several commits, here B1 and B2. No single commit has the
 * files of its base. So with a base of NULL, the base is all history that R shares with the commit T:
 *
 *       B1---o---M---R
 *      /  \     /
 *     o----\--B2
 *           \   \
 *            `---T
 *
 * SAME: T has the change already. TREE: it applies, and gives `tree`. CONFLICT proves nothing: its files
 * are appended to `conflicts` (may be NULL), each with a NUL, and `tree` is right for all others. ERROR: see g->fault.
 * Ticks in neighbouring checkboxes are no conflict (git_ticks.h). `tree` may be the buffer of `onto`.
 */
enum st_applied st_git_apply(struct st_git *g, struct st_delta change, const char *onto,
                             char tree[ST_OBJECT_ID_SIZE], struct st_buf *conflicts);

/* The same for a merge that nobody will commit. Strata's merge driver then gets no workspace, so it adds
 * neither pending items nor the newer lines of a tracked file. */
enum st_applied st_git_try(struct st_git *g, struct st_delta change, const char *onto,
                           char tree[ST_OBJECT_ID_SIZE], struct st_buf *conflicts);

/* Makes an unsigned commit for use in merges. Each parent may be NULL; the first only with the second. */
bool st_git_draft(struct st_git *g, const char *tree, const char *parent, const char *other_parent,
                  char commit[ST_OBJECT_ID_SIZE]);

/* --- git_contains.c: what follows from that merge --------------------------------------------- */

/* In a list of files, each name has a NUL behind it. */
bool st_git_lists_file(struct st_str files, struct st_str file);
/* Appends them for `rev-list --stdin`, which reads only lines. False: a name does not fit one. */
bool st_git_names_as_lines(struct st_str files, struct st_buf *lines);

/* Whether `tip` has the change, or had it until later commits built on it. In doubt, it has not. */
bool st_git_contains(struct st_git *g, struct st_delta change, const char *tip);

/* Whether one of the commits from `change.base` to `tip` has had the whole change, as after a squash by
 * hand. A later one may have reverted it. */
bool st_git_once_contained(struct st_git *g, struct st_delta change, const char *tip);

/* The last is for a commit taken backwards. A file counts if it gets lines back, but a deleted one only after a
 * revert: to keep it is a usual way to decide a conflict. */
enum st_git_extent { ST_IN_ALL_FILES, ST_IN_ONE_FILE, ST_RESTORING_ONE_FILE };

/* Whether `work` makes the change: its base lacks it, and its result has it. A yes may only lead to a
 * refusal or a question. False also if a commit is missing. */
bool st_git_makes_change(struct st_git *g, struct st_delta work, struct st_delta change,
                         enum st_git_extent extent);

/* Whether `work` touches a file of the change, under its old name or its present one. */
bool st_git_touches_change(struct st_git *g, struct st_delta work, struct st_delta change);

/* Whether the tree `files` has a file that the change adds, and that was moved on the way to `tip`. */
bool st_git_keeps_moved_file(struct st_git *g, struct st_delta change, const char *tip,
                             const char *files);

#endif
