/*
 * git_span.h - the change from one commit to another: counting it, showing it, and reverting it.
 *
 * Nothing here changes a work tree, an index or a branch. All commits are given by their full ids.
 */
#ifndef ST_GIT_SPAN_H
#define ST_GIT_SPAN_H

#include "base/git/git.h"
#include "strata.h"

/* Sets the figures of the span. They stay 0 if Git fails. */
void st_git_span_count(struct st_git *g, strata_span *span);

/* Makes a commit with the files of `span->to`, on top of `span->from`. */
[[nodiscard]] enum st_code st_git_span_as_commit(struct st_git *g, const strata_span *span,
                                                 const char *message,
                                                 char commit[ST_OBJECT_ID_SIZE]);
/* Makes a commit of all that the work tree at g->cwd has, and that Git does not ignore. */
[[nodiscard]] enum st_code st_git_snapshot(struct st_git *g, char commit[ST_OBJECT_ID_SIZE]);
/* The same, but of the files that Git does not track it takes only `paths`, each with a NUL behind it. */
[[nodiscard]] enum st_code st_git_snapshot_of(struct st_git *g, struct st_str paths,
                                              const char *message, char commit[ST_OBJECT_ID_SIZE]);

/* Puts the newest span first. ST_NOT_FOUND: the repository lacks a commit. */
enum st_code st_git_spans_sort(struct st_git *g, strata_span *spans, size_t count);

struct st_git_revert {
    const char *base;         /* a revision */
    const strata_span *spans; /* the newest first */
    size_t span_count;
    const char *subject;
    char commit[ST_OBJECT_ID_SIZE]; /* out */
    bool is_hidden; /* out, with ST_CONFLICT: a merge would succeed, and leave code */
};

/* Makes one commit on top of the base that reverts all spans. g->cwd is the top of a work tree.
 * ST_CONFLICT: later changes are in the way. ST_EXISTS: the base has none of the spans' changes. */
[[nodiscard]] enum st_code st_git_revert(struct st_git *g, struct st_git_revert *revert);

/* After a rebase or an amend, no branch leads to the commits that the records name. These references keep
 * them from `git gc`. Each is named after its commit. */
#define ST_GIT_KEPT "refs/strata-changes/"

/* Makes such a reference, and removes those of the commit's ancestors. So one is left for each rewrite. */
[[nodiscard]] bool st_git_keep(struct st_git *g, const char *commit);

#endif
