/* any.h - inputs that stand for all values, and the functions of the C library that CBMC lacks. */
#ifndef PROOF_ANY_H
#define PROOF_ANY_H

#define __builtin_strlen strlen
#define __builtin_memcmp memcmp
#define __builtin_trap() assert(0)

#include <assert.h>

#include "base/pure/buffer.h"

uint64_t nondet_number(void);

static uint64_t any_up_to(uint64_t most)
{
    uint64_t n = nondet_number();
    __CPROVER_assume(n <= most);
    return n;
}

/* Any bytes, at most `most`. They end where their memory ends, so CBMC sees a read behind them. */
#define ANY_TEXT(name, most)                                                                       \
    char name##_bytes[most];                                                                       \
    size_t name##_skip = any_up_to(most);                                                          \
    struct st_str name = {name##_bytes + name##_skip, (most)-name##_skip}

void *memchr(const void *bytes, int wanted, size_t n)
{
    for (size_t i = 0; i < n; i++)
        if (((const char *)bytes)[i] == (char)wanted)
            return (char *)bytes + i;
    return NULL;
}

/* CBMC's own is much slower where the size is not fixed. */
void *memcpy(void *to, const void *from, size_t n)
{
    for (size_t i = 0; i < n; i++)
        ((char *)to)[i] = ((const char *)from)[i];
    return to;
}

#endif
