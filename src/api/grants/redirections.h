/* redirections.h - see redirections.c. */
#ifndef ST_REDIRECTIONS_H
#define ST_REDIRECTIONS_H

#include "api/grants/grant_step.h"

/* Sets the step's `input`. */
void st_input_find(struct st_grant_step *step);
/* After the files were written: opens that file again if it has been replaced, or else sets `has_old_input`. */
void st_input_follow(struct st_grant_step *step);

#endif
