/* git_changes.h - what is uncommitted in a work tree. */
#ifndef ST_GIT_CHANGES_H
#define ST_GIT_CHANGES_H

#include "base/git/git.h"

/* The two letters are those of git-status(1): ' ' for no change, '?' for a new file, '!' for an ignored
 * one. The path is from the top, and ends with a slash if it is a folder or a repository of its own. */
struct st_git_change {
    char staged, unstaged;
    const char *path; /* lent by the list */
};

struct st_git_changes {
    struct st_buf text;
    struct st_str rest;
    bool keeps_litter;
};

struct st_git_changes_query {
    const char *dir;    /* NULL: g->cwd */
    bool whole_folders; /* a new folder is one entry */
    bool with_ignored;  /* also ignored files; a folder that is itself ignored is one entry */
    /* If not NULL, the question is what stands in the way of these paths. Then ignored files and litter
     * count too, and submodules do not. */
    const char *const *paths;
    size_t path_count;
};

#define ST_GIT_CHANGES_PATHS_MAX 64

/* Edits inside a submodule do not count, because no commit of this repository could hold them. Nor does
 * the litter of a Mac's Finder, which is nobody's work. Release *out also after a failure. */
enum st_code st_git_changes_read(struct st_git *g, const struct st_git_changes_query *query,
                                 struct st_git_changes *out);
bool st_git_changes_next(struct st_git_changes *changes, struct st_git_change *out);
void st_git_changes_release(struct st_git_changes *changes);

bool st_git_change_is_conflict(const struct st_git_change *change);

#endif
