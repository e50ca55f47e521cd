/* git_maintenance.c - see git_maintenance.h. */
#include "base/git/git_maintenance.h"

#include "base/git/git_internal.h"
#include "base/git/script_texts.h"
#include "base/os/file_replace.h"
#include "base/os/job_note.h"
#include "base/util/alloc.h"

#include <stdlib.h>

/* An hour at six pushes a minute adds about half of the 6,700 loose objects at which Git packs. */
#define INTERVAL_NS (INT64_C(3600) * 1000 * 1000 * 1000)

static void start_script(const struct st_git *git, const char *state_dir)
{
    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    struct st_pathname files = st_path_in(state_dir, "sync");
    const struct st_git_call call = {.args = ST_GIT_ARGS(files.text),
                                     .script = git_maintenance_script};
    struct st_process shell = {
        .kind = ST_PROCESS_DETACHED,
        .argv = st_git_arguments(git, &call, &memory),
        .environment = {st_git_foreign_variables, st_git_variables(git, &call, NULL, &memory)},
        .dir = git->cwd,
        .closes_other_files = true,
        .mark = ST_MARK_NONE,
    };
    if (shell.argv != NULL)
        (void)st_process_run(&shell);
}

void st_git_maintain_if_due(const char *git_dir, const char *state_dir)
{
    struct st_pathname stamp = st_path_in(state_dir, "sync/maintained");
    int64_t last_ns = st_file_mtime_ns(stamp.text);
    if (llabs(st_clock_ns(ST_CLOCK_WALL) - last_ns) < INTERVAL_NS)
        return;

    /* An agent of a run may be in a sandbox, whose end would kill the collection. */
    struct st_job_note note;
    if (st_job_note_of_caller(state_dir, NULL, &note))
        return;

    /* The first hour counts from the first call, so a short-lived clone never pays for this. */
    bool is_stamped = st_file_write(stamp.text, ST_FILE_OVERWRITE, ST_STR(""));
    if (!is_stamped || last_ns == 0)
        return;

    struct st_fault ignored;
    struct st_git git;
    if (st_git_init(&git, st_alloc_libc(), git_dir, &ignored) == ST_OK)
        start_script(&git, state_dir);
}
