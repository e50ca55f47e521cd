/*
 * committed_text.h - the guard against a wrong replay.
 *
 * A plain commit in this worktree has read the files. So its texts are likely a writer's, whatever the replay has
 * concluded. This uses none of the replay's results.
 */
#ifndef ST_COMMITTED_TEXT_H
#define ST_COMMITTED_TEXT_H

#include "api/files/versions/tracked.h"

/* Whether a new local commit has the changed file's text, and the records lack it since `shown_edits`, which is the
 * version that the file showed before this update. Needs t->text. */
bool st_committed_text_is_unrecorded(struct st_tracked *t, struct st_str file,
                                     uint64_t shown_edits);

#endif
