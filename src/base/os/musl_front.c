/*
 * musl_front.c - faster fronts for musl's allocator and memcpy(). The linker puts them into the
 * static program (--wrap, see meson.build).
 *
 * musl maps and unmaps memory for nearly every size that it sees, and each new page costs a fault. So
 * blocks come from one region, and a freed block waits for the next request of its size class. Large
 * blocks, and all new ones once the region is used up, come from musl. So the front never keeps more
 * than REGION_SIZE from other uses.
 *
 * There is no lock. A program with this front does not link if it starts a thread.
 */
#ifdef ST_MUSL_FRONT
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define REGION_SIZE (8u << 20)
#define BLOCK_BITS  18 /* a block of the region is smaller than 2^18 bytes */
#define STEP_BITS   3  /* 8 size classes for each power of two */
#define UNIT        16 /* the alignment of malloc() */

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names */
void *__real_malloc(size_t size), *__wrap_malloc(size_t size);
void *__real_calloc(size_t count, size_t size), *__wrap_calloc(size_t count, size_t size);
void *__real_realloc(void *p, size_t size), *__wrap_realloc(void *p, size_t size);
void __real_free(void *p), __wrap_free(void *p);
void *__real_memcpy(void *to, const void *from, size_t n);
void *__wrap_memcpy(void *to, const void *from, size_t n);

struct block_head {
    uint32_t class, room;
};

static _Alignas(UNIT) char region[REGION_SIZE];
static size_t used = UNIT - sizeof(struct block_head);
static void *freed[BLOCK_BITS << STEP_BITS];

static bool is_ours(const void *p)
{
    return (uintptr_t)p - (uintptr_t)region < REGION_SIZE;
}

static struct block_head *head_of(void *p)
{
    return (struct block_head *)p - 1;
}

void *__wrap_malloc(size_t size)
{
    if (size >> BLOCK_BITS != 0)
        return __real_malloc(size);
    unsigned units = (unsigned)(size + sizeof(struct block_head) - 1) / UNIT; /* less one */
    unsigned shift = 31 - STEP_BITS - (unsigned)__builtin_clz(units | 1u << STEP_BITS);
    unsigned class = (shift << STEP_BITS) + (units >> shift);
    unsigned whole = (((units >> shift) + 1) << shift) * UNIT;
    void **p = freed[class];
    if (p != NULL) {
        freed[class] = *p;
        return p;
    }
    if (used + whole > REGION_SIZE)
        return __real_malloc(size);
    struct block_head *head = (void *)(region + used);
    *head = (struct block_head){class, whole - (unsigned)sizeof *head};
    used += whole;
    return head + 1;
}

void __wrap_free(void *p)
{
    if (is_ours(p)) {
        *(void **)p = freed[head_of(p)->class];
        freed[head_of(p)->class] = p;
    } else {
        __real_free(p);
    }
}

void *__wrap_calloc(size_t count, size_t size)
{
    size_t n, before = used;
    if (__builtin_mul_overflow(count, size, &n) || n >> BLOCK_BITS != 0)
        return __real_calloc(count, size);
    void *p = __wrap_malloc(n);
    bool untouched = used != before;
    return p == NULL || untouched ? p : __builtin_memset(p, 0, n);
}

void *__wrap_realloc(void *p, size_t size)
{
    if (!is_ours(p))
        return p == NULL ? __wrap_malloc(size) : __real_realloc(p, size);
    if (size <= head_of(p)->room)
        return p;
    void *larger = __wrap_malloc(size);
    if (larger != NULL) {
        __wrap_memcpy(larger, p, head_of(p)->room);
        __wrap_free(p);
    }
    return larger;
}

/* On x86-64, musl starts the processor's string copy even for a few bytes. */
#define COPY_BOTH_ENDS(size)                                                                       \
    do {                                                                                           \
        __builtin_memcpy(to, from, size);                                                          \
        __builtin_memcpy((char *)to + n - (size), (const char *)from + n - (size), size);          \
    } while (0)

void *__wrap_memcpy(void *to, const void *from, size_t n)
{
    if (n > 64)
        return __real_memcpy(to, from, n);
    if (n >= 32)
        COPY_BOTH_ENDS(32);
    else if (n >= 16)
        COPY_BOTH_ENDS(16);
    else if (n >= 8)
        COPY_BOTH_ENDS(8);
    else if (n >= 4)
        COPY_BOTH_ENDS(4);
    else if (n >= 2)
        COPY_BOTH_ENDS(2);
    else if (n == 1)
        COPY_BOTH_ENDS(1);
    return to;
}
/* NOLINTEND(bugprone-reserved-identifier) */

#endif
