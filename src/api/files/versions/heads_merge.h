/* heads_merge.h - see heads_merge.c. */
#ifndef ST_HEADS_MERGE_H
#define ST_HEADS_MERGE_H

#include "api/files/versions/saves.h"

/* What a file with these saves shows. Updates the open `conflicts`, unless that is NULL. */
struct st_str st_saves_merge(struct st_saves *h, struct st_save_set set,
                             struct st_conflicts *conflicts);

#endif
