/*
 * worktree_port_slot.c - a small number for each agent and check, from which tests derive ports and databases.
 *
 * Ports belong to the machine, not to a workspace. So the numbers are locks of files in the user's
 * directory, and a process that dies gives its number back.
 */
#include "runner/worktrees/worktree_setup.h"

/* Several runs with the most jobs and as many reviewers stay below this. */
#define SLOTS_MAX 4096

static int slot_fd = -1;

/* 0: there is none. */
static unsigned take_slot(void)
{
    const struct st_env *env = st_env_posix();
    struct st_pathname home;
    if (!st_user_state_dir(&home))
        return 0;

    (void)st_directory_make_above(st_path_in(home.text, "slots/1").text, 0700);
    for (unsigned number = 1; number <= SLOTS_MAX; number++) {
        struct st_pathname path = st_path_in(home.text, "slots/%u", number);
        int fd = env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
        if (fd < 0)
            return 0;
        if (env->lock_try(env->ctx, fd) == 0) {
            slot_fd = fd;
            return number;
        }
        st_fd_close(&fd);
    }
    return 0;
}

const char *tree_slot_setting(void)
{
    static char setting[32];
    if (slot_fd >= 0)
        return setting;

    unsigned number = take_slot();
    if (number == 0)
        return "STRATA_SLOT";

    (void)snprintf(setting, sizeof setting, "STRATA_SLOT=%u", number);
    return setting;
}

void tree_slot_release(void)
{
    st_fd_close(&slot_fd);
}
