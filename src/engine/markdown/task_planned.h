/* task_planned.h - how the import of a proposal tells the library about its tasks, and what that stores. */
#ifndef ST_TASK_PLANNED_H
#define ST_TASK_PLANNED_H

/* Kinds of links of an item. As with STRATA_LINK_FORMER_KEY, their keys name no task. */

#include "engine/core/own_entities.h"

/* The attribute of a task that a model has made. Its value tells whether a person had to decide, and
 * stays when that person frees the task. */
#define ST_PLANNED_FIELD      "planned"
#define ST_PLANNED_PLAIN      "yes"
#define ST_PLANNED_FOR_PERSON "for a person"

#endif
