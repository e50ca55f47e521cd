/* ledger_trace.h - what the ledger made of an entry, for the trace (base/os/trace.h). */
#ifndef ST_LEDGER_TRACE_H
#define ST_LEDGER_TRACE_H

#include "engine/strong/rules/rules.h"

/* One line for each command that decided something. Borrows both arrays. */
void st_ledger_trace_entry(const struct st_command *commands,
                           const struct st_ledger_result *results, size_t count);

#endif
