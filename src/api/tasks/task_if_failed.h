/*
 * task_if_failed.h - imported tasks that run only if other tasks fail
 * (docs/reference/import-export.md).
 */
#ifndef ST_TASK_IF_FAILED_H
#define ST_TASK_IF_FAILED_H

#include "api/handle/handle.h"

/* Opens the tasks that waited for the failure of this one. If that fails, they stay held. */
void st_task_open_fallbacks(strata *s, const char *entity);

#endif
