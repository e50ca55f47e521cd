/*
 * failing_malloc.c - preloaded: one allocation of the process fails, be it of Strata, SQLite or the
 * C library. Programs that the process starts are spared. It needs glibc.
 *
 *   FAIL_ALLOCATION=<n>   the n-th fails
 *   FAIL_MARK=<file>      is created when that happens
 */
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

void *libc_malloc(size_t size) __asm__("__libc_malloc");
void *libc_calloc(size_t count, size_t size) __asm__("__libc_calloc");
void *libc_realloc(void *p, size_t size) __asm__("__libc_realloc");

static _Atomic long countdown;
static const char *mark;

__attribute__((constructor)) static void arm(void)
{
    const char *n = getenv("FAIL_ALLOCATION");
    mark = getenv("FAIL_MARK");
    if (n != NULL && mark != NULL)
        countdown = strtol(n, NULL, 10);
    unsetenv("FAIL_ALLOCATION");
}

static bool fails(void)
{
    if (--countdown != 0)
        return false;
    close(creat(mark, 0600));
    errno = ENOMEM;
    return true;
}

void *malloc(size_t size)
{
    return fails() ? NULL : libc_malloc(size);
}

void *calloc(size_t count, size_t size)
{
    return fails() ? NULL : libc_calloc(count, size);
}

void *realloc(void *p, size_t size)
{
    return size != 0 && fails() ? NULL : libc_realloc(p, size);
}
