/*
 * buffer.h - the few things every file of the core needs: assertions, borrowed
 * strings, an allocator that comes in from outside, and a growing buffer.
 *
 * The core is pure: no I/O, no clock, no randomness, no global state, and nothing
 * included but itself, the compiler's freestanding headers and <string.h>
 * (tests/project/purity.sh holds that). Memory comes in through struct st_alloc.
 *
 * Ownership words used in all comments:
 *   borrowed  the callee uses it for the call only
 *   copied    the callee keeps its own copy
 *   taken     ownership moves to the callee, on success only
 *   lent      stays valid until the next call on the owner
 */
#ifndef ST_CORE_BASE_H
#define ST_CORE_BASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/*
 * Tells a person which assertion has failed. The core cannot print, so its own definition is weak
 * and empty. A program that uses the system gets the one in base/os/trace.c instead.
 */
__attribute__((cold)) void st_assert_report(const char *file, int line, const char *condition);

/* Checks what our own code guarantees, in production too. Never use it for input. */
#define ST_ASSERT(condition)                                                                       \
    do {                                                                                           \
        if (__builtin_expect(!(condition), 0)) {                                                   \
            st_assert_report(__FILE__, __LINE__, #condition);                                      \
            __builtin_trap();                                                                      \
        }                                                                                          \
    } while (0)

/* Calls release(&variable) when the variable leaves its scope. Always initialise the variable. */
#define ST_AUTO(release) __attribute__((cleanup(release)))

/* Borrowed bytes. They are not NUL-terminated and may contain anything. */
struct st_str {
    const char *p;
    size_t n; /* bytes */
};

#define ST_STR(literal) ((struct st_str){(literal), sizeof(literal) - 1})

static inline struct st_str st_str_of(const char *text)
{
    return (struct st_str){text, text != NULL ? strlen(text) : 0};
}

static inline bool st_str_equal(struct st_str a, struct st_str b)
{
    return a.n == b.n && (a.n == 0 || memcmp(a.p, b.p, a.n) == 0);
}

/* Bytewise order, the shorter first when one is a prefix of the other. */
int st_str_compare(struct st_str a, struct st_str b);

/* Parsing. Each st_take function takes something off the front of *s. This one needs n <= s->n. */
static inline struct st_str st_take_front(struct st_str *s, size_t n)
{
    struct st_str front = {s->p, n};
    if (n > 0)
        *s = (struct st_str){s->p + n, s->n - n};
    return front;
}

/* False if *s does not begin with the text. For a literal, this takes a few instructions. */
static inline bool st_take_text(struct st_str *s, const char *text)
{
    size_t n = __builtin_strlen(text);
    if (s->n < n || __builtin_memcmp(s->p, text, n) != 0)
        return false;
    st_take_front(s, n);
    return true;
}

/* Returns the bytes before the first separator, or all bytes. Takes the separator too. */
struct st_str st_take_until(struct st_str *s, char separator);
/* One digit or more. False above `max`, which must be below 2^64 / 10. */
bool st_take_digits(struct st_str *s, uint64_t max, uint64_t *value);
/* The same, but false for leading zeros. */
bool st_take_decimal(struct st_str *s, uint64_t max, uint64_t *value);

/*
 * Where memory comes from. resize() works as realloc(3): p NULL allocates, size 0
 * frees and returns NULL; on failure it returns NULL and p stays valid.
 */
struct st_alloc {
    void *(*resize)(void *ctx, void *p, size_t size);
    void *ctx;
};

void st_alloc_free(const struct st_alloc *alloc, void *p);
/* Returns the array p with room for count > 0 elements. NULL: out of memory, and p stays valid. */
void *st_alloc_grow(const struct st_alloc *alloc, void *p, size_t *cap, size_t count, size_t size);

/*
 * A growing byte buffer. A failed allocation sets `failed` and turns every further
 * append into a no-op, so that a writer checks once, at the end.
 *
 * Invariant: p is NULL until the first allocation; from then on p[n] is NUL, also after a failure.
 * So only the functions below may change n, and bytes that were cut off cannot be read any more.
 */
struct st_buf {
    char *p;
    size_t n;                     /* bytes in use */
    size_t cap;                   /* bytes that fit; one more is allocated, for the NUL */
    const struct st_alloc *alloc; /* borrowed for the life of the buffer */
    bool failed;
};

void st_buf_init(struct st_buf *b, const struct st_alloc *alloc);
void st_buf_release(struct st_buf *b);
/* Forgets the content, keeps the memory, clears `failed`. */
void st_buf_reset(struct st_buf *b);
/* Keeps the first size <= n bytes, and `failed`. */
void st_buf_truncate(struct st_buf *b, size_t size);
/* Removes the first size <= n bytes. */
void st_buf_drop_front(struct st_buf *b, size_t size);
/* Appends the `size` bytes that the caller has written at p + n, after st_buf_reserve(). Writing
 * there overwrites the NUL, so a caller that discards its bytes passes 0. */
void st_buf_advance(struct st_buf *b, size_t size);
/* Gives even an empty buffer memory, for a caller that hands p on. False if it has failed. */
bool st_buf_allocate(struct st_buf *b);
/* The part of st_buf_reserve() that runs when the buffer is full. */
bool st_buf_grow(struct st_buf *b, size_t more);

/* Makes room for `more` further bytes. False (and `failed`) when there is none. */
static inline bool st_buf_reserve(struct st_buf *b, size_t more)
{
    return __builtin_expect(more <= b->cap - b->n && !b->failed, 1) || st_buf_grow(b, more);
}

static inline void st_buf_add(struct st_buf *b, const void *p, size_t n)
{
    if (n == 0 || !st_buf_reserve(b, n))
        return;
    char *end = b->p + b->n;
    b->n += n;
    memcpy(end, p, n);
    end[n] = '\0';
}

static inline void st_buf_add_char(struct st_buf *b, char c)
{
    if (!st_buf_reserve(b, 1))
        return;
    char *end = b->p + b->n;
    b->n++;
    end[0] = c;
    end[1] = '\0';
}

void st_buf_add_str(struct st_buf *b, struct st_str s);
void st_buf_add_text(struct st_buf *b, const char *text);
void st_buf_add_u64(struct st_buf *b, uint64_t value);   /* decimal */
void st_buf_add_i64(struct st_buf *b, int64_t value);    /* decimal */
void st_buf_add_hex64(struct st_buf *b, uint64_t value); /* 16 lower-case digits */
/* 8 bytes, big-endian, so that keys of the index sort as numbers. */
void st_put_u64(char *at, uint64_t value);
uint64_t st_get_u64(const char *at);
/* LEB128, 1 to 10 bytes; for index rows, never for log records. */
void st_buf_add_varint(struct st_buf *b, uint64_t value);

static inline struct st_str st_buf_str(const struct st_buf *b)
{
    return (struct st_str){b->p, b->n};
}

/* The content as a C string, never NULL. After a failure, it has what came before that. Lent. */
static inline const char *st_buf_text(const struct st_buf *b)
{
    return b->p != NULL ? b->p : "";
}

/* Exactly 16 lower-case hex digits at p (16 readable bytes). False for anything else. */
bool st_parse_hex64(const char *p, uint64_t *value);

/* Reads a varint off the front of *s. False when it is cut short or over 64 bits. */
bool st_take_varint(struct st_str *s, uint64_t *value);

/* Whether s is well-formed UTF-8 (RFC 3629: no surrogates, no overlong forms). */
bool st_utf8_valid(struct st_str s);

#endif
