/* task_trace.h - tells the trace (base/os/trace.h) why `next` cannot have a task. */
#ifndef ST_TASK_TRACE_H
#define ST_TASK_TRACE_H

#include "strata.h"

/* One line for each unfinished task that is no candidate for this query. Call it outside a read. If
 * the trace is off, it reads nothing. */
void st_task_trace_passed_over(strata *s, const strata_task_query *q);

#endif
