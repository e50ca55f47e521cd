/*
 * format_raising.h - the moments at which the format number may rise by itself.
 *
 * A replica that was off does not know who has been seen meanwhile. So it decides only with fresh knowledge.
 * A review does not fail its caller, or change the handle's error: the next moment tries again.
 */
#ifndef ST_FORMAT_RAISING_H
#define ST_FORMAT_RAISING_H

#include "api/handle/handle.h"

/* When a workspace is opened. This release cannot write the formats 1 to 4, so it raises them without waiting for
 * absent machines. If that would interrupt a command, the handle becomes read-only, and its writes say why. */
void st_format_leave_old(strata *s);
/* Before a sync sends anything to a remote that has one of those formats, since that raises it for all machines. */
[[nodiscard]] int st_format_check_old_remote(strata *s);
/* A job with a new version would shut out all machines, so it gets this error from such a remote. */
int st_format_refuse_job(strata *s);

/* When a workspace is opened. It acts only if this replica has never had contact with another. */
void st_format_review_if_alone(strata *s);
/* After all that a remote or another state directory had was received. */
void st_format_review(strata *s);
/* From the service of a cluster, while it reaches the quorum. */
void st_format_review_in_cluster(strata *s);

#endif
