/*
 * redirections.c - the standard streams of a command that runs under a grant.
 *
 * The shell opens `<FILE` and `>>FILE` before Strata waits, and a received text replaces the file. So the command
 * would read the old text, and its output would count as an edit of that.
 */
#include "api/files/disk/displaced.h"
#include "api/grants/file_warning.h"
#include "api/internal/run_sharing.h"
#include "base/os/this_process.h"

#include <unistd.h>

/* Appending needs no position, so a new descriptor does the same as the old one. */
static void renew_output(strata *s, int fd)
{
    struct st_file_info info;
    struct st_displaced displaced;
    if (!st_stream_appends(fd) || s->log.env->fstat(s->log.env->ctx, fd, &info) != 0)
        return;

    bool is_displaced = st_displaced_find(s, info.inode, &displaced) &&
                        st_stream_has_file(fd, st_displaced_name(s, info.inode, "").text);
    if (is_displaced)
        st_stream_append_to(fd, st_path_in(s->files->root, "%s", displaced.path).text);
}

/* The caller may go on reading where the command stops. So a new descriptor could make it repeat lines. */
static void check_input(strata *s, const char *opened)
{
    char path[ST_PATH_SIZE];
    if (opened[0] == '\0' || st_stream_has_file(STDIN_FILENO, opened) ||
        st_files_relative_any(s, opened, path) != STRATA_OK)
        return;

    struct st_file_warning warning = {0};
    if (st_file_is_shared(s, path) || st_directory_shares(s, path))
        st_file_warning_add(&warning, st_str_of(path), "changed since the shell opened it");
    st_file_warning_give(&warning, s, "the standard input did not follow",
                         "redirect inside the command, as in: sh -c 'COMMAND <FILE'");
}

void st_grants_follow_redirections(strata *s, const char *input)
{
    if (s == NULL || !st_files_are_tracked(s) || !st_files_find(s))
        return;

    renew_output(s, STDOUT_FILENO);
    renew_output(s, STDERR_FILENO);
    check_input(s, input);
}
