/*
 * etcd_cluster.h - moving a ledger into a cluster and out of it, and keeping it there. These functions
 * need a ledger from st_ledger_open(). api/internal/service_ledger.h says what each one promises.
 */
#ifndef ST_ETCD_CLUSTER_H
#define ST_ETCD_CLUSTER_H

#include "engine/strong/ledger/ledger.h"
#include "engine/strong/rules/cluster_state.h"

/* --- etcd_move.c ------------------------------------------------------------------------------ */

[[nodiscard]] enum st_code st_ledger_move_in(struct st_ledger *s, uint64_t cluster,
                                             uint64_t replica, const char *person);
enum st_code st_ledger_attach(struct st_ledger *s, uint64_t cluster, uint64_t replica);
enum st_code st_ledger_detach(struct st_ledger *s);
[[nodiscard]] enum st_code st_ledger_move_out(struct st_ledger *s, const char *person);
enum st_code st_ledger_recover(struct st_ledger *s, const char *person, const char *reason);
/* Stops the ledger on all machines, until a person recovers it. Always fails, and says why. */
enum st_code st_ledger_stop(struct st_ledger *s);

/* --- etcd_upkeep.c ---------------------------------------------------------------------------- */

enum st_code st_ledger_cluster_state(struct st_ledger *s, struct st_cluster_ledger *out);
enum st_code st_ledger_watch(struct st_ledger *s, uint64_t wait_ms);
[[nodiscard]] enum st_code st_ledger_announce(struct st_ledger *s, const char *note);
[[nodiscard]] enum st_code st_ledger_upkeep(struct st_ledger *s);
[[nodiscard]] enum st_code st_ledger_make_room(struct st_ledger *s);
/* Replaces all that etcd has with this machine's copy, which was rewritten, and drops etcd's history.
 * Outside a cluster, it does nothing. */
enum st_code st_ledger_republish(struct st_ledger *s);

#endif
