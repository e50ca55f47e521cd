/* test_layout_positions.c - the positions of a queue's layout stay in order, and short. */
#include "engine/markdown/queue_layout.h"

#include "base/util/alloc.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define INSERTIONS 3000

static struct st_buf position(const struct st_buf *low, const struct st_buf *high, uint64_t run,
                              size_t index)
{
    struct st_buf made = st_buf_new();
    st_layout_position(st_buf_str(low), st_buf_str(high), run * 0x9e3779b97f4a7c15u, index, &made);
    assert_true(st_str_compare(st_buf_str(low), st_buf_str(&made)) < 0);
    assert_true(high->n == 0 || st_str_compare(st_buf_str(&made), st_buf_str(high)) < 0);
    return made;
}

/* Returns the size of the last position. Each new line becomes the low bound, the high one, or both in turn. */
static size_t insert_often(unsigned pattern)
{
    struct st_buf open = st_buf_new();
    struct st_buf bounds[2] = {position(&open, &open, 1, 0), position(&open, &open, 1, 1)};
    size_t size = 0;
    for (unsigned i = 0; i < INSERTIONS; i++) {
        struct st_buf made = position(&bounds[0], &bounds[1], i, 0);
        struct st_buf *replaced = &bounds[(pattern >> (i % 2)) & 1];
        size = made.n;
        st_buf_release(replaced);
        *replaced = made;
    }
    st_buf_release(&bounds[0]);
    st_buf_release(&bounds[1]);
    return size;
}

static void test_lines_at_either_end_of_a_list_stay_short(void **state)
{
    (void)state;
    assert_in_range(insert_often(0), 1, 72);
    assert_in_range(insert_often(3), 1, 72);
}

static void test_lines_in_the_middle_stay_in_order(void **state)
{
    (void)state;
    assert_in_range(insert_often(1), 1, ST_VALUE_SIZE_MAX / 2);
}

static void test_runs_do_not_interleave(void **state)
{
    (void)state;
    struct st_buf open = st_buf_new();
    struct st_buf first = position(&open, &open, 1, 0), last = position(&open, &open, 1, 1000000);
    struct st_buf other = position(&open, &open, 2, 5);
    assert_true(st_str_compare(st_buf_str(&first), st_buf_str(&last)) < 0);
    assert_true((st_str_compare(st_buf_str(&other), st_buf_str(&first)) < 0) ==
                (st_str_compare(st_buf_str(&other), st_buf_str(&last)) < 0));
    st_buf_release(&first);
    st_buf_release(&last);
    st_buf_release(&other);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lines_at_either_end_of_a_list_stay_short),
        cmocka_unit_test(test_lines_in_the_middle_stay_in_order),
        cmocka_unit_test(test_runs_do_not_interleave),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
