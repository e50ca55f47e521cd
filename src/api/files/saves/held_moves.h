/* held_moves.h - see held_moves.c. */
#ifndef ST_HELD_MOVES_H
#define ST_HELD_MOVES_H

#include "api/files/decision/decision.h"

/* Deletes the old names of the files that were moved to a held name, if that is shared now. */
[[nodiscard]] int st_held_moves_finish(strata *s);

/* Sets `held_move` of the vanished files. */
int st_held_moves_observe(strata *s, struct st_file_facts *files, size_t count);

#endif
