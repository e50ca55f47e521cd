/* file_questions.h - see file_questions.c. */
#ifndef ST_FILE_QUESTIONS_H
#define ST_FILE_QUESTIONS_H

#include "api/files/decision/observation.h"

/* Whether Git has this file of the work tree in its index (runs git). */
bool st_git_has(strata *s, const char *path);
/* Whether Git would ignore a new file with this path. */
bool st_git_ignores(strata *s, const char *path);
/* Whether the file is as in HEAD (runs git). */
bool st_git_has_unchanged(strata *s, const char *path);

/* Sets facts->git for a changed file. If Git cannot answer, the file has to wait: recording it could
 * remove lines on every replica. */
int st_git_observe(struct st_tracked *t, const struct st_observation *seen,
                   struct st_file_facts *facts);
/* Sets facts->pull of a file that is on disk. The other facts must be complete. */
int st_git_observe_pulled_text(struct st_tracked *t, struct st_observation *seen,
                               struct st_file_facts *facts);
/* Whether HEAD, or a commit before it, has these lines as the file. */
int st_git_has_committed(struct st_tracked *t, struct st_str lines, unsigned form, bool *has);
/* Appends the lines that HEAD has as the file, if any. */
int st_git_read_head(struct st_tracked *t, struct st_buf *lines);
/* During a pull: whether the file had these bytes when the pull began, and no earlier move of HEAD wrote them. */
bool st_git_has_set_aside(const struct st_tracked *t, struct st_str file);
/* No record shows a dropped version. So a committed text counts as one if its commit precedes all versions that are
 * left. The first function looks at all branches, and the second asks about HEAD's text. */
bool st_git_has_dropped_text(const struct st_tracked *t, struct st_str file);
bool st_git_head_is_dropped(const struct st_tracked *t);

/* Whether the file's last commit follows its first shared text. Also true if Git fails. Needs t->text. */
bool st_git_was_committed_since_shared(const struct st_tracked *t);

/* Whether a pull may have changed the file since it was last looked at. */
bool st_tracked_was_pulled(const struct st_tracked *t);
/* Whether HEAD last moved by `git commit`, and the merge has no autostash. Otherwise lines that the
 * file lacks may be in a stash: no author has removed them. */
bool st_tracked_committed_here(const struct st_tracked *t);
/* If a pulled commit has unknown lines, fetches records from the remotes. A person must have agreed
 * that records travel with commits. */
int st_tracked_ask(struct st_tracked *t, struct st_str text);

#endif
