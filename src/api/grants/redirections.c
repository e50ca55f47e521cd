/*
 * redirections.c - the standard streams of a command that runs under a grant.
 *
 * The shell opens `<FILE` and `>>FILE` before Strata waits, and a received text replaces the file. So the command
 * would read the old text, and its output would count as an edit of that.
 */
#include "api/grants/redirections.h"

#include "api/files/disk/displaced.h"
#include "api/grants/needed_files.h"
#include "api/internal/run_sharing.h"
#include "base/os/this_process.h"
#include "base/os/utf8_snprintf.h"

#include <unistd.h>

/* False: the stream's file has not been replaced, or is no longer kept. */
static bool find_displaced(strata *s, int fd, struct st_displaced *out)
{
    struct st_file_info info;
    return s->log.env->fstat(s->log.env->ctx, fd, &info) == 0 &&
           st_displaced_find(s, info.inode, out) &&
           st_stream_has_file(fd, st_displaced_name(s, info.inode, "").text);
}

/* Appending needs no position, so a new descriptor does the same as the old one. */
static void renew_output(strata *s, int fd)
{
    struct st_displaced displaced;
    if (st_stream_appends(fd) && find_displaced(s, fd, &displaced))
        st_stream_append_to(fd, st_path_in(s->files->root, "%s", displaced.path).text);
}

void st_grants_follow_redirections(strata *s)
{
    if (s == NULL || !st_files_are_tracked(s) || !st_files_find(s))
        return;

    renew_output(s, STDOUT_FILENO);
    renew_output(s, STDERR_FILENO);
}

void st_grants_set_input(strata *s, const char *input)
{
    if (s != NULL)
        s->command_input = input;
}

/* A partly read input has no path here. It belongs to the caller, as in `while read ...; done <FILE`. */
void st_input_find(struct st_grant_step *step)
{
    const char *opened = step->caller->command_input;
    struct st_displaced displaced;
    if (opened == NULL || opened[0] == '\0')
        return;

    if (find_displaced(step->s, STDIN_FILENO, &displaced))
        st_format_whole(step->input, sizeof step->input, "%s", displaced.path);
    else if (st_files_relative_any(step->s, opened, step->input) != STRATA_OK)
        step->input[0] = '\0';
}

/* If an earlier attempt has read a part of the input, the new file has no such position. */
void st_input_follow(struct st_grant_step *step)
{
    if (step->input[0] == '\0')
        return;

    struct st_pathname path = st_path_in(step->s->files->root, "%s", step->input);
    bool is_replaced = !st_stream_has_file(STDIN_FILENO, path.text) &&
                       st_file_latest_edit(step->s, step->input).time_ms != 0;
    step->has_old_input = is_replaced && !st_input_reopen(path.text);
}
