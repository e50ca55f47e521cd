/*
 * person_guard.h - keeps a write of a fact from doing what only a person may do.
 *
 * A pause, or the answer to a case, is a fact of one of Strata's own entities. Its command asks for a
 * person. But facts, views, imports and settled conflicts can write the same attribute, and all of them
 * end in st_lib_append(). So the guard sits there. The column `for_people` in core/own_entities.c says
 * which writes it refuses. A command that has made its own check passes ST_APPEND_UNGUARDED.
 */
#ifndef ST_LIB_TASKS_PERSON_GUARD_H
#define ST_LIB_TASKS_PERSON_GUARD_H

#include "strata.h"

void st_person_guard_install(strata *s);

#endif
