/*
 * gnu_strings.h - the string functions of glibc and musl that macOS lacks. In a portable build, the
 * compiler reads this header before each file.
 */
#ifndef ST_GNU_STRINGS_H
#define ST_GNU_STRINGS_H

#include <stdint.h>
#include <string.h>

static inline void *st_memrchr(const void *p, int c, size_t n)
{
    const unsigned char *bytes = p;
    while (n-- > 0)
        if (bytes[n] == (unsigned char)c)
            return (void *)(uintptr_t)(bytes + n);
    return NULL;
}

#define memrchr st_memrchr

#endif
