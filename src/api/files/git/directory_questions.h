/* directory_questions.h - see directory_questions.c. */
#ifndef ST_DIRECTORY_QUESTIONS_H
#define ST_DIRECTORY_QUESTIONS_H

#include "api/files/decision/decision.h"

/* Sets `git.is_sparse` of the files. */
int st_git_observe_sparse(strata *s, struct st_file_facts *files, size_t count);
/* Sets `git.was_deleted` of the files that are new to a tracked directory. */
int st_git_observe_deleted(strata *s, struct st_file_facts *files, size_t count);
/* Whether this is a job whose uncommitted files have all left the index. Then it gives a notice. */
bool st_git_is_job_cleaned(strata *s, const struct st_update_facts *update);

/* A number that changes when Git's HEAD moves. 0: no directory is tracked, or there is no Git. */
uint64_t st_git_head_mark(strata *s);
/* Whether the running update has found a move of HEAD. The mark can miss one if the reflog is off or expired. */
bool st_git_head_has_moved(const strata *s);

/* Waits briefly while Git's index is locked. */
void st_git_await_index(strata *s);
/* Appends the paths that differ from Git's index, or are new and not ignored, each with a NUL. */
void st_git_list_changed(strata *s, struct st_buf *out);
/* The same for the files that are equal to their entries in the index. */
void st_git_list_as_staged(strata *s, struct st_buf *out);
/* Appends the paths of Git's index, each with a NUL. False: Git has failed. */
bool st_git_index_paths(strata *s, struct st_buf *out);

/* Runs Git in the worktree. Its failure is an error. */
int st_files_run_git(strata *s, struct st_git_call *call);

bool st_git_is_shallow(const strata *s);

#endif
