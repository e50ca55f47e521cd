/* adopted_board.h - see adopted_board.c. */
#ifndef ST_ADOPTED_BOARD_H
#define ST_ADOPTED_BOARD_H

#include "api/files/list/worktree.h"

/* Records the `- NAME: STATUS` lines outside of *blocks. Appends the text without them to `rest`, and
 * makes *blocks fit that. `adoption` gets the counts while the file is being adopted; else it is NULL.
 * STRATA_INVALID: a file to adopt is no list of statuses, or has two for one agent. */
int st_adopted_board_gather(strata *s, const char *path, struct st_str text,
                            struct st_blocks *blocks, struct st_buf *rest,
                            strata_adoption *adoption);

#endif
