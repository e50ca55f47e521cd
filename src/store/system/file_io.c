/* file_io.c - see file_io.h. */
#include "store/system/file_io.h"

#include <errno.h>
#include <stdio.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum st_code st_path(struct st_fault *f, char out[ST_PATH_SIZE], const char *dir, const char *a,
                     const char *b)
{
    int n = b != NULL ? snprintf(out, ST_PATH_SIZE, "%s/%s/%s", dir, a, b)
                      : snprintf(out, ST_PATH_SIZE, "%s/%s", dir, a);
    if (n < 0 || n >= ST_PATH_SIZE)
        return st_fail(f, ST_LIMIT, "the path %.64s/... is longer than %d bytes", dir,
                       ST_PATH_SIZE - 1);
    return ST_OK;
}

int st_write_all(const struct st_env *env, int fd, const void *buf, size_t n, uint64_t offset)
{
    ssize_t r = env->pwrite(env->ctx, fd, buf, n, offset);
    if (r < 0)
        return (int)r;
    return (size_t)r == n ? 0 : -ENOSPC;
}

uint64_t st_checksum(const void *p, size_t n)
{
    return XXH3_64bits(p, n);
}
