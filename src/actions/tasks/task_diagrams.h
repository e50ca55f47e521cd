/* task_diagrams.h - the tasks of a query as a picture for people. Both functions return a code. */
#ifndef ST_ACTIONS_PICTURES_H
#define ST_ACTIONS_PICTURES_H

#include "strata.h"

#include <stdio.h>

/* Each task below its parent. */
int task_put_tree(FILE *f, strata *s, strata_task_query query);
/* The dependencies, in the language of Graphviz. */
int task_put_graph(FILE *f, strata *s, strata_task_query query);

#endif
