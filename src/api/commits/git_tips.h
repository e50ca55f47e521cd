/*
 * git_tips.h - what the newest commits of some branches have.
 *
 * Most callers have nothing to ask, so Git runs only for the first question. A failure stays in the runner, as that of
 * any question does (git.h).
 */
#ifndef ST_GIT_TIPS_H
#define ST_GIT_TIPS_H

#include "base/git/git.h"
#include "base/util/hash_map.h"

struct st_git_tips {
    struct st_git *git;
    const char *revisions[2]; /* for rev-list, such as "--remotes"; the second may be NULL */
    /* The rest begins as zero. */
    bool is_read;
    struct st_buf commits, listing;
    struct st_map names; /* the paths and ids of the listing */
};

void st_git_tips_release(struct st_git_tips *tips);

/* A file or a folder, with or without its slash. */
bool st_git_tips_have_path(struct st_git_tips *tips, const char *path);
/* Whether the last part of a path, other than a template's, matches the pattern of st_name_matches(). */
bool st_git_tips_have_name(struct st_git_tips *tips, struct st_str pattern);
/* Templates do not count, because a private file often begins as a copy of one. */
bool st_git_tips_have_blob(struct st_git_tips *tips, struct st_str id);
/* Whether one file has all lines of the text. */
bool st_git_tips_have_text(struct st_git_tips *tips, struct st_str text);

#endif
