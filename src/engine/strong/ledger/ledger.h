/*
 * ledger.h - the ledger (layer 3). Commands go into one totally ordered, durable log; every
 * answer comes from the state after that log, up to a position that is durable.
 *
 * An engine (engine.h) orders the log; neither this file nor its callers know which one. A
 * workspace keeps its ledger in <state>/strong:
 *   strong/log, strong/index-12.db . the log and its rows
 *   strong/coordinator               which directory decides
 *   strong/run/<number>              locked by the executor of an operation, before it asks for
 *                                    anything, and inherited by its child and grandchildren: free
 *                                    means that nothing of it runs any more, unless a descendant
 *                                    closed it
 *   strong/run/<number>.unstarted    empty; that executor has given up, and never starts its command
 *
 * Positions. Entries are counted from 1 in the order of the log; every engine, and every copy,
 * gives the same entry the same position. The head is a checksum over all entries up to a position,
 * each chained to the one before: two ledgers with the same head at a position are the same up to
 * there.
 *
 * Short forms, so that what belongs together is one entry and one flush: a start with token 0 means
 * the token of the grant before it in the same entry, a claim-finish that of the acquire; a seal
 * without a position means its own.
 *
 * A sealed ledger has ended. Late entries after the seal are not part of it, until a new generation
 * continues it.
 */
#ifndef ST_LEDGER_H
#define ST_LEDGER_H

#include "base/os/env.h"
#include "engine/strong/ledger/engine.h"
#include "engine/strong/rules/rules.h"

struct st_ledger;

/* Commands that a caller may submit at once. A cluster's origin and a request's tag take a place each. */
#define ST_REQUEST_COMMANDS_MAX (ST_ENTRY_COMMANDS_MAX - 2)

/* Creates the ledger if there is none. With `decides`, gives this directory the role, unless the
 * role was assigned before. Only `init` asks for the role, before the workspace exists. A workspace
 * without the role was copied, joined or restored; giving it the role would make two copies
 * decide. */
enum st_code st_ledger_found(const struct st_env *env, const struct st_alloc *alloc,
                             const char *state_dir, uint64_t workspace, const char *replica_name,
                             bool decides, struct st_fault *fault);
/* Whether a state directory has a ledger. */
bool st_ledger_exists(const struct st_env *env, const char *state_dir);
/* Reads which workspace the ledger belongs to and whether it is empty, without opening it. */
enum st_code st_ledger_glance(const struct st_env *env, const struct st_alloc *alloc,
                              const char *state_dir, uint64_t *workspace, bool *empty);
/* A number that changes with each entry, read without opening the ledger. It is 0 if nothing was
 * written since the system started. */
uint64_t st_ledger_moves(const struct st_env *env, const char *state_dir);
/* Opens the ledger of a state directory, even if that copy does not decide. ST_UNAVAILABLE: there
 * is no ledger. */
enum st_code st_ledger_open(struct st_ledger **out, const struct st_env *env,
                            const struct st_alloc *alloc, const char *state_dir, bool read_only,
                            const char *what, uint64_t wait_ms, struct st_fault *fault);
/* Opens for reading a ledger that was moved out of its state directory, to `dir`. */
enum st_code st_ledger_open_aside(struct st_ledger **out, const struct st_env *env,
                                  const struct st_alloc *alloc, const char *dir, const char *what,
                                  struct st_fault *fault);
/* Opens a ledger on an open engine (taken). run_dir is copied; if it is NULL, run files are
 * unavailable. */
enum st_code st_ledger_stand(struct st_ledger **out, struct st_order *order,
                             const struct st_env *env, const struct st_alloc *alloc,
                             const char *run_dir, struct st_fault *fault);
void st_ledger_close(struct st_ledger *s);
const struct st_fault *st_ledger_fault(const struct st_ledger *s);

/* Whether this place decides. If not, only reading, st_ledger_follow(), st_ledger_accept() and
 * st_ledger_force() work. Other calls give ST_UNAVAILABLE, with a fault that says where to go. */
bool st_ledger_here(struct st_ledger *s);
/* The same as a code: ST_OK, or ST_UNAVAILABLE with a fault that says where to go. Not between
 * begin and end. */
enum st_code st_ledger_decides(struct st_ledger *s);
/* The highest format number of the replicas that have written to this shared ledger, or 0. Sends no request. */
uint32_t st_ledger_format(struct st_ledger *s);
/* The workspace that the ledger belongs to. */
uint64_t st_ledger_workspace(const struct st_ledger *s);

/* Orders the commands as one entry (all or none ordered; each has its own verdict) and returns when
 * it is durable and applied. Expiries that are due go before them, in the same entry.
 * ST_UNAVAILABLE: nothing was ordered, or the ledger is sealed. ST_OUTCOME_UNKNOWN:
 * the entry may have been ordered. */
[[nodiscard]] enum st_code st_ledger_submit(struct st_ledger *s, struct st_str agent,
                                            uint64_t incarnation, struct st_command *commands,
                                            size_t count, struct st_ledger_result *results);

typedef enum st_code st_ledger_condition(void *arg, struct st_rules *rules, bool *holds);
/* Submits one command in the name of its agent, if the condition holds right before it. Otherwise
 * nothing is recorded, and the verdict is REFUSED. This adds a guard without a new rule, so that
 * earlier versions reach the same state. */
[[nodiscard]] enum st_code st_ledger_submit_if(struct st_ledger *s, st_ledger_condition *condition,
                                               void *arg, struct st_command *c,
                                               struct st_ledger_result *result);
/* The same for an entry of several commands, which the condition may fill in. The first one names the
 * agent, and gets that verdict. */
[[nodiscard]] enum st_code st_ledger_submit_all_if(struct st_ledger *s,
                                                   st_ledger_condition *condition, void *arg,
                                                   struct st_command *c, size_t count,
                                                   struct st_ledger_result *result);

/* Begins a read of the state after everything ordered before the call, all of it durable. In a
 * cluster, the state is only as recent as st_ledger_reach() makes it. */
enum st_code st_ledger_begin(struct st_ledger *s);
/* The same, but never asks a cluster. */
enum st_code st_ledger_begin_at_hand(struct st_ledger *s);
/* The same, but does not wait for durability. Use it only to choose which commands to
 * submit: their verdicts are what counts. */
enum st_code st_ledger_peek(struct st_ledger *s);
void st_ledger_end(struct st_ledger *s);
/* Between begin and end. */
struct st_rules *st_ledger_rules(struct st_ledger *s);

/* --- the entries ------------------------------------------------------------------------------ */

#define ST_HEAD_SIZE 33 /* 32 hex digits and a NUL */

struct st_ledger_head {
    uint64_t position; /* of the last entry known here; 0: none yet */
    char head[ST_HEAD_SIZE];
    uint64_t generation;
    bool doubt;  /* a forced move left unknown keys in doubt */
    bool sealed; /* this ledger has ended; `successor` continues it */
    char successor[ST_NAME_SIZE_MAX + 1];
    char place[ST_PLACE_SIZE]; /* this place, for a seal to name */
};
enum st_code st_ledger_head(struct st_ledger *s, struct st_ledger_head *out);

/* Reads the whole ledger, checks every link, computes positions and head again, and compares them
 * with the rows. After ST_DAMAGED the fault says what is wrong, and the handle can only be
 * closed. */
enum st_code st_ledger_verify(struct st_ledger *s, struct st_ledger_head *out);

/* One command of the ledger. Lent for the visit. */
struct st_ledger_event {
    uint64_t position;
    struct st_str agent;
    const struct st_command *command;      /* NULL: of a newer version */
    const struct st_ledger_result *result; /* NULL: the result is no longer known */
    uint64_t machine;                      /* that made the entry; 0: the ledger was not shared */
};
/* Visits the commands of the entries after a position, in order, at most `limit` entries (0: all).
 * `visit` returns ST_SCAN_STOP to end it early. Descriptions and origins are left out. */
enum st_code st_ledger_events(struct st_ledger *s, uint64_t after, uint64_t limit,
                              enum st_code (*visit)(void *arg, const struct st_ledger_event *e),
                              void *arg);

/* --- the entries of one request (entry_tags.c) ------------------------------------------------ */

/* From now on, each entry of this handle carries the tag. 0: none. */
void st_ledger_set_tag(struct st_ledger *s, uint64_t tag);
/* Of the last entry at hand. It need not be durable. */
enum st_code st_ledger_position(struct st_ledger *s, uint64_t *position);
/* Orders an entry without an effect. An entry that a killed process has left halfway is then either
 * at hand, or lost for good. */
enum st_code st_ledger_barrier(struct st_ledger *s);

typedef enum st_code st_tagged_visit(void *arg, const struct st_command *commands,
                                     const struct st_ledger_result *results, size_t count);
/* Visits the entries after a position that carry the handle's tag. ST_NOT_FOUND: the ledger was
 * shrunk or redacted since, and no longer tells. */
enum st_code st_ledger_tagged_each(struct st_ledger *s, uint64_t after, st_tagged_visit *visit,
                                   void *arg);

/* --- moving (coordinator_handover.c) ---------------------------------------------------------------------- */

enum st_lineage {
    ST_LINEAGE_SAME,
    ST_LINEAGE_BEHIND, /* this ledger is a prefix of the other */
    ST_LINEAGE_AHEAD,  /* the other ledger is a prefix of this one */
    ST_LINEAGE_FORKED, /* after a forced move: each has entries that the other lacks */
};
enum st_code st_ledger_compare(struct st_ledger *s, struct st_ledger *other, enum st_lineage *out);
/* Receives the entries of `other` that this read-only copy lacks, and counts them. ST_CONFLICT: the
 * ledgers have forked, and nothing was received. ST_DENIED: this place decided, but the other
 * ledger continues this one; two copies decided, or the role was moved by force. */
enum st_code st_ledger_follow(struct st_ledger *s, struct st_ledger *other, uint64_t *count);
/* Seals the ledger: its last entry names the successor (st_ledger_head.place) and the reason. This
 * place gives up the role. */
enum st_code st_ledger_seal(struct st_ledger *s, const char *successor, const char *person,
                            const char *reason);
/* Continues the ledger here, in a higher generation. The seal must be here and must name this
 * place. */
enum st_code st_ledger_accept(struct st_ledger *s, const char *person);
/* Gives up the role and joins another workspace. */
enum st_code st_ledger_resign(struct st_ledger *s, uint64_t workspace);
/* Compares the ledger with a generation, position and head that this place published
 * (st_ledger_head()). If this place decides, but lacks that entry or has another one in the same
 * generation, its directory was restored from a backup. It then gives up the role and sets
 * *doubted. Position 0 means that the caller already knows of the restore. */
enum st_code st_ledger_hold_to(struct st_ledger *s, uint64_t generation, uint64_t position,
                               const char *head, bool *doubted);
/* Gives this place the role without a seal, in a higher generation. */
enum st_code st_ledger_force(struct st_ledger *s, const char *person, const char *reason);
/* This place may have forgotten entries. If it decides, it goes on as after st_ledger_force(). */
enum st_code st_ledger_restored(struct st_ledger *s, const char *person, const char *reason);

/* --- deadlines (lease_expiry.c) ------------------------------------------------------------------ */

/* `term_ns` from now on the clock of this place. */
struct st_deadline st_ledger_deadline(struct st_ledger *s, uint64_t term_ns);
/* A term as this place sees it now. */
struct st_term_now {
    struct st_deadline deadline; /* the one on this clock, or else the newest */
    enum { ST_TERM_NONE, ST_TERM_AHEAD, ST_TERM_PASSED, ST_TERM_OTHER_CLOCK } state;
    uint64_t left_ms; /* on another clock: the whole term */
};
struct st_term_now st_ledger_term(struct st_ledger *s, const struct st_term *term);
/* Whether a lease is held here and now: neither its term nor its run is over. */
bool st_ledger_lease_holds(struct st_ledger *s, const struct st_lease *lease);
/* Makes the command that must be recorded before another agent can have the lease: a lapse, or a
 * rearm if the term is on another clock. False if none is needed. out->key borrows the name of the
 * lease. */
bool st_ledger_expire(struct st_ledger *s, const struct st_lease *lease, struct st_command *out);

/* --- machines (machines.c) -------------------------------------------------------------------- */

/* Whether several machines share the ledger. */
bool st_ledger_is_shared(const struct st_ledger *s);
/* Also within a read. */
struct st_engine_traits st_ledger_traits(const struct st_ledger *s);
/* Whether a row has a number of this machine. Outside a cluster, every row has. A clone of the machine
 * may have that number too. */
bool st_ledger_is_own(struct st_ledger *s, uint64_t machine);
/* Whether this state directory has got the lease. Only then can it judge the holder. */
bool st_ledger_got_lease(struct st_ledger *s, const struct st_lease *lease);
/* The same, or the lease is from before the ledger was shared, and its machine is no longer known. */
bool st_ledger_may_hold(struct st_ledger *s, const struct st_lease *lease);
bool st_ledger_is_gone(struct st_ledger *s, uint64_t machine);
/* The machine that a row means: what precedes a cluster belongs to its founder. */
uint64_t st_ledger_machine_of(const struct st_ledger *s, uint64_t machine);
/* Keeps equal paths of different machines apart. It is 0 for the founder, whose names stay. */
uint64_t st_ledger_salt(struct st_ledger *s);
/* Up to when on the boot clock the last read has the entries of other machines. */
uint64_t st_ledger_heard_ns(struct st_ledger *s);
/* Briefly tries to catch up with a cluster, unless the handle has just tried. ST_UNAVAILABLE: this
 * machine is cut off. Not within a read. */
enum st_code st_ledger_reach(struct st_ledger *s);
/* After ST_OK, the next read has everything that was ordered before this call. */
enum st_code st_ledger_confirm(struct st_ledger *s);
/* Sleeps until another read is worth while. It fetches nothing from a Git remote. */
void st_ledger_pause(struct st_ledger *s);
/* Two clocks within this distance of the median differ by a minute at most. */
#define ST_CLOCK_ERROR_MS_MAX 30000
/* ST_UNAVAILABLE if the wall clock is known to be far from those of the other machines. */
enum st_code st_ledger_check_clock(struct st_ledger *s);
/* How far it is then ahead of them, as measured. 0: it is not known to be wrong. */
int64_t st_ledger_clock_error_ms(struct st_ledger *s);

enum st_run_state {
    ST_RUN_ALIVE,
    ST_RUN_ENDED,
    ST_RUN_ELSEWHERE, /* only its machine can tell */
    ST_RUN_LOST,      /* the same, but that machine is gone */
};
/* Of the run that has got the token. It has ended only if this state directory has proof. */
enum st_run_state st_ledger_run_state(struct st_ledger *s, uint64_t machine, uint64_t run,
                                      uint64_t token);
/* Submits a command in the name of its agent, unless the machine is back. Then the verdict is
 * REFUSED. */
[[nodiscard]] enum st_code st_ledger_submit_if_gone(struct st_ledger *s, uint64_t machine,
                                                    struct st_command *c,
                                                    struct st_ledger_result *result);

/* --- executors (executor_locks.c) ------------------------------------------------------------------ */

/* Creates and locks a run file, and returns its number. *fd is close-on-exec: a caller that starts
 * a child must pass it on. */
enum st_code st_ledger_run_begin(struct st_ledger *s, uint64_t *run, int *fd);
enum st_run_file { ST_RUN_FILE_LOCKED, ST_RUN_FILE_FREE, ST_RUN_FILE_MISSING };
/* A file that cannot be checked counts as locked. */
enum st_run_file st_ledger_run_file(struct st_ledger *s, uint64_t run);
void st_ledger_run_end(struct st_ledger *s, uint64_t run, int fd);
/* Removes the run file if no process holds it. */
void st_ledger_run_clear(struct st_ledger *s, uint64_t run);

/* Notes durably that the run never starts its command. A signal handler may call it. */
[[nodiscard]] bool st_ledger_unstarted_note(struct st_ledger *s, uint64_t run);
bool st_ledger_is_unstarted(struct st_ledger *s, uint64_t run);
bool st_ledger_unstarted_forget(struct st_ledger *s, uint64_t run);
/* One run with such a note whose process has ended. 0: there is none. */
uint64_t st_ledger_unstarted_find(struct st_ledger *s);

#endif
