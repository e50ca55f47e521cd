/*
 * git_reflog.h - which commits were made in a work tree. Only the reflog of its HEAD tells that.
 */
#ifndef ST_GIT_REFLOG_H
#define ST_GIT_REFLOG_H

#include "base/git/git.h"

enum st_git_move {
    ST_GIT_MOVE_OTHER,
    ST_GIT_MOVE_SWITCHES,
    ST_GIT_MOVE_RESETS,
    ST_GIT_MOVE_REBASES, /* its first step */
    /* These make a commit. */
    ST_GIT_MOVE_COMMITS,
    ST_GIT_MOVE_AMENDS,
    ST_GIT_MOVE_COPIES,
};

/* From the message of an entry. */
enum st_git_move st_git_move_of(const char *message);
bool st_git_move_makes_commit(enum st_git_move move);
/* Whether the move has committed what a writer had saved, unlike a merge or a copy. */
bool st_git_move_reads_files(struct st_str message);

/* Replaces `out` with the entries, the newest first: "COMMIT MESSAGE", each with a NUL behind it. */
enum st_code st_git_reflog_read(struct st_git *g, struct st_buf *out);
/* Replaces `out` with the commits that were made in the work tree, one on each line. */
enum st_code st_git_commits_made_here(struct st_git *g, struct st_buf *out);

#endif
