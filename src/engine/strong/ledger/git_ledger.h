/*
 * git_ledger.h - what the library can do with a ledger on a Git remote, beside ledger.h. These functions
 * need a ledger from st_ledger_open(), and no open read. docs/internals/git-ledger-design.md explains the engine.
 */
#ifndef ST_GIT_LEDGER_H
#define ST_GIT_LEDGER_H

#include "base/git/git_remote.h"
#include "engine/store/log/log.h"
#include "engine/strong/ledger/git_peers.h"
#include "engine/strong/ledger/ledger.h"

#define ST_GIT_LEDGER_REF "refs/strata/ledger"
/* See git_rivals.c. */
#define ST_GIT_SIGNAL_REF "refs/strata/signal"
/* Of the option --force-with-lease for that ref. Bytes. */
#define ST_GIT_LEASE_SIZE 128
/* In the state directory: the queue, the locks and the cursor. All of it may be lost. */
#define ST_GIT_LEDGER_DIR "strong/git"
/* Exists once the replica has had such a ledger. */
#define ST_GIT_LEDGER_USED_FILE "sync/relays"
/* The addresses at which an operator has allowed a remote helper, one on each line. */
#define ST_GIT_HELPERS_FILE "sync/helpers"
/* In quarantine, the names of what a recovery has found on the remote begin with these. */
#define ST_GIT_REPLACED_LEDGER  "strong-remote-"
#define ST_GIT_REPLACED_RECORDS "records-remote-"

/* A machine that has pushed nothing for this long is gone. No default lease is shorter. */
#define ST_GIT_PRESENCE_MS (5ull * 60 * 1000)
/* Leases and presence are renewed at each multiple of this on the boot clock, so one push has them all. */
#define ST_GIT_ROUND_MS (ST_GIT_PRESENCE_MS / 4)
/* How often a machine fetches while one of its commands waits. */
#define ST_GIT_POLL_MS 5000
/* How long a request goes on while it only loses races, unless its caller has set a limit. */
#define ST_GIT_RACES_MS (2ull * 60 * 1000)

/* How the requests of a handle wait. All zero: they only get twice the handle's wait. */
struct st_git_patience {
    uint64_t races_ms;         /* in all, as long as the remote works */
    uint64_t deadline_ms;      /* on ST_CLOCK_AWAKE; no request outlasts it */
    bool never_yields;         /* the caller releases, or renews leases between its requests */
    uint64_t retries_until_ms; /* on ST_CLOCK_AWAKE; until then, it also outlasts an outage */
};

/* What the engine needs from the workspace. Only `sync` and `records_arrived` may take long: the others
 * run within a turn. */
struct st_git_host {
    bool (*repository)(void *arg, char git_dir[ST_PATH_SIZE]);
    /* `home` is the ledger's, for the hint; "": none is named; NULL: an approval would move nothing. */
    enum st_code (*check_consent)(void *arg, const char *name, const struct st_git_remote *remote,
                                  const char *home, struct st_fault *fault);
    /* Whether anyone can read the remote, and no operator has allowed that. With `remote`, a push follows a
     * fetch, and the host may be asked. With NULL, this uses no network. */
    bool (*withholds_records)(void *arg, const char *name, const struct st_git_remote *remote);
    /* The home in the project's committed file; "": it names none for this workspace. */
    void (*project_home)(void *arg, char out[ST_NAME_SIZE_MAX + 1]);
    void (*met)(void *arg, uint64_t replica, struct st_str name);
    /* A normal sync of the records. Without `sends`, it only receives. `wait_ms` 0: no overall limit. */
    enum st_code (*sync)(void *arg, const char *remote, bool sends, uint64_t wait_ms,
                         struct st_fault *fault);
    /* The operation that announces this replica's version, if the next record needs it; else NULL. */
    const struct st_op *(*version_due)(void *arg);
    void (*records_arrived)(void *arg);
    struct st_git_patience (*patience)(void *arg);
    /* A request with `retries_until_ms` has failed several times, and goes on. */
    void (*keeps_trying)(void *arg);
};

/* What the fetch of a sync has brought of the ledger. A turn can use that instead of fetching, unless
 * another turn has read a different tip meanwhile, which may be a later one. */
struct st_git_fetched {
    char tip[ST_OBJECT_ID_SIZE];    /* "": the remote has no ledger */
    char signal[ST_OBJECT_ID_SIZE]; /* "": none */
    uint64_t asked_ns;              /* when that fetch began, on the boot clock */
    char known[ST_OBJECT_ID_SIZE];  /* the tip that this machine had read before then; "": none */
};

/* Borrows all three. A ledger without a host only reads its copy. */
void st_ledger_set_host(struct st_ledger *s, const struct st_git_host *host, void *arg,
                        struct st_log *records);
/* The time that a request to a remote or a cluster is based on. 0: the wait that the ledger was opened with. */
void st_ledger_set_request_ms(struct st_ledger *s, uint64_t request_ms);

/* Does not open the ledger. */
bool st_git_ledger_is_used(const char *state_dir);
/* Lends the name of the remote. NULL: another engine has the ledger. Also within a read. */
const char *st_ledger_remote(const struct st_ledger *s);

/* Lends the address in a head's successor (git_home.h). "": it has none; NULL: that is no remote. */
const char *st_git_place_home(const char *place);

/* --- moving: if one of these is interrupted, the same call completes it -------------------------- */

enum st_git_move_kind {
    ST_GIT_MOVE_ASKED,
    ST_GIT_MOVE_APPROVED, /* a new URL has got consent: moves only from a home that is certainly another */
    ST_GIT_MOVE_FOLLOWS,  /* the same, from an agent: refuses instead of sealing */
    ST_GIT_MOVE_CONFIRMS, /* an operator says that the remote is the home: moves nothing */
};
struct st_git_ledger_move {
    enum st_git_move_kind kind;
    const char *remote, *person;
    const char *reason; /* if set, a recovery: the remote gets this copy, in a forced generation */
    const char *former_address;           /* that the remote had until now; "": none */
    bool has_sealed;                      /* out: the ledger at its old home */
    char left_open[ST_NAME_SIZE_MAX + 1]; /* out: a home that a recovery could not seal; "": none */
};
/* From this replica, or from another repository, where it seals the ledger. */
[[nodiscard]] enum st_code st_git_ledger_move_to(struct st_ledger *s,
                                                 struct st_git_ledger_move *move);
/* Attaches this replica if the remote has the current ledger of its workspace, and receives the entries. */
enum st_code st_git_ledger_join(struct st_ledger *s, const char *remote,
                                const struct st_git_fetched *fetched);

/* --- only if st_ledger_remote() is set --------------------------------------------------------- */

/* Whether the remote is known to be that home. Does not use the network. */
bool st_git_ledger_is_at(struct st_ledger *s, const char *home);
/* The ledger's repository has another name in this clone now. */
[[nodiscard]] enum st_code st_git_ledger_rename(struct st_ledger *s, const char *remote);

/* Fetches, unless the machine has done so within `age_ms`. A handle's first call always does. */
enum st_code st_git_ledger_refresh(struct st_ledger *s, uint64_t age_ms);
/* Fetches, and pushes the entries that wait. A push without any still carries the new records, and shows
 * that this machine is present. With `wait_ms` 0, it waits as long as an entry does. */
enum st_code st_git_ledger_exchange(struct st_ledger *s, bool always_pushes, uint64_t wait_ms);

/* While this is on, the handle only collects its entries, and each command gets ST_VERDICT_SAME. They get no
 * receipts, so an entry must end each lease that it takes. */
void st_git_ledger_gather(struct st_ledger *s, bool is_on);
/* The size of the collected entries. Bytes; 0 while it is off. */
size_t st_git_ledger_gathered_size(const struct st_ledger *s);
/* Orders all of them with one push, or none. Then it visits their commands, as st_ledger_events() does. */
[[nodiscard]] enum st_code
st_git_ledger_send_gathered(struct st_ledger *s,
                            enum st_code (*visit)(void *arg, const struct st_ledger_event *e),
                            void *arg);

/* A listing that began at `asked_ns` has shown this tip. True: the copy ends there or was brought up to
 * date since, and no entry waits. So that counts as a fetch. Neither waits nor uses the network. */
bool st_git_ledger_confirm_tip(struct st_ledger *s, const char *tip, uint64_t asked_ns);

/* How many other machines have pushed between these times on the boot clock, and not since. */
uint64_t st_git_ledger_count_pushers(struct st_ledger *s, uint64_t since_ms, uint64_t until_ms);
/* Asks the other machines to pause after their pushes, as for a rival with turns of that length (git_pace.h). */
void st_git_ledger_signal(struct st_ledger *s, uint64_t needed_ms);
/* Whether this machine leaves the remote to others for the moment. */
bool st_git_ledger_is_pausing(struct st_ledger *s);

/* For an ephemeral clone: has the remote order a record whose author had `view`, and receives it. Fills in *r
 * as st_log_append() does. With `drafts`, see st_lane_pack(). No lock of a log may be held. */
[[nodiscard]] enum st_code st_git_ledger_write(struct st_ledger *s, const struct st_vector *view,
                                               struct st_str drafts, struct st_record *r);
/* How many records the handle has written so since the last call. */
uint64_t st_git_ledger_take_written_count(struct st_ledger *s);
/* The last of all those; counter 0: none. */
struct st_dot st_git_ledger_last_written(struct st_ledger *s);

/* A sync has left all these records on the remote. */
void st_git_ledger_note_synced(struct st_ledger *s, const struct st_vector *records);
/* Records that the host withholds do not count, because no push would take them. */
bool st_git_ledger_has_unsent(struct st_ledger *s);
/* Raises *out to the records that the ledger's ref names. False: out of memory. */
bool st_git_ledger_add_carried(struct st_ledger *s, struct st_vector *out);

/* What this machine knows without asking. Times are on the boot clock; 0: not since the boot. */
struct st_git_contact {
    uint64_t heard_ns;  /* the start of the last request that showed the tip */
    uint64_t failed_ns; /* the end of the last one that failed */
    uint64_t pushed_ns;
    bool is_stopped;
};
struct st_git_contact st_git_ledger_contact(struct st_ledger *s);

/* The ref's commits, as far as this machine has fetched them. */
struct st_git_history {
    uint64_t began_ms; /* the wall clock of the first one */
    uint64_t batch_count;
};
struct st_git_history st_git_ledger_history(struct st_ledger *s);
/* Within a read: the last batch of an ephemeral machine. With another engine, it is all zero. */
struct st_git_job st_git_ledger_job(struct st_ledger *s, uint64_t machine);
/* Within a read: the latest push of the jobs that have ended at this position or before. 0: none. */
uint64_t st_git_ledger_jobs_pushed_ms(struct st_ledger *s, uint64_t position);

#endif
