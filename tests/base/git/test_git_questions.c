/* test_git_questions.c - yes, no and a failure of Git are three different results. */
#include "base/git/git.h"
#include "support/lib_world.h"

#include <stdlib.h>

#define MISSING "1234567890123456789012345678901234567890"

static char dir[ST_PATH_SIZE];
static struct st_fault fault;

static struct st_git runner(void)
{
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, dir, &fault);
    git.environment = st_git_fallback_identity;
    return git;
}

static int make_repository(void **state)
{
    (void)state;
    const char *temporary = getenv("TMPDIR");
    (void)snprintf(dir, sizeof dir, "%s/strata-git-XXXXXX", temporary != NULL ? temporary : "/tmp");
    assert_non_null(mkdtemp(dir));

    struct st_git git = runner();
    assert_true(st_git_do(&git, "init", "--quiet", "--template="));
    for (int i = 0; i < 2; i++)
        assert_true(st_git_do(&git, "commit", "--allow-empty", "--no-gpg-sign", "-m", "empty"));
    return 0;
}

static int remove_repository(void **state)
{
    (void)state;
    st_tree_remove(dir);
    return 0;
}

static void test_yes_and_no_are_answers(void **state)
{
    (void)state;
    struct st_git git = runner();
    assert_true(st_git_is_ancestor(&git, "HEAD^", "HEAD"));
    assert_false(st_git_is_ancestor(&git, "HEAD", "HEAD^"));
    assert_true(st_git_is_unmerged(&git, "HEAD", "HEAD^"));
    assert_false(st_git_ask(&git, NULL, "config", "no.such"));

    char parent[ST_OBJECT_ID_SIZE];
    char base[ST_OBJECT_ID_SIZE];
    assert_true(st_git_resolve(&git, "HEAD^", parent));
    assert_true(st_git_merge_base(&git, "HEAD", parent, base));
    assert_string_equal(base, parent);
    assert_int_equal(st_git_answered(&git), ST_OK);
}

static void test_a_missing_revision_is_a_no(void **state)
{
    (void)state;
    static const char *const names[] = {MISSING, "refs/heads/none", "HEAD~2",   "",
                                        "--all", "@{upstream}",     "HEAD@{99}"};
    struct st_git git = runner();
    char id[ST_OBJECT_ID_SIZE];
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        assert_false(st_git_is_ancestor(&git, names[i], "HEAD"));
        assert_false(st_git_is_unmerged(&git, "HEAD", names[i]));
        assert_false(st_git_merge_base(&git, "HEAD", names[i], id));
        assert_int_equal(st_git_answered(&git), ST_OK);
    }
}

static void test_a_failed_question_stops_the_runner(void **state)
{
    (void)state;
    struct st_git git = runner();
    git.settings = ST_GIT_ARGS("core.abbrev=nonsense");
    assert_false(st_git_is_ancestor(&git, "HEAD^", "HEAD"));

    git.settings = NULL;
    assert_false(st_git_do(&git, "branch", "made"));
    assert_int_equal(st_git_answered(&git), ST_IO);
    assert_non_null(strstr(fault.message, "core.abbrev"));

    st_git_start_over(&git);
    assert_false(st_git_has_commit(&git, "made"));
    assert_int_equal(st_git_answered(&git), ST_OK);
}

static void test_a_signal_or_a_timeout_is_no_answer(void **state)
{
    (void)state;
    struct st_git git = runner();
    assert_false(st_git_ask(&git, NULL, "-c", "alias.die=!kill -9 $$", "die"));
    assert_int_equal(st_git_answered(&git), ST_IO);

    git = runner();
    git.local_ms = 1;
    assert_false(st_git_ask(&git, NULL, "-c", "alias.hang=!sleep 60", "hang"));
    assert_int_equal(st_git_answered(&git), ST_TIMEOUT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_yes_and_no_are_answers),
        cmocka_unit_test(test_a_missing_revision_is_a_no),
        cmocka_unit_test(test_a_failed_question_stops_the_runner),
        cmocka_unit_test(test_a_signal_or_a_timeout_is_no_answer),
    };
    return cmocka_run_group_tests(tests, make_repository, remove_repository);
}
