/* git_maintenance.c - see git_maintenance.h. */
#include "base/git/git_maintenance.h"

#include "base/os/file_replace.h"
#include "base/util/alloc.h"

#include <stdlib.h>

/* An hour at six pushes a minute adds about half of the 6,700 loose objects at which Git packs. */
#define INTERVAL_NS (INT64_C(3600) * 1000 * 1000 * 1000)

static bool is_switched_off(struct st_git *git)
{
    char value[8];
    const char *const args[] = {"config", "--bool", "maintenance.auto", NULL};
    return st_git_line(git, args, value, sizeof value) == ST_OK && strcmp(value, "false") == 0;
}

void st_git_maintain_if_due(const char *git_dir, const char *state_dir)
{
    struct st_pathname stamp = st_path_in(state_dir, "sync/maintained");
    int64_t last_ns = st_file_mtime_ns(stamp.text);
    if (llabs(st_clock_ns(ST_CLOCK_WALL) - last_ns) < INTERVAL_NS)
        return;

    /* The first hour counts from the first call, so a short-lived clone never pays for this. */
    bool is_stamped = st_file_write(stamp.text, ST_FILE_OVERWRITE, ST_STR(""));
    if (!is_stamped || last_ns == 0)
        return;

    struct st_fault ignored;
    struct st_git git;
    if (st_git_init(&git, st_alloc_libc(), git_dir, &ignored) == ST_OK && !is_switched_off(&git))
        (void)st_git_do(&git, "gc", "--auto", "--quiet");
}
