/*
 * cases.h - the one list of what waits for a person. `pending`, `status`, `prime`, `top`,
 * `notify`, the page and strata://pending read it. docs/operator.md describes a case's fields.
 *
 * Cases are derived from the state, never stored. A conflict has the id of strata_pending. Other
 * ids are KIND:SUBJECT:TIME, so a task that fails again is a new case.
 */
#ifndef ST_CASES_H
#define ST_CASES_H

#include "core/own_entities.h"
#include "output/json.h"

enum out_case_kind {
    OUT_CONFLICT,
    OUT_OVERLAP,
    OUT_DOUBT,
    OUT_APPROVAL,
    OUT_FAILED,
    OUT_REVIEW,
    OUT_SILENT,
    OUT_REMOVAL,
    OUT_BUDGET,
    OUT_COST,
    OUT_COMMAND,
    OUT_STORAGE,
    OUT_COORDINATOR,
    OUT_CLUSTER,
    OUT_CYCLE,
    OUT_QUESTION,
    OUT_STOPPED,
    OUT_KEY,
    OUT_RECURRING,
    OUT_LANDING,
    OUT_UNLANDED,
    OUT_QUARANTINE,
    OUT_CASE_KINDS
};
extern const char *const out_case_kinds[OUT_CASE_KINDS]; /* "conflict", ... */
/* The kinds that stop a whole copy. */
#define OUT_STOP_KINDS (1U << OUT_STORAGE | 1U << OUT_COORDINATOR | 1U << OUT_CLUSTER)

struct out_waiting_query {
    unsigned kinds; /* 1 << OUT_DOUBT | ...; 0: all */
    const char *id; /* only this case; NULL: all */
    size_t limit;   /* 0: all */
    bool brief;     /* skips the costly parts: held-up tasks, evidence and answers */
};

/* Sets *out to a new {"cases", "more", "total", "counts"}, the most blocking and oldest case first.
 * Returns a code of strata.h. */
int out_waiting(strata *s, const struct out_waiting_query *query, json_t **out);

/* False: the id is not KIND:SUBJECT:TIME. */
bool out_case_id_split(const char *id, enum out_case_kind *kind,
                       char subject[STRATA_NAME_SIZE_MAX + 1], uint64_t *since_ms);

/* For a case that is no longer open: sets *out to the timeline entry that settled it, or NULL. */
int out_case_settled(strata *s, const char *id, json_t **out);

/* A case for people, with its answers. Shows at most `lines_max` lines of each text (0: all). */
void out_put_case(FILE *f, const json_t *one, size_t lines_max);
/* The same without the title and the answers. */
void out_put_evidence(FILE *f, const json_t *one, size_t lines_max);

/* --- parts of cases --------------------------------------------------------------------------- */

/* Sets *out to a new object: by token, {"key", "ended_ms"} of each failure that is not accepted. */
int out_failed_commands(strata *s, json_t **out);
/* Sets *out to a new object with {"agent", "tasks", "locks", "reservations"} for each holder. */
int out_holders(strata *s, json_t **out);
json_t *out_json_pending(const strata_pending *p);
/* One of its items, with its origin. Ends the line. */
void out_put_candidate(FILE *f, const json_t *item, bool whole);
/* "strata" and these arguments, quoted for a shell. */
json_t *out_json_command(const json_t *argv);

#endif
