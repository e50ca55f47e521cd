/*
 * rules.h - layer 3: the deterministic state machine of the ledger: once-only operations,
 * leases (locks, claims, the registry of agents), reservations of paths, budgets (budget.h).
 *
 * It applies a totally ordered, durable log of commands; an engine (src/engine/strong/ledger) supplies the
 * order. Applying never fails for what a command says: a command that may not be carried out
 * changes nothing and has a result that says why. It never looks at a clock: commands carry the
 * times that matter, and what a clock decides (a deadline has passed) is a command of its own.
 * So every replica that applies the same log has the same rows and the same results.
 *
 * State lives in rows of the same store interface as layer 1 (struct st_kv), so that a million
 * operations need no memory. Rows (all in the byte order of state.h):
 *   'O' key 0        one operation
 *   'Q' state key 0  index of operations by state (one byte); empty value
 *   'L' kind name 0  one lease; stays when the lease ends: its token is the last one given
 *   'P' pattern 0 token   one reservation; goes when it ends
 *   'F' token        a reservation that ended by lease-release, not by unreserve; empty value
 *   'H' holder 0 name 0   a claim that is held; empty value
 *   'D' name 0       what the holders of a claim left: last checkpoint, outcome, result
 *   'U' position     outbox: the name of a claim whose 'D' row was changed and is not yet copied
 *   'T'              the last token given out; generation, seal, what a forced move left in doubt
 *   'K' key 0        a pruned key: what is left of it (its last state and when)
 *   'C' key 0        a key cleared after a forced move: the person and the evidence
 *
 * Tokens. One counter for everything; every grant of anything takes the next number. A token is
 * (generation << 40 | number); a forced move of the coordinator starts a higher generation, so
 * tokens only grow even then.
 *
 * Operations. States and transitions as in this table (events are commands; "current" means that
 * the command's token is the token of the operation's last grant). A start is open until it is
 * known that it had no effect; "none open": no start of this run is.
 *
 *   from            command          guard                                       to
 *   (none)          propose                                                      PROPOSED
 *   any             propose          same parameters: no change, the result is the state
 *                                    other parameters: refused, MISMATCH
 *   PROPOSED        approve          needs approval; by a person                 PROPOSED
 *   PROPOSED        reject           by a person, with a reason                  FAILED, or IN
 *                                    DOUBT and no longer approved when a start is open
 *   PROPOSED        grant            approved if approval is needed              GRANTED
 *   PROPOSED        expire           the token as it was seen                    EXPIRED, or IN
 *                                    DOUBT when a start is open
 *   GRANTED         lapse            current                                     PROPOSED
 *   GRANTED         start            current; if an earlier start is open: idempotent, or keyed
 *                                    and still valid                             EXECUTING
 *   GRANTED, EXECUTING    renew      current                                     the same
 *   EXECUTING, IN DOUBT   report     current                                     COMMITTED
 *   EXECUTING       refuse           current; proof                              FAILED, or IN
 *                                    DOUBT when an earlier start is open
 *   EXECUTING       lapse            current                                     IN DOUBT
 *   IN DOUBT        reissue          idempotent, or keyed and the command's time is within its
 *                                    validity                                    PROPOSED
 *   IN DOUBT        settle           quiescent; a person, or the check command of a queryable
 *                                    operation; evidence; token is current
 *                                    committed / failed / retry                  COMMITTED, FAILED,
 *                                                                                PROPOSED
 *   COMMITTED, FAILED, EXPIRED   again   a person, a reason                      PROPOSED, as the
 *                                    next run, to be approved again if approval is needed;
 *                                    no token is current until its first grant; the ended run
 *                                    stays in the log
 *   COMMITTED, FAILED, EXPIRED   prune   ended before the command's limit        only 'K' stays
 *   pruned          propose          refused, PRUNED: known before
 *
 * Why "open": a refusal, a rejection or an expiry says that *this* attempt, or no further one,
 * happens. It says nothing of an earlier start whose outcome is unknown (reissued after a lapse,
 * or lost in a forced move). FAILED and EXPIRED promise "no effect, for ever": only with none open.
 * "settle ... retry" and "settle ... failed" both claim that nothing happened, and close all.
 *
 * Whatever is not in the table is refused with the operation's state as result and changes
 * nothing. COMMITTED, FAILED and EXPIRED absorb (except for `again` by a person); a replay returns
 * the kept result, byte for byte. The answer of `start` is the one that must never be given twice:
 * a repeated start is refused, also with the current token. A process that lost that answer must
 * not act.
 *
 * After a forced move the copy may lack the last commands: every operation in it that has not ended
 * becomes IN DOUBT, and so does a propose of an unknown key, unless a person said before that it
 * never ran (`clear`; without a key: that nothing of the lost part ran, for all unknown keys).
 * `again` of an ended operation leads to IN DOUBT too: the lost part may have run it again.
 *
 * Leases. acquire grants when the lease is free, was lapsed, or is held by the same agent and
 * incarnation with the given token (then as renew); it always takes a new token for a new holder.
 * renew, release: current token only. lapse: current token only (so an expiry that was decided on
 * an old view is harmless). Kinds: lock, claim, agent, path (reservations; below). An agent's lease
 * is its registration: its incarnation is the token of the acquire; a later acquire by name
 * replaces a lapsed or released one, and a live one only with `takeover`. The earlier incarnation
 * has a lower number, and gets STALE when it next tries to begin or extend something. Its reports
 * and releases with a current token are still accepted.
 *
 * Claims. Leases of kind claim; the name is a task's. They add these rules:
 *
 *   acquire           refused, ENDED, when the last holder's outcome was done or failed; with
 *                     `alternative`: SKIPPED when an earlier acquire of the same entry was granted,
 *                     so that one entry takes the first free one of several
 *   claim-checkpoint  current token, no outcome yet; keeps the text, extends the term. A lapsed
 *                     claim that is still free is held again
 *   claim-finish      current token, no outcome yet (also when it lapsed since): done, failed, or
 *                     retry (given back); the same again: SAME. So an outcome is accepted once.
 *                     Token 0: of the acquire before it in the same entry
 *   claim-reopen      the token as it was seen; not held; done or failed: may be taken again. Takes
 *                     a new token, so that the last holder cannot end it again
 *   release           given back: a finish with that token is refused from then on
 *
 * Checkpoints and outcomes have to be copied to the log that holds the tasks. So every checkpoint,
 * finish and reopen also leaves an outbox row, one per claim, under a number that only grows. The
 * process that copies them records the last number (claim-copied). If it crashes before that, the
 * row stays, and the next process copies it. Copying twice is harmless, forgetting is not.
 *
 * Executors. `run` names a locked file (engine/strong/ledger/executor_locks.c) that is free when nothing of the
 * executor runs. An operation with a run is over when that file is free, whatever its deadline
 * says: no other process may run it while the executor lives. A lease with a run is over when the
 * file is free or its deadline has passed, whichever is first: a holder that was stopped, and so
 * neither dies nor renews, does not keep a task or a lock for ever. Whatever has no run is over by
 * its deadline.
 *
 * Reservations. Leases of kind path; the name is a pattern (glob.h). Many at a time, each with its
 * own token; granted unless it overlaps one of another holder (agent and incarnation) and not both
 * are shared. reserve with a token renews; lease-lapse, lease-renew, rearm take kind path as well.
 *
 * Deadlines are opaque to the machine: (clock id, ns) as given by the proposer, stored, returned.
 * lapse and expire may name the deadline that they saw passed; they are then STALE when it has been
 * renewed since. Without one they say that the holder is known to be dead. `rearm` adds a deadline
 * on another clock (another boot, another time namespace, another leader), at most once per clock;
 * the earlier ones still count on their own clocks, so that two clocks cannot extend a lease in
 * turn.
 *
 * Machines. In a cluster, each entry begins with `origin`, which names its machine. Grants, leases
 * and outcomes keep that machine, because only it can see their processes. `run-ended` says that
 * nothing of an operation in doubt runs any more. Each machine also keeps, in its own rows, when a
 * term ends if it is counted from the moment that this machine applied it (ST_LEARNT).
 *
 * Earlier releases skip the commands that they do not know. So no verdict, token or state of an older
 * command depends on a newer command, nor on anything that only one machine knows.
 *
 * Times: `time_ms` decides validity and prune limits. It is to be stamped where the command enters
 * the log, not where it was first sent.
 */
#ifndef ST_RULES_H
#define ST_RULES_H

#include "engine/core/state.h"
#include "engine/strong/rules/amount.h"

/* Operation keys are chosen by people and scripts; long enough for a URL's worth of naming. Bytes;
 * a name (st_name_check). */
#define ST_KEY_SIZE_MAX 255
/* Evidence, proof, reasons: a paragraph. Bytes. */
#define ST_EVIDENCE_SIZE_MAX 4096
/* Clocks on which one term has a deadline. After more reboots within the term, the oldest deadline
 * is dropped; no process can read its clock any more. */
#define ST_CLOCKS_MAX 4
/* Reservations at one time: every new one is compared with all of them. */
#define ST_RESERVATIONS_MAX 4096
/* A checkpoint, or the result of a claim. It is copied into a value of layer 1. Bytes. */
#define ST_CLAIM_TEXT_SIZE_MAX ST_VALUE_SIZE_MAX
/* Generations: tokens stay below 2^53, exact in every JSON reader. */
#define ST_GENERATION_MAX    8191
#define ST_TOKEN_NUMBER_BITS 40

enum st_operation_class { ST_CLASS_NAKED, ST_CLASS_KEYED, ST_CLASS_QUERYABLE, ST_CLASS_IDEMPOTENT };

enum st_operation_state {
    ST_OPERATION_NONE,
    ST_OPERATION_PROPOSED,
    ST_OPERATION_GRANTED,
    ST_OPERATION_EXECUTING,
    ST_OPERATION_COMMITTED,
    ST_OPERATION_FAILED,
    ST_OPERATION_EXPIRED,
    ST_OPERATION_IN_DOUBT,
};

struct st_deadline {
    uint64_t clock; /* which clock: boot id and time name space, hashed; 0: no deadline */
    uint64_t ns;    /* on that clock */
    uint64_t term_ns;
};

/* The newest deadline first, then those from before a rearm. Unused ones have clock 0. */
struct st_term {
    struct st_deadline on[ST_CLOCKS_MAX + 1];
};
/* In a cluster, the last slot has the newest deadline on the clock of this machine. */
#define ST_LEARNT ST_CLOCKS_MAX

enum st_command_kind {
    ST_CMD_PROPOSE = 1,
    ST_CMD_APPROVE,
    ST_CMD_REJECT,
    ST_CMD_GRANT,
    ST_CMD_START,
    ST_CMD_RENEW,
    ST_CMD_REPORT,
    ST_CMD_REFUSE,
    ST_CMD_LAPSE,
    ST_CMD_EXPIRE,
    ST_CMD_REISSUE,
    ST_CMD_SETTLE,
    ST_CMD_AGAIN,
    ST_CMD_PRUNE,
    ST_CMD_CLEAR, /* after a forced move: this key is known not to have run */
    ST_CMD_LEASE_ACQUIRE,
    ST_CMD_LEASE_RENEW,
    ST_CMD_LEASE_RELEASE,
    ST_CMD_LEASE_LAPSE,
    ST_CMD_REARM, /* of an operation */
    ST_CMD_LEASE_REARM,
    ST_CMD_RESERVE,
    ST_CMD_UNRESERVE,
    ST_CMD_SEAL,       /* nothing may follow; names the successor */
    ST_CMD_GENERATION, /* first command after a move: raises the generation. Planned: by the
                              successor that the seal names. Forced: by a person, who says why */
    ST_CMD_CLAIM_CHECKPOINT,
    ST_CMD_CLAIM_FINISH,
    ST_CMD_CLAIM_REOPEN,
    ST_CMD_CLAIM_COPIED, /* the outbox up to `position` has been copied */
    ST_CMD_DESCRIBE,     /* description.h; `result` is the command, `evidence` the directory */
    ST_CMD_ORIGIN,       /* `by_check`: its wall clock agrees with the other machines */
    ST_CMD_RUN_ENDED,
    /* budget.h. Their deadline is the present on the proposer's boot clock. */
    ST_CMD_BUDGET_SET, /* `forced`: turns the budget's time back */
    ST_CMD_BUDGET_REMOVE,
    ST_CMD_BUDGET_CONFIRM,
    ST_CMD_SET_ASIDE,
    ST_CMD_SPEND_SETTLE, /* `up_to`: the cost is unknown */
};

enum st_lease_kind { ST_LEASE_LOCK, ST_LEASE_CLAIM, ST_LEASE_AGENT, ST_LEASE_PATH, ST_LEASE_NONE };

/* The outcome of a settled operation or a finished claim. For a claim, COMMITTED means done. */
enum st_outcome { ST_OUTCOME_COMMITTED, ST_OUTCOME_FAILED, ST_OUTCOME_RETRY };

/* The outcome that the last holder of a claim left. RETRY: the claim was released and is free. */
enum st_claim_outcome { ST_CLAIM_NONE, ST_CLAIM_DONE, ST_CLAIM_FAILED, ST_CLAIM_RETRY };

/* Whether the outcome ends the claimed task. */
static inline bool st_claim_is_over(enum st_claim_outcome outcome)
{
    return outcome == ST_CLAIM_DONE || outcome == ST_CLAIM_FAILED;
}

/* One command. Which fields count depends on the kind; strings are borrowed. */
struct st_command {
    enum st_command_kind kind;
    struct st_str key; /* operation key, lease name, reservation pattern */
    uint64_t token;
    /* propose */
    uint64_t parameters[2]; /* 128-bit hash */
    enum st_operation_class class;
    uint64_t valid_until_ms; /* keyed: the service forgets its key then; 0: never */
    bool needs_approval;
    /* propose: the latest start. grant, acquire, renew, rearm, reserve: the end of the term. lapse,
     * expire: the deadline that the proposer saw pass. */
    struct st_deadline deadline;
    enum st_lease_kind lease;
    bool takeover, shared;
    bool alternative; /* acquire: skip if an earlier acquire of the entry was granted */
    uint64_t run;     /* grant, acquire: the executor's run file; 0: none */
    /* report, refuse, settle, approve, reject, again, clear, checkpoint, finish, reopen, reserve */
    struct st_str result;   /* opaque bytes */
    struct st_str evidence; /* evidence, proof, reason */
    struct st_str person;   /* the person who settles or approves; may be empty */
    struct st_str task;     /* describe */
    enum st_outcome outcome;
    bool quiescent; /* settle, clear: the proposer has shown that nothing runs any more */
    bool by_check;  /* settle: by the check command of a queryable operation */
    /* everything */
    uint64_t time_ms;    /* wall clock of the proposer: for people, validity and prune limits */
    uint64_t limit_ms;   /* prune: ended before this */
    struct st_str agent; /* from the record */
    uint64_t incarnation;
    /* seal, generation */
    struct st_str successor;
    uint64_t generation, position;
    bool forced;
    /* origin */
    bool wrong_clock;
    uint64_t machine;
    /* budgets */
    struct st_str budget, unit;
    struct st_str agents;       /* a pattern, as `task` is here */
    uint64_t amount, ask_above; /* the latter with needs_approval */
    enum st_per per;
    bool each, up_to;
};

enum st_verdict {
    ST_VERDICT_DONE,     /* carried out */
    ST_VERDICT_SAME,     /* nothing to do: the state is as wanted (replay, renewed twice, ...) */
    ST_VERDICT_REFUSED,  /* the state does not allow it */
    ST_VERDICT_MISMATCH, /* the key is known with other parameters */
    ST_VERDICT_STALE,    /* the token is not the current one */
    ST_VERDICT_HELD,     /* another agent holds the lease */
    ST_VERDICT_PRUNED,   /* known before, pruned */
    ST_VERDICT_PERSON,   /* for persons only */
    ST_VERDICT_SEALED,   /* the ledger is sealed */
    ST_VERDICT_INVALID,  /* over a limit or not well-formed */
    ST_VERDICT_SKIPPED,  /* an earlier alternative was granted */
    ST_VERDICT_ENDED,    /* the claim has an outcome */
};

struct st_operation {
    struct st_str key; /* all strings are lent by the store */
    enum st_operation_state state;
    enum st_operation_class class;
    uint64_t parameters[2];
    uint64_t valid_until_ms;
    bool needs_approval, approved;
    bool refused;              /* FAILED, because its executor said that nothing happened */
    uint64_t token;            /* of the last grant of this run; 0: none */
    uint32_t attempts;         /* grants of this run */
    uint32_t runs;             /* 1, more after `again` */
    uint32_t open;             /* starts of this run that may have, or may yet have, an effect */
    uint64_t generation;       /* in which it was last changed */
    struct st_deadline expiry; /* of the proposal */
    struct st_term term;       /* what counts now: PROPOSED: expiry; GRANTED, EXECUTING: lease */
    struct st_str holder;
    uint64_t incarnation, run;
    uint64_t machine; /* of the last grant; 0: outside a cluster */
    uint64_t proposed_ms, started_ms, ended_ms;
    struct st_str result, evidence, person;
};

struct st_lease {
    enum st_lease_kind kind;
    struct st_str name, holder, reason;
    uint64_t incarnation, token, run;
    bool held, shared;
    enum st_claim_outcome outcome; /* claims only */
    struct st_term term;
    uint64_t since_ms;
    uint64_t machine; /* of its run, or its holder's last term; 0: outside a cluster */
};

/* What the holders of a claim left. */
struct st_claim_kept {
    uint64_t position; /* in the outbox, when it was last changed */
    enum st_claim_outcome outcome;
    uint64_t token;   /* that ended the claim, or the new one after a reopen; 0: never ended */
    struct st_str by; /* the agent of the last outcome or checkpoint */
    uint64_t ended_ms;
    uint64_t checkpoint_token, checkpoint_ms; /* 0: none */
    struct st_str result, checkpoint;
    uint64_t machine;          /* of the last change; 0: outside a cluster */
    struct st_deadline learnt; /* when this machine applied that change */
};

/* The head of the ledger. */
struct st_head {
    uint64_t generation, number; /* of the last token */
    uint64_t doubt; /* generation that began with a forced move and still has unknown keys in
                          doubt; 0: none */
    bool sealed;
    char successor[ST_NAME_SIZE_MAX + 1]; /* sealed: the next place; else: the current one */
    uint64_t position;                    /* of the seal, or of the start of this generation */
    uint64_t copies; /* the last number given out in the outbox; after a forced move above those of
                        every earlier generation */
    uint64_t
        founder; /* the machine that moved the ledger into a cluster; it has the earlier runs */
    uint64_t latest_ms; /* the latest checked time of an origin in this generation */
};

struct st_rules {
    const struct st_kv *kv;         /* borrowed */
    const struct st_alloc *alloc;   /* borrowed */
    struct st_buf key, value, list; /* scratch */
    /* Of the entry whose commands are being applied. */
    uint64_t granted; /* token of its last grant; 0: refused, or none */
    uint64_t taken;   /* of its last acquire that was granted; 0: none was */
    uint64_t machine; /* from its origin */
    bool wrong_clock;
    struct st_deadline now; /* in a cluster, set by the caller: the clock of this machine */
};

struct st_ledger_result {
    enum st_verdict verdict;
    uint64_t token;                /* granted or current; usable only with DONE */
    enum st_operation_state state; /* of the operation afterwards */
    enum st_operation_state before;
    uint32_t count; /* prune: operations removed; generation: operations put in doubt */
};

/* The count of a start that repeats a keyed call, although another machine has seen the key expire,
 * or the clock of its own is wrong. The executor must not act. This is no verdict, because earlier
 * releases accept the start. */
#define ST_START_LATE 1

void st_rules_init(struct st_rules *l, const struct st_kv *kv, const struct st_alloc *alloc);
void st_rules_release(struct st_rules *l);

/* An entry begins: several commands that were ordered as one. A start with token 0 means the token
 * of the grant before it in the same entry, a claim-finish that of the acquire. */
void st_rules_entry(struct st_rules *l);
/* ST_OK whatever the verdict; else the store failed or a row is damaged: roll back. */
enum st_code st_rules_apply(struct st_rules *l, const struct st_command *c,
                            struct st_ledger_result *out);

/* ST_NOT_FOUND when unknown. Lent until the next call on the store. */
enum st_code st_operation_read(struct st_rules *l, struct st_str key, struct st_operation *out);
enum st_code st_lease_read(struct st_rules *l, enum st_lease_kind kind, struct st_str name,
                           struct st_lease *out);
/* A lease of kind path. */
enum st_code st_reservation_read(struct st_rules *l, struct st_str pattern, uint64_t token,
                                 struct st_lease *out);
/* ST_OK if the reservation ended by lease-release, else ST_NOT_FOUND. */
enum st_code st_reservation_freed(struct st_rules *l, uint64_t token);
enum st_code st_head_read(struct st_rules *l, struct st_head *out);
/* Whether the command would be refused because its agent has registered again since. */
enum st_code st_rules_speaker_stale(struct st_rules *l, const struct st_command *c, bool *stale);
/* Reads in which state a pruned operation ended, and when. ST_NOT_FOUND if the key was not
 * pruned. */
enum st_code st_pruned_read(struct st_rules *l, struct st_str key, enum st_operation_state *state,
                            uint64_t *ended_ms);

typedef enum st_code st_operation_visit(void *arg, const struct st_operation *o);
typedef enum st_code st_lease_visit(void *arg, const struct st_lease *lease);
typedef enum st_code st_kept_visit(void *arg, struct st_str name, const struct st_claim_kept *kept);
/* Visits operations in one state (ST_OPERATION_NONE: all), after a key, in key order. */
enum st_code st_operation_each(struct st_rules *l, enum st_operation_state state,
                               struct st_str after, st_operation_visit *visit, void *arg);
/* Visits the leases of one kind, including those that ended (`held` is false). */
enum st_code st_lease_each(struct st_rules *l, enum st_lease_kind kind, st_lease_visit *visit,
                           void *arg);

/* The claims that an agent holds (holder empty: all that are held), in the order of names. */
enum st_code st_claim_held_each(struct st_rules *l, struct st_str holder, st_lease_visit *visit,
                                void *arg);
/* Only their names, which is much cheaper. A name has a NUL behind it. `after` is empty, or the `place`
 * of an earlier visit. The visitor must not read the store. */
typedef enum st_code st_name_visit(void *arg, struct st_str place, struct st_str name);
enum st_code st_claim_names_each(struct st_rules *l, struct st_str after, st_name_visit *visit,
                                 void *arg);
/* ST_NOT_FOUND: nothing was left. Lent until the next call on the store. */
enum st_code st_claim_kept_read(struct st_rules *l, struct st_str name, struct st_claim_kept *out);
/* Visits the outbox in order, after a position. The visitor may read the ledger. */
enum st_code st_claim_uncopied_each(struct st_rules *l, uint64_t after, st_kept_visit *visit,
                                    void *arg);

/* The deadline that counts on this clock, or one with clock 0. */
struct st_deadline st_deadline_on(const struct st_term *t, uint64_t clock);
/* In ns. A late rearm may name a shorter one than the last renewal did. */
uint64_t st_term_length(const struct st_term *t);
bool st_operation_has_ended(const struct st_operation *o);
/* Whether Strata may submit `again` without a person. `again` has no token, so no other entry may come
 * between this answer and the command (st_ledger_submit_if). */
bool st_operation_may_retry(const struct st_head *h, const struct st_operation *o);
/* Whether a machine of the cluster has seen the validity of the key end. */
bool st_operation_outdated(const struct st_head *h, const struct st_operation *o);
enum st_claim_outcome st_claim_outcome_of(enum st_outcome o);

const char *st_operation_state_name(enum st_operation_state s); /* "in_doubt" */
const char *st_verdict_name(enum st_verdict v);
const char *st_claim_outcome_name(enum st_claim_outcome o); /* "done"; "" for none */

#endif
