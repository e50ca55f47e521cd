/* git_import.h - how much input one `git fast-import` gets. */
#ifndef ST_GIT_IMPORT_H
#define ST_GIT_IMPORT_H

#include <stdint.h>
#include <sys/param.h>

#define ST_GIT_IMPORT_SIZE_MIN ((uint64_t)1024 * 1024)
#define ST_GIT_IMPORT_SIZE_MAX ((uint64_t)8 * 1024 * 1024)

/* The input is in memory as a whole, but each call leaves a pack. So the input grows with all blobs so far. Bytes. */
static inline uint64_t st_git_import_size(uint64_t total_size)
{
    return MIN(ST_GIT_IMPORT_SIZE_MIN + total_size / 4, ST_GIT_IMPORT_SIZE_MAX);
}

#endif
