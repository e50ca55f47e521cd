/*
 * replica_states.h - whether the replicas agree, for Strata's own programs. Only a sync uses the network.
 *
 * A replica that receives changes records which ones, and that record is its *confirmation*. No replica
 * confirms a confirmation, so an idle workspace stays idle. A *change* is any other record. Entries of the
 * ledger are no records, and nobody confirms them.
 */
#ifndef ST_REPLICA_STATES_H
#define ST_REPLICA_STATES_H

#include "base/pure/buffer.h"
#include "strata.h"

/* Each list below names so many, and counts all. */
#define ST_CHANGES_NAMED_MAX 20
/* A replica that lacks a change is silent after this time. If it has a sync service, that is a pending item. */
#define ST_REPLICA_PATIENCE_MS (24ull * 60 * 60 * 1000)

struct st_changed {
    const char *name;  /* a file's path, or a task's id */
    const char *title; /* of a task; for an unwritten file, the reason; else "" */
};

struct st_changed_list {
    uint64_t count;
    struct st_changed *named;
};

struct st_change_summary {
    uint64_t count;
    uint64_t oldest_ms; /* 0: there are none */
    bool is_partial;    /* there were too many records to read them all */
    uint64_t archived;  /* further records, which may be changes */
    struct st_changed_list files, deleted_files, tasks;
    uint64_t messages, facts;
    uint64_t unrecorded; /* of `count`: saved files that no command has recorded yet */
    /* Of received changes: the files that lack them on disk. The other lists leave these out. */
    struct st_changed_list unwritten_files;
};

/* Of a replica that is another one, and then of this one. */
enum st_replica_condition {
    /* At `as_of_ms`, it had every change that is here now.
     * Its remotes have all its changes, and it had all of theirs at `as_of_ms`. */
    ST_REPLICA_UP_TO_DATE,
    ST_REPLICA_BEHIND,  /* another one has not confirmed `changes` */
    ST_REPLICA_SILENT,  /* the same, and it was last heard from long ago; or see `is_silent` */
    ST_REPLICA_UNSENT,  /* this one has not sent `changes` */
    ST_REPLICA_BLOCKED, /* see `why` */
    ST_REPLICA_UNKNOWN, /* see `why` */
    ST_REPLICA_LEFT,    /* see `why`; the others agree without it */
    ST_REPLICA_CONDITIONS
};

struct st_replica_state {
    const char *id, *name;
    const char *version; /* of Strata; "": unknown */
    bool is_self;
    enum st_replica_condition condition;
    uint64_t as_of_ms; /* its latest record or contact; of this one, its last sync; 0: none */
    const char *why;   /* "" unless it is blocked, unknown or has left */
    struct st_change_summary changes; /* that another one lacks, or that this one has not sent */
    const char *remote;  /* only this one: the remote that lacks most; "": it has none */
    bool is_unsure;      /* what that remote has is not noted, so all changes count */
    bool has_service;    /* of `strata sync --unit`; of this one, only while it runs */
    bool is_stopped;     /* only this one: it has such a service, which does not run */
    bool may_be_off;     /* an operator has said so */
    bool has_left;       /* after `uninit`, it pushes nothing by itself */
    const char **agents; /* those with a heartbeat there on its last day */
    size_t agent_count;
    uint64_t heartbeat_ms; /* the latest of its service, by its own clock; 0: none */
    bool misses_heartbeat;
    bool is_silent; /* its service; that needs an operator */
};

const char *st_replica_own_name(const strata *s); /* lent until the handle is closed */

/* Lends all states until the next call: this replica first, and then the others, the most recently heard
 * first. Without another replica or a remote, there are none. */
int st_replica_states(strata *s, const struct st_replica_state **out, size_t *count);

/* Visits the replicas that have a sync service, and that this one's syncs have found silent, or to lack the same
 * change for ST_REPLICA_PATIENCE_MS. It is cheap while there are none. The visitor may not call the handle. */
int st_replicas_overdue_each(strata *s, int (*visit)(void *arg, const struct st_replica_state *r),
                             void *arg);

/* In the state directory. A running sync service locks it. */
#define ST_SYNC_SERVICE_NOTE "sync-watch"

/* The attributes of ST_REPLICAS_ENTITY are a replica's id, and one of these. */
#define ST_REPLICA_SERVICE       ".service"
#define ST_REPLICA_MAY_BE_OFF    ".may_be_off"
#define ST_REPLICA_HAS_LEFT      ".left"
#define ST_REPLICA_RETIRED       ".retired"
#define ST_REPLICA_ZONE          ".zone"
#define ST_REPLICA_WITHOUT_HOOKS ".no_git_hooks"
#define ST_REPLICA_TAKES_TURNS   ".takes_turns"
#define ST_REPLICA_UPGRADED      ".has_format_5"
/* Jobs with different texts take no turns. So "job.JOB.ID" has the checksum of the text at that replica's last turn, and
 * the job's name. JOB is a checksum of the agent, name and schedule. "job.JOB" has an operator's answer. */
#define ST_JOB_PREFIX  "job."
#define ST_JOB_IS_SAME "same"
bool st_replica_has_own_fact(strata *s, const char *suffix);
/* Tells the other replicas whether this one has a Gateway that takes turns, unless they know. */
[[nodiscard]] int st_replica_announce_turns(strata *s, bool takes_turns);
/* Appends the ids of the replicas that have such a Gateway, and have neither left nor been retired, each with a NUL. */
void st_replicas_taking_turns(strata *s, struct st_buf *out);
/* Whether another replica is among them. */
bool st_another_replica_takes_turns(strata *s);
/* Tells the other replicas whether this one has a sync service, unless they know. */
[[nodiscard]] int st_replica_announce_service(strata *s, bool has_service);

/* For `uninit`: tells them that this one has left, if it has a remote. */
[[nodiscard]] int st_replica_announce_leaving(strata *s);
/* For `init` and `share`: takes that back, if there is need. */
[[nodiscard]] int st_replica_announce_return(strata *s);
bool st_replica_has_left(strata *s);
/* Whether another replica has this name, and has neither left nor been retired. */
bool st_replica_name_is_in_use(strata *s, const char *name);

struct st_sync_report {
    struct st_change_summary sent, received; /* lent like the result */
};
/* strata_sync(), with what came and went. For an agent, the approval of a new URL does not move the ledger.
 * `service` may be NULL (sync_service.h). */
struct st_sync_service;
[[nodiscard]] int st_sync_reported(strata *s, const strata_sync_options *options, bool is_for_agent,
                                   struct st_sync_service *service, strata_sync_result *out,
                                   struct st_sync_report *report);

/* A file whose change waits for an operator on another replica. */
struct st_held_file {
    const char *replica, *path;
    char reason[128];
    bool has_secret;
    uint64_t since_ms; /* by the clock of that replica */
};

/* The visitor must not use the workspace. */
typedef void st_hold_visit(void *arg, const struct st_held_file *file);
/* Visits the files that other replicas hold back, for any reason, unless this one does the same. */
int st_held_elsewhere_each(strata *s, st_hold_visit *visit, void *arg);

#endif
