/* git_remotes.h - lasting trouble between this replica and Git, for Strata's own programs. */
#ifndef ST_GIT_REMOTES_H
#define ST_GIT_REMOTES_H

#include "base/git/git_refusal.h"
#include "strata.h"

/* What the ledger's remote refuses. Also accepts another engine, and NULL for a server's workspace. */
struct st_git_refusal st_remote_ledger_refusal(strata *s);

static inline bool st_remote_ledger_refuses(strata *s)
{
    return st_remote_ledger_refusal(s).since_ms != 0;
}

/* If it refuses, or is not known to be the ledger's home, asks it again. That ends a refusal that is over.
 * Keeps the handle's error. */
void st_remote_ledger_ask_again(strata *s);

/* Whether that run's result is saved here, to be reported after the refusal. Accepts NULL. */
bool st_remote_ledger_owes_result(strata *s, uint64_t token);

/* If the background process cannot use the remote, starts one with the caller's environment. */
void st_remote_ledger_replace_background(strata *s);

/* Removes Strata's refs whose commits are gone (git_repair.h). Starts Git only if something has changed. */
void st_clone_check_refs(strata *s);
/* Looks at all objects. Returns whether it has removed anything. */
[[nodiscard]] bool st_clone_repair_refs(strata *s);

#endif
