/*
 * run_waits.h - why a run waits, as its leader has stored that: a usage limit, or another "not now".
 *
 * Each attribute of ST_USAGE_LIMIT_ENTITY is NAME@COPY, or NAME/ACCOUNT@COPY with a short checksum of
 * the account. Its value has up to three lines:
 *
 *     ENDS_MS     when a job tries again
 *     SINCE_MS    the beginning of a wait that names no end; 0: it names one
 *     REASON
 */
#ifndef ST_OUTPUT_RUN_WAITS_H
#define ST_OUTPUT_RUN_WAITS_H

#include "actions/output/json.h"
#include "actions/output/print_lines.h"

/* A wait that names no end becomes a case after this time. */
#define RUN_WAIT_LONG_MS (6ull * 3600 * 1000)

/* The texts are borrowed. The times are on the wall clock. */
struct run_wait {
    const char *name, *reason;
    uint64_t ends_ms, since_ms;
};

/* ends_ms is 0 if the fact has no such value. */
struct run_wait run_wait_of(const strata_attribute *fact);
/* With ends_ms 0, it removes the fact. */
[[nodiscard]] int run_wait_store(strata *s, const struct run_wait *wait);
/* Also visits waits that have ended. `visit` may not call the handle. */
int run_waits_each(strata *s, int (*visit)(void *arg, const struct run_wait *wait), void *arg);

/* Sets *out to a new list of the waits that last, each {"name", "reason", "until"}. */
int run_waits_json(strata *s, json_t **out);
/* Ends those waits. If there was one, it sets *has_ended. */
[[nodiscard]] int run_waits_end(strata *s, bool *has_ended);
/* "no run of claude@desk starts an agent before TIME: REASON", for one of that list. */
struct say_words run_wait_text(const json_t *wait);

#endif
