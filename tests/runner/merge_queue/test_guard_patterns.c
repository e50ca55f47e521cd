/* test_guard_patterns.c - which paths a pattern of `--guard` matches. */
#include "base/util/alloc.h"
#include "runner/merge_queue/guard_patterns.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void patterns_read_as_in_gitignore(void **state)
{
    (void)state;
    static const struct {
        const char *patterns, *path;
        bool as_file, as_link;
    } cases[] = {
        {"Makefile", "Makefile", true, true},
        {"Makefile", "a/b/MAKEFILE", true, true},
        {"Makefile", "Makefile.am", false, false},
        {"Makefile", "a", false, false},
        {"/Makefile", "a/Makefile", false, false},
        {"./Makefile", "Makefile", true, true},
        {"tests/", "a/tests/b/c", true, true},
        {"tests/**", "tests/b/c", true, true},
        {"tests/**", "a/tests/b", false, false},
        {"a/*.c", "a/b/c.c", false, false},
        {"a/**/*.c", "a/c.c", true, true},
        {"a/**/*.c", "a/b/b/c.c", true, true},
        {"a/b/*.c", "A", false, true},
        {"a/b/*.c", "a/c", false, false},
        {"x\n\n*.yml", ".ci.yml", true, true},
        {"\n", "a", false, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct st_str patterns = st_str_of(cases[i].patterns);
        if (guard_matches(patterns, cases[i].path, false) != cases[i].as_file ||
            guard_matches(patterns, cases[i].path, true) != cases[i].as_link)
            fail_msg("%s on %s", cases[i].patterns, cases[i].path);
    }
}

static void a_link_guards_its_destination_within_the_project(void **state)
{
    (void)state;
    struct st_buf patterns = {.alloc = st_alloc_libc()};
    guard_add_destination(&patterns, "a/b/link", "../c/./d*");
    guard_add_destination(&patterns, "a/link", "../../outside");
    guard_add_destination(&patterns, "link", "/outside");
    guard_add_destination(&patterns, "link", "e");
    assert_string_equal(patterns.p, "\n/a/c/d?\n\n\n/e");
    st_buf_release(&patterns);
}

static void a_check_gets_the_files_of_its_own_tools(void **state)
{
    (void)state;
    struct st_buf patterns = {.alloc = st_alloc_libc()};
    guard_add_tool_files(&patterns, "cmake --build . && go test");
    assert_true(guard_matches(st_buf_str(&patterns), "lib/CMakeLists.txt", false));
    assert_true(guard_matches(st_buf_str(&patterns), "go.work", false));
    assert_false(guard_matches(st_buf_str(&patterns), "GNUmakefile", false));

    guard_add_tool_files(&patterns, "make test");
    assert_true(guard_matches(st_buf_str(&patterns), "GNUmakefile", false));
    st_buf_release(&patterns);
}

static void only_the_definition_of_the_check_is_guarded_in_a_build_file(void **state)
{
    (void)state;
    static const struct {
        const char *path, *text, *words;
    } cases[] = {
        {"a/package.json",
         "{\"files\": [\"test\", \"b\"], \"vitest\": \"1\", \"test\" : \"a \\\"b\\\"\", "
         "\"test:x\":\"c\"}",
         "test:a \\\"b\\\"\ntest:x:c\n"},
        {"package.json", "{\"test\": \"\\", "test:\\\n"},
        {"Makefile", ".PHONY: test\nall test: a.o\n\tcc b.c \\\n  c.cpp\n\n# why\n\t./t\nx:\n\ty\n",
         "all test: cc ./t "},
        {"pyproject.toml", "[project]\na = 1\n[tool.pytest.ini_options]\r\nb = 2\n[c]\nd = 3",
         "[tool.pytest.ini_options] b = 2 "},
        {"CMakeLists.txt", "test: a", ""},
        {"Cargo.toml", "", ""},
        {"go.mod", "", ""},
        {"pom.xml", "", ""},
    };
    struct st_buf patterns = {.alloc = st_alloc_libc()};
    guard_add_definition(&patterns, "make npm pytest cmake cargo go mvn");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct st_buf words = {.alloc = st_alloc_libc()};
        assert_false(guard_matches(st_buf_str(&patterns), cases[i].path, false));
        (void)guard_read_entries(st_buf_str(&patterns), cases[i].path, st_str_of(cases[i].text),
                                 &words);
        assert_string_equal(st_buf_text(&words), cases[i].words);
        st_buf_release(&words);
    }
    st_buf_release(&patterns);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(patterns_read_as_in_gitignore),
        cmocka_unit_test(a_link_guards_its_destination_within_the_project),
        cmocka_unit_test(a_check_gets_the_files_of_its_own_tools),
        cmocka_unit_test(only_the_definition_of_the_check_is_guarded_in_a_build_file),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
