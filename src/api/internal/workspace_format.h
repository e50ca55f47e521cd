/*
 * workspace_format.h - the format number, which says which programs may work in a workspace.
 *
 * Until it has risen, a release writes the format of the release before it, and works beside that. A replica that raises it
 * writes a record which no earlier release can decode, and orders its entries at a level of the ledger which none
 * accepts. Every other replica follows when it receives either. docs/internals/format.md has the details.
 */
#ifndef ST_WORKSPACE_FORMAT_H
#define ST_WORKSPACE_FORMAT_H

#include "strata.h"

/* A machine or job that was seen in the last 30 days, and is not known to have the new program. */
struct st_laggard {
    const char *name;
    const char *version; /* "": it has not reported one */
    bool is_job;
    bool has_old_process; /* the program is new, but a process of the earlier one still runs */
    uint64_t seen_ms;
};

struct st_format_status {
    unsigned number;             /* of this workspace; 4 stands for all earlier ones too */
    const char *first_release;   /* that has the format of this program */
    uint64_t waiting_since_ms;   /* when this replica has announced the new program; 0: not yet */
    struct st_laggard *laggards; /* machines first; lent until the next call */
    size_t laggard_count;
    bool can_be_raised_here; /* otherwise another replica is the coordinator */
};

unsigned st_format_number(const strata *s);
/* Uses no network. A job sees no laggards, since it never raises the number. */
int st_format_status_get(strata *s, struct st_format_status *out);
/* For an operator: raises the number now, even if some are behind. STRATA_CONFLICT: that would interrupt a command. */
[[nodiscard]] int st_format_raise_now(strata *s, bool *has_raised);

#endif
