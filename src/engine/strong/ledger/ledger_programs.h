/*
 * ledger_programs.h - what the ledger shows of the programs that use it, before the format number rises.
 *
 * A job, or a machine that only runs commands under keys, writes no record that names its version. So until
 * the format has risen, this release tags each request for a key or a lease with its format number.
 */
#ifndef ST_LEDGER_PROGRAMS_H
#define ST_LEDGER_PROGRAMS_H

#include "engine/strong/ledger/ledger.h"

/* From now on, the handle tags its requests for keys and leases. */
void st_ledger_announce_format(struct st_ledger *s);

/* One such request. Lent for the visit. */
struct st_program_request {
    uint64_t machine; /* 0: the ledger was not shared */
    const char *job;  /* without its attempt; "": it names none */
    uint64_t time_ms;
    uint32_t format;    /* the highest of its program; 0: one of 1 to 4, or it has not said */
    bool is_running;    /* it asks for a lease, and its process still runs */
    struct st_str lock; /* the name of that lease if it is a lock; else empty */
};
typedef enum st_code st_program_visit(void *arg, const struct st_program_request *request);

/* These work within a read. */

/* Visits the requests since that time, and maybe earlier ones, in the order of the ledger. */
enum st_code st_program_requests_each(struct st_ledger *s, uint64_t since_ms,
                                      st_program_visit *visit, void *arg);
/* Whether that other machine or job has ordered no entry since that time. */
bool st_machine_is_silent(struct st_ledger *s, uint64_t machine, uint64_t since_ms);

/* These two leave out what has been silent since `heard_since_ms`, unless that is 0. */

/* Copies one key whose command may be running. "": there is none. */
enum st_code st_running_key_find(struct st_ledger *s, uint64_t heard_since_ms,
                                 char key[ST_KEY_SIZE_MAX + 1]);
/* Copies the name of one lock or claim that a job holds. "": there is none. */
enum st_code st_job_lease_find(struct st_ledger *s, uint64_t heard_since_ms,
                               char name[ST_KEY_SIZE_MAX + 1]);

/* When a job has last pushed whose entries `archive --drop` has dropped. 0: there is none. */
uint64_t st_dropped_jobs_seen_ms(struct st_ledger *s);

/* --- for the other files of the ledger -------------------------------------------------------- */

bool st_command_asks_for_grant(const struct st_command *c);

#endif
