/* test_substitutes.c - what stands in for parts of the C library: on macOS, and in the static program. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/os/gnu_strings.h"

#define ST_MUSL_FRONT
#include "base/os/musl_front.c" /* NOLINT(bugprone-suspicious-include) */

/* NOLINTBEGIN(clang-analyzer-*): it cannot follow blocks through the front */
void *__real_malloc(size_t size)
{
    return malloc(size);
}

void *__real_calloc(size_t count, size_t size)
{
    return calloc(count, size);
}

void *__real_realloc(void *p, size_t size)
{
    return realloc(p, size);
}

void __real_free(void *p)
{
    free(p);
}

void *__real_memcpy(void *to, const void *from, size_t n)
{
    return memcpy(to, from, n);
}

static void test_strings(void **state)
{
    (void)state;
    const char *text = "a\nb\n";
    assert_ptr_equal(memrchr(text, '\n', 4), text + 3);
    assert_ptr_equal(memrchr(text, 'a', 3), text);
    assert_null(memrchr(text, '\n', 1));
}

static void test_copies_of_each_size(void **state)
{
    (void)state;
    char from[100];
    for (size_t i = 0; i < sizeof from; i++)
        from[i] = (char)(i + 1);
    for (size_t n = 0; n <= sizeof from; n++) {
        char got[102] = "", wanted[102] = "";
        memcpy(wanted + 1, from, n);
        assert_ptr_equal(__wrap_memcpy(got + 1, from, n), got + 1);
        assert_memory_equal(got, wanted, sizeof got);
    }
}

static void test_blocks_of_each_size_fit_and_are_reused(void **state)
{
    (void)state;
    for (size_t size = 0; size < 1u << BLOCK_BITS; size++) {
        void *p = __wrap_malloc(size);
        assert_true(is_ours(p) && (uintptr_t)p % UNIT == 0);
        assert_in_range(head_of(p)->room, size, size + size / 8 + UNIT);
        __wrap_free(p);
    }
}

static void must_be_all(const char *p, size_t n, char value)
{
    assert_true(n == 0 || (p[0] == value && memcmp(p, p + 1, n - 1) == 0));
}

static void test_blocks_keep_their_bytes_beyond_the_region(void **state)
{
    (void)state;
    enum { BLOCKS = 1500 };
    static char *blocks[BLOCKS];
    static size_t sizes[BLOCKS];
    unsigned seed = 1;
    for (int step = 0; step < 20000; step++) {
        int i = rand_r(&seed) % BLOCKS, bits = rand_r(&seed) % (BLOCK_BITS + 2);
        size_t size = (size_t)rand_r(&seed) % (1u << bits) + 1;
        must_be_all(blocks[i], sizes[i], (char)i);
        if (step % 2 == 0) {
            blocks[i] = __wrap_realloc(blocks[i], size);
            must_be_all(blocks[i], size < sizes[i] ? size : sizes[i], (char)i);
        } else {
            __wrap_free(blocks[i]);
            blocks[i] = __wrap_calloc(size, 1);
            must_be_all(blocks[i], size, 0);
        }
        memset(blocks[i], i, size);
        sizes[i] = size;
    }
    assert_in_range(used, REGION_SIZE - 4096, REGION_SIZE);
}

/* NOLINTEND(clang-analyzer-*) */

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_strings),
        cmocka_unit_test(test_copies_of_each_size),
        cmocka_unit_test(test_blocks_of_each_size_fit_and_are_reused),
        cmocka_unit_test(test_blocks_keep_their_bytes_beyond_the_region),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
