/* edit_times.h - gives a file that is new on a machine the time of its last edit. Clients judge a note's age by it. */
#ifndef ST_EDIT_TIMES_H
#define ST_EDIT_TIMES_H

#include "api/files/versions/tracked.h"

/* For the save that is about to be recorded from a file with this stamp. */
void st_tracked_note_edit_time(struct st_tracked *t, const struct st_file_stamp *stamp);
/* For the new file at `path`, whose *stamp this renews. After a failure, the file keeps the time of its arrival. */
void st_tracked_set_edit_time(struct st_tracked *t, const char *path, struct st_file_stamp *stamp);

#endif
