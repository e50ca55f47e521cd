/*
 * recovery_news.h - how the machines of an old cluster learn that a person has recovered it.
 *
 * The two sides share no keys. So each machine keeps a secret, and has its hash in its entry of the
 * roster. When it recovers the cluster, or joins the recovered one, it tells that secret to anyone.
 * A machine that knows the secret of an entry of its current roster stops deciding. A removed machine
 * has no entry, so its secret stops nothing.
 *
 * Request and answer are {"secrets": [...], "stopped": whether the sender has stopped deciding}.
 */
#ifndef SERVE_RECOVERY_NEWS_H
#define SERVE_RECOVERY_NEWS_H

#include "frontends/serve/cluster/cluster_service.h"

/* Reads the files, and makes the secret if it is missing. Call it before threads run. */
enum st_code recovery_prepare(const struct cluster_service *v, struct st_fault *fault);
/* For this machine's entry, as "recovery_hash". */
const char *recovery_hash(void);

struct peer_route recovery_route(struct cluster_service *v);
/* Asks all known machines once, and waits for their answers. A thread then keeps asking. */
bool recovery_start(struct cluster_service *v);

/* The machine of this roster that has gone on to a recovered cluster; NULL: none. Lent by the roster. */
const char *recovery_successor(const json_t *roster);
/* Takes the usual advice, and returns it with that about recoveries. */
json_t *recovery_advice(const struct cluster_view *view, json_t *advice);
/* Members of status.json: "absent", the machines that have not joined since the recovery, and
 * "successor", if recovery_successor() answers now. */
json_t *recovery_status(const struct cluster_view *view);

#endif
