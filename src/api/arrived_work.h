/* arrived_work.h - a task's commit is not missing if its work has arrived as shared files. */
#ifndef ST_ARRIVED_WORK_H
#define ST_ARRIVED_WORK_H

#include "strata.h"

/* Takes such commits out of d->missing. One that cannot be judged stays. May run Git. */
void st_arrived_work_drop(strata *s, strata_task_details *d);

#endif
