/* test_guard_patterns.c - which paths a pattern of `--guard` matches. */
#include "base/util/alloc.h"
#include "runner/merge_queue/guard_entries.h"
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
        {GUARD_AUTOMATION, ".github/FUNDING.yml", false, true},
        {GUARD_AUTOMATION, ".github/ISSUE_TEMPLATE/bug.yml", false, true},
        {GUARD_AUTOMATION, ".github/issue_template.md", false, true},
        {GUARD_AUTOMATION, ".github/pull_request_template.md", false, true},
        {GUARD_AUTOMATION, ".github/PULL_REQUEST_TEMPLATE/fix.md", false, true},
        {GUARD_AUTOMATION, ".github/workflows/FUNDING.yml", true, true},
        {GUARD_AUTOMATION, ".github/issue_template.sh", true, true},
        {GUARD_AUTOMATION, ".github/CODEOWNERS", true, true},
        {GUARD_AUTOMATION "\n*.yml", ".github/FUNDING.yml", true, true},
        {".github", ".github/FUNDING.yml", true, true},
        {"a\n!a", "a", true, true},
        {"!a", "!a", true, true},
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

struct edit {
    const char *path, *before, *after;
};

#define RULE  "test:\n\tsh run.sh\n"
#define TABLE "[tool.pytest.ini_options]\naddopts = '-q'\n"
#define NPM   "{\"scripts\": {\"test\": \"jest\"}}"

/* clang-format off */
static const struct edit ordinary_edits[] = {
    {"a/package.json", NPM, "{\"files\": [\"test\"], \"scripts\": {\"lint\": \"x\", \"t\\u0065st\" : \"jest\"}}"},
    {"package.json", NULL, "\xef\xbb\xbf{\"name\": \"new\"}"},
    {"Makefile", "all test: a.o\n\tcc b.c\n\t./t\n", "all test: a.o $(B)/b.o\n\tcc b.c \\\n  c.cpp\n\n# why\n\t./t\nx:\n\ty\n"},
    {"Makefile", RULE, "LIBS = -lm\n" RULE "ifdef X\nY := 1\nendif\nother:\n\ttrue\n%.o: %.c\n\tcc $<\n"},
    {"Makefile", "ifdef X\n" RULE "a:\n\tb\nendif\n", "ifdef X\n" RULE "a:\n\tc\nendif\n"},
    {"Makefile", RULE "$(BIN): a.o\n\tcc\n", RULE "$(BIN): a.o\n\tcc -lm\n$(OUT)/b.o: b.c\n"},
    {"Makefile", ".PHONY: test\n" RULE, ".PHONY: lint test\n" RULE "define HELP\ntest: runs\nendef\n"},
    {"pyproject.toml", TABLE, "[project]\nabout = '''\n[tool.pytest]'''\nneeds = [\n  ['a'], # ]\n]\n" TABLE "# why\r\n[c]\nd = {e = 1}"},
    {"setup.cfg", "[tool:pytest]\na = 1\n", "[metadata]\nb = 2\n[tool:pytest]\n# why\na = 1\n"},
    {"Makefile", "export A\nL = a\ntest:\n\t$(CC) $(L)\n", "export A\nL = a b\ntest:\n\t$(CC) $(L)\n"},
    {"CMakeLists.txt", "test: a", "test: b"},
};

static const struct edit guarded_edits[] = {
    {"package.json", NPM, "{\"scripts\": {\"test\": \"true\"}}"},
    {"package.json", NPM, "{\"scripts\": {\"test\": \"jest\", \"t\\u0065st\": \"true\"}}"},
    {"package.json", NPM, "{\"scripts\": {\"test\": \"jest\"}, \"scripts\": {}}"},
    {"package.json", NPM, "{\"scripts\": {}, \"old\": {\"test\": \"jest\"}}"},
    {"package.json", NPM, "{\"scripts\": {\"test\": \"jest\", \"pr\\u0065test\": \"x\"}}"},
    {"package.json", "{\"test\": [\"a\"]}", "{\"test\": [\"b\"]}"},
    {"package.json", NPM, NPM ","},
    {"package.json", NPM, NULL},
    {"Makefile", "test:\nifdef CI\n\ta\nelse\n\tb\nendif\n", "test:\nifdef CI\n\ta\nelse\n\ttrue\nendif\n"},
    {"Makefile", "test:\nifdef CI\n\ta\nendif\n", "test:\nifndef CI\n\ta\nendif\n"},
    {"Makefile", "ifdef A\ntest:\nelse\nb:\nendif\n\ta\n", "ifdef A\ntest:\nelse\nb:\nendif\n\ttrue\n"},
    {"Makefile", "test:\nifdef A\nB = 1\nendif\n\ta\n", "test:\nifdef A\nB = 1\nendif\n\ttrue\n"},
    {"Makefile", "test:\n\ta \\\nb\n", "test:\n\ta \\\nb || true\n"},
    {"Makefile", "a \\\n  test:\n\ta\n", "a \\\n  test:\n\ttrue\n"},
    {"Makefile", "test:\n\techo\n\tsh run.sh\n", "test:\n\techo \\\n\tsh run.sh\n"},
    {"Makefile", RULE, "test:\n\tsh run.sh ||true;#.c\n"},
    {"Makefile", RULE, "ifdef NEVER\n" RULE "endif\n"},
    {"Makefile", RULE, "define OLD\n" RULE "endef\n"},
    {"Makefile", RULE, "# \\\n" RULE},
    {"Makefile", RULE, RULE "x:\n  ./test: ; true\n"},
    {"Makefile", RULE, RULE "T = te$()st\n$(T): ; true\n"},
    {"Makefile", "T = a test\n$(T):\n\ta\n", "T = a test\n$(T):\n\ttrue\n"},
    {"Makefile", "%:\n\ta\n", "%:\n\ttrue\n"},
    {"Makefile", RULE, RULE "X := $(eval test: ; true)\n"},
    {"Makefile", RULE, RULE "-include more.mk\n"},
    {"Makefile", RULE, "override SHELL:=true\n" RULE},
    {"Makefile", RULE, "MAKEFLAGS += -i\n" RULE},
    {"Makefile", RULE, ".IGNORE:\n" RULE},
    {"Makefile", ".PHONY: test\n" RULE, RULE},
    {"Makefile", ".RECIPEPREFIX = >\ntest:\n>a\n", ".RECIPEPREFIX = >\ntest:\n>true\n"},
    {"Makefile", RULE, RULE "endif\n"},
    {"Makefile", "test:\n.if ${A} == b\n\ta\n.endif\n", "test:\n.if ${A} == b\n\ttrue\n.endif\n"},
    {"Makefile", "A = sh\ntest:\n\tcd t && $(A) t\n", "A = true\ntest:\n\tcd t && $(A) t\n"},
    {"Makefile", "A = sh\ntest:\n\tP=. timeout 9 $(A) t\n", "A = true\ntest:\n\tP=. timeout 9 $(A) t\n"},
    {"Makefile", "A = sh\ntest:\n\tfor t in *; do \"$(A)\" $$t; done\n", "A = :\ntest:\n\tfor t in *; do \"$(A)\" $$t; done\n"},
    {"Makefile", "A = sh $(1)\ntest:\n\t$(call A,t)\n", "A = true\ntest:\n\t$(call A,t)\n"},
    {"Makefile", "A = sh\ntest:\n\t$(or $(B),$(A:x=y)) t\n", "A = true\ntest:\n\t$(or $(B),$(A:x=y)) t\n"},
    {"Makefile", "A = sh\ndefine B\n$(A) t\nendef\ntest:\n\t$(B)\n", "A = :\ndefine B\n$(A) t\nendef\ntest:\n\t$(B)\n"},
    {"Makefile", "A = sh\nB := ${A} -e\ntest:\n\t@$(Q)$(B) t\n", "A = true\nB := ${A} -e\ntest:\n\t@$(Q)$(B) t\n"},
    {"pyproject.toml", "", "  [ tool . \"pytest\" . ini_options ]\naddopts = '--co'\n"},
    {"pyproject.toml", "", "[tool.\"pyt\\u0065st\"]\n"},
    {"pyproject.toml", "[tool]\n", "[tool]\npytest.ini_options.addopts = '--co'\n"},
    {"pyproject.toml", "", "tool = {pytest = {addopts = '--co'}}\n"},
    {"pyproject.toml", TABLE "a = '''\n[b]\n'''\nc = 1\n", TABLE "a = '''\n[b]\n'''\nc = 2\n"},
    {"pyproject.toml", TABLE, "a = '''\n" TABLE "'''\n"},
    {"pyproject.toml", TABLE "a = 'x b.c'\n", TABLE "a = 'x'\n"},
    {"pyproject.toml", TABLE, TABLE "[b]\nc = [\n"},
    {"tox.ini", "[pytest]\na = 1\n", "[pytest]\na = 1\n  --co\n"},
    {"tox.ini", "[a]\n", "[a]\n [pytest]\n"},
    {"tox.ini", "[a]\n", "[a]\n#\r[pytest]\n"},
    {"justfile", "test:\n  a\n", "test:\n  a\nb:\n"},
};
/* clang-format on */

static void expect_verdicts(const struct edit *edits, size_t count, bool are_guarded)
{
    struct st_buf patterns = {.alloc = st_alloc_libc()};
    guard_add_definition(&patterns, "make npm pytest cmake cargo go mvn");
    st_buf_add_text(&patterns, "justfile::test");
    for (const struct edit *e = edits; e < edits + count; e++) {
        assert_false(guard_matches(st_buf_str(&patterns), e->path, false));
        if (guard_entries_differ(st_buf_str(&patterns), e->path, st_str_of(e->before),
                                 st_str_of(e->after)) != are_guarded)
            fail_msg("edit %td of %s has the wrong verdict", e - edits, e->path);
    }
    st_buf_release(&patterns);
}

static void only_the_definition_of_the_check_is_guarded_in_a_build_file(void **state)
{
    (void)state;
    expect_verdicts(ordinary_edits, sizeof ordinary_edits / sizeof *ordinary_edits, false);
}

static void an_entry_that_is_changed_or_uncertain_is_guarded(void **state)
{
    (void)state;
    expect_verdicts(guarded_edits, sizeof guarded_edits / sizeof *guarded_edits, true);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(patterns_read_as_in_gitignore),
        cmocka_unit_test(a_link_guards_its_destination_within_the_project),
        cmocka_unit_test(a_check_gets_the_files_of_its_own_tools),
        cmocka_unit_test(only_the_definition_of_the_check_is_guarded_in_a_build_file),
        cmocka_unit_test(an_entry_that_is_changed_or_uncertain_is_guarded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
