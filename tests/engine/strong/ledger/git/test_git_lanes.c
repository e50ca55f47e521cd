/* test_git_lanes.c - which lane the write of an ephemeral clone takes. */
#include "engine/store/log/lanes.h"
#include "support/lib_world.h"

static void test_a_write_continues_only_a_lane_whose_end_it_has_seen(void **state)
{
    (void)state;
    static const struct {
        uint64_t view, here, sent, generation;
        bool continues;
    } rows[] = {
        {4, 4, 4, 1, true},  /* jobs in a row */
        {4, 6, 6, 1, false}, /* another job has won the race */
        {4, 4, 6, 1, false}, /* the clone lacks the lane's end */
        {4, 6, 4, 1, false}, /* the last sender has lacked it */
        {4, 4, 4, 2, false}, /* the ledger was recovered */
    };
    const struct st_writer lane = {ST_EPHEMERAL_REPLICA, UINT64_C(0xffff000100000007)};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_vector_entry ends[] = {
            {lane, rows[i].view}, {lane, rows[i].here}, {lane, rows[i].sent}};
        const struct st_vector view = {.entries = &ends[0], .count = 1};
        const struct st_vector here = {.entries = &ends[1], .count = 1};
        const struct st_vector sent = {.entries = &ends[2], .count = 1};
        struct st_writer chosen =
            st_lane_choose(&(struct st_lane_choice){&view, &here, &sent, rows[i].generation, 9});
        assert_true(st_writer_is_lane(chosen));
        assert_int_equal(st_writer_compare(chosen, lane) == 0, rows[i].continues);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_write_continues_only_a_lane_whose_end_it_has_seen),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
