/*
 * land_edits.h - whether uncommitted work in a person's tree is in the way of a commit.
 *
 * A file is in the way if the commit changes it, and it differs from Git's version. That includes a
 * file that Git ignores. Four kinds of file are not in the way, and keep their bytes:
 *
 * - A file that already has the commit's text.
 * - A tracked file or a view. Strata itself writes these, so to wait would be to wait for ever. The
 *   commit's changes are merged into the file, as the merge driver would do it.
 * - A file in which either side has only ticked checkboxes. It gets the changes of both.
 * - A file that the commit only takes out of Git: its agent has kept it, or Git ignores it from then on.
 */
#ifndef ST_LANDING_LAND_EDITS_H
#define ST_LANDING_LAND_EDITS_H

#include "runner/merge_queue/land_target.h"

/* Returns LAND_MOVED if nothing is in the way. For the kinds above, appends to `stages` what
 * `git update-index -z --index-info` needs, so that Git leaves them alone. */
enum land_moved land_edits_look(struct land_git *g, const struct land_scratch *scratch,
                                const struct land_target *target, const char *tree,
                                const char *result, struct st_buf *stages);

#endif
