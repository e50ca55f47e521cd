/* front_git.h - what the front ends and the library tell each other about the user's Git in a shared folder. */
#ifndef ST_FRONT_GIT_H
#define ST_FRONT_GIT_H

#include "base/git/git.h"
#include "base/os/file_io.h"
#include "strata.h"

/* The hooks renew these files in the worktree's Git directory. Only their times count. */
#define ST_GIT_INDEX_MARK   "strata-told"     /* Git has written its index */
#define ST_GIT_WRITE_MARK   "strata-wrote"    /* and files of the worktree too */
#define ST_GIT_RESTORE_MARK "strata-restored" /* it has restored single files */
#define ST_GIT_RESET_MARK   "strata-reset"    /* it has run a reset, which may have written none */
/* A hard link to a file that was created before the first such write, usually the index.
 * An update removes it when it has judged all files. */
#define ST_GIT_FIRST_WRITE_MARK "strata-first-write"
/* A hard link to the index after the last write, so it has no file that Git has removed. It goes with that mark. */
#define ST_GIT_WRITTEN_INDEX "strata-written-index"

/* These are in Git's common directory. */
#define ST_GIT_HOOK_PLACES   "strata-hooks" /* once Strata has installed hooks; see git_hooks.h */
#define ST_GIT_MISSING_HOOKS "strata-hooks-missing" /* a line "NAME: REASON" for each */
/* From a refusal of the guard until it next lets the same kind pass: the path and the reason of each finding, each
 * with a NUL. */
#define ST_GIT_REFUSED_COMMIT "strata-refused-commit"
#define ST_GIT_REFUSED_PUSH   "strata-refused-push"

#define ST_GIT_COMMIT_REMEDY                                                                       \
    "run `git rm --cached FILE`, make sure that .gitignore matches the file, and commit again. "   \
    "If an earlier commit has the file, first copy it out of this folder, because a pull can "     \
    "then delete it"
#define ST_GIT_PUSH_REMEDY                                                                         \
    "take them out of the unpushed commits, as with `git reset @{upstream} && strata sync`, and "  \
    "add and commit again. If the branch was never pushed, "                                       \
    "`git branch before && git update-ref -d HEAD && git reset && strata sync` "                   \
    "keeps its commits aside, and begins it anew"
#define ST_GIT_REMEDY_FORMAT                                                                       \
    "remove any secret. For the other files, %s. To allow a file or DIR/, an operator runs `git "  \
    "config --add " ST_GIT_ALLOWED_SETTING " FILE`"

/* A file in Git's common directory. Outside a clone, the path is empty. */
struct st_pathname st_git_common_file(strata *s, const char *name);
/* Whether this is the main worktree of a clone that shares files, and where `share` or --git-records has run. */
bool st_git_carries_shared_files(strata *s);
/* Whether the main worktree is shared as a whole, so that Git must not publish what stays local. */
bool st_git_needs_guard(strata *s);

/* A setting of Git, with a file or DIR/ that commits may have whatever it holds. It can be repeated. */
#define ST_GIT_ALLOWED_SETTING "strata.allowCommit"
/* Replaces `out` by its values, each with a NUL. The second function takes that list. */
void st_paths_allowed_in_commits(struct st_git *git, struct st_buf *out);
bool st_path_is_allowed_in_commits(struct st_str allowed, const char *path);

/* `path` NULL: it is about a commit's message. `reason` continues "it". Both are borrowed. */
typedef void st_unpublishable_visit(void *arg, const char *path, const char *reason);
/* Visits what must stay on this machine, in the commits that no remote is known to have. `revisions` has lines
 * for `git rev-list`. It does not update the files, because Git may have locked its index. */
int st_unpublishable_each(strata *s, const char *revisions, st_unpublishable_visit *visit,
                          void *arg);

struct st_git_operation {
    const char *command; /* "rebase" or "merge"; NULL: none is unfinished */
    uint64_t since_ms;
};
struct st_git_operation st_git_unfinished_operation(strata *s);

#endif
