/*
 * service_ledger.h - the ledger in a cluster, for `strata cluster` and the service.
 *
 * Functions return STRATA_OK, or a code with the error in the handle. They block for at most the
 * handle's time limit for each request. STRATA_UNAVAILABLE: etcd does not answer, or has no leader.
 * If a move is interrupted, the same call completes it.
 */
#ifndef ST_SERVICE_LEDGER_H
#define ST_SERVICE_LEDGER_H

#include "engine/strong/rules/cluster_state.h"
#include "strata.h"

/* --- moving ----------------------------------------------------------------------------------- */

/* Moves the ledger from this copy, which decides, into etcd. `cluster` is random and not 0. Store it
 * before the call: a repeat needs the same number. */
[[nodiscard]] int st_cluster_move_in(strata *s, uint64_t cluster, const char *person);
/* Makes this copy a machine of the cluster. It must belong to the cluster's workspace. Sends no
 * request. If its ledger turns out to differ from the cluster's, that ledger goes to quarantine. */
int st_cluster_attach(strata *s, uint64_t cluster);
/* Makes this machine a plain copy that does not decide. Sends no request. */
int st_cluster_detach(strata *s);
/* Seals the ledger in etcd, detaches, and lets this copy decide. */
[[nodiscard]] int st_cluster_move_out(strata *s, const char *person);
/* Receives what etcd still has, begins a forced generation, and replaces the ledger in etcd with
 * this machine's. That etcd may be empty, older than this machine's copy, or stopped by a machine. */
int st_cluster_force(strata *s, const char *person, const char *reason);

/* --- following -------------------------------------------------------------------------------- */

/* Sends no request. */
int st_cluster_ledger(strata *s, struct st_cluster_ledger *out);
/* Waits up to wait_ms for news, on a watch that the handle keeps, and receives what this machine
 * lacks. Call it in a loop, with a handle of its own. With 0, it asks the majority at once. */
int st_cluster_follow(strata *s, uint64_t wait_ms);

/* --- machines --------------------------------------------------------------------------------- */

/* Writes this machine's key, which lasts a minute; call it every few seconds. `note` is for a person
 * that reads etcd. Also compares heads and clocks with those of the other machines. */
[[nodiscard]] int st_cluster_announce(strata *s, const char *note);

/* --- upkeep ----------------------------------------------------------------------------------- */

/* Archives old segments, and raises the level if all machines know the next one. Call it about once
 * a minute, on one machine or on all. */
[[nodiscard]] int st_cluster_upkeep(strata *s);
/* For a full quota: compacts etcd's history, defragments this machine's member, switches off the
 * alarms, and archives all segments. Call it on each member in turn. STRATA_NO_SPACE: another member
 * is still full, or the members need a larger quota. */
[[nodiscard]] int st_cluster_make_room(strata *s);

/* --- etcd itself; this also works before the ledger has moved in ------------------------------ */

/* Posts JSON to a path such as "/v3/maintenance/status", once. *reply is lent until the next call.
 * If etcd answers with an error, the code is STRATA_CONFLICT, and the message has etcd's words. */
int st_cluster_call(strata *s, const char *path, const char *json, uint64_t wait_ms,
                    const char **reply);

#endif
