/* file_questions.h - see file_questions.c. */
#ifndef ST_FILE_QUESTIONS_H
#define ST_FILE_QUESTIONS_H

#include "api/files/versions/tracked.h"

/* Whether Git has this file of the work tree in its index (runs git). */
bool st_git_has(strata *s, const char *path);
/* Whether Git would ignore a new file with this path. */
bool st_git_ignores(strata *s, const char *path);
/* Whether the file and its staged text are as in HEAD (runs git). */
bool st_git_has_unchanged(strata *s, const char *path);

/* Whether HEAD, or a commit before it, has these lines as the file. */
int st_git_has_committed(struct st_tracked *t, struct st_str lines, unsigned form, bool *has);
/* Appends the lines that HEAD has as the file, if any. */
int st_git_read_head(struct st_tracked *t, struct st_buf *lines);
/* No record shows a dropped version. So a committed text counts as one if its commit precedes all versions that are
 * left. The first function looks at all branches, and the second asks about HEAD's text. */
bool st_git_has_dropped_text(const struct st_tracked *t, struct st_str file);
bool st_git_head_is_dropped(const struct st_tracked *t);

/* Whether the file's last commit follows its first shared text. Also true if Git fails. Needs t->text. */
bool st_git_was_committed_since_shared(const struct st_tracked *t);

/* In a job, or if records travel with commits, fetches them, once for each update. False: none can be new. */
bool st_git_fetch_records(strata *s);

#endif
