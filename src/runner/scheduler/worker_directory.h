/*
 * worker_directory.h - a directory for one worker, in <state>/work. The worker holds a lock on a file
 * in it. The next worker removes the directories of workers that were killed, except those with the
 * note of an attempt (worker_checkpoint.c).
 */
#ifndef ST_RUN_WORKER_DIRECTORY_H
#define ST_RUN_WORKER_DIRECTORY_H

#include "base/os/file_io.h"

#define WORK_CHECKPOINT   "checkpoint"
#define WORK_ATTEMPT_NOTE "attempt"

struct work_directory {
    struct st_pathname path; /* absolute */
    int lock_fd;
};

/* Without a state directory (NULL), makes a private one among the temporary files. False with errno. */
[[nodiscard]] bool work_directory_make(struct work_directory *d, const char *state_dir);
void work_directory_remove(struct work_directory *d);

void work_directory_each(const char *state_dir, void (*visit)(void *arg, const char *dir),
                         void *arg);
/* Whether its worker is dead. */
bool work_directory_is_left(const char *dir);

#endif
