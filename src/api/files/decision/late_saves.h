/* late_saves.h - see late_saves.c. */
#ifndef ST_LATE_SAVES_H
#define ST_LATE_SAVES_H

#include "api/files/decision/decision.h"

/* If the save looks like an edit of an older text, sets the order's `late_base`. If it may do more than correct
 * the newer lines, also sets `asks`. False: out of memory. */
bool st_decide_late_save(const struct st_guess_facts *facts, struct st_file_order *order);

#endif
