/*
 * grant_marks.h - since when this machine has its open grants: locks, claims, reservations and keys.
 *
 * A mark is the file <state>/views/grants/<fencing token>-<wall clock, ms>, with "-turn" behind it for a
 * lock or a key. It is made when the received files are on disk. Any process may record the holder's saves.
 *
 * The mark of a lock or key lists the files that its holder depends on, each with a NUL. In those, Strata does not guess
 * that a writer has missed an earlier line. In others, and under a claim, it only offers such a line back, because
 * the machine has other writers too.
 *
 * What changes in the first ten minutes of a lock or key is *meant*: no guess about an accident holds it. A longer
 * grant, such as that of a standby server, says nothing about a single change.
 */
#ifndef ST_GRANT_MARKS_H
#define ST_GRANT_MARKS_H

#include "api/handle/handle.h"

/* The times of marks; 0: there is none. */
struct st_grant_times {
    uint64_t latest_ms;
    uint64_t turn_ms;  /* the latest of a lock or key */
    uint64_t read_ms;  /* the latest of those that list the file */
    uint64_t meant_ms; /* the earliest of those whose changes are meant */
};

void st_grant_mark_add(strata *s, uint64_t token, bool is_turn, struct st_str files);
/* The time of that mark; 0: there is none. */
uint64_t st_grant_mark_ms(strata *s, uint64_t token);
void st_grant_mark_remove(strata *s, uint64_t token);
struct st_grant_times st_grant_marks_read(strata *s);
/* The same, with `read_ms` for this file. */
struct st_grant_times st_grant_marks_of_file(strata *s, const char *path);

#endif
