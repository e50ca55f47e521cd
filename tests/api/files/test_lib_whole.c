/* test_lib_whole.c - `track DIR/ --all`: its preview, races with a secret, and names that no file has. */
#include "support/file_tools.h"

#include "api/files/recording/gate.h"
#include "api/files/update/locking.h"
#include "api/files/versions/collecting.h"
#include "api/internal/front_sharing.h"

#include <stdlib.h>

#define AWS_START "AKIA"
#define SECRET    AWS_START "0000000000000007"

static void receive(const char *to, const char *from)
{
    files_update_by(from);
    world_merge(to, from);
    files_update_by(to);
}

static void track_whole(const char *name, const char *directory)
{
    strata *s = world_open(name, "ann");
    ok(s, st_track_whole(s, directory));
    strata_close(s);
}

static void share_note(void)
{
    world_init("box");
    world_init("pi");
    file_put_text(world_path("box/M.md"), "one\n");
    track_whole("box", "./");
    track_whole("pi", "./");
    receive("pi", "box");
}

static void save_secret(const char *path)
{
    if (strstr(path, "M.md") == NULL)
        return;
    world_before_exchange = world_before_rename = NULL;
    file_put_text(world_path("pi/M.md"), "one\n" SECRET "\n");
}

static void must_be_held(void)
{
    files_update_by("pi");
    file_must_have(world_path("pi/M.md"), "one\n" SECRET "\n");
    world_run("! grep -rq " SECRET " pi/.strata/log");
    file_put_text(world_path("pi/M.md"), "one\ntwo\n");
    receive("box", "pi");
}

static void test_secret_saved_while_the_file_is_replaced(void **state)
{
    (void)state;
    share_note();
    file_put_text(world_path("box/M.md"), "zero\none\n");
    files_update_by("box");
    world_before_exchange = save_secret;
    receive("pi", "box");
    must_be_held();
    file_must_have(world_path("box/M.md"), "zero\none\ntwo\n");
}

static void test_secret_saved_while_the_file_is_removed(void **state)
{
    (void)state;
    share_note();
    world_run("rm box/M.md");
    files_update_by("box");
    world_before_rename = save_secret;
    receive("pi", "box");
    must_be_held();
    file_must_have(world_path("box/M.md"), "one\ntwo\n");
}

/* No command records such names, but a damaged or foreign replica may. */
static void test_received_names_stay_in_the_directory(void **state)
{
    (void)state;
    static const char *const names[] = {"in/fine.sh", "in/../up.sh", "in/a/../../up.sh",
                                        "../up.sh",   "in//deep.sh", "in/./dot.sh",
                                        "in2/a.sh",   "in/.."};
    world_init("box");
    world_init("pi");
    strata *s = world_open("box", "ann");
    ok(s, st_files_begin(s));
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, names[i]);
        struct st_op edit = {.kind = ST_OP_EDIT, .place = ST_STR(">"), .value = ST_STR("echo")};
        st_tracked_add(&t, edit, &(struct st_buf){0});
        ok(s, st_tracked_write(&t));
    }
    ok(s, st_files_end(s, STRATA_OK));
    strata_close(s);

    track_whole("pi", "in/");
    receive("pi", "box");
    world_run("test \"$(find . -name '*.sh')\" = ./pi/in/fine.sh");
}

static void note_previewed(void *lines, const struct st_previewed_file *file)
{
    static const char *const reaches[] = {"shared", "left out", "private", "untracked"};
    st_buf_printf(lines, "<%s %s%s: %s>", file->path, reaches[file->reach.reach],
                  file->has_secret ? "!" : "", file->reach.reason);
}

static void must_preview(strata *workspace, const char *const *wanted)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    char *root = realpath(world_path("box"), NULL);
    assert_non_null(root);
    world_run("mkdir -p temp");
    char *temp = realpath(world_path("temp"), NULL);
    struct st_preview_request request = {.root = root,
                                         .temp = temp,
                                         .directory = "./",
                                         .exceptions = (const char *const[]){"mine/"},
                                         .exception_count = 1,
                                         .workspace = workspace,
                                         .visit = note_previewed,
                                         .arg = &lines};
    strata_error error;
    assert_int_equal(st_track_preview(&request, &error), STRATA_OK);
    free(root);
    free(temp);

    size_t size = 0;
    for (; *wanted != NULL; wanted++) {
        if (strstr(st_buf_text(&lines), *wanted) == NULL)
            fail_msg("%s is not in %s", *wanted, st_buf_text(&lines));
        size += strlen(*wanted);
    }
    assert_int_equal(size, lines.n);
}

static void test_preview(void **state)
{
    (void)state;
    world_init("box");
    world_run("cd box && mkdir -p mine skills/tide && touch mine/a.md skills/tide/tide.py .env "
              "state.db && echo " SECRET " >keys.md && head -c 5000000 /dev/zero >film.mp4");
    const char *wanted[] = {"<skills/tide/tide.py shared: >",
                            "<keys.md left out!: on hold for a possible secret>",
                            "<film.mp4 left out: too large>",
                            "<state.db left out: database>",
                            "<.env private: dot file>",
                            "<mine/ private: excluded by you>",
                            NULL};
    must_preview(NULL, wanted);

    strata *s = world_open("box", "ann");
    ok(s, st_track_except(s, "skills/"));
    wanted[0] = "<skills/ private: excluded by you>";
    must_preview(s, wanted);
    assert_false(st_path_is_in_whole_directory(s, "./"));
    strata_close(s);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, world_setup, world_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_secret_saved_while_the_file_is_replaced),
        TEST(test_secret_saved_while_the_file_is_removed),
        TEST(test_received_names_stay_in_the_directory),
        TEST(test_preview),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
