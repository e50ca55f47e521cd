/* file_io.h - paths, whole writes and checksums, on top of env.h. */
#ifndef ST_FILE_IO_H
#define ST_FILE_IO_H

#include "store/system/env.h"
#include "store/system/fault.h"

/* State directory paths are kept in fixed buffers. Bytes with the NUL. */
#define ST_PATH_SIZE 4096

/* "<dir>/<a>[/<b>]" into out. ST_LIMIT when it does not fit. */
enum st_code st_path(struct st_fault *f, char out[ST_PATH_SIZE], const char *dir, const char *a,
                     const char *b);
/* Writes all of it; a short write is an error (-ENOSPC, as that is what it means on Linux). */
int st_write_all(const struct st_env *env, int fd, const void *buf, size_t n, uint64_t offset);
/* Checksum of record bytes: XXH3-64. */
uint64_t st_checksum(const void *p, size_t n);

#endif
