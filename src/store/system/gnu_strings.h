/*
 * gnu_strings.h - the string functions of glibc and musl that macOS lacks. In a portable build, the
 * compiler reads this header before each file.
 */
#ifndef ST_GNU_STRINGS_H
#define ST_GNU_STRINGS_H

#include <stdint.h>
#include <string.h>

#ifdef __APPLE__
#include <locale.h>
#include <xlocale.h>
/* We only ask for C.UTF-8, which has another name there. */
#define newlocale(mask, name, base) newlocale(mask, "UTF-8", base)
#endif

static inline void *st_memrchr(const void *p, int c, size_t n)
{
    const unsigned char *bytes = p;
    while (n-- > 0)
        if (bytes[n] == (unsigned char)c)
            return (void *)(uintptr_t)(bytes + n);
    return NULL;
}

/* A longer number comes later. Unlike in glibc, leading zeros do not make a fraction. */
static inline int st_strverscmp(const char *a, const char *b)
{
    for (;;) {
        size_t x = strspn(a, "0123456789"), y = strspn(b, "0123456789");
        if (x != y && x > 0 && y > 0)
            return x < y ? -1 : 1;
        if (*a != *b || *a == '\0')
            return (unsigned char)*a - (unsigned char)*b;
        a++, b++;
    }
}

#define memrchr    st_memrchr
#define strverscmp st_strverscmp

#endif
