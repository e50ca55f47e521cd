/* home_repository.h - keeps a repository that `share --clients` has created from publishing the home. */
#ifndef ST_HOME_REPOSITORY_H
#define ST_HOME_REPOSITORY_H

#include "base/git/git.h"
#include "base/os/file_io.h"
#include "strata.h"

/* Takes the home's path. */
#define ST_HOME_GUARD_NOTICE                                                                       \
    "Git now refuses to add files in %s, because a commit could publish your credentials; if you " \
    "have committed there, check `git ls-files`"

/* From now on, Git refuses to add a file there, and a plain `git push`. */
enum st_code st_home_repository_guard(const char *root, struct st_fault *fault);
/* Notes that the repository is the user's own, unless it has the guard already. */
void st_home_repository_leave(const char *root);
/* Whether that is noted. */
bool st_home_repository_is_users(const char *root);
/* Adds the guard or the note, unless that is done. Neither 0.10.0 nor a plain `share` notes that it has created the
 * repository, so its history decides. Returns whether it has added the guard. */
[[nodiscard]] bool st_home_repository_settle(const char *root);
/* Does that if the workspace is shared with `--clients`, and gives a notice of a new guard. */
void st_home_repository_upgrade(strata *s);

/* Git's objects have the records too. So this closes a repository to other users, unless a group shares it. */
void st_repository_restrict(const char *root);
/* Does that if `share` has begun the repository. */
void st_repository_restrict_if_ours(const char *root);

#endif
