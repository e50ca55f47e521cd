/* resending.h - see resending.c. */
#ifndef ST_RESENDING_H
#define ST_RESENDING_H

#include "api/files/versions/tracked.h"

/* Each needs t->text, and reads it anew after a write. */

/* Records the merge of the heads as a save. */
[[nodiscard]] int st_tracked_record_merge(struct st_tracked *t);
/* A deletion names lines, and a recorded merge may rename them. If nothing else has undone the deletion, repeats it. */
int st_tracked_uphold_deletion(struct st_tracked *t);
/* Asks for what this replica cannot read, and answers the requests of others. `file` is the screened content on
 * disk, or empty. */
int st_tracked_resend(struct st_tracked *t, struct st_str file);
/* Makes the present text replace the saves that this replica cannot read. */
int st_tracked_give_up_unreadable(struct st_tracked *t);

#endif
