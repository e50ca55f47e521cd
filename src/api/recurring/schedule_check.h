/* schedule_check.h - finds the recurring tasks that the schedule has lost. Any agent may edit its facts. */
#ifndef ST_SCHEDULE_CHECK_H
#define ST_SCHEDULE_CHECK_H

#include "strata.h"

/* Counts them. With `fix`, enters them again. */
int st_schedule_check(strata *s, bool fix, size_t *count);

#endif
