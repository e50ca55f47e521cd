/*
 * git_hooks.h - installs the hooks by which Git tells Strata what it does (docs/internals/git-design.md).
 *
 * A hook goes into the clone's own directory of hooks. Where that is not possible, as with core.hooksPath, it goes
 * into Git's configuration, which Git 2.54 and later allow. Otherwise it is missing, and that is a pending item.
 *
 * The file strata-hooks in Git's common directory has a line "file NAME" or "config NAME" for each place that has
 * had a hook, so that Strata can tell a removed hook from a new one. Its line "stamp CHECKSUM" covers the files
 * that decide which hooks run. strata-hooks-program has the path that they call, and strata-hooks-scripts the
 * checksum of their scripts.
 */
#ifndef ST_GIT_HOOKS_H
#define ST_GIT_HOOKS_H

#include "base/git/git.h"
#include "frontends/cli/common/cli.h"

enum git_hooks_mode {
    GIT_HOOKS_FOLLOW,  /* moves the hooks to where Git now looks for them */
    GIT_HOOKS_RENEW,   /* also makes them call this program */
    GIT_HOOKS_RESTORE, /* also puts back those that were removed */
};

void git_hooks_install(struct cli *c, enum git_hooks_mode mode);
/* Renews the hooks of a shared folder once, if they are those of another release. */
void git_hooks_upgrade(struct cli *c);
/* After an installation, notices a later change, such as a new core.hooksPath or a moved program.
 * Without one, it starts at most one process in a minute. */
void git_hooks_follow(struct cli *c);
/* Whether the repository of `git` has the hook that checks commits, or can get it. Needs no workspace. */
bool git_hooks_can_guard(struct cli *c, struct st_git *git);
/* False with errno. Sets *removed only to true. */
[[nodiscard]] bool git_hooks_remove(struct cli *c, bool *removed);
/* Reports the missing hooks, and changes nothing. */
void git_hooks_check(struct cli *c, void (*tell)(void *arg, const char *what), void *arg);

#endif
