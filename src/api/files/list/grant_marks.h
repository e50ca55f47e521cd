/*
 * grant_marks.h - since when this machine has its open grants: locks, claims, reservations and keys.
 *
 * A mark is the empty file <state>/views/grants/<fencing token>-<wall clock, ms>. It is made when the received files
 * are on disk, so the holder can have no older text of them. Any process may record the holder's saves.
 */
#ifndef ST_GRANT_MARKS_H
#define ST_GRANT_MARKS_H

#include "api/handle/handle.h"

void st_grant_mark_add(strata *s, uint64_t token);
/* The time of that mark; 0: there is none. */
uint64_t st_grant_mark_ms(strata *s, uint64_t token);
void st_grant_mark_remove(strata *s, uint64_t token);
/* The time of the latest mark; 0: there is none. */
uint64_t st_grant_marks_latest_ms(strata *s);

#endif
