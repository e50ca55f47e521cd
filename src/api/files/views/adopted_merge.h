/* adopted_merge.h - see adopted_merge.c. */
#ifndef ST_ADOPTED_MERGE_H
#define ST_ADOPTED_MERGE_H

#include "api/files/list/worktree.h"

/* For the base, our and their text of a queue. Replaces all three by texts that differ only in what authors
 * wrote. `s` may be NULL. Both return ST_OK or ST_NO_MEMORY. */
enum st_code st_adopted_align(strata *s, struct st_buf texts[3]);
/* For the result, which has the marker twice if the sides have it in different places. */
enum st_code st_adopted_keep_one_marker(struct st_buf *merged);

enum { ST_STAGE_BASE, ST_STAGE_REMOVALS, ST_STAGE_EDITED, ST_EDIT_STAGES };

/* An author without Strata goes on editing a new line after a replica has given it a number. This appends the
 * base and their text with those numbers. If such a line is reworded, nothing proves that it is the same task.
 * So a stage between them only removes it, and the new words are a new task. ST_OK or ST_NO_MEMORY. */
enum st_code st_adopted_number_edit(strata *s, const struct st_buf texts[3],
                                    struct st_buf stages[ST_EDIT_STAGES]);

#endif
