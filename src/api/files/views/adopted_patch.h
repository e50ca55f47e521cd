/*
 * adopted_patch.h - writes an unedited adopted queue without reading it, if only a few of its tasks have changed.
 *
 * A note says up to which event a version shows the workspace. The later events name the tasks to read again.
 * The note also names its version, so it is ignored after any other write, and may be lost.
 */
#ifndef ST_ADOPTED_PATCH_H
#define ST_ADOPTED_PATCH_H

#include "api/files/views/adopted_version.h"

/* Sets u->shown to the present state. If it can, it makes u->next->version, and sets *is_patched. */
int st_adopted_patch(struct st_queue_update *u, bool may_patch, bool *is_patched);
/* Notes that the version with this name shows u->shown. */
void st_adopted_patch_note(const struct st_queue_update *u, const char *name);

#endif
