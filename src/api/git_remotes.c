/* git_remotes.c - see git_remotes.h. */
#include "api/internal/git_remotes.h"

#include "api/coordination/ledger_access.h"
#include "api/handle/background_wake.h"
#include "api/remote_ledger_sync.h"
#include "api/workspace.h"
#include "base/git/git_repair.h"
#include "base/os/process_sandbox.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

void st_remote_ledger_ask_again(strata *s)
{
    if (st_remote_ledger_is_left(s))
        return;

    bool needs_push = st_lib_ledger_needs_push(s);
    if (needs_push || st_remote_ledger_refuses(s))
        (void)st_git_ledger_exchange(s->ledger, needs_push, 0);
}

void st_remote_ledger_replace_background(strata *s)
{
    if (st_background_noted_ms(s, ST_NOTE_FAILING) != 0)
        st_background_wake_for_holder(s);
}

/* A sandbox may hide objects that are there. */
static bool find_clone(strata *s, char git_dir[ST_PATH_SIZE])
{
    return !s->log.read_only && getenv(ST_CONFINED_VARIABLE) == NULL &&
           st_lib_repository(s, s->dir, git_dir);
}

void st_clone_check_refs(strata *s)
{
    char git_dir[ST_PATH_SIZE];
    uint64_t mark = find_clone(s, git_dir) ? st_git_refs_mark(git_dir) : 0;
    if (mark == 0)
        return;

    struct st_pathname path = st_path_in(s->log.dir, "sync/checked-refs");
    char line[24];
    (void)snprintf(line, sizeof line, "%016" PRIx64, mark);
    if (st_file_has_line(path.text, line))
        return;

    /* If a ref was removed, the same mark would mean the same damage. */
    if (!st_git_repair_refs(git_dir, ST_GIT_TIPS) && st_directory_make_above(path.text, 0777))
        (void)st_file_print(path.text, ST_FILE_IN_PLACE, "%s\n", line);
}

bool st_clone_repair_refs(strata *s)
{
    char git_dir[ST_PATH_SIZE];
    return find_clone(s, git_dir) && st_git_repair_refs(git_dir, ST_GIT_ALL_OBJECTS);
}
