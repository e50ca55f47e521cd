/* test_git_machine.c - when a state directory keeps its number. */
#include "engine/strong/ledger/git_machine.h"
#include "support/lib_world.h"

#define REPLICA (7ull << 32)

static void test_only_a_possible_copy_gets_a_new_number(void **state)
{
    (void)state;
    enum { OLDER = 1, KEPT = 3, DERIVED = 5, IN_IMAGE = 9 };
    static const struct {
        const char *name;
        uint64_t directory, boot, host, number, former;
    } rows[] = {
        {"nothing has changed", 1, 1, 1, KEPT, OLDER},
        {"a reboot", 1, 2, 1, KEPT, OLDER},
        {"a new host name", 1, 1, 2, KEPT, OLDER},
        {"both, as on a clone of the disk", 1, 2, 2, DERIVED, KEPT},
        {"a copy", 2, 1, 1, DERIVED, 0},
        {"a copy on another machine", 2, 2, 2, DERIVED, 0},
    };
    const struct st_machine_record stored = {
        .number = REPLICA | KEPT, .former = REPLICA | OLDER, .directory = 1, .boot = 1, .host = 1};
    struct st_machine_record now = {.number = REPLICA | DERIVED, .former = REPLICA | IN_IMAGE};

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        now.directory = rows[i].directory;
        now.boot = rows[i].boot;
        now.host = rows[i].host;
        struct st_machine_record next = st_machine_record_next(stored, now);
        if ((uint32_t)next.number != rows[i].number || (uint32_t)next.former != rows[i].former)
            fail_msg("%s", rows[i].name);

        struct st_machine_record again = st_machine_record_next(next, now);
        assert_memory_equal(&again, &next, sizeof next);
    }

    struct st_machine_record first = st_machine_record_next((struct st_machine_record){0}, now);
    assert_memory_equal(&first, &now, sizeof now);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_possible_copy_gets_a_new_number),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
