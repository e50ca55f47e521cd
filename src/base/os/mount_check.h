/*
 * mount_check.h - whether a file system can hold a state. All processes that use a state need the
 * same locks and the same memory behind a mapped file, which only one kernel and one mount can give
 * them.
 */
#ifndef ST_MOUNT_CHECK_H
#define ST_MOUNT_CHECK_H

#include "base/os/fault.h"

#include <stdbool.h>

enum st_mount { ST_MOUNT_FIT, ST_MOUNT_UNSURE, ST_MOUNT_UNFIT };

/* Judges the file system of `state`, or of its parent if it is not there yet. Unless that is fit,
 * *why says what is wrong and what works. With `may_write`, it tries a temporary file where the
 * type does not tell. */
enum st_mount st_mount_judge(const char *state, bool may_write, struct st_fault *why);

#endif
