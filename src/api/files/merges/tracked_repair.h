/* tracked_repair.h - collects the operations of a repair in t->ops. Within a read. */
#ifndef ST_TRACKED_REPAIR_H
#define ST_TRACKED_REPAIR_H

#include "api/files/merges/tracked_saves.h"

/* Turns the shared text into `text`. Of several first texts, the most similar one keeps its lines, so
 * that further edits of it still apply. */
void st_repair_text(struct st_saves *h, struct st_str text);

#endif
