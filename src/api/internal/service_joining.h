/* service_joining.h - the workspace of a machine that joins a cluster. */
#ifndef ST_SERVICE_JOINING_H
#define ST_SERVICE_JOINING_H

#include "strata.h"

/* As strata_init(). If it creates the state and `workspace` is not 0, it makes a copy of that one. */
int st_service_init_copy(const char *dir, const strata_init_options *options, uint64_t workspace,
                         strata_init_result *result, strata_error *error);

#endif
