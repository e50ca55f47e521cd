/* orders.h - see orders.c. */
#ifndef ST_ORDERS_H
#define ST_ORDERS_H

#include "api/files/decision/observation.h"

struct st_step {
    struct st_tracked *t;
    struct st_observation *seen;
    const struct st_file_facts *facts;
    const struct st_file_order *order;
};

/* Records, writes or removes the file, and updates its entry. Reads t->text anew. */
int st_step_carry_out(struct st_step step);
/* The same in two halves. The first records, and passes its code to the second. If it sets t->last_draft, the
 * first halves of other files may come in between, and share the push. */
int st_step_begin(struct st_step step);
[[nodiscard]] int st_step_finish(struct st_step step, int code);
/* Only records the save of ST_ACTION_RECORD. Needs t->text. */
[[nodiscard]] int st_step_record(struct st_step step);
/* Sets the entry's problem after an update that ended with this code. */
void st_tracked_note_outcome(struct st_tracked *t, int code);

#endif
