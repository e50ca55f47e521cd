/*
 * buffer.c - buffers, numbers as text, varints, UTF-8.
 */
#include "base/pure/buffer.h"

#define BUF_CAP_MIN   64
#define ARRAY_CAP_MIN 8

__attribute__((weak)) void st_assert_report(const char *file, int line, const char *condition)
{
    (void)file;
    (void)line;
    (void)condition;
}

int st_str_compare(struct st_str a, struct st_str b)
{
    size_t common = a.n < b.n ? a.n : b.n;
    int order = common == 0 ? 0 : memcmp(a.p, b.p, common);

    if (order != 0)
        return order < 0 ? -1 : 1;
    return (a.n > b.n) - (a.n < b.n);
}

struct st_str st_take_until(struct st_str *s, char separator)
{
    const char *end = s->n > 0 ? memchr(s->p, separator, s->n) : NULL;
    struct st_str front = st_take_front(s, end != NULL ? (size_t)(end - s->p) : s->n);
    st_take_front(s, end != NULL ? 1 : 0);
    return front;
}

bool st_take_digits(struct st_str *s, uint64_t max, uint64_t *value)
{
    size_t i = 0;
    for (*value = 0; i < s->n && s->p[i] >= '0' && s->p[i] <= '9' && *value <= max; i++)
        *value = *value * 10 + (uint64_t)(s->p[i] - '0');
    st_take_front(s, i);
    return i > 0 && *value <= max;
}

bool st_take_decimal(struct st_str *s, uint64_t max, uint64_t *value)
{
    const char *start = s->p;
    return st_take_digits(s, max, value) && (*start != '0' || s->p == start + 1);
}

void st_alloc_free(const struct st_alloc *alloc, void *p)
{
    if (p != NULL)
        (void)alloc->resize(alloc->ctx, p, 0);
}

void *st_alloc_grow(const struct st_alloc *alloc, void *p, size_t *cap, size_t count, size_t size)
{
    if (count <= *cap)
        return p;
    size_t room = size == 1 ? BUF_CAP_MIN : ARRAY_CAP_MIN;
    while (room < count)
        room *= 2;
    p = alloc->resize(alloc->ctx, p, room * size);
    if (p != NULL)
        *cap = room;
    return p;
}

void st_buf_init(struct st_buf *b, const struct st_alloc *alloc)
{
    *b = (struct st_buf){.alloc = alloc};
}

void st_buf_release(struct st_buf *b)
{
    st_alloc_free(b->alloc, b->p);
    st_buf_init(b, b->alloc);
}

static void set_size(struct st_buf *b, size_t size)
{
    b->n = size;
    if (b->p != NULL)
        b->p[size] = '\0';
}

void st_buf_reset(struct st_buf *b)
{
    set_size(b, 0);
    b->failed = false;
}

void st_buf_truncate(struct st_buf *b, size_t size)
{
    ST_ASSERT(size <= b->n);
    set_size(b, size);
}

void st_buf_drop_front(struct st_buf *b, size_t size)
{
    ST_ASSERT(size <= b->n);
    if (size > 0)
        memmove(b->p, b->p + size, b->n - size);
    set_size(b, b->n - size);
}

void st_buf_advance(struct st_buf *b, size_t size)
{
    ST_ASSERT(size <= b->cap - b->n);
    set_size(b, b->n + size);
}

bool st_buf_allocate(struct st_buf *b)
{
    return st_buf_reserve(b, b->p == NULL ? 1 : 0);
}

bool st_buf_grow(struct st_buf *b, size_t more)
{
    b->failed = b->failed || more > SIZE_MAX / 2 - b->n;
    if (b->failed)
        return false;

    size_t cap = BUF_CAP_MIN;
    while (cap < b->n + more)
        cap *= 2;
    char *p = b->alloc->resize(b->alloc->ctx, b->p, cap + 1);
    b->failed = p == NULL;
    if (b->failed)
        return false;

    b->p = p;
    b->cap = cap;
    p[b->n] = '\0';
    return true;
}

void st_buf_add_str(struct st_buf *b, struct st_str s)
{
    st_buf_add(b, s.p, s.n);
}

void st_buf_add_text(struct st_buf *b, const char *text)
{
    st_buf_add(b, text, strlen(text));
}

void st_buf_add_u64(struct st_buf *b, uint64_t value)
{
    char digits[20];
    size_t i = sizeof(digits);

    do {
        digits[--i] = (char)('0' + value % 10);
        value /= 10;
    } while (value != 0);
    st_buf_add(b, digits + i, sizeof(digits) - i);
}

void st_buf_add_i64(struct st_buf *b, int64_t value)
{
    if (value < 0)
        st_buf_add_char(b, '-');
    /* Negated as unsigned, so that INT64_MIN is right too. */
    st_buf_add_u64(b, value < 0 ? 0 - (uint64_t)value : (uint64_t)value);
}

void st_buf_add_hex64(struct st_buf *b, uint64_t value)
{
    for (int shift = 60; shift >= 0; shift -= 4)
        st_buf_add_char(b, "0123456789abcdef"[value >> shift & 15]);
}

bool st_parse_hex64(const char *p, uint64_t *value)
{
    uint64_t result = 0;

    for (size_t i = 0; i < 16; i++) {
        if (p[i] >= '0' && p[i] <= '9')
            result = result << 4 | (uint64_t)(p[i] - '0');
        else if (p[i] >= 'a' && p[i] <= 'f')
            result = result << 4 | (uint64_t)(p[i] - 'a' + 10);
        else
            return false;
    }
    *value = result;
    return true;
}

void st_put_u64(char *at, uint64_t value)
{
    for (int i = 0; i < 8; i++)
        at[i] = (char)(unsigned char)(value >> (56 - 8 * i));
}

uint64_t st_get_u64(const char *at)
{
    uint64_t value = 0;
    for (int i = 0; i < 8; i++)
        value = value << 8 | (unsigned char)at[i];
    return value;
}

void st_buf_add_varint(struct st_buf *b, uint64_t value)
{
    for (; value >= 0x80; value >>= 7)
        st_buf_add_char(b, (char)(value | 0x80));
    st_buf_add_char(b, (char)value);
}

bool st_take_varint(struct st_str *s, uint64_t *value)
{
    uint64_t result = 0;
    size_t i;

    for (i = 0; i < s->n && i < 10; i++) {
        uint8_t byte = (uint8_t)s->p[i];

        if (i == 9 && byte > 1)
            return false;
        result |= (uint64_t)(byte & 0x7f) << (7 * i);
        if (byte < 0x80) {
            *value = result;
            st_take_front(s, i + 1);
            return true;
        }
    }
    return false;
}

/* Length of the well-formed non-ASCII sequence at p (Unicode 15, table 3-7), 0 when it is none. */
static size_t utf8_sequence(const uint8_t *p, size_t n)
{
    uint8_t low = 0x80, high = 0xbf; /* of the second byte */
    size_t size, i;

    if (p[0] >= 0xc2 && p[0] <= 0xdf)
        size = 2;
    else if (p[0] >= 0xe0 && p[0] <= 0xef)
        size = 3;
    else if (p[0] >= 0xf0 && p[0] <= 0xf4)
        size = 4;
    else
        return 0;
    if (p[0] == 0xe0)
        low = 0xa0; /* overlong */
    else if (p[0] == 0xed)
        high = 0x9f; /* surrogates */
    else if (p[0] == 0xf0)
        low = 0x90; /* overlong */
    else if (p[0] == 0xf4)
        high = 0x8f; /* above U+10FFFF */
    if (n < size || p[1] < low || p[1] > high)
        return 0;
    for (i = 2; i < size; i++) {
        if (p[i] < 0x80 || p[i] > 0xbf)
            return 0;
    }
    return size;
}

bool st_utf8_valid(struct st_str s)
{
    const uint8_t *p = (const uint8_t *)s.p;
    size_t i = 0;

    while (i < s.n) {
        size_t size = p[i] < 0x80 ? 1 : utf8_sequence(p + i, s.n - i);
        if (size == 0)
            return false;
        i += size;
    }
    return true;
}
