/*
 * claims_read.h - what claims.c, which takes and ends claims, needs of claims_read.c, which reads
 * them.
 */
#ifndef ST_CLAIMS_READ_H
#define ST_CLAIMS_READ_H

#include "lib/ledger/claims.h"
#include "lib/ledger/ledger_access.h"

/* An entry of the ledger that is being built. */
struct st_claim_entry {
    struct st_command commands[ST_ENTRY_COMMANDS_MAX];
    struct st_ledger_result results[ST_ENTRY_COMMANDS_MAX];
    size_t count;
};

int st_claim_name_check(strata *s, const char *name, uint64_t term_ms);
/* Reads one lease, within a read. If a lapse or a new term must be recorded first, adds that
 * command to the entry (may be NULL). */
enum st_code st_claim_look_one(strata *s, const char *name, struct st_claim *out,
                               struct st_claim_entry *e);
/* The same, with begin and end. */
int st_claim_read(strata *s, const char *name, struct st_claim *out, struct st_claim_entry *e);

#endif
