/* common_removals.h - see common_removals.c. */
#ifndef ST_COMMON_REMOVALS_H
#define ST_COMMON_REMOVALS_H

#include "api/files/versions/saves.h"

/* For prose: takes the lines out of `base` that both sides have removed, in saves that added nothing. */
struct st_str st_base_without_removed_lines(struct st_saves *h, const struct st_save_set sides[2],
                                            struct st_str base);
/* For prose: takes the lines out of `base` that one side lacks, and that the other has removed and later added again. */
struct st_str st_base_without_renewed_lines(struct st_saves *h, const struct st_save_set sides[2],
                                            struct st_str base);
/* NULL: none of the saves chooses a version of that conflict. */
const struct st_save *st_latest_choice(struct st_save_list saves, uint64_t conflict);

#endif
