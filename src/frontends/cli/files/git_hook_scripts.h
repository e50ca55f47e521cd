/* git_hook_scripts.h - what Strata's Git hooks do. git_hooks.h installs them. */
#ifndef ST_GIT_HOOK_SCRIPTS_H
#define ST_GIT_HOOK_SCRIPTS_H

#include "frontends/cli/common/cli.h"

enum git_hook_id {
    GIT_PRE_PUSH,
    GIT_REFERENCE_TRANSACTION,
    GIT_POST_CHECKOUT,
    GIT_POST_INDEX_CHANGE,
    GIT_PRE_REBASE,
    GIT_POST_MERGE,
    GIT_POST_REWRITE,
    GIT_HOOK_COUNT
};

struct git_hook {
    const char *name;
    const char *purpose; /* part of the comment that marks our lines, so it must never change */
    const char *sign;    /* a text that the script has in every release */
    const char *script;  /* "$strata" is the program; for strata_parent, see other_process.h */
    const char *guard;   /* stands beside it where commit_guard.h applies; may be NULL */
    bool serves_lfs;     /* Git LFS has a hook of this name too */
    bool reads_input;    /* so it cannot share a file with the user's hook */
};
extern const struct git_hook git_hooks[GIT_HOOK_COUNT];

/* In the worktree's Git directory: the id of the last Git process for whose remote branches Strata has run. */
#define GIT_HOOKS_SERVED_FILE "strata-hooks-served"

/* Of all scripts and guards. */
uint64_t git_hooks_checksum(void);

/* For `strata hook NAME`. False: no Git hook calls that name. */
bool git_hook_run(struct cli *c, const char *name);

#endif
