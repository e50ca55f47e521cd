/*
 * ledger.h - layer 3 for everybody: commands go into one totally ordered, durable log; every
 * answer comes from the state after that log, up to a position that is durable.
 *
 * An engine (engine.h) orders the log; nothing here, and nobody who uses this, knows which. The
 * state of a workspace has its log in <state>/strong, today always of the file engine (file_engine.h):
 *   strong/log, strong/index-7.db ..   the log and its rows
 *   strong/coordinator               which directory decides
 *   strong/answers                   what processes share
 *   strong/run/<incarnation>         locked by the executor of an operation, before it asks for
 *                                    anything, and inherited by its child and grandchildren: free
 *                                    means that nothing of it runs any more, unless a descendant
 *                                    closed it
 *
 * Positions. Entries are counted from 1 in the order of the log; every engine, and every copy,
 * gives the same entry the same position. The head is a checksum over all entries up to a position,
 * each chained to the one before: two logs with the same head at a position are the same up to
 * there.
 *
 * Short forms, so that what belongs together is one entry and one flush: a start with token 0 means
 * the token of the grant before it in the same entry, a claim-finish that of the acquire; a seal
 * without a position means its own.
 *
 * A sealed log has ended: what comes behind the seal, as somebody was late, is not part of it,
 * until a generation goes on.
 */
#ifndef ST_LEDGER_H
#define ST_LEDGER_H

#include "core/ledger/rules.h"
#include "ledger/engine.h"
#include "store/system/env.h"

struct st_ledger;

/*
 * Makes the log where there is none; with `decides`, gives this directory the role unless somebody
 * has it. Only `init` founds with the role, before the workspace exists: a workspace without it is
 * one that was copied, joined or restored, and founding there, at the first command say, would make
 * a second one that decides.
 */
enum st_code st_ledger_found(const struct st_env *env, const struct st_alloc *alloc,
                             const char *state_dir, uint64_t workspace, const char *replica_name,
                             bool decides, struct st_fault *fault);
/* Whether a state directory has a strong log. */
bool st_ledger_exists(const struct st_env *env, const char *state_dir);
/* Which workspace its log was made for, and whether it has no entry: what can be seen without opening
 * it. */
enum st_code st_ledger_glance(const struct st_env *env, const struct st_alloc *alloc,
                              const char *state_dir, uint64_t *workspace, bool *empty);
/* Another number after each entry of its log, without opening it; 0: nothing was written since the system
 * started. */
uint64_t st_ledger_moves(const struct st_env *env, const char *state_dir);
/* Opens the strong layer of a state directory, also where it does not decide. ST_UNAVAILABLE:
 * there is none. */
enum st_code st_ledger_open(struct st_ledger **out, const struct st_env *env,
                            const struct st_alloc *alloc, const char *state_dir, bool read_only,
                            const char *what, uint64_t wait_ms, struct st_fault *fault);
/* On an engine that is open (taken). run_dir, for executors, is copied; NULL: none can be had. */
enum st_code st_ledger_stand(struct st_ledger **out, struct st_order *order,
                             const struct st_env *env, const struct st_alloc *alloc,
                             const char *run_dir, struct st_fault *fault);
void st_ledger_close(struct st_ledger *s);
const struct st_fault *st_ledger_fault(const struct st_ledger *s);

/* Whether this place decides; where it does not, everything but reading, st_ledger_follow(),
 * st_ledger_accept() and st_ledger_force() is ST_UNAVAILABLE, and the fault says where to go. */
bool st_ledger_here(struct st_ledger *s);
/* The same as a code: ST_OK, or ST_UNAVAILABLE with a fault that says where to go. Not between begin
 * and end. */
enum st_code st_ledger_decides(struct st_ledger *s);
/* The workspace that it was made for. */
uint64_t st_ledger_workspace(const struct st_ledger *s);

/* Orders the commands as one entry (all or none ordered; each has its own verdict) and returns when
 * it is durable and applied. Expiries that are due go before them, in the same entry.
 * ST_UNAVAILABLE: nothing was ordered, or the log is sealed. ST_OUTCOME_UNKNOWN:
 * ordered, or not. */
enum st_code st_ledger_submit(struct st_ledger *s, struct st_str agent, uint64_t incarnation,
                              struct st_command *commands, size_t count,
                              struct st_ledger_result *results);

/* Begins a read of the state after everything ordered before the call, all of it durable. */
enum st_code st_ledger_begin(struct st_ledger *s);
/* The same without waiting for anything to be durable: for choosing what to ask for, as what the
 * entry then says is all that counts. */
enum st_code st_ledger_peek(struct st_ledger *s);
void st_ledger_end(struct st_ledger *s);
/* Between begin and end. */
struct st_rules *st_ledger_rules(struct st_ledger *s);

/* --- the log ---------------------------------------------------------------------------------- */

#define ST_HEAD_SIZE 33 /* 32 hex digits and a NUL */

struct st_ledger_head {
    uint64_t position; /* of the last entry known here; 0: none yet */
    char head[ST_HEAD_SIZE];
    uint64_t generation;
    bool doubt;  /* a forced move left unknown keys in doubt */
    bool sealed; /* this log has ended; `successor` goes on */
    char successor[ST_NAME_SIZE_MAX + 1];
    char place[ST_PLACE_SIZE]; /* this place, for a seal to name */
};
enum st_code st_ledger_head(struct st_ledger *s, struct st_ledger_head *out);

/* Reads the whole log, checks every link of it, computes positions and head anew, and compares them
 * with the rows. ST_DAMAGED says what is wrong. The handle is good for nothing but closing then. */
enum st_code st_ledger_verify(struct st_ledger *s, struct st_ledger_head *out);

/* One command of the log. Lent for the visit. */
struct st_ledger_event {
    uint64_t position;
    struct st_str agent;
    uint64_t incarnation;
    const struct st_command *command; /* NULL: of a newer version */
    struct st_str raw;
    const struct st_ledger_result *result; /* NULL: it is not known any more what came of it */
};
/* Visits the commands of the entries after a position, in order, at most `limit` entries (0: all).
 * `visit` returns ST_SCAN_STOP to end it early. */
enum st_code st_ledger_events(struct st_ledger *s, uint64_t after, uint64_t limit,
                              enum st_code (*visit)(void *arg, const struct st_ledger_event *e),
                              void *arg);

/* --- moving (handover.c) -------------------------------------------------------------------------- */

enum st_lineage {
    ST_LINEAGE_SAME,
    ST_LINEAGE_BEHIND, /* what is here is the beginning of the other's */
    ST_LINEAGE_AHEAD,  /* the other's is the beginning of what is here */
    ST_LINEAGE_FORKED, /* after a forced move: both have what the other has not */
};
enum st_code st_ledger_compare(struct st_ledger *s, struct st_ledger *other, enum st_lineage *out);
/*
 * Takes in, as a read-only copy, the entries of `other` that are not here, and sets *count to their
 * number. ST_CONFLICT: the logs have forked, nothing was taken in. ST_DENIED: this place decides
 * and the other's log goes on from here: two decide, or it was moved from here by force.
 */
enum st_code st_ledger_follow(struct st_ledger *s, struct st_ledger *other, uint64_t *count);
/* Seals the log: its last entry names the place that goes on (st_ledger_head.place), and why. This
 * place has no role from then on. */
enum st_code st_ledger_seal(struct st_ledger *s, const char *successor, const char *person,
                            const char *reason);
/* This place goes on behind the seal, which has to be here and to name it: a higher generation. */
enum st_code st_ledger_accept(struct st_ledger *s, const char *person);
/* This place does not decide any more, and is one of this workspace: for one that joins another's.
 */
enum st_code st_ledger_resign(struct st_ledger *s, uint64_t workspace);
/*
 * What was published of the log of this place: a generation, a position, and the head there (of
 * st_ledger_head()). If this place decides, but lacks it, or has something else there in the same
 * generation, then its directory was put back to an earlier moment, and it does not decide any more
 * (*doubted). With position 0 that is known already.
 */
enum st_code st_ledger_hold_to(struct st_ledger *s, uint64_t generation, uint64_t position,
                               const char *head, bool *doubted);
/* Gives this place the role although nobody was asked: a higher generation, forced. */
enum st_code st_ledger_force(struct st_ledger *s, const char *person, const char *reason);
/* This place may have forgotten entries. If it decides, it goes on as after st_ledger_force(). */
enum st_code st_ledger_restored(struct st_ledger *s, const char *person, const char *reason);

/* --- deadlines (deadlines.c) ------------------------------------------------------------------------ */

/* `term_ns` from now on the clock of this place. */
struct st_deadline st_ledger_deadline(struct st_ledger *s, uint64_t term_ns);
enum st_deadline_state {
    ST_DEADLINE_NONE,
    ST_DEADLINE_AHEAD,
    ST_DEADLINE_PASSED,
    ST_DEADLINE_OTHER_CLOCK
};
enum st_deadline_state st_ledger_deadline_state(struct st_ledger *s, const struct st_deadline *d);
/* Of a lease or an operation: the deadline that counts here, on this clock if there is one. */
struct st_deadline st_ledger_deadline_here(struct st_ledger *s, const struct st_deadline *newest,
                                           const struct st_deadline *earlier);
/* Whether a lease is held here and now: neither its term nor its run is over. */
bool st_ledger_lease_holds(struct st_ledger *s, const struct st_lease *lease);
/* What has to be written down of a lease before anybody else can have it: that it is over, or that
 * its term, which is on another clock, begins anew on this one. False: nothing. out->key is the
 * lease's name, borrowed. */
bool st_ledger_expire(struct st_ledger *s, const struct st_lease *lease, struct st_command *out);

/* --- executors (run_files.c) ------------------------------------------------------------------------ */

/* Locks a run file, and tells its number. *fd is close-on-exec: who starts a child lets it inherit. */
enum st_code st_ledger_run_begin(struct st_ledger *s, uint64_t *run, int *fd);
/* Whether somebody still holds it. A number without a file: nobody. */
bool st_ledger_run_alive(struct st_ledger *s, uint64_t run);
void st_ledger_run_end(struct st_ledger *s, uint64_t run, int fd);
/* Removes the run file if nobody holds it. */
void st_ledger_run_clear(struct st_ledger *s, uint64_t run);

#endif
