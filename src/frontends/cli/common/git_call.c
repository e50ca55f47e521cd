/* git_call.c - see git_call.h. */
#include "frontends/cli/common/git_call.h"

#include "base/git/git.h"
#include "base/util/alloc.h"

#define ARGS_MAX 16

const char *git_call(struct cli *c, ...)
{
    const char *args[ARGS_MAX];
    size_t count = 0;
    va_list list;
    va_start(list, c);
    do {
        ST_ASSERT(count < ARGS_MAX);
        args[count] = va_arg(list, const char *);
    } while (args[count++] != NULL);
    va_end(list);

    /* From a nested repository, that of the workspace around it. init makes a workspace right here. */
    char tree[STRATA_PATH_SIZE];
    bool outer = !cli_is(c, "init") && strata_work_tree(cli_dir(c), tree);
    struct st_fault fault;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_AS_PERSON, outer ? tree : cli_dir(c), &fault);

    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    if (st_git_must(&git, &(struct st_git_call){.args = args, .out = &text}) != ST_OK)
        return NULL;
    return cli_format(c, "%.*s", (int)strcspn(text.p, "\n"), text.p);
}

const char *git_program(struct cli *c)
{
    char path[ST_PATH_SIZE];
    return st_program_lasting_path(path) && strpbrk(path, "'%") == NULL
               ? cli_format(c, "'%s'", path)
               : NULL;
}
