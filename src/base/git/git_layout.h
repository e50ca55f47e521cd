/*
 * git_layout.h - where a work tree's and a repository's own files are; see gitrepository-layout(5).
 *
 * We read Git's files directly, because starting git would cost more than most commands.
 */
#ifndef ST_GIT_LAYOUT_H
#define ST_GIT_LAYOUT_H

#include "base/git/git.h"
#include "base/os/file_io.h"

/* Git's directory of the work tree whose top is `tree`. False: it is not the top of one. */
bool st_git_own_dir(const char *tree, char out[ST_PATH_SIZE]);
/* A file there, such as MERGE_HEAD. If `tree` is no work tree, the path leads to no file. */
struct st_pathname st_git_own_file(const char *tree, const char *name);
/* Writes such a file. A sandboxed agent can put a link in its place, so this follows none. Sets errno. */
[[nodiscard]] bool st_git_own_file_write(const char *tree, const char *name, struct st_str text);
/* Whether a worktree still finds its repository, which may have moved. */
bool st_git_is_connected(const char *tree);
/* Makes a linked worktree and that directory name each other. */
void st_git_link_worktree(const char *tree, const char *own_dir);
/* From a work tree's directory to the one that all work trees share. */
bool st_git_common_dir(const char *own_dir, char out[ST_PATH_SIZE]);

/* What a reference such as "refs/heads/main" names; an id names itself. False: only Git can tell. */
bool st_git_ref_read(const char *common_dir, const char *ref, char id[ST_OBJECT_ID_SIZE]);
/* The same for one that has a file of its own, as it usually does after Git has written it. */
bool st_git_read_loose_ref(const char *common_dir, const char *ref, char id[ST_OBJECT_ID_SIZE]);

/* Whether this directory of Git keeps its refs and reflogs in a reftable, which only Git can read. */
bool st_git_has_reftable(const char *dir);
/* Whether the worktree with this directory of Git has checked out the branch ("refs/heads/main"). */
bool st_git_is_on_branch(const char *own_dir, const char *branch);
/* Whether the work tree with this directory of Git is in a merge or a rebase of the branch
 * ("refs/heads/main"). `has_branch`: it has that checked out. */
bool st_git_is_amid_change(const char *own_dir, const char *branch, bool has_branch);

#endif
