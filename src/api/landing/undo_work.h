/* undo_work.h - what an agent must hand in for the task of an undo; see landing_undo.c. */
#ifndef ST_UNDO_WORK_H
#define ST_UNDO_WORK_H

#include "api/landing/landing_hand_in.h"

/* For an undo, refuses work that takes nothing of the undone tasks off. The work is h->tree.head, or
 * h->no_code. */
int st_undo_check_work(strata *s, struct hand_in *h, bool is_named);

#endif
