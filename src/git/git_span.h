/*
 * git_span.h - the change from one commit to another: counting it, showing it, and reverting it.
 *
 * Nothing here changes a work tree, an index or a reference. All commits are given by their full ids.
 */
#ifndef ST_GIT_SPAN_H
#define ST_GIT_SPAN_H

#include "git/git.h"
#include "strata.h"

/* Sets the figures of the span. They stay 0 if Git fails. */
void st_git_span_count(struct st_git *g, strata_span *span);

/* Makes a commit with the files of `span->to`, on top of `span->from`. */
enum st_code st_git_span_as_commit(struct st_git *g, const strata_span *span, const char *message,
                                   char commit[ST_OBJECT_ID_SIZE]);
/* Makes a commit of all that the work tree at g->cwd has, and that Git does not ignore. */
enum st_code st_git_snapshot(struct st_git *g, char commit[ST_OBJECT_ID_SIZE]);

/* These two run Git in `dir` for a person: with their settings, and without a limit of time or size. */

/* Git takes the place of this process, so it has the terminal. Returns only if that fails, with errno. */
void st_git_become(const char *dir, const char *const *args);
/* `take` gets the output as it comes; see struct st_process. Returns the exit status, or -1. */
int st_git_stream(const char *dir, const char *const *args,
                  void (*take)(void *arg, int stream, struct st_str bytes), void *arg);

#endif
