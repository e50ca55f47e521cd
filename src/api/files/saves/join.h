/* join.h - see join.c. */
#ifndef ST_JOIN_H
#define ST_JOIN_H

#include "api/files/decision/observation.h"

/* Sets facts->join. Needs t->text. */
int st_join_observe(struct st_tracked *t, struct st_observation *seen, struct st_file_facts *facts);

/* Takes back what `track` recorded before the records of other replicas came. */
int st_join_withdraw(struct st_tracked *t, const struct st_observation *seen);
/* Carries out ST_ACTION_COMBINE, ST_ACTION_OFFER, ST_ACTION_GIVE_WAY or ST_ACTION_PREVAIL. */
[[nodiscard]] int st_join_record(struct st_tracked *t, const struct st_observation *seen,
                                 const struct st_file_facts *facts,
                                 const struct st_file_order *order);

#endif
