/* redact.h - what the rest of the library has to do for redactions (docs/guides/redact.md). */
#ifndef ST_REDACT_H
#define ST_REDACT_H

#include "api/handle/handle.h"

/* Carries out new orders, and applies the earlier ones to what is new in the logs. Without orders, it
 * costs one lookup. A failure becomes a notice. Call it outside a read, with no lock of the logs. */
void st_lib_redact_due(strata *s);
/* The same when an ephemeral clone joins. The jobs' ref may have the secret, so the first job after an order
 * replaces that ref. Only then does it confirm for all jobs. */
[[nodiscard]] int st_lib_redact_for_jobs(strata *s, const char *remote);
/* Whether an order has not been carried out here. */
bool st_lib_redact_unfinished(strata *s);
/* Replaces a shared ledger by this replica's copy, if a redaction has left that to do. */
int st_lib_republish_due(strata *s);
/* Makes that due. */
int st_lib_republish_later(strata *s);
/* Old lines may have come back, so the next st_lib_redact_due() looks at everything. */
void st_redact_forget_progress(const char *state_dir);
/* Changes <state>/rewritten, so that the next sync publishes everything anew. */
[[nodiscard]] int st_lib_note_rewritten(strata *s);

#endif
