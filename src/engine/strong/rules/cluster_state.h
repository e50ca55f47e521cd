/* cluster_state.h - what the etcd engine, the commands and the service all know of a cluster. */
#ifndef ST_CLUSTER_STATE_H
#define ST_CLUSTER_STATE_H

#include "base/pure/buffer.h"

/* In the state directory, with mode 0700. It has the files below. */
#define ST_CLUSTER_DIR "cluster"
/* Names the cluster. Only the engine writes it. */
#define ST_CLUSTER_LEDGER_FILE "ledger"
/* The socket of this machine's etcd. */
#define ST_CLUSTER_MEMBER_SOCKET "member.sock"
/* Leads to another member, if that socket is missing or does not answer. */
#define ST_CLUSTER_FORWARD_SOCKET "forward.sock"
/* strata_restored() leaves it. The service removes it once its member cannot vote. */
#define ST_CLUSTER_RESTORED_FILE "restored"
/* Optional: the value of the header Authorization. Each new connection reads it. */
#define ST_CLUSTER_TOKEN_FILE "token"

enum st_cluster_ledger_state {
    ST_CLUSTER_NONE,    /* this copy is in no cluster */
    ST_CLUSTER_MOVING,  /* repeat st_cluster_move_in() or st_cluster_force() */
    ST_CLUSTER_OPEN,    /* as far as this machine knows */
    ST_CLUSTER_ENDED,   /* the ledger has moved out: detach */
    ST_CLUSTER_STOPPED, /* etcd lost or changed entries: a person runs `recover` */
    ST_CLUSTER_NEWER,   /* the cluster needs a newer Strata */
};
struct st_cluster_ledger {
    enum st_cluster_ledger_state state;
    uint64_t cluster, machine, position, generation;
    char head[33];
    bool cut_off; /* the last requests found no majority */
    bool full;    /* etcd refused the last entry for its quota */
};

#endif
