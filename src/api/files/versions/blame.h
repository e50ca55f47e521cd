/* blame.h - see blame.c. */
#ifndef ST_BLAME_H
#define ST_BLAME_H

#include "api/files/versions/saves.h"

/* Appends the stream of authors for a checkpoint at this save. */
void st_saves_encode_authors(struct st_saves *h, const struct st_save *save, struct st_buf *out);

/* Visits the lines at that time, with their authors. A time of 0 is now. */
int st_tracked_line_each(struct st_tracked *t, uint64_t as_of_ms, st_file_line_visit *visit,
                         void *arg);

#endif
