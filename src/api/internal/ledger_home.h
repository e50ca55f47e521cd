/* ledger_home.h - where a ledger on a Git remote is at home, and how a project and its clones find it. */
#ifndef ST_LEDGER_HOME_H
#define ST_LEDGER_HOME_H

#include "strata.h"

/* At the top of the worktree, to be committed. It names the workspace and its ledger's home. */
#define ST_LEDGER_FILE ".strata-ledger"

struct st_ledger_home {
    char address[STRATA_NAME_SIZE_MAX + 1]; /* "": none is named, or the ledger is on no remote */
    bool is_sealed_for_it;
    bool is_remote; /* this replica's remote is known to be it */
};
/* Does not use the network. Keeps the handle's error. */
struct st_ledger_home st_ledger_home_get(strata *s);

/* Whether the ledger has left this replica's remote for another. Also accepts NULL. */
static inline bool st_ledger_has_moved_away(strata *s)
{
    struct st_ledger_home home = st_ledger_home_get(s);
    return home.is_sealed_for_it && !home.is_remote;
}

/* It continues a sentence whose subject is the approval of the remote's URL. "": that would move nothing. */
struct st_move_warning {
    char text[1024];
};
/* Does not use the network. Keeps the handle's error. */
struct st_move_warning st_move_warning_get(strata *s, const char *remote);

/* Writes ST_LEDGER_FILE if the ledger is on a remote. Returns whether it has changed. A failure is a notice. */
[[nodiscard]] bool st_ledger_file_write(strata *s);
/* The same, with a notice that asks to commit the change. */
void st_ledger_file_save(strata *s);

/* Lets the ledger travel through the remote helper of that remote, at its present URL. */
int st_remote_helper_allow(strata *s, const char *remote);

/* Two ledgers cannot be merged. So this is STRATA_CONFLICT if the ledger is not of that workspace, and has keys or
 * live locks. 0 stands for any other workspace. */
int st_ledger_check_join(strata *s, uint64_t workspace);
/* Copies the remote of a join that strata_init() has begun. False: none is unfinished. */
bool st_join_is_unfinished(const char *state_dir, char remote[STRATA_PATH_SIZE]);
/* Receives the records and the ledger. If the ledger is on that remote, joining is the consent to push there. */
[[nodiscard]] int st_join_finish(strata *s, strata_sync_options sync, strata_sync_result *out);

#endif
