/* directory_questions.h - see directory_questions.c. */
#ifndef ST_DIRECTORY_QUESTIONS_H
#define ST_DIRECTORY_QUESTIONS_H

#include "api/files/decision/decision.h"

/* The commits that HEAD was at before the first pull and after the last one. */
struct st_pulls {
    char before[ST_OBJECT_ID_SIZE], after[ST_OBJECT_ID_SIZE];
};

/* Whether nothing but pulls and commits has moved HEAD since the last update. Without a pull, the ids are "". */
bool st_git_only_pulled(strata *s, struct st_pulls *pulls);
/* The same, but there must be a pull, and it must have finished. */
bool st_git_find_pulls(strata *s, struct st_pulls *pulls);
/* Appends the paths that this worktree or its recent commits have deleted, each with a NUL. */
void st_git_list_deleted(strata *s, struct st_buf *out);
/* Sets `git.is_sparse` of the files. */
int st_git_observe_sparse(strata *s, struct st_file_facts *files, size_t count);
/* Sets `git.was_deleted` of the files that are new to a tracked directory. */
int st_git_observe_deleted(strata *s, struct st_file_facts *files, size_t count);

/* A number that changes when Git's HEAD moves. 0: no directory is tracked, or there is no Git. */
uint64_t st_git_head_mark(strata *s);
/* Whether Git has moved HEAD since the list's mark in a way that can add or remove files. Waits
 * briefly for a Git command that is at work. */
bool st_git_head_moved(strata *s);
/* Whether a merge, rebase, cherry-pick or revert waits to be continued. */
bool st_git_is_merging(const strata *s);

/* Waits briefly while Git's index is locked. */
void st_git_await_index(strata *s);
/* Appends the paths that differ from Git's index, or are new and not ignored, each with a NUL. */
void st_git_list_changed(strata *s, struct st_buf *out);
/* Appends the paths of Git's index, each with a NUL. False: Git has failed. */
bool st_git_index_paths(strata *s, struct st_buf *out);

/* Runs Git in the worktree. Its failure is an error. */
int st_files_run_git(strata *s, struct st_git_call *call);

#endif
