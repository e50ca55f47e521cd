/* collecting.h - see collecting.c. */
#ifndef ST_COLLECTING_H
#define ST_COLLECTING_H

#include "api/files/versions/tracked.h"

/* Collects an operation of the author on the file. `op` points into `text`. */
void st_tracked_add(struct st_tracked *t, struct st_op op, const struct st_buf *text);
uint64_t st_tracked_count_edits(const struct st_tracked *t);
/* Collects the operation that gives the file another form. */
void st_tracked_reform(struct st_tracked *t, unsigned form);

#endif
