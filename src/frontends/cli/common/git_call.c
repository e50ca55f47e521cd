/* git_call.c - see git_call.h. */
#include "frontends/cli/common/git_call.h"

#include "base/util/alloc.h"

struct st_git *cli_git(struct cli *c)
{
    struct st_git *git = st_arena_take(&c->texts, sizeof *git);
    struct st_fault *fault = st_arena_take(&c->texts, sizeof *fault);
    out_need_memory(git != NULL && fault != NULL);

    /* From a nested repository, that of the workspace around it. init and share make a workspace right here. */
    char tree[STRATA_PATH_SIZE];
    bool outer = !cli_is(c, "init") && !cli_is(c, "share") && strata_work_tree(cli_dir(c), tree);
    st_git_init_at(git, ST_GIT_AS_PERSON, outer ? tree : cli_dir(c), fault);
    return git;
}

const char *cli_git_line(struct cli *c, const char *const *args)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    if (!st_git_read_args(cli_git(c), &text, args))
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
