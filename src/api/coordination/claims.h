/*
 * claims.h - claims on tasks: the holder, the last checkpoint and the outcome of each.
 *
 * A claim is a lease of the ledger (engine/strong/rules/rules.h), named after the task's entity (`#143`).
 * Every grant has a token. The ledger accepts a checkpoint or an end only with the current token.
 * It accepts done or failed only once, until the claim is reopened.
 *
 * The ledger is the truth about claims. Its checkpoints and outcomes must be copied into the task's
 * channel, and its outbox lists those that are not yet copied. After a command to the ledger, and
 * before it reads tasks, a process takes three steps. First, st_claims_uncopied() lists the outbox.
 * Second, the process writes the records that the channel lacks, unless a later one is there; so
 * copying twice is harmless. Third, it calls st_claims_copied(). That costs nothing, because the
 * confirmation joins a later entry.
 *
 * Terms. Any command of an agent restarts the terms of its claims, as strata_open() calls
 * st_leases_renew(). A long-lived process may lock a run file (strata_run_begin) and renew its claims
 * itself. A claim ends with its term. It ends earlier with its run or, without one, with the client of
 * its agent.
 *
 * Functions return STRATA_OK, or a code with its message in the handle. Returned strings are lent
 * until the next call on the handle.
 */
#ifndef ST_CLAIMS_H
#define ST_CLAIMS_H

#include "api/coordination/ledger_access.h"

/* The most claims that one entry asks for. They fit into it together with the lapses. */
#define ST_CLAIMS_MAX 16
/* An agent may think or run tests for minutes, but the others wait for a dead agent's task. */
#define ST_TASK_TERM_MS (10ull * 60 * 1000)
/* A script that takes the next task for a shorter term renews the claim itself. If its commands did,
 * a restarted worker would keep the task of its dead predecessor for ever. */
#define ST_TERM_SHORT_MS (10ull * 60 * 1000)
/* The term of the claim on an agent's name, for which no other agent waits. */
#define ST_CLAIM_TERM_MS (60ull * 60 * 1000)

struct st_claim {
    const char *name, *holder; /* of the last grant; "" if there was none */
    uint64_t token;            /* of the last grant; 0: never given out */
    uint64_t incarnation;
    bool held;      /* its term lasts, and the process of its run lives */
    bool none_free; /* not taken, and no fault: every name is held or has ended */
    bool outrun;    /* not taken: a name looked free, but another agent was faster */
    enum st_claim_outcome outcome;
    uint64_t left_ms; /* until it lapses */
    uint64_t term_ms, run;
    bool here;   /* its holder works on this machine */
    bool lapsed; /* not held, but its holder has neither ended nor released it */
    /* Only from taking. */
    struct st_deadline deadline;
    const char *ended; /* the first name that has an outcome, or NULL */
    struct st_claim_lost {
        char holder[ST_AGENT_SIZE_MAX + 1]; /* "": no agent lost the claim */
        const char *why;                    /* static; NULL: it was taken over */
        bool here;
    } lost;
};

/* An end that is to be reported. */
struct st_claim_end {
    const char *name;
    uint64_t token;          /* 0: st_claims_finish() claims the task first */
    enum st_outcome outcome; /* COMMITTED: done */
    const char *result;      /* may be NULL */
    size_t result_size;      /* at most ST_CLAIM_TEXT_SIZE_MAX */
};

/*
 * Takes the first free one of the names, which stand in order of preference, as one entry with one
 * flush. The entry asks for up to `wanted` free ones (at most ST_CLAIMS_MAX), as other processes
 * may be faster. STRATA_TIMEOUT: none is free; STRATA_CONFLICT: the only name given is done or
 * failed. term_ms 0: ST_TASK_TERM_MS. run: from strata_run_begin(), or 0.
 */
[[nodiscard]] int st_claims_take(strata *s, const char *const *names, size_t count, size_t wanted,
                                 uint64_t term_ms, uint64_t run, struct st_claim *out);

/* For a resumed request: the claim that it had taken before its interruption. STRATA_NOT_FOUND, without
 * an error in the handle: there is none. STRATA_OUTCOME_UNKNOWN: it has ended since. */
int st_claims_taken_earlier(strata *s, struct st_claim *out);
/* Ends the current claim and takes the next, in one entry. */
[[nodiscard]] int st_claims_take_over(strata *s, const char *name, uint64_t term_ms, uint64_t run,
                                      struct st_claim *out);
/* Whether the claim is held here and now. */
bool st_claims_holds(strata *s, const struct st_lease *lease);
/* Records the lapses that are due. Then lists the claims that the ledger counts as held. */
int st_claims_standing(strata *s, struct st_leases **out);

/* A number that changes whenever a claim may have changed; 0: no change since the system started.
 * Does not open the ledger. */
uint64_t st_claims_moves(const strata *s);
/* Reads a claim. Writes nothing. */
int st_claims_look(strata *s, const char *name, struct st_claim *out);
/* The checkpoint and the outcome that the claim's holders left. STRATA_NOT_FOUND: none. */
int st_claims_kept(strata *s, const char *name, struct st_claim_kept *out);

/* Their latest position in the outbox; 0: the holders left nothing. */
int st_claims_position(strata *s, const char *name, uint64_t *position);

/* STRATA_CONFLICT, with the reason: the token is not the current one, or it has an outcome. */
[[nodiscard]] int st_claims_renew(strata *s, const char *name, uint64_t token, uint64_t term_ms);
[[nodiscard]] int st_claims_release(strata *s, const char *name, uint64_t token);
/* The same for a claim that has lapsed, so that its next holder finds no lapse. It stores `checkpoint`. */
[[nodiscard]] int st_claims_release_lapsed(strata *s, const char *name, uint64_t token,
                                           struct st_str checkpoint);
/* Stores the text (UTF-8, at most ST_CLAIM_TEXT_SIZE_MAX bytes) and restarts the term, also of
 * a claim that has lapsed. */
#define ST_TERM_UNTOUCHED UINT64_MAX
[[nodiscard]] int st_claims_checkpoint(strata *s, const char *name, uint64_t token,
                                       const char *text, size_t size, uint64_t term_ms);
[[nodiscard]] int st_claims_finish(strata *s, const struct st_claim_end *end);
/* Frees a claim that is done or failed. STRATA_CONFLICT: an agent holds it. */
[[nodiscard]] int st_claims_reopen(strata *s, const char *name, const char *reason);
/* The same, but only if this is still its token. */
[[nodiscard]] int st_claims_reopen_at(strata *s, const char *name, uint64_t token);

/* Visits the claims that are not yet copied, as st_claim_uncopied_each() does. The visitor must not
 * call the handle. */
int st_claims_uncopied(strata *s, st_kept_visit *visit, void *arg);
/* Notes that records up to `by` have copied `count` more claims, up to `position`. This handle does
 * not list them again. Once the records are durable, its next entry confirms them. */
void st_claims_copied(strata *s, uint64_t position, size_t count, struct st_dot by);

/* Restarts the terms of the agent's claims, at most every sixth of a term. If that is not due, it
 * only reads the clock, and the first time one small file. A failure is harmless. */
void st_leases_renew(strata *s);
/* Whether the holder is in a tool call, at whose end it will extend this claim. */
bool st_leases_kept_by_call(strata *s, const struct st_lease *lease);
/* On a Git remote: whether its holder has worked since the last renewal, and so is owed another. */
bool st_leases_kept_by_sign(strata *s, const struct st_lease *lease);

/* Schedules that renewal, after the agent took a claim with this term (0: it needs no renewal). */
void st_leases_schedule(strata *s, uint64_t term_ms);
/* The same for its registration. However short that is, it does not change which claims are extended. */
void st_registration_schedule(strata *s, uint64_t ttl_ms);
/* The directory in which an agent last took or extended a claim. False: it is unknown. */
bool st_leases_directory(strata *s, const char *agent, char out[ST_PATH_SIZE]);

#endif
