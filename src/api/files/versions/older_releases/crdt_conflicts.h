/* crdt_conflicts.h - see crdt_conflicts.c. */
#ifndef ST_CRDT_CONFLICTS_H
#define ST_CRDT_CONFLICTS_H

#include "api/files/versions/saves.h"

/* Whether a pending row is one of the CRDT. */
bool st_is_crdt_conflict(struct st_str entity, struct st_str attribute);
/* Such a conflict keeps the id of its row in its name, also once a save carries it. False: it is another name. */
bool st_crdt_conflict_id(uint64_t name, uint32_t *id);
void st_crdt_conflicts_load(struct st_saves *h, struct st_conflicts *all);
/* After a merge: where a conflict of the CRDT has just the lines of new ones, it stays in their place. */
void st_crdt_conflicts_stand_in(struct st_saves *h, struct st_conflicts *all);
/* Sets `is_in_crdt` of t->conflicts, and *has_others if the CRDT has further ones. */
enum st_code st_crdt_conflicts_find(struct st_tracked *t, bool *has_others);
/* Collects the edits that end the CRDT's conflicts, except those with `is_in_crdt`. */
enum st_code st_crdt_conflicts_end(struct st_tracked *t);
/* Sets the items of the row's conflict, as those releases list them; lent. */
enum st_code st_crdt_conflict_present(strata *s, struct st_str attribute, strata_pending *p);

#endif
