/* unseen.h - see unseen.c. */
#ifndef ST_UNSEEN_H
#define ST_UNSEEN_H

#include "api/files/versions/tracked.h"

/* Keeps a saved text that the file will not have, and lists it in `pending --unseen`. */
int st_tracked_list_saved(struct st_tracked *t, struct st_str saved, const char *reason);

/* Only the record of that. */
[[nodiscard]] int st_tracked_record_saved(struct st_tracked *t, struct st_str saved,
                                          const char *reason);

#endif
