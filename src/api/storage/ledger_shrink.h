/* ledger_shrink.h - keeps the ledger small (engine/strong/ledger/rewrite.h). */
#ifndef ST_LEDGER_SHRINK_H
#define ST_LEDGER_SHRINK_H

#include "api/handle/handle.h"

struct st_shrunk {
    uint64_t
        results; /* pruned; only a copy that decides does that, and a dry run does not count them */
    uint64_t entries; /* dropped */
};

/* Drops the entries before a time, and the results of the operations that ended before it. Their keys
 * stay. Call it outside a read, with no lock of the logs. */
int st_lib_ledger_shrink(strata *s, uint64_t before_ms, bool dry_run, struct st_shrunk *out);

#endif
