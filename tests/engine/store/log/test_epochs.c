/* test_epochs.c - restarts, in a build that allows ST_FOLDED_EPOCHS_MAX epochs only. */
#include "support/lib_world.h"

static void test_restarts_without_a_write_use_no_epoch(void **state)
{
    (void)state;
    size_t writers;
    world_init("a");
    for (int boot = 0; boot <= 5 * ST_FOLDED_EPOCHS_MAX; boot++) {
        world_boot = (uint8_t)boot;
        strata *s = world_open("a", "ann");
        if (boot == 0 || boot == 5 * ST_FOLDED_EPOCHS_MAX)
            world_set(s, "api", "port", "1");
        world_shows(s, "api", "port", "1");
        strata_close(s);
    }
    world_records("a", &writers);
    assert_int_equal(writers, 2);
}

static void test_at_the_limit_all_can_be_read(void **state)
{
    (void)state;
    world_init("a");
    for (int boot = 0; boot < ST_FOLDED_EPOCHS_MAX + 2; boot++) {
        world_boot = (uint8_t)boot;
        strata *s = world_open("a", "ann");
        expect_code(s, world_write(s, STRATA_COUNT, "written", NULL, "1", NULL),
                    boot < ST_FOLDED_EPOCHS_MAX ? STRATA_OK : STRATA_READ_ONLY);
        if (boot >= ST_FOLDED_EPOCHS_MAX)
            assert_non_null(strstr(strata_last_error(s)->hint, "strata export"));
        strata_close(s);
    }
    assert_int_equal(world_counted("a"), ST_FOLDED_EPOCHS_MAX);
}

static int note_warning(void *warned, const strata_finding *f)
{
    *(bool *)warned |= f->severity == 1 &&
                       strstr(f->what, "of its 8 epochs, and most were used by restarts") != NULL;
    return 0;
}

static void test_doctor_warns_at_half(void **state)
{
    (void)state;
    world_init("a");
    for (int epochs = 1; epochs <= ST_FOLDED_EPOCHS_MAX; epochs++) {
        bool warned = false;
        world_boot = (uint8_t)(epochs - 1);
        strata *s = world_open("a", "ann");
        world_set(s, "api", "port", "1");
        expect_code(s, strata_doctor(s, false, note_warning, &warned), STRATA_OK);
        assert_int_equal(warned, 2 * epochs >= ST_FOLDED_EPOCHS_MAX);
        strata_close(s);
    }
}

static void stay_full(void)
{
    world_at_full_disk = stay_full;
}

static void test_a_full_disk_leaves_no_empty_epoch(void **state)
{
    (void)state;
    size_t writers;
    world_init("a");
    strata *s = world_open("a", "ann");
    world_set(s, "api", "port", "1");
    strata_close(s);
    world_boot = 1;
    stay_full();
    strata_close(world_open("a", "ann"));
    world_at_full_disk = NULL;
    world_records("a", &writers);
    assert_int_equal(writers, 1);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_restarts_without_a_write_use_no_epoch),
        TEST(test_at_the_limit_all_can_be_read),
        TEST(test_doctor_warns_at_half),
        TEST(test_a_full_disk_leaves_no_empty_epoch),
    };
    return cmocka_run_group_tests_name("epochs", tests, NULL, NULL);
}
