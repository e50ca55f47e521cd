/*
 * machine_files.h - the files of one machine of a cluster. The commands and the service share them.
 *
 *   <state>/cluster/
 *       machine        the id of this machine
 *       service.lock   held by the running service
 *       status.json    what the service knows
 *       former.json    what outlasts a cluster
 *   $XDG_STATE_HOME/strata/cluster/<id>/
 *       config.json    written by commands; the service restarts when it changes
 *       roster.json    the newest known roster (roster.h)
 *       marks.json     see frontends/serve/cluster/member_data.c
 *       machine.key machine.crt trusted.crt, invitation-<name>.json
 *       ca.crt ca.key  only until the cluster is pinned
 *       data/ etcd.log service.log
 *
 * The second directory is private: sandboxed agents can write the first one, and people copy it.
 */
#ifndef ST_MACHINE_FILES_H
#define ST_MACHINE_FILES_H

#include "actions/machine/cluster_values.h"
#include "api/internal/service_ledger.h"
#include "base/os/file_io.h"

/* The first arguments of strata-serve. */
#define CLUSTER_RUN   "--cluster"       /* TREE STATE */
#define CLUSTER_CHECK "--cluster-check" /* exits with 0 if the build supports clusters */
#define CLUSTER_JOIN  "--cluster-join"  /* reads an invitation and prints the answer, as JSON */
/* With this variable, `strata serve` ends when the machine is no longer in a cluster. */
#define CLUSTER_ONLY "STRATA_SERVE_CLUSTER_ONLY"

/* Time to walk to the other machine and install Strata. */
#define INVITATION_MS ((uint64_t)60 * 60 * 1000)

/* A machine uses three ports in a row. */
enum { PORT_OF_SERVICE, PORT_OF_CLIENTS, PORT_OF_MEMBERS, PORTS_PER_MACHINE };

struct machine {
    char id[17];
    char state_dir[ST_PATH_SIZE];
    struct st_pathname private_dir;
    const char *name; /* in the config */
    json_t *config;
};

/* Whether the state directory names a machine. */
bool machine_is_named(const char *state_dir);
/* ST_NOT_FOUND: it is in no cluster. ST_CONFLICT: the state directory is a copy of a machine's. */
enum st_code machine_open(const char *state_dir, struct machine *m, struct st_fault *fault);
/* Makes the private directory, and takes the config. The service sees it after machine_save(). */
[[nodiscard]] enum st_code machine_create(const char *state_dir, const char *id, json_t *config,
                                          struct machine *m, struct st_fault *fault);
[[nodiscard]] enum st_code machine_save(const struct machine *m, struct st_fault *fault);
/* Removes the keys, the member's data and the unit. Accepts a machine that failed to open. */
void machine_forget(const struct machine *m);
void machine_release(struct machine *m);
bool machine_uses_existing_etcd(const struct machine *m);

/* People open ports in their firewalls, and choose the machine that stays on. So both outlast `end`.
 * Call this before machine_forget(). It accepts a machine that failed to open. */
void former_cluster_remember(const struct machine *m);
uint64_t former_cluster_port(const char *state_dir); /* 0: none */
/* "": none. `own_name` is this machine's name in the new cluster. */
struct cluster_text former_cluster_preferred(const char *state_dir, const char *own_name);

struct st_pathname machine_file(const struct machine *m, const char *name);
struct st_pathname machine_invitation(const struct machine *m, const char *name);
struct st_pathname cluster_file(const char *state_dir, const char *name);

/* --- private files for the news of a recovery: frontends/serve/cluster/recovery_news.h ------------------ */

#define RECOVERY_SECRET_FILE "recovery.secret"
/* What this machine has left behind: {"secrets": [its earlier secrets, the newest first],
 * "machines": {NAME: its last entry in a roster, ...}}. A machine that has joined since is removed. */
#define RECOVERY_LEFT_FILE "left-behind.json"
/* Its keys are the hashes of the secrets that other machines have told. */
#define RECOVERY_TOLD_FILE "told.json"

/* A machine may return after so many recoveries, and is still told. */
#define RECOVERY_SECRETS_MAX 16

struct cluster_text recovery_secret(const struct machine *m); /* "": it has none yet */
/* For a machine that goes on from `old` in a recovery of that cluster, or joins it anew. Call it
 * before machine_save(). */
enum st_code recovery_carry_over(const struct machine *old, const struct machine *m,
                                 struct st_fault *fault);

#endif
