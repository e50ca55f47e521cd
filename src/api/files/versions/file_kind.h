/* file_kind.h - see file_kind.c. */
#ifndef ST_FILE_KIND_H
#define ST_FILE_KIND_H

#include "api/files/versions/tracked.h"

/* By the name of the file. */
bool st_tracked_is_json(const struct st_tracked *t);
/* By its name, or by the first line of t->text. */
bool st_tracked_is_code(const struct st_tracked *t);
/* Whether a directory that is tracked with `--all` has the file. */
bool st_tracked_is_whole(const struct st_tracked *t);
/* JSON or code. There an equal line says nothing, so only whole texts are compared. */
bool st_tracked_is_rigid(const struct st_tracked *t);
/* That, or YAML: the CRDT's lines alone can make an invalid text. */
bool st_tracked_is_data(const struct st_tracked *t);

#endif
