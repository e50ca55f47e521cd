/* test_lib_save_headers.c - what `doctor` and the list of events make of the headers of saves. */
#include "support/file_tools.h"

#include "api/files/recording/gate.h"
#include "api/files/update/locking.h"
#include "api/files/versions/save_write.h"

#include <stdlib.h>

static int share_note(void **state)
{
    int code = world_setup(state);
    const char *const names[] = {"box", "pi"};
    for (size_t i = 0; i < 2; i++) {
        world_init(names[i]);
        if (i == 0)
            file_put_text(world_path("box/n.md"), "- one\n");
        else
            world_merge("pi", "box");

        strata *s = world_open(names[i], "ann");
        ok(s, strata_track(s, "n.md"));
        strata_close(s);
    }
    return code;
}

/* Saves a second line on "box", with a header whose fields are higher by so much. */
static void save_with(uint64_t more_checksum, uint64_t more_rules)
{
    strata *s = world_open("box", "ann");
    ok(s, st_files_begin(s));
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, "n.md");
    ok(s, st_tracked_read(&t));
    st_tracked_collect_text(&t, ST_STR("- one\n- two\n"));
    ok(s, st_tracked_complete_ops(&t));
    t.save.checksum += more_checksum;
    t.save.rules += more_rules;
    ok(s, st_files_end(s, st_tracked_write_complete(&t)));
    strata_close(s);
}

static int collect_finding(void *text, const strata_finding *finding)
{
    st_buf_printf(text, "%s\n", finding->what);
    return 0;
}

/* After "pi" has merged that save with one of its own. */
static bool doctor_says(const char *words)
{
    file_put_text(world_path("pi/n.md"), "- zero\n- one\n");
    files_update_by("pi");
    world_merge("pi", "box");
    files_update_by("pi");
    file_must_have(world_path("pi/n.md"), "- zero\n- one\n- two\n");

    ST_AUTO(st_buf_release) struct st_buf findings = st_buf_new();
    strata *s = world_open("pi", "ann");
    ok(s, strata_doctor(s, false, collect_finding, &findings));
    strata_close(s);
    return strstr(st_buf_text(&findings), words) != NULL;
}

static void test_a_right_header_is_not_reported(void **state)
{
    (void)state;
    save_with(0, 0);
    assert_false(doctor_says("n.md"));
}

static void test_a_wrong_checksum_is_reported_and_stops_nothing(void **state)
{
    (void)state;
    save_with(1, 0);
    assert_true(doctor_says("a version of n.md does not match its checksum"));
}

static void test_other_merge_rules_are_reported(void **state)
{
    (void)state;
    save_with(0, 1);
    assert_true(doctor_says("box merges by other rules"));
}

/* Saves a text, as a replica does that has the rules of this number. */
static void save_by_rules(const char *replica, const char *path, const char *text, uint64_t rules)
{
    strata *s = world_open(replica, "ann");
    ok(s, st_files_begin(s));
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    ok(s, st_tracked_read(&t));
    st_tracked_collect_text(&t, st_str_of(text));
    t.origin = ST_SAVE_TYPED;
    ok(s, st_tracked_complete_ops(&t));
    t.save.rules = rules;
    ok(s, st_files_end(s, st_tracked_write_complete(&t)));
    strata_close(s);
}

static void equal_lines_merge_as(uint64_t rules_of_box, const char *expected)
{
    save_by_rules("box", "n.md", "- one\n- two\n", rules_of_box);
    save_by_rules("pi", "n.md", "- one\n- two\n", ST_RULES_CURRENT);
    world_merge("pi", "box");
    files_update_by("pi");

    char *text = file_get(world_path("pi/n.md"));
    assert_string_equal(text, expected);
    free(text);
}

static void test_new_saves_merge_by_the_current_rules(void **state)
{
    (void)state;
    equal_lines_merge_as(ST_RULES_CURRENT, "- one\n- two\n- two\n");
}

static void test_a_stored_save_keeps_its_rules(void **state)
{
    (void)state;
    equal_lines_merge_as(ST_RULES_FIRST, "- one\n- two\n");
}

static void test_the_second_rules_still_count_equal_lines_twice(void **state)
{
    (void)state;
    equal_lines_merge_as(ST_RULES_SECOND, "- one\n- two\n- two\n");
}

static void merged_canvas_has(uint64_t rules_of_box, const char *expected)
{
    save_by_rules("box", "b.canvas", "{\"a\":0,\"b\":0}\n", rules_of_box);
    world_merge("pi", "box");
    save_by_rules("box", "b.canvas", "{\"a\":1,\"b\":0}\n", rules_of_box);
    save_by_rules("pi", "b.canvas", "{\"a\":0,\"b\":1}\n", ST_RULES_CURRENT);
    world_merge("pi", "box");

    strata *s = world_open("pi", "ann");
    ok(s, strata_track(s, "b.canvas"));
    strata_close(s);
    char *text = file_get(world_path("pi/b.canvas"));
    assert_non_null(strstr(text, expected));
    free(text);
}

static void test_a_canvas_is_json(void **state)
{
    (void)state;
    merged_canvas_has(ST_RULES_CURRENT, "{\"a\":1,\"b\":1}\n");
}

static void test_a_stored_canvas_stays_merged_by_lines(void **state)
{
    (void)state;
    merged_canvas_has(ST_RULES_SECOND, "{\"a\":1,\"b\":0}\n");
}

static int count_event(void *count, const strata_event *e)
{
    assert_int_not_equal(e->kind, STRATA_OP_OTHER);
    ++*(size_t *)count;
    return 0;
}

static void test_each_page_of_events_has_one(void **state)
{
    (void)state;
    save_with(0, 0);
    strata *s = world_open("box", "ann");
    uint64_t end;
    ok(s, strata_events_end(s, &end));
    for (uint64_t cursor = 0; cursor < end;) {
        size_t count = 0;
        ok(s, strata_events(s, cursor, 1, &cursor, count_event, &count));
        assert_int_equal(count, 1);
    }
    strata_close(s);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, share_note, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_a_right_header_is_not_reported),
        TEST(test_a_wrong_checksum_is_reported_and_stops_nothing),
        TEST(test_other_merge_rules_are_reported),
        TEST(test_new_saves_merge_by_the_current_rules),
        TEST(test_a_stored_save_keeps_its_rules),
        TEST(test_the_second_rules_still_count_equal_lines_twice),
        TEST(test_a_canvas_is_json),
        TEST(test_a_stored_canvas_stays_merged_by_lines),
        TEST(test_each_page_of_events_has_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
