/*
 * engine.h - what the ledger needs from an engine: one totally ordered, durable log of entries.
 *
 * An entry carries the commands of one caller: all of them are ordered, next to each other, or none
 * is. The engine knows nothing of what they mean. It gives every entry, in the order of the log and
 * once, to the machine above it, which keeps its rows in a store that the engine supplies; the same
 * log gives the same rows and the same results everywhere. So an engine may apply an entry as often
 * as it likes, in one process or in many, to a store that it has thrown away and begun anew.
 *
 * The functions of an engine:
 *   - decides: may this place order anything? Roles are the engine's: a file that names a
 *     directory, an elected leader, a lease in etcd. Called before every submit.
 *   - append: orders an entry; a crash may still lose it. ST_OUTCOME_UNKNOWN, ST_TIMEOUT: it may be
 *     ordered all the same (a leader that lost its office, a connection that broke). Every other
 *     code: it is not, and never will be. ST_CONFLICT: the tail is not the entry's `after`.
 *   - wait: waits until the marked entry is durable. ST_OUTCOME_UNKNOWN, ST_TIMEOUT.
 *   - answer: waits until the entry is applied, and returns the results of its commands. They may
 *     leave the process only after wait().
 *   - tail: the last entry ordered so far.
 *   - begin: a read of the rows as they are after everything ordered before the call, and perhaps
 *     after more. *at is the last applied entry. The rows may leave the process once it is durable.
 *   - end: ends the read.
 *   - each: entries in order, from a place (st_entry) on; 0: from the first. Between begin and end.
 *   - clock: the clock that deadlines of this place are on: which one, and what it says. A deadline
 *     on another clock cannot be compared (another boot, another time name space).
 *   - take: this place decides from now on. Only for st_ledger_force(), st_ledger_accept().
 *   - give_up: this place stops deciding.
 *   - renew: this place was rolled back. Later entries get marks that no forgotten entry had.
 *   - hold: locks this place against other moves and against following, until release().
 *     ST_UNAVAILABLE: timed out.
 *   - place: a name for this place that no copy of it has, for a seal to name.
 *   - close: frees everything.
 *
 * An engine that several machines share also has a struct st_cluster_engine. There, `decides`, `tail`,
 * `begin` and `wait` send no request: they answer from what is at hand, even if the machine is cut
 * off. `append` brings the rows up to date, also with ST_CONFLICT. An entry is applied only after it
 * was ordered for good, because other machines count a term from then on (lease_expiry.c).
 *
 * Only `heard_ns` and `numbers` may be NULL. Codes other than ST_OK leave their text in order->fault. A
 * handle is for one thread; many handles, in many processes, may share one log.
 */
#ifndef ST_ENGINE_H
#define ST_ENGINE_H

#include "base/os/fault.h"
#include "engine/strong/rules/rules.h"

/* Commands of one entry: expiries of deadlines that have passed, then what the caller wants. */
#define ST_ENTRY_COMMANDS_MAX 48

/* A shared ledger has a *level*, and a program that does not know it neither appends nor applies. Level 1 goes
 * with formats 1 to 4, and each later format has the next level. No replica orders an entry below the level of its
 * format. So a program that cannot read a holder's records does not get the next grant. */
#define ST_FORMAT_ABOVE_LEVEL 3
#define ST_LEDGER_LEVEL       (ST_FORMAT_NUMBER - ST_FORMAT_ABOVE_LEVEL)

/* The name of a place: a name for people, and a part that differs in each copy. Bytes, with the
 * NUL. */
#define ST_PLACE_SIZE 96

/* For a replica that does not decide. It learns of such a move only through a sync. */
#define ST_HINT_REMOTE_LEDGER                                                                      \
    "; if the ledger has moved to a Git remote since, run `strata sync REMOTE --ledger`"

/* Names an entry. Number 0 means none. */
struct st_mark {
    uint64_t epoch, number;
};

struct st_entry {
    struct st_str agent;
    uint64_t incarnation;
    const struct st_str *commands; /* engine/strong/rules/command.h */
    size_t count;                  /* 1 to ST_ENTRY_COMMANDS_MAX */
    uint64_t place;                /* its position in the engine, for each(); never 0 */
    /* The result of each command, set by each(). NULL if the engine no longer has them. */
    const struct st_ledger_result *results;
    const struct st_mark *after; /* for append(): the required tail; NULL: any */
    uint64_t
        if_gone; /* for append() in a cluster: ST_CONFLICT if this machine is present; 0: none */
    uint64_t renews_ms; /* for append(): it renews a lease of this duration, so it is in no hurry */
    uint64_t lease_ms;  /* for append(): it begins or renews a lease of this duration; 0: none */
};

struct st_order_machine {
    /* Applies an entry to the rows; fills one result for each command. Deterministic. ST_OK, or
     * the store failed or is damaged: the engine rolls back. */
    enum st_code (*apply)(void *ctx, const struct st_entry *e, struct st_ledger_result *results);
    void *ctx;
};

struct st_order_engine;

struct st_order {
    const struct st_order_engine *engine;
    const struct st_kv *kv;          /* the rows; valid between begin and end, and in apply() */
    struct st_order_machine machine; /* set by the ledger before any other call */
    struct st_fault fault;
};

enum st_catch_up {
    /* For display. Waits a fraction of a second, and not at all if the machine is known to be cut
     * off. */
    ST_CATCH_UP_BRIEFLY,
    /* For an answer that must be linearizable. Waits as long as append(). */
    ST_CATCH_UP_SURELY,
};

/* The numbers that may stand for this state directory, and also for copies of it. */
struct st_machine_numbers {
    uint64_t current;
    uint64_t derived;  /* from the host name; it names the clock */
    uint64_t former;   /* 0: none */
    uint64_t since_ms; /* on the boot clock: since when `current` is known to apply */
};

struct st_cluster_engine {
    /* This machine. The high half is that of its replica id. Never 0. */
    uint64_t (*machine)(struct st_order *o);
    /* Whether the cluster is known to have lost a machine. Sends no request; may be called within a
     * read. False if this machine cannot tell. */
    bool (*gone)(struct st_order *o, uint64_t machine);
    /* How far wall_ms() is ahead of the median of the machines. Sends no request. False: unknown. */
    bool (*clock_error)(struct st_order *o, int64_t *ms);
    /* Fetches what was ordered before the call, for the next begin(). ST_UNAVAILABLE: no answer. */
    enum st_code (*catch_up)(struct st_order *o, enum st_catch_up how);
    /* Sleeps until an entry after `seen` is at hand, for `ms` at most. It may return early. */
    void (*moved)(struct st_order *o, struct st_mark seen, uint64_t ms);
    /* Up to when on the boot clock the last read has all entries. NULL: a service keeps the rows current. */
    uint64_t (*heard_ns)(struct st_order *o);
    /* NULL: the cluster admits each machine once, so no other has its number. */
    const struct st_machine_numbers *(*numbers)(struct st_order *o);
};

/* What callers may assume of an engine. They branch on these, never on which engine it is. All are zero
 * for an engine on one machine. */
struct st_engine_traits {
    /* A request takes seconds, and an entry costs a push. So callers read before they ask, never wait
     * for what they do not need, and leave renewals to the background process. */
    bool is_slow;
    /* A service on each machine is a member of the cluster, and brings entries and records at once. */
    bool has_service;
    /* The records travel with the entries. So a fetch can bring tasks, and a sync leaves the ledger out. */
    bool carries_records;
    /* No other machine checks the time in an entry. */
    bool trusts_own_clock;
    /* A machine counts as present for this long after its last entry, so no default lease is shorter.
     * 0: presence does not depend on entries. */
    uint64_t presence_ms;
    /* Leases of at least presence_ms are renewed together, at each multiple of this. 0: each alone. */
    uint64_t round_ms;
};

struct st_order_engine {
    const char *name; /* "file" */
    struct st_engine_traits traits;
    const struct st_cluster_engine *cluster; /* NULL: one machine decides alone */
    enum st_code (*decides)(struct st_order *o);
    enum st_code (*append)(struct st_order *o, const struct st_entry *e, struct st_mark *mark);
    enum st_code (*wait)(struct st_order *o, struct st_mark mark);
    enum st_code (*answer)(struct st_order *o, struct st_mark mark,
                           struct st_ledger_result *results, size_t count);
    enum st_code (*tail)(struct st_order *o, struct st_mark *out);
    enum st_code (*begin)(struct st_order *o, struct st_mark *at);
    void (*end)(struct st_order *o);
    /* `visit` may return ST_SCAN_STOP, which ends the scan with ST_OK. The entry is lent for the
     * call. */
    enum st_code (*each)(struct st_order *o, uint64_t place,
                         enum st_code (*visit)(void *arg, const struct st_entry *e), void *arg);
    enum st_code (*anew)(struct st_order *o);
    void (*clock)(struct st_order *o, uint64_t *clock, uint64_t *ns);
    uint64_t (*wall_ms)(struct st_order *o);
    enum st_code (*take)(struct st_order *o, const char *by);
    enum st_code (*give_up)(struct st_order *o);
    enum st_code (*renew)(struct st_order *o);
    enum st_code (*hold)(struct st_order *o);
    void (*release)(struct st_order *o);
    uint64_t (*workspace)(struct st_order *o);
    enum st_code (*join)(struct st_order *o, uint64_t workspace);
    void (*place)(struct st_order *o, char out[ST_PLACE_SIZE]);
    void (*close)(struct st_order *o);
};

#endif
