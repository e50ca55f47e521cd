/* test_buffer.c - after any steps, and any failed allocation, a buffer has its bytes and a NUL. */
#include "base/pure/buffer.h"
#include "base/util/text_scan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define SEEDS          2000
#define STEPS          60
#define PIECE_SIZE_MAX 130

enum step {
    ADD,
    ADD_CHAR,
    PRINT,
    FILL,
    TRUNCATE,
    DROP_FRONT,
    ALLOCATE,
    RESET,
    RELEASE,
    STEP_KINDS
};

struct model {
    uint64_t random;
    char bytes[STEPS * PIECE_SIZE_MAX];
    size_t size, allocated;
    bool failed;
};

static size_t random_below(struct model *m, size_t n)
{
    m->random = m->random * 6364136223846793005u + 1442695040888963407u;
    return (size_t)(m->random >> 33) % n;
}

/* Fails now and then. Fresh memory is often zero, which would hide a missing NUL, so this fills it. */
static void *resize(void *ctx, void *p, size_t size)
{
    struct model *m = ctx;
    if (size == 0) {
        free(p);
        m->allocated = 0;
        return NULL;
    }
    if (random_below(m, 8) == 0) {
        m->failed = true;
        return NULL;
    }

    char *grown = realloc(p, size);
    ST_ASSERT(grown != NULL && size > m->allocated);
    memset(grown + m->allocated, '?', size - m->allocated);
    m->allocated = size;
    return grown;
}

static void append(struct model *m, struct st_buf *b, enum step step)
{
    char piece[PIECE_SIZE_MAX] = "";
    size_t size = step == ADD_CHAR ? 1 : random_below(m, sizeof piece);
    for (size_t i = 0; i < size; i++)
        piece[i] = (char)('a' + random_below(m, 26));

    if (step == ADD) {
        st_buf_add(b, piece, size);
    } else if (step == ADD_CHAR) {
        st_buf_add_char(b, piece[0]);
    } else if (step == PRINT) {
        st_buf_printf(b, "%s", piece);
    } else if (size > 0 && st_buf_reserve(b, size)) {
        memcpy(b->p + b->n, piece, size);
        size = random_below(m, size + 1);
        st_buf_advance(b, size);
    }

    if (!m->failed) {
        memcpy(m->bytes + m->size, piece, size);
        m->size += size;
    }
}

static void take_step(struct model *m, struct st_buf *b)
{
    enum step step = (enum step)random_below(m, STEP_KINDS);
    size_t size = random_below(m, m->size + 1);

    if (step == TRUNCATE) {
        st_buf_truncate(b, size);
        m->size = size;
    } else if (step == DROP_FRONT) {
        st_buf_drop_front(b, size);
        m->size -= size;
        memmove(m->bytes, m->bytes + size, m->size);
    } else if (step == ALLOCATE) {
        bool has_memory = st_buf_allocate(b) && b->p != NULL;
        assert_int_equal(has_memory, !m->failed);
    } else if (step == RESET || step == RELEASE) {
        if (step == RESET)
            st_buf_reset(b);
        else
            st_buf_release(b);
        m->size = 0;
        m->failed = false;
    } else {
        append(m, b, step);
    }
}

static bool agrees(const struct model *m, const struct st_buf *b)
{
    if (b->p == NULL && b->n > 0)
        return false;

    bool has_room_for_nul = b->p == NULL || b->cap < m->allocated;
    bool has_bytes = st_str_equal(st_buf_str(b), (struct st_str){m->bytes, m->size});
    return has_room_for_nul && has_bytes && b->failed == m->failed && st_buf_text(b)[b->n] == '\0';
}

static void a_buffer_always_ends_with_a_nul(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        struct model m = {.random = seed};
        const struct st_alloc alloc = {resize, &m};
        struct st_buf b;
        st_buf_init(&b, &alloc);
        assert_true(agrees(&m, &b));

        for (unsigned step = 1; step <= STEPS; step++) {
            take_step(&m, &b);
            if (!agrees(&m, &b))
                fail_msg("seed %u, step %u: the buffer differs from its model", seed, step);
        }
        st_buf_release(&b);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_buffer_always_ends_with_a_nul)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
