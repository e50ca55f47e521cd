/* derived_parents.h - see derived_parents.c. */
#ifndef ST_DERIVED_PARENTS_H
#define ST_DERIVED_PARENTS_H

#include "api/files/versions/saves.h"

bool st_saves_have_older(struct st_save_list saves);
/* The flags that a header would have. */
unsigned st_older_save_flags(const struct st_record *r);
struct st_save_set st_older_ancestry(struct st_saves *h, const struct st_save *save);
/* Whether a snapshot has dropped the save's context. Then replicas may guess different ancestors. */
bool st_older_save_is_guessed(const struct st_save *save);

#endif
