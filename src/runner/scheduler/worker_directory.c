/* worker_directory.c - see worker_directory.h. */
#include "runner/scheduler/worker_directory.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

static int remove_if_left(void *parent, const char *name)
{
    const struct st_env *env = st_env_posix();
    int fd = env->open(env->ctx, st_path_in(parent, "%s/lock", name).text, ST_OPEN_READ);
    bool left = fd == -ENOENT || (fd >= 0 && env->lock_try(env->ctx, fd) >= 0);
    if (left && strncmp(name, "worker-", 7) == 0)
        st_tree_remove(st_path_in(parent, "%s", name).text);
    if (fd >= 0)
        st_fd_close(&fd);
    return 0;
}

static bool make_temporary(struct work_directory *d)
{
    const struct st_env *env = st_env_posix();
    const char *temporary = getenv("TMPDIR");
    if (temporary == NULL || temporary[0] != '/')
        temporary = "/tmp";

    uint64_t random = 0;
    errno = -env->random(env->ctx, &random, sizeof random);
    d->path = st_path_in(temporary, "strata-worker-%016" PRIx64, random);
    d->lock_fd = -1;
    return errno == 0 && st_directory_make(d->path.text, 0700);
}

bool work_directory_make(struct work_directory *d, const char *state_dir)
{
    if (state_dir == NULL)
        return make_temporary(d);

    const struct st_env *env = st_env_posix();
    char state[ST_PATH_SIZE];
    if (!st_real_path(state_dir, state))
        return false;
    struct st_pathname parent = st_path_in(state, "work");
    (void)env->mkdir(env->ctx, parent.text);
    /* Workers start in turn, so that none sees a new directory before it is locked. */
    int turn = st_file_lock(st_path_in(parent.text, "lock").text);
    if (turn < 0)
        return false;
    (void)env->list(env->ctx, parent.text, remove_if_left, parent.text);
    d->path = st_path_in(parent.text, "worker-%" PRId64, st_clock_ns(ST_CLOCK_WALL));
    errno = -env->mkdir(env->ctx, d->path.text);
    d->lock_fd = errno == 0 ? st_file_lock(st_path_in(d->path.text, "lock").text) : -1;
    st_fd_close(&turn);
    return d->lock_fd >= 0;
}

void work_directory_remove(struct work_directory *d)
{
    st_tree_remove(d->path.text);
    st_fd_close(&d->lock_fd);
}
