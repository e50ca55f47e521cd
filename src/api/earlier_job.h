/*
 * earlier_job.h - ends the job that last used an ephemeral clone, on a runner that keeps its folder.
 *
 * The clone is only a cache. So a new job removes the replica, and then joins as it would in a new folder.
 * <state>/job has the environment variables that identify the job which has created the replica.
 */
#ifndef ST_EARLIER_JOB_H
#define ST_EARLIER_JOB_H

#include "base/os/fault.h"

#include <stdint.h>

/* Call both with the lock of `init`. */
[[nodiscard]] enum st_code st_job_remember(const char *state, struct st_fault *fault);
/* Does nothing unless the replica is ephemeral, and the environment names another job. If it is
 * interrupted, the next call completes it. */
[[nodiscard]] enum st_code st_earlier_job_end(const char *dir, const char *state, uint32_t wait_ms,
                                              struct st_fault *fault);

#endif
