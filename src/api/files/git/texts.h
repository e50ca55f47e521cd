/* texts.h - the texts that Git has of a tracked file, in its index and in commits. Failures: see activity.h. */
#ifndef ST_GIT_TEXTS_H
#define ST_GIT_TEXTS_H

#include "api/files/git/activity.h"
#include "api/files/versions/tracked.h"

/* All zero: there is no file. */
struct st_git_text {
    bool exists;
    bool is_too_large;   /* then it has no bytes */
    struct st_str bytes; /* as in the worktree */
    struct st_str lines;
    unsigned form;
};

/* Lends texts until it is released. */
struct st_git_texts {
    struct st_git_activity *activity;
    struct st_tracked *t;
    struct st_arena arena;
};

void st_git_texts_release(struct st_git_texts *texts);
bool st_git_texts_equal(struct st_git_text a, struct st_git_text b);

/* An empty name gives no file. */
struct st_git_text st_git_text_of_blob(struct st_git_texts *texts, struct st_str blob);
struct st_git_text st_git_text_in_commit(struct st_git_texts *texts, struct st_str commit);
struct st_git_text st_git_text_of_bytes(struct st_git_texts *texts, struct st_str bytes);
bool st_git_blob_is(const struct st_git_texts *texts, struct st_str blob, struct st_git_text text);
/* What Strata's merge makes of the file in the first two parents of a merge commit. */
struct st_git_text st_git_text_of_parents(struct st_git_texts *texts, struct st_str commit);

/* Whether an ancestor of the commit has the text as this file. With an empty commit: whether any branch or tag has. */
bool st_git_text_is_in_history(struct st_git_texts *texts, struct st_git_text text,
                               struct st_str commit);
/* Whether Git converts the file on its way into the worktree, as for LFS or git-crypt. */
bool st_git_is_filtered(struct st_git_activity *a, const char *path);
/* These two convert a filtered file: from the content of a blob to the worktree's bytes, and back. */
struct st_git_text st_git_text_smudge(struct st_git_texts *texts, struct st_str content);
struct st_str st_git_text_clean(struct st_git_texts *texts, struct st_str bytes);

/* The file's entry in the index: now, at the last update, and after the last write that a hook has marked. */
struct st_index_file st_git_staged(struct st_git_activity *a, const char *path);
struct st_index_file st_git_last_staged(struct st_git_activity *a, const char *path);
struct st_index_file st_git_staged_after_write(struct st_git_activity *a, const char *path);
/* All present entries, for st_index_file_take(). */
struct st_str st_git_staged_files(struct st_git_activity *a);
bool st_git_commit_has(struct st_git_activity *a, const char *commit, const char *path);

#endif
