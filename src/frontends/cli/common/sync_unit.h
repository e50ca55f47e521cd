/* sync_unit.h - the service unit that runs `strata sync --watch` for an open workspace. */
#ifndef ST_CLI_SYNC_UNIT_H
#define ST_CLI_SYNC_UNIT_H

#include "frontends/cli/common/cli.h"

/* The value of --watch with which the service chooses its own times. A unit has it by default. */
#define SYNC_WATCH_AUTO "auto"
/* A refusal by the host ends `sync --watch`. So without a service manager, the shell must restart it. */
#define SYNC_WATCH_LOOP(command) "until " command "; do sleep 60; done"

/* The arguments of a unit's command. Each may be NULL. */
struct sync_unit_settings {
    const char *remote, *interval, *wait, *dir, *state_dir;
};

struct sync_unit_report {
    json_t *json;       /* has `path` and `enabled`; the caller takes it */
    const char *remedy; /* for the caller to print; NULL: the service runs */
};

/* Tries a sync in the service's environment, and then replaces an earlier unit, also one from before a move. Without
 * settings.remote, it syncs with all that were agreed to. `synced` lists the remotes that this means, and ends with
 * NULL. Returns an exit code. */
[[nodiscard]] int sync_unit_add(struct cli *c, struct sync_unit_settings settings,
                                const char *const *synced, struct sync_unit_report *report);
/* Replaces a running unit unless its service has this program and the present state. The unit keeps its settings.
 * A failure is a warning. */
void sync_unit_renew(struct cli *c, const char *const *synced);
/* Reads the unit in this file. The texts live as long as the command. */
struct sync_unit_settings sync_unit_read(struct cli *c, const char *path);
/* The unit that this replica had before its folder was moved. It can never sync again. All NULL: there is none. */
struct sync_unit_settings sync_unit_before_move(struct cli *c);
/* Stops the service, and removes the unit if there is one. Returns an exit code. */
[[nodiscard]] int sync_unit_remove(struct cli *c, bool *removed);
/* If this replica has a unit, tells the others, which then expect it to confirm their changes. */
void sync_unit_announce(struct cli *c);
bool sync_unit_is_running(struct cli *c);

/* Logs in, and changes nothing. `environment` may be NULL. */
bool sync_can_push(const char *tree, const char *remote, const char *const *environment,
                   struct st_fault *fault);

#endif
