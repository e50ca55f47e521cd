/* git_call.c - see git_call.h. */
#include "cli/base/git_call.h"

#include "store/system/alloc.h"
#include "store/system/process.h"
#include "store/system/this_process.h"

static void take(void *text, int stream, struct st_str bytes)
{
    if (stream == 1)
        st_buf_add_str(text, bytes);
}

int git_call(const char *dir, const char *const arguments[], char *out, size_t size)
{
    /* Of the repository at `dir`, not of the one whose hook may have called us. */
    static const char *const elsewhere[] = {"GIT_DIR",        "GIT_WORK_TREE", "GIT_INDEX_FILE",
                                            "GIT_COMMON_DIR", "GIT_PREFIX",    NULL};
    const char *argv[16] = {"git", "-C", dir};
    for (size_t i = 0; arguments[i] != NULL && 3 + i < 15; i++)
        argv[3 + i] = arguments[i];
    struct st_buf text = {.alloc = st_alloc_libc()};
    struct st_process git = {.argv = argv, .environment = {elsewhere}, .take = take, .arg = &text};
    int status = st_process_run(&git);
    st_buf_add_char(&text, '\0');
    const char *line = text.failed ? "" : text.p;
    if (out != NULL)
        (void)snprintf(out, size, "%.*s", (int)strcspn(line, "\n"), line);
    if (text.failed || git.signal != 0)
        status = -1;
    st_buf_release(&text);
    return status;
}

bool git_program(char out[PATH_MAX])
{
    return st_program_path(out) && strpbrk(out, "'%") == NULL;
}
