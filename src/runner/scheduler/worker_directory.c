/* worker_directory.c - see worker_directory.h. */
#include "runner/scheduler/worker_directory.h"

#include "base/os/file_replace.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

struct directory_visit {
    struct st_pathname parent;
    void (*visit)(void *arg, const char *dir);
    void *arg;
};

static int visit_name(void *arg, const char *name)
{
    const struct directory_visit *v = arg;
    if (strncmp(name, "worker-", 7) == 0)
        v->visit(v->arg, st_path_in(v->parent.text, "%s", name).text);
    return 0;
}

void work_directory_each(const char *state_dir, void (*visit)(void *arg, const char *dir),
                         void *arg)
{
    const struct st_env *env = st_env_posix();
    struct directory_visit v = {st_path_in(state_dir, "work"), visit, arg};
    (void)env->list(env->ctx, v.parent.text, visit_name, &v);
}

bool work_directory_is_left(const char *dir)
{
    const struct st_env *env = st_env_posix();
    int fd = env->open(env->ctx, st_path_in(dir, "lock").text, ST_OPEN_READ);
    bool left = fd == -ENOENT || (fd >= 0 && env->lock_try(env->ctx, fd) >= 0);
    if (fd >= 0)
        st_fd_close(&fd);
    return left;
}

/* Trying the lock makes a directory look alive to the task's next worker, so the note is checked first. */
static void remove_if_left(void *unused, const char *dir)
{
    (void)unused;
    bool has_note = st_file_stamp_follow(st_path_in(dir, WORK_ATTEMPT_NOTE).text).size > 0;
    if (!has_note && work_directory_is_left(dir))
        st_tree_remove(dir);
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
    work_directory_each(state, remove_if_left, NULL);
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
