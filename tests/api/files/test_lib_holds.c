/* test_lib_holds.c - files on hold for a secret: the gate, known secrets, moves, and the operator's answer. */
#include "support/file_tools.h"

#include "api/files/recording/going_back.h"
#include "api/files/update/locking.h"
#include "api/internal/front_sharing.h"

#include <stdlib.h>

#define AWS_START "AKIA"
#define SECRET    AWS_START "0000000000000007"
#define OTHER     AWS_START "0000000000000008"

#define KEY_BEGIN                                                                                  \
    "-----BEGIN RSA PRIVATE"                                                                       \
    " KEY-----"
#define KEY_END                                                                                    \
    "-----END RSA PRIVATE"                                                                         \
    " KEY-----"
#define KEY_BODY "q7Lm2Xc9VbT4rYp0HsK8dFz1NwE6uJa3GiO5tRy7BvC2xZl9MnQ4kWe8SdP1hUf6"
#define NEW_BODY "Zr5Tk8Wq1NcV7bXm3LpA9sDf2GhJ6yUe4RiO0oKw8EtY5uBn1MvC7xQz3HgF9dSa"

static void exchange(void)
{
    for (int round = 0; round < 2; round++) {
        files_update_by("box");
        world_merge("pi", "box");
        files_update_by("pi");
        world_merge("box", "pi");
    }
    files_update_by("box");
}

static void put(const char *path, const char *text)
{
    file_put_text(world_path(path), text);
}

static void must_be(const char *path, const char *expected)
{
    char *text = file_get(world_path(path));
    assert_non_null(text);
    assert_string_equal(text, expected);
    free(text);
}

static void call(const char *replica, int (*function)(strata *s, const char *path),
                 const char *path)
{
    strata *s = world_open(replica, "ann");
    ok(s, function(s, path));
    strata_close(s);
}

static int share_folder(void **state)
{
    int result = world_setup(state);
    world_init("box");
    world_init("pi");
    put("box/M.md", "the first line\nthe second line\n");
    call("box", st_track_whole, "./");
    call("pi", st_track_whole, "./");
    exchange();
    return result;
}

static int list_problem(void *list, const struct st_problem_file *file)
{
    static const char *const names[ST_PROBLEM_KINDS] = {[ST_PROBLEM_SECRET] = "secret",
                                                        [ST_PROBLEM_VANISHED] = "vanished",
                                                        [ST_PROBLEM_OFFERED] = "offered",
                                                        [ST_PROBLEM_COMBINED] = "combined"};
    const char *name = names[file->problem];
    assert_null(strstr(file->reason, SECRET));
    st_buf_printf(list, "<%s %s>", name != NULL ? name : "other", file->path);
    return STRATA_OK;
}

static void problems_are(const char *replica, const char *expected)
{
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    strata *s = world_open(replica, "ann");
    ok(s, st_problem_file_each(s, list_problem, &list));
    strata_close(s);
    assert_string_equal(st_buf_text(&list), expected);
}

static void must_be_in_no_record(const char *text)
{
    world_run("! grep -rq -e '%s' box/.strata/log pi/.strata/log", text);
}

static void share_with_secret(const char *name, const char *text)
{
    char path[64];
    snprintf(path, sizeof path, "box/%s", name);
    put(path, text);
    files_update_by("box");
    call("box", st_secret_allow, name);
    exchange();
}

static void append(const char *line)
{
    strata *s = world_open("box", "ann");
    ok(s, strata_append(s, "M.md", line, STRATA_NUL));
    strata_close(s);
}

/* --- the gate --------------------------------------------------------------------------------- */

static void test_a_caller_that_forgets_the_screen_is_refused(void **state)
{
    (void)state;
    strata *s = world_open("box", "ann");
    ok(s, st_files_begin(s));
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, "M.md");
    ok(s, st_tracked_read(&t));
    assert_int_equal(st_tracked_put_back(&t, ST_STR("key " SECRET "\n"), 0), STRATA_DENIED);
    assert_null(strstr(strata_last_error(s)->message, SECRET));
    ok(s, st_files_end(s, STRATA_OK));
    strata_close(s);
    must_be_in_no_record(SECRET);
}

static void test_a_key_that_is_appended_line_by_line(void **state)
{
    (void)state;
    append(KEY_BEGIN);
    append(KEY_BODY);
    append(KEY_END);
    exchange();
    problems_are("box", "<secret M.md>");
    file_must_have(world_path("box/M.md"), KEY_BEGIN "\n" KEY_BODY "\n" KEY_END "\n");
    must_be_in_no_record(KEY_BODY);
}

/* Only the part around a change is screened, and that must include the first line of the key. */
static void test_a_new_key_between_old_lines_of_a_large_file(void **state)
{
    (void)state;
    world_run("seq 50000 >lines");
    put("key", KEY_BEGIN "\n" KEY_BODY "\n" KEY_END "\n");
    world_run("cat lines key lines >box/M.md");
    files_update_by("box");
    call("box", st_secret_allow, "M.md");

    file_edit(world_path("box/M.md"), "\n49999\n", "\nchanged\n");
    exchange();
    problems_are("box", "");

    file_edit(world_path("box/M.md"), KEY_BODY, NEW_BODY);
    exchange();
    problems_are("box", "<secret M.md>");
    must_be_in_no_record(NEW_BODY);
}

/* --- known secrets ---------------------------------------------------------------------------- */

static void test_a_shared_secret_may_move(void **state)
{
    (void)state;
    share_with_secret("a.md", "one\nkey " SECRET "\n");
    world_run("mv pi/a.md pi/b.md");
    exchange();
    must_be("box/b.md", "one\nkey " SECRET "\n");
    world_run("test ! -e box/a.md");

    put("box/b.md", "one\n");
    exchange();
    append("key " SECRET);
    exchange();
    file_must_have(world_path("pi/M.md"), SECRET);
    problems_are("box", "");

    append("key " OTHER);
    problems_are("box", "<secret M.md>");
}

static void test_a_shared_key_may_move_with_other_line_endings(void **state)
{
    (void)state;
    share_with_secret("a.md", KEY_BEGIN "\r\n" KEY_BODY "\r\n" KEY_END "\r\n");
    world_run("mv pi/a.md pi/b.md");
    exchange();
    file_must_have(world_path("box/b.md"), KEY_BODY "\r\n");
}

static void test_a_shared_binary_file_may_move(void **state)
{
    (void)state;
    file_put(world_path("box/a.bin"), "\0 " SECRET, sizeof "\0 " SECRET);
    files_update_by("box");
    call("box", st_secret_allow, "a.bin");
    world_run("mv box/a.bin box/b.bin");
    exchange();
    world_run("cmp box/b.bin pi/b.bin && test ! -e pi/a.bin");
}

/* --- moves to a name that stays local --------------------------------------------------------- */

static void test_a_move_to_a_held_name_waits_for_it(void **state)
{
    (void)state;
    put("box/gone.md", "unrelated\n");
    exchange();
    world_run("cd box && rm gone.md && mv M.md N.md && echo " SECRET " >>N.md");
    exchange();
    problems_are("box", "<vanished M.md><secret N.md>");
    world_run("test -e pi/M.md && test ! -e pi/gone.md");

    file_cut_line(world_path("box/N.md"), SECRET);
    exchange();
    problems_are("box", "");
    world_run("test ! -e pi/M.md && cmp box/N.md pi/N.md");
}

static void test_a_move_to_a_name_for_credentials(void **state)
{
    (void)state;
    world_run("mv box/M.md box/credentials.json");
    exchange();
    problems_are("box", "<vanished M.md>");
    world_run("test -e pi/M.md");
}

/* --- the operator's answer -------------------------------------------------------------------- */

static void hold_until_template_comes(const char *name, const char *text, const char *template)
{
    char own[64], other[64];
    snprintf(own, sizeof own, "box/%s", name);
    snprintf(other, sizeof other, "pi/%s", name);
    put(own, text);
    exchange();
    put(other, template);
    exchange();
    call("box", st_secret_allow, name);
    exchange();
    must_be(own, text);
    must_be(other, text);
}

static int with_joined(strata *s, const char *path)
{
    return st_join_answer(s, path, true);
}

static void test_an_allowed_note_replaces_a_template(void **state)
{
    (void)state;
    hold_until_template_comes("USER.md", "# User\r\n- Ann\r\n- " SECRET "\r\n",
                              "# User\n- (unknown)\n");
    problems_are("pi", "<offered USER.md>");
    call("pi", with_joined, "USER.md");
    file_must_have(world_path("pi/USER.md"), "- Ann\r\n");
    file_must_have(world_path("pi/USER.md"), "- (unknown)\r\n");
}

static void test_allowed_data_and_code_replace_a_template(void **state)
{
    (void)state;
    hold_until_template_comes("a.json", "{\"name\": \"" SECRET "\"}\n", "{\"name\": \"\"}\n");
    hold_until_template_comes("a.sh", "echo " OTHER "\n", "true\n");
    problems_are("pi", "<offered a.json><offered a.sh>");
}

static void test_a_note_without_its_secret_replaces_a_template(void **state)
{
    (void)state;
    put("box/USER.md", "- Ann\n- " SECRET "\n");
    exchange();
    put("pi/USER.md", "- (unknown)\n");
    exchange();
    put("box/USER.md", "- Ann\n");
    exchange();
    must_be("pi/USER.md", "- Ann\n");
    problems_are("pi", "<offered USER.md>");
}

static void test_a_template_that_arrives_after_the_answer(void **state)
{
    (void)state;
    put("box/.strata/" ST_SHARE_FILE, "");
    put("box/USER.md", "- Ann\n- " SECRET "\n");
    put("box/a.json", "{\"name\": \"" SECRET "\"}\n");
    exchange();
    put("pi/USER.md", "- (unknown)\n");
    put("pi/a.json", "{\"name\": \"\"}\n");
    files_update_by("pi");
    call("box", st_secret_allow, "./");
    exchange();
    file_must_have(world_path("pi/USER.md"), "- Ann\n- " SECRET "\n");
    file_must_have(world_path("pi/a.json"), SECRET);
}

static void test_an_allowed_note_joins_an_older_shared_one(void **state)
{
    (void)state;
    world_init("new");
    put("new/M.md", "mine " SECRET "\n");
    put("new/.strata/" ST_SHARE_FILE, "");
    world_merge("new", "box");
    call("new", st_track_whole, "./");
    call("new", st_secret_allow, "M.md");
    file_must_have(world_path("new/M.md"), "mine " SECRET "\n");
    file_must_have(world_path("new/M.md"), "the first line\nthe second line\n");
    problems_are("new", "<combined M.md>");
}

static void test_one_answer_allows_a_folder(void **state)
{
    (void)state;
    world_run("cd box && mkdir -p in/deep && echo " SECRET
              " | tee in/a.md >in/deep/b.md && echo " OTHER " >inner.md");
    files_update_by("box");
    call("box", st_secret_allow, "in/");
    exchange();
    problems_are("box", "<secret inner.md>");
    world_run("diff -r box/in pi/in");
    must_be_in_no_record(OTHER);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, share_folder, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_a_caller_that_forgets_the_screen_is_refused),
        TEST(test_a_key_that_is_appended_line_by_line),
        TEST(test_a_new_key_between_old_lines_of_a_large_file),
        TEST(test_a_shared_secret_may_move),
        TEST(test_a_shared_key_may_move_with_other_line_endings),
        TEST(test_a_shared_binary_file_may_move),
        TEST(test_a_move_to_a_held_name_waits_for_it),
        TEST(test_a_move_to_a_name_for_credentials),
        TEST(test_an_allowed_note_replaces_a_template),
        TEST(test_allowed_data_and_code_replace_a_template),
        TEST(test_a_note_without_its_secret_replaces_a_template),
        TEST(test_a_template_that_arrives_after_the_answer),
        TEST(test_an_allowed_note_joins_an_older_shared_one),
        TEST(test_one_answer_allows_a_folder),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
