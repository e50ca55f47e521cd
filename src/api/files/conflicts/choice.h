/* choice.h - see choice.c. */
#ifndef ST_CHOICE_H
#define ST_CHOICE_H

#include "api/files/list/worktree.h"

/* Outside a read. */

/* Records the save that settles a conflict. `text` is a version as an operator sees it, or the operator's own.
 * STRATA_NOT_FOUND: it is settled already. */
int st_file_conflict_answer(strata *s, struct st_str entity, uint32_t id, struct st_str text,
                            strata_written *written);

#endif
