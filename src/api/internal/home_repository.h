/* home_repository.h - keeps a repository that `share --clients` has created from publishing the home. */
#ifndef ST_HOME_REPOSITORY_H
#define ST_HOME_REPOSITORY_H

#include "base/os/file_io.h"
#include "strata.h"

/* From now on, Git refuses to add a file there, and a plain `git push`. */
enum st_code st_home_repository_guard(const char *root, struct st_fault *fault);
/* Notes that the repository is the user's own, unless it has the guard already. */
void st_home_repository_leave(const char *root);
/* Does one of the two for a repository of 0.10.0, which has not noted who created it. */
void st_home_repository_upgrade(strata *s);

#endif
