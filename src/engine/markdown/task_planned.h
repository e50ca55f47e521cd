/* task_planned.h - what a task stores about the plan that it comes from. */
#ifndef ST_TASK_PLANNED_H
#define ST_TASK_PLANNED_H

/* The attribute `imported` has this prefix and the name of the task's plan. If the plan has no name, only the
 * first task of an import has the attribute, with another value. */
#define ST_IMPORTED_FROM "from "
/* When a new plan takes the name of an old one, the old one is named "earlier:TASK:NAME", after its first task. */
#define ST_EARLIER_PLAN "earlier:"

/* The reason of a task that a later proposal has cancelled, and what follows it if the task was on hold. */
#define ST_REPLACED         "replaced when its plan was planned again"
#define ST_REPLACED_ON_HOLD ", while it was on hold"

/* The attribute of a task that a model has made. Its value tells whether an operator had to
 * decide, and stays when they lift the hold. */
#define ST_PLANNED_FIELD      "planned"
#define ST_PLANNED_PLAIN      "yes"
#define ST_PLANNED_FOR_PERSON "for a person"

#endif
