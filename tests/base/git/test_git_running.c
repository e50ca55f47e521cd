/* test_git_running.c - which command lines work on a worktree's files. In the rows, a space ends an argument. */
#include "base/git/git_running.h"

#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

#include <cmocka.h>

static void test_only_commands_on_files_count(void **state)
{
    static const struct {
        const char *line, *command;
    } rows[] = {
        {"git pull --rebase", "pull"},
        {"/usr/lib/git-core/git merge FETCH_HEAD", "merge"},
        {"git -C notes -c user.name=ann --no-pager commit -m log", "commit"},
        {"git --git-dir=.git add -A", "add"},
        {"git stash", "stash"},
        {"git stash pop", "stash"},
        {"git stash list", ""},
        {"git -C add log", ""},
        {"git log -p commit", ""},
        {"git fetch origin", ""},
        {"git cat-file --batch", ""},
        {"git -c", ""},
        {"git", ""},
        {"legit commit", ""},
        {"", ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        ST_AUTO(st_buf_release) struct st_buf arguments = st_buf_new();
        for (struct st_str rest = st_str_of(rows[i].line); rest.n > 0;)
            st_buf_add_item(&arguments, st_take_until(&rest, ' '));

        const char *command = st_git_command_on_files(st_buf_str(&arguments));
        assert_string_equal(command != NULL ? command : "", rows[i].command);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_only_commands_on_files_count)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
