/* possible_copies.h - see possible_copies.c. */
#ifndef ST_POSSIBLE_COPIES_H
#define ST_POSSIBLE_COPIES_H

#include "api/files/versions/tracked.h"

/* Outside a read. */

/* Needs t->text. */
int st_tracked_list_possible_copy(struct st_tracked *t);

#endif
