/* readable_saves.h - see readable_saves.c. */
#ifndef ST_READABLE_SAVES_H
#define ST_READABLE_SAVES_H

#include "api/files/versions/saves.h"

bool st_save_has_wrong_checksum(struct st_saves *h, const struct st_save *save);
/* The saves of a set whose text this replica can build, with their ancestors. */
struct st_save_set st_saves_readable(struct st_saves *h, struct st_save_set set);
/* Whether replicas may have different lines for these saves, so that their child has to be a full save. */
bool st_saves_need_full(struct st_saves *h, struct st_save_set readable);
/* Whether one is a checkpoint or a full save. */
bool st_saves_have_reset(struct st_save_list saves);
/* Whether two sets may have common ancestors that are dropped here. */
bool st_saves_share_dropped(struct st_saves *h, const struct st_save_set sides[2]);

#endif
