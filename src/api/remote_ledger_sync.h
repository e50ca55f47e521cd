/* remote_ledger_sync.h - what passes between a sync of the records and the ledger on that remote. */
#ifndef ST_REMOTE_LEDGER_SYNC_H
#define ST_REMOTE_LEDGER_SYNC_H

#include "api/handle/handle.h"
#include "api/internal/replica_states.h"
#include "engine/sync/probe.h"

/* In the state directory, until a new replica has received its workspace. It has the remote. */
#define ST_JOINING_FILE "joining"

/* The records that this replica and the remote had, for a report of the difference. */
struct st_sync_ends {
    struct st_vector ours_before, theirs_before, theirs_after;
    bool has_sent; /* so `theirs_before` is known */
    struct st_sync_report *report;
};

struct st_ledger_sync {
    struct st_sync_ends *ends; /* NULL: no report is wanted */
    bool precedes_move;        /* the caller deals with a ledger that is on a remote already */
    bool is_for_agent;
    struct st_sync_service *service; /* whose round this is; may be NULL */

    /* Runs once, after the fetch and before anything is received, unless the sync ends earlier. May be NULL. */
    void (*before_receiving)(strata *s, struct st_sync *y, void *arg);
    void *arg;

    /* From the sync. */
    bool is_newly_approved;
    bool has_brought_records;            /* after the round, with the ledger's entries */
    char former_address[ST_REMOTE_SIZE]; /* that had the consent until then; "": none */
    struct st_git_fetched fetched;

    strata_error error; /* of the ledger, for which strata_sync() only leaves a notice */
};

/* sync_remote.c: strata_sync(), but without that notice. */
[[nodiscard]] int st_lib_sync(strata *s, const strata_sync_options *options,
                              strata_sync_result *out, struct st_ledger_sync *ledger);

/* sync_ephemeral.c: the same in an ephemeral clone, where it also records the job's edits. */
[[nodiscard]] int st_sync_ephemeral(strata *s, const strata_sync_options *options,
                                    strata_sync_result *out, struct st_ledger_sync *ledger);

/* sync_service.c: tells the service which remote the sync has selected. Lends the round's listing
 * if that shows nothing new, else NULL. */
const struct st_sync_listing *st_sync_service_follow(struct st_sync_service *service,
                                                     const struct st_sync *y);
/* Once the records are sent: sends the service's heartbeat if one is due, and then looks at the others'.
 * `service` may be NULL. */
[[nodiscard]] int st_sync_exchange_heartbeats(strata *s, struct st_sync_service *service,
                                              struct st_sync *y);

/* sync_report.c: fills ends->report. It begins a read. */
int st_sync_ends_report(strata *s, const char *remote, struct st_sync_ends *ends);

/* remote_ledger_host.c: receives what the sync's fetch has brought of the ledger, without a request. */
int st_lib_ledger_take_fetched(strata *s, struct st_sync *y, strata_sync_result *out);
/* remote_ledger_host.c: attaches this replica, and receives the new entries. Adds to the counts. */
int st_lib_ledger_follow_remote(strata *s, const strata_sync_options *options,
                                const struct st_ledger_sync *ledger, strata_sync_result *out);

/* remote_ledger_consent.c: see check_consent in struct st_git_host. */
enum st_code st_ledger_consent_check_url(void *handle, const char *name,
                                         const struct st_git_remote *remote, const char *home,
                                         struct st_fault *fault);
/* The same, and it reads the remote's configuration. */
enum st_code st_ledger_consent_check(strata *s, const char *remote, const char *home,
                                     struct st_fault *fault);
/* Whether only a push can show that this replica may use the ledger. Notes a refusal that needs no network. */
bool st_lib_ledger_needs_push(strata *s);
bool st_lib_remote_is_gone(strata *s, const char *remote);

#endif
