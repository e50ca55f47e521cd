/*
 * known_keys.h - makes this machine trust exactly the keys that its newest roster lists.
 *
 * The service checks the key at each request. etcd reads its authorities only when it starts, and
 * checks them only in a handshake. So when the keys change, each member restarts its etcd, which also
 * ends the connections of a removed machine. The members take turns, so that a majority remains.
 *
 * A machine reports the keys that it enforces as a checksum, "keys". While its etcd starts, that is "".
 */
#ifndef SERVE_CLUSTER_KNOWN_KEYS_H
#define SERVE_CLUSTER_KNOWN_KEYS_H

#include "frontends/serve/cluster/cluster_service.h"

/* Call it under the monitor, whenever v->roster has changed. */
void keys_follow_roster(const struct cluster_service *v);
/* Whether the entry has this machine's identity; and writes it there. */
bool keys_are_entered(const struct cluster_service *v, const json_t *entry);
void keys_enter(const struct cluster_service *v, json_t *entry);
/* Whether the cluster was pinned after this process started. It then has to start again. */
bool keys_need_new_process(const struct cluster_service *v, const json_t *roster);

/* An older roster.json still lists the keys of machines that were removed since. So the state directory
 * has a note of the keys in the newest roster. Agents can write that note, so it only takes trust away. */
void keys_note_newest(const struct cluster_service *v, const json_t *roster);
/* At the start: if v->roster is older than the note, removes the keys that the note lacks. */
void keys_drop_removed(const struct cluster_service *v);

/* The file of the authorities that etcd trusts; and writes it for an etcd that is about to start. */
struct st_pathname keys_file_for_etcd(const struct cluster_service *v);
bool keys_prepare_etcd(struct cluster_service *v, const json_t *roster);
/* Stops etcd if it trusts other keys than the roster, and if it is this member's turn. */
void keys_stop_stale_etcd(struct cluster_service *v, const struct cluster_view *view);

json_t *keys_report(const struct cluster_service *v, const json_t *roster);
/* Whether all reachable machines enforce the keys of the view's roster. */
bool keys_are_settled(const struct cluster_service *v, const struct cluster_view *view);
void keys_advise(json_t *advice, const struct cluster_service *v, const struct cluster_view *view);

/* A removed machine gets no roster. This is all that a stranger is told; NULL: nothing. */
json_t *keys_tell_stranger(struct cluster_service *v, const char *pin);
/* Under the monitor. Whether the answer of a known machine shows that this one was removed. */
bool keys_show_removal(const struct cluster_service *v, const json_t *answer);

#endif
