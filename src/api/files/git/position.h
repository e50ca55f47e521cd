/*
 * position.h - where Git was at the last update of a worktree, and whether it has done anything since.
 *
 * <home>/git-position has one line, with the fields of struct st_git_position and spaces between them.
 * <home>/git-index is a copy of Git's index.
 *
 * Nothing here starts Git. The times of Git's files only tell when and what to ask Git, and when to wait for it.
 */
#ifndef ST_GIT_POSITION_H
#define ST_GIT_POSITION_H

#include "api/files/list/worktree.h"

/* Each number changes when that part of Git's state may have changed. Both are 0 outside a repository. */
struct st_git_stamps {
    uint64_t head, index;
};

/* A commit or branch that does not exist is "". */
struct st_git_position {
    struct st_git_stamps stamps;
    uint64_t move;    /* the name of the latest move of HEAD; see struct st_head_move */
    uint64_t since_s; /* the time of the first position; 0: none is stored */
    int64_t saved_ns; /* the time of the file; not in its line */
    char head[ST_OBJECT_ID_SIZE];
    char first_head[ST_OBJECT_ID_SIZE]; /* its history is never imported */
    char imported[ST_OBJECT_ID_SIZE];   /* the records have all changes up to this commit */
    char branch[ST_PATH_SIZE];          /* the usual branch, such as "refs/heads/main" */
};

struct st_git_stamps st_git_stamps_now(const strata *s);
bool st_git_stamps_equal(struct st_git_stamps a, struct st_git_stamps b);
/* When a hook has last marked that Git has written files; 0: never. */
int64_t st_git_write_mark_ns(const strata *s);

/* A missing or damaged position is all zero. */
void st_git_position_load(const strata *s, struct st_git_position *out);
/* After a failure, the next update examines the same commits again, which is harmless. */
void st_git_position_save(strata *s, const struct st_git_position *position);
/* Whether the worktree has tracked files, and Git may have done something since the stored position. */
bool st_git_has_acted(const strata *s);

struct st_pathname st_git_index_copy(const strata *s);
void st_git_index_copy_renew(strata *s);

/* Whether a Git command has locked the index a moment ago, and so may be writing files. */
bool st_git_is_at_work(const strata *s);
/* The same for another repository. */
bool st_git_has_fresh_lock(const char *git_directory);
/* Whether a hook of a fetch or a merge runs this update. People stash before a pull, and pop after it. So what Git
 * has taken away gets no notice here, and only its pending item, which the pop ends. */
bool st_git_is_pulling(const strata *s);
/* Whether that hook runs in the middle of the pull, while the local changes may be in an autostash. */
bool st_git_waits_for_hook(const strata *s);
/* Whether Git may have written or removed files since that time, although its index does not show that. */
bool st_git_may_bypass_index(const strata *s, int64_t since_ns);
/* Waits for the end of a Git command that has several steps. Its merge driver needs the worktree's lock, so the
 * caller must not have that. */
void st_git_await_rest(strata *s);
/* The merge driver calls this, so that a long merge still counts as being at work. */
void st_git_note_merge(strata *s);
/* Whether the file at this absolute path is still the one of the stamp. Git replaces each file that it writes,
 * so only a writer can have changed such a file. */
bool st_file_is_same_inode(const char *path, const struct st_file_stamp *stamp);

#endif
