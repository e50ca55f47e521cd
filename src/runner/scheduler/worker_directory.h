/*
 * worker_directory.h - a directory for one worker, in <state>/work. The worker holds a lock on a file
 * in it. The next worker removes the directories of workers that were killed.
 */
#ifndef ST_RUN_WORKER_DIRECTORY_H
#define ST_RUN_WORKER_DIRECTORY_H

#include "base/os/file_io.h"

struct work_directory {
    struct st_pathname path; /* absolute */
    int lock_fd;
};

/* Without a state directory (NULL), makes a private one among the temporary files. False with errno. */
bool work_directory_make(struct work_directory *d, const char *state_dir);
void work_directory_remove(struct work_directory *d);

#endif
