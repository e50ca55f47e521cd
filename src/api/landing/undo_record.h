/* undo_record.h - the one record of an undo; see landing_undo.c. */
#ifndef ST_UNDO_RECORD_H
#define ST_UNDO_RECORD_H

#include "api/landing/landing_hand_in.h"
#include "api/landing/undo_survey.h"

/* "Undo task 7: " and the start of its title. */
#define ST_UNDO_TITLE_SIZE 320

struct st_undoing {
    strata *s;
    strata_undo *order;
    char entity[ST_NUMBERED_SIZE + 1];
    char title[ST_UNDO_TITLE_SIZE];
    struct st_undo_survey survey;
    struct hand_in work; /* has the revert, if there is one */
};

/* Adds the task of the undo, and sets u->order->task. STRATA_EXISTS: the survey is out of date, so nothing
 * was recorded. */
[[nodiscard]] int st_undo_record(struct st_undoing *u);

#endif
