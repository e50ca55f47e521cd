/* audit_undone.h - the last look of the audit of landing: at the target's files. */
#ifndef ST_AUDIT_UNDONE_H
#define ST_AUDIT_UNDONE_H

#include "actions/audit/audit_history.h"
#include "actions/audit/audit_landing.h"

/* Makes a verified task of this target unverified if each file that it changed is as before. */
enum st_code audit_undone_judge(struct audit_landing *a, struct audit_history *h,
                                const char *target);

#endif
