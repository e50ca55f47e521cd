/* git_call.c - see git_call.h. */
#include "cli/base/git_call.h"

#include "store/system/alloc.h"
#include "store/system/process.h"

const char *git_call(struct cli *c, ...)
{
    /* Of the repository in cli_dir(), not of the one whose hook may have called us. */
    static const char *const elsewhere[] = {"GIT_DIR",        "GIT_WORK_TREE", "GIT_INDEX_FILE",
                                            "GIT_COMMON_DIR", "GIT_PREFIX",    NULL};
    /* From a nested repository, that of the workspace around it. init makes a workspace right here. */
    char tree[STRATA_PATH_SIZE];
    bool outer = !cli_is(c, "init") && strata_work_tree(cli_dir(c), tree);
    const char *argv[16] = {"git", "-C", outer ? tree : cli_dir(c)};
    va_list args;
    va_start(args, c);
    for (size_t i = 3; (argv[i] = va_arg(args, const char *)) != NULL; i++)
        ST_ASSERT(i + 1 < sizeof argv / sizeof argv[0]);
    va_end(args);
    struct st_buf text = {.alloc = st_alloc_libc()};
    struct st_process git = {
        .argv = argv, .environment = {elsewhere}, .take = st_process_take_output, .arg = &text};
    int status = st_process_run(&git);
    st_buf_add_char(&text, '\0');
    const char *line = NULL;
    if (status == 0 && !text.failed)
        line = cli_format(c, "%.*s", (int)strcspn(text.p, "\n"), text.p);
    st_buf_release(&text);
    return line;
}

const char *git_program(struct cli *c)
{
    char path[ST_PATH_SIZE];
    return st_program_lasting_path(path) && strpbrk(path, "'%") == NULL
               ? cli_format(c, "'%s'", path)
               : NULL;
}
