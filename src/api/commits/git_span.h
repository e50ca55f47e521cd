/*
 * git_span.h - the change from one commit to another: counting it, showing it, and reverting it.
 *
 * Nothing here changes a work tree, an index or a reference. All commits are given by their full ids.
 */
#ifndef ST_GIT_SPAN_H
#define ST_GIT_SPAN_H

#include "base/git/git.h"
#include "strata.h"

/* Sets the figures of the span. They stay 0 if Git fails. */
void st_git_span_count(struct st_git *g, strata_span *span);

/* Makes a commit with the files of `span->to`, on top of `span->from`. */
enum st_code st_git_span_as_commit(struct st_git *g, const strata_span *span, const char *message,
                                   char commit[ST_OBJECT_ID_SIZE]);
/* Makes a commit of all that the work tree at g->cwd has, and that Git does not ignore. */
enum st_code st_git_snapshot(struct st_git *g, char commit[ST_OBJECT_ID_SIZE]);
/* The same, but of the files that Git does not track it takes only `paths`, each with a NUL behind it. */
enum st_code st_git_snapshot_of(struct st_git *g, struct st_str paths, const char *message,
                                char commit[ST_OBJECT_ID_SIZE]);

/* Puts the newest span first. ST_NOT_FOUND: the repository lacks a commit. */
enum st_code st_git_spans_sort(struct st_git *g, strata_span *spans, size_t count);

struct st_git_revert {
    const char *base;         /* a revision */
    const strata_span *spans; /* the newest first */
    size_t span_count;
    const char *subject;
    char commit[ST_OBJECT_ID_SIZE]; /* out */
};

/* Makes one commit on top of the base that reverts all spans. g->cwd is the top of a work tree.
 * ST_CONFLICT: later changes are in the way. ST_EXISTS: the base has none of the spans' changes. */
enum st_code st_git_revert(struct st_git *g, struct st_git_revert *revert);

/* Whether what `work` adds to `target` has nothing of a revert of the spans: no file of theirs, and no line,
 * which may have moved to another file. `spans` has a line "FROM TO" for each. False also if a commit is missing,
 * or if the target has that work already. */
bool st_git_leaves_spans_alone(struct st_git *g, const char *work, const char *target,
                               struct st_str spans);

/* Whether both spans add or remove the same line of a file, or change a file in the same way. False also if
 * a commit is missing. */
bool st_git_spans_overlap(struct st_git *g, const strata_span *one, const strata_span *other);

#endif
