/* open_files.h - see open_files.c. */
#ifndef ST_OPEN_FILES_H
#define ST_OPEN_FILES_H

#include "api/files/decision/observation.h"

/* Cuts the file that was just read to its saved part, or makes it ST_DISK_UNFINISHED. Notes in the entry
 * whether anything has to wait. */
int st_writers_observe(struct st_tracked *t, struct st_observation *seen,
                       struct st_file_facts *facts);

/* Whether a client may lock NAME.lock while it reads and replaces the file. */
bool st_tracked_has_client_lock(const struct st_tracked *t);
/* Takes that lock, if there is one. Close *fd in any case. STRATA_TIMEOUT: the client keeps it. */
int st_tracked_lock_for_client(struct st_tracked *t, uint64_t wait_ms, int *fd);

#endif
