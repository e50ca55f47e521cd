/* git_running.c - see git_running.h. */
#include "base/git/git_running.h"

#include "base/os/env.h"
#include "base/os/other_process.h"
#include "base/util/text_scan.h"

#include <string.h>

#define OPTIONS_WITH_VALUE "-c -C --git-dir --work-tree --namespace --config-env"

/* Git runs an alias as a process of its own, so only these names matter. */
static const char *const commands_on_files[] = {
    "add",  "am",     "apply", "checkout", "cherry-pick", "clean", "commit", "merge",  "mv",
    "pull", "rebase", "reset", "restore",  "revert",      "rm",    "stash",  "switch",
};

/* `git stash list` and `git stash show` may wait in a pager. */
static bool only_reads(struct st_str command, struct st_str next)
{
    return st_str_equal(command, ST_STR("stash")) && st_text_lists(ST_STR("list show"), ' ', next);
}

const char *st_git_command_on_files(struct st_str arguments)
{
    struct st_str program = st_take_until(&arguments, '\0');
    if (!st_str_equal(st_take_last(&program, '/'), ST_STR("git")))
        return NULL;

    struct st_str word = st_take_until(&arguments, '\0');
    while (st_text_starts(word, "-")) {
        if (st_text_lists(ST_STR(OPTIONS_WITH_VALUE), ' ', word))
            (void)st_take_until(&arguments, '\0');
        word = st_take_until(&arguments, '\0');
    }
    if (only_reads(word, st_take_until(&arguments, '\0')))
        return NULL;

    for (size_t i = 0; i < sizeof commands_on_files / sizeof *commands_on_files; i++)
        if (st_str_equal(word, st_str_of(commands_on_files[i])))
            return commands_on_files[i];
    return NULL;
}

static bool is_ancestor(uint32_t id)
{
    uint32_t ancestor = st_env_posix()->process_id(NULL);
    while (ancestor > 1 && ancestor != id)
        ancestor = st_process_parent(ancestor);
    return ancestor == id;
}

static void note_process(void *arg, uint32_t id)
{
    struct st_running_git *youngest = arg;
    char arguments[ST_PATH_SIZE];
    size_t size = st_process_arguments(id, arguments, sizeof arguments);
    const char *command = st_git_command_on_files((struct st_str){arguments, size});

    struct st_process_facts facts;
    if (command == NULL || is_ancestor(id) || !st_process_facts(id, &facts))
        return;

    uint64_t age_ms = st_process_age_ms(&facts);
    if (youngest->command == NULL || age_ms < youngest->age_ms)
        *youngest = (struct st_running_git){command, id, age_ms};
}

/* Git changes to the top of the worktree before it does anything. */
struct st_running_git st_git_find_running(const char *root)
{
    struct st_running_git youngest = {0};
    st_process_each_in(root, note_process, &youngest);
    return youngest;
}

bool st_git_is_making_merge_commit(void)
{
    for (uint32_t id = st_env_posix()->process_id(NULL); id > 1; id = st_process_parent(id)) {
        char text[ST_PATH_SIZE];
        struct st_str arguments = {text, st_process_arguments(id, text, sizeof text)};
        const char *command = st_git_command_on_files(arguments);
        if (command != NULL)
            return strcmp(command, "merge") == 0 &&
                   !st_text_lists(arguments, '\0', ST_STR("--squash"));
    }
    return false;
}
