/*
 * turn_rule.h - on which of several Gateways a scheduled job runs.
 *
 * Each Gateway has its own scheduler, which gives it a *turn* whenever the job is due there. Staggers, phases and
 * catch-ups differ by machine, so an occurrence has no name that all of them know. The ledger only orders the job's
 * *runs*, and the rule is: a Gateway skips its turn if another one has run the job since its previous turn.
 *
 * That turn may be long ago, or the job may be new here. So a run also stops counting when the job comes due again.
 * A turn that catches up on an earlier occurrence may be followed by that of the present one, so both are skipped.
 * The rule needs no leader. A job that only one Gateway has is never skipped.
 */
#ifndef ST_TURN_RULE_H
#define ST_TURN_RULE_H

#include <stdbool.h>

enum st_turn_run {
    ST_TURN_RUN_NONE,
    ST_TURN_RUN_ACTIVE,
    ST_TURN_RUN_FINISHED,
    ST_TURN_RUN_ABANDONED, /* it has failed, or its Gateway has died */
};

struct st_turn_facts {
    bool has_ledger; /* if not, the facts are those that the Gateway last heard */
    bool may_wait;   /* for an active run, to take it over if it fails */
    bool catches_up; /* the job has come due twice since this Gateway's previous turn */

    enum st_turn_run latest; /* of the job */
    bool is_own;             /* this Gateway began that run */
    bool is_counted;         /* this Gateway has skipped a turn for that run already */
    bool is_outdated;        /* the job has come due again since that run ended */
};

enum st_turn_verdict {
    ST_TURN_CLAIM, /* run, if the ledger grants the next run */
    ST_TURN_RUN,   /* run without the ledger */
    ST_TURN_WAIT,  /* ask again soon */
    ST_TURN_SKIP,
};

enum st_turn_verdict st_turn_decide(struct st_turn_facts facts);
/* Whether the turn is skipped in exchange for the latest run, which then covers no further turn. */
bool st_turn_counts_run(struct st_turn_facts facts);

#endif
