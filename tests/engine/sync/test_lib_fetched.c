/* test_lib_fetched.c - records that a `git fetch` has brought are taken in without asking a remote. */
#include "support/lib_world.h"

#include "api/workspace.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static void sync_with_hub(const char *name)
{
    strata *s = world_open(name, NULL);
    strata_sync_options o = {
        .size = sizeof o, .dir = world_path(name), .remote = "origin", .agreed = true};
    strata_sync_result r;
    ok(s, strata_sync(s, &o, &r));
    strata_close(s);
}

/* A bare repository and two clones with copies of one workspace. */
static int setup(void **state)
{
    int result = world_setup(state);
    setenv("GIT_CONFIG_GLOBAL", "/dev/null", 1);
    setenv("GIT_CONFIG_NOSYSTEM", "1", 1);
    world_run("git init -q --bare hub");
    static const char *const names[] = {"a", "b"};
    for (int i = 0; i < 2; i++) {
        world_run("git init -q %s && git -C %s remote add origin ../hub", names[i], names[i]);
        world_run(
            "git -C %s config remote.origin.fetch '+refs/strata/*:refs/strata-remote/origin/*'",
            names[i]);
        world_init(names[i]);
        sync_with_hub(names[i]);
    }
    return result;
}

/* `name` writes, and publishes it. */
static void publish(const char *name, const char *value)
{
    strata *s = world_open(name, "anna");
    world_set(s, "api", "port", value);
    strata_close(s);
    sync_with_hub(name);
}

static bool take(const char *name)
{
    bool took;
    strata *s = world_open(name, NULL);
    ok(s, st_sync_take_fetched(s, &took));
    strata_close(s);
    return took;
}

static void shows(const char *name, const char *value)
{
    strata *s = world_open(name, NULL);
    world_shows(s, "api", "port", value);
    strata_close(s);
}

/* Whether a call looks at the references with git, which is not to be found meanwhile. */
static bool starts_git(const char *name)
{
    bool took;
    const char *usual_path = getenv("PATH");
    ST_ASSERT(usual_path != NULL);
    char *path = strdup(usual_path);
    strata *s = world_open(name, NULL);
    setenv("PATH", "/nowhere", 1);
    int code = st_sync_take_fetched(s, &took);
    setenv("PATH", path, 1);
    strata_close(s);
    free(path);
    return code != STRATA_OK;
}

static void test_what_was_fetched_is_taken_in(void **state)
{
    (void)state;
    publish("a", "8080");
    assert_false(take("b"));
    shows("b", "");
    world_run("git -C b fetch -q");
    assert_true(take("b"));
    shows("b", "8080");
    assert_false(take("b"));
    world_run("git -C b fetch -q && git -C b pack-refs --all");
    assert_false(take("b"));
    publish("a", "9090");
    world_run("git -C b fetch -q && git -C b pack-refs --all");
    assert_true(take("b"));
    shows("b", "9090");
    sync_with_hub("b");
    sync_with_hub("a");
    world_same_digest("a", "b");
}

static void test_git_is_started_only_when_references_changed(void **state)
{
    (void)state;
    publish("a", "8080");
    world_run("git -C b fetch -q");
    world_clock_ms = 5000;
    assert_true(starts_git("b"));
    assert_true(take("b"));
    assert_false(starts_git("b"));
    world_run("git -C b fetch -q");
    assert_false(starts_git("b"));
    publish("a", "9090");
    world_run("git -C b fetch -q");
    assert_true(starts_git("b"));
    assert_true(take("b"));
    assert_false(starts_git("b"));
    world_clock_ms = 0;
}

/* Its directory may change once more in the same tick of the file system's clock. */
static void test_a_reference_that_has_just_changed_is_looked_at_again(void **state)
{
    (void)state;
    struct stat st;
    publish("a", "8080");
    world_run("git -C b fetch -q");
    assert_int_equal(stat(world_path("b/.git/refs/strata-remote/origin"), &st), 0);
    world_fixed_ms = (uint64_t)(st.st_ctim.tv_sec * 1000 + st.st_ctim.tv_nsec / 1000000);
    assert_true(take("b"));
    world_run("for f in b/.git/refs/strata-remote/origin/*; do printf '%%040d\\n' 1 >$f; done");
    assert_true(starts_git("b"));
    world_fixed_ms = 0;
}

static void test_the_references_that_a_sync_has_moved_start_no_git(void **state)
{
    (void)state;
    publish("a", "8080");
    publish("b", "9090");
    assert_false(starts_git("b"));
}

static void test_a_sync_that_waits_for_its_remote_is_not_waited_for(void **state)
{
    (void)state;
    publish("a", "8080");
    world_run("git -C b fetch -q");
    int fd = open(world_path("b/.git/strata/sync.lock"), O_RDWR | O_CREAT, 0666);
    assert_int_equal(flock(fd, LOCK_EX | LOCK_NB), 0);
    assert_true(take("b"));
    close(fd);
    shows("b", "8080");
}

/* A state that was put back learns first what it had published itself: of its own reference, too. */
static void test_a_state_that_was_put_back_goes_on_behind_what_it_had_published(void **state)
{
    (void)state;
    publish("b", "1");
    world_run("cp -r b/.git/strata saved");
    publish("b", "2");
    sync_with_hub("a");
    publish("a", "3");
    world_run("rm -rf b/.git/strata && mv saved b/.git/strata");
    world_run("git -C b fetch -q");
    assert_true(take("b"));
    shows("b", "3");
    publish("b", "4");
    sync_with_hub("a");
    world_same_digest("a", "b");
}

int main(void)
{
#define T(f) cmocka_unit_test_setup_teardown(f, setup, world_teardown)
    const struct CMUnitTest tests[] = {
        T(test_what_was_fetched_is_taken_in),
        T(test_git_is_started_only_when_references_changed),
        T(test_a_reference_that_has_just_changed_is_looked_at_again),
        T(test_the_references_that_a_sync_has_moved_start_no_git),
        T(test_a_sync_that_waits_for_its_remote_is_not_waited_for),
        T(test_a_state_that_was_put_back_goes_on_behind_what_it_had_published),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
