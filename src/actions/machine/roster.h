/*
 * roster.h - the list of a cluster's machines. It is one value in etcd, so changes have an order.
 * Each service keeps the newest version on disk and passes it on, also without a majority.
 *
 *   {"version": 7, "pinned": true, "preferred": NAME, "machines": {NAME: ENTRY, ...}}
 *
 *   in an ENTRY     written by
 *   id              the machine that invited it
 *   pin,            the same, or the machine itself: its key; see frontends/serve/cluster/certificates.c
 *   certificate
 *   address, port   the machine itself; until then, it has not joined
 *   host            the machine itself: its host name, by which the others look for it
 *   recovery_hash   the machine itself; see frontends/serve/cluster/recovery_news.h
 *   member_url      the leader: where etcd dials the member, until it has the new address
 *   member_at       the leader: the host in that URL
 *   member, voter   the leader: the id in etcd, and whether it is more than a learner
 *   founder         `start`: its member began the cluster; ends with that member
 *   leaving         `leave`
 *
 * In a *pinned* cluster, only these keys count. Otherwise the machines also share an authority, as
 * in a cluster of 0.4.0.
 *
 * A change keeps the fields that this version does not know.
 */
#ifndef ST_MACHINE_ROSTER_H
#define ST_MACHINE_ROSTER_H

#include "actions/machine/machine_files.h"

/* Each machine talks to every other one, with threads for each. */
#define ROSTER_MACHINES_MAX 32

#define roster_foreach(roster, name, entry)                                                        \
    json_object_foreach(json_object_get(roster, "machines"), name, entry)

json_t *roster_entry(const json_t *roster, const char *name); /* lent; NULL: none */
bool roster_is_pinned(const json_t *roster);
bool roster_has_joined(const json_t *entry);
bool roster_has_key(const json_t *entry);
bool roster_has_member(const json_t *entry); /* a voter or a learner */
struct cluster_text roster_endpoint(const json_t *entry, unsigned port_index);

/* It may be old; roster_replace() then fails. NULL: see the fault. */
json_t *roster_fetch(strata *s, const struct machine *m, struct st_fault *fault);
/* Stores a fetched and edited roster, and raises its version. ST_CONFLICT: fetch it again. */
[[nodiscard]] enum st_code roster_replace(strata *s, const struct machine *m, json_t *roster,
                                          struct st_fault *fault);
/* Fetches, edits and replaces until that succeeds, for some seconds or a longer `wait_ms`.
 * Returns the new roster, or NULL and a fault. */
typedef enum st_code roster_edit(json_t *roster, const void *arg, struct st_fault *fault);
json_t *roster_change(strata *s, const struct machine *m, roster_edit *edit, const void *arg,
                      uint64_t wait_ms, struct st_fault *fault);

/* One request to etcd, which it takes. NULL: see the fault. */
json_t *cluster_ask_etcd(strata *s, const char *path, json_t *request, struct st_fault *fault);

#endif
