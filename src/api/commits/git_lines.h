/*
 * git_lines.h - compares changes by their lines, to find code that a merge cannot follow.
 *
 * Equal lines may be chance. So they never show that a commit has a change.
 */
#ifndef ST_GIT_LINES_H
#define ST_GIT_LINES_H

#include "api/commits/git_apply.h"

/* The options for a patch that st_edit_next() reads. */
#define ST_GIT_PLAIN_PATCH                                                                         \
    "-p", "-U0", "--full-index", "--no-renames", "--no-prefix", "--no-color", "--no-ext-diff",     \
        "--no-textconv"

struct st_edit_reader {
    struct st_str rest; /* of the patch */
    struct st_str file; /* the name of the current one, quoted as by Git */
    struct st_str edit;
};

/* An edit is a line with text that is added or removed, with its sign. For a binary file, it is the line
 * with its ids. */
bool st_edit_next(struct st_edit_reader *r);

/* `files` is the tree of `tip` with the change reverted. A question: whether it still has lines of the
 * change, because a later commit has moved them elsewhere. */
bool st_git_keeps_moved_lines(struct st_git *g, struct st_delta change, const char *tip,
                              const char *files);
/* A question: whether the work removes several lines that the change has added, from any file. */
bool st_git_removes_lines(struct st_git *g, struct st_delta work, struct st_delta change);

#endif
