/* scheduled_turns.h - running a job that several Gateways have on one of them. turn_rule.h has the rule. */
#ifndef ST_SCHEDULED_TURNS_H
#define ST_SCHEDULED_TURNS_H

#include "engine/strong/rules/turn_rule.h"
#include "strata.h"

struct st_turn_job {
    const char *identity; /* equal on all Gateways that have the job */
    bool may_wait;        /* for an active run, to take it over if it fails */
    uint64_t previous_ms; /* of its previous turn on this Gateway; 0: unknown */

    uint64_t every_ms;       /* 0: it has no interval */
    const char *cron;        /* NULL: it has no cron expression */
    const char *zone;        /* of that expression */
    const int64_t *offset_s; /* of that zone now, in case the system lacks its name; may be NULL */
    uint8_t second;          /* within each minute that it names */
};

struct st_turn {
    enum st_turn_verdict verdict; /* ST_TURN_CLAIM: the ledger has granted the run */
    bool has_ledger;
    char key[64];     /* of the granted run, or else of the latest one; "": there is none */
    char runner[128]; /* the machine that began the latest run; "": unknown */

    uint64_t token; /* of a granted run */
    int executor;   /* a granted run ends when this descriptor is closed */
};

/* Decides one turn of the job. If the ledger fails, it decides without it. */
void st_turn_begin(strata *s, const struct st_turn_job *job, struct st_turn *out);
/* Ends a granted run. Unless it is done, another Gateway may take it over. After an error, the caller may retry. */
[[nodiscard]] int st_turn_end(strata *s, const struct st_turn *turn, bool is_done);

#endif
