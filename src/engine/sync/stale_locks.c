/*
 * stale_locks.c - removes the lock files that a killed git left on Strata's references.
 *
 * Git never removes such a file, so every later sync would fail. It holds the lock of a reference for
 * milliseconds, and Strata's references can be made again from the logs.
 */
#include "engine/sync/sync_internal.h"

#include <stdio.h>

/* A lock that stays unchanged for so long has no holder. Git itself gives up after 100 ms. */
#define STALE_MS 3000
#define POLL_MS  20

struct lock_search {
    const struct st_env *env;
    char dir[ST_PATH_SIZE];
    const char *beginning; /* of the names of the locks */
};

static int remove_if_stale(void *arg, const char *name)
{
    const struct lock_search *s = arg;
    const struct st_env *env = s->env;
    const char *at = strrchr(name, '.');
    struct st_file_info first, now;
    struct st_fault ignored;
    char path[ST_PATH_SIZE];
    if (at == NULL || strcmp(at, ".lock") != 0 || strstr(name, s->beginning) != name ||
        st_path(&ignored, path, s->dir, name, NULL) != ST_OK ||
        env->look(env->ctx, path, &first) < 0)
        return 0;
    for (int waited_ms = 0; waited_ms < STALE_MS; waited_ms += POLL_MS) {
        env->sleep_ns(env->ctx, POLL_MS * ST_NS_PER_MS);
        if (env->look(env->ctx, path, &now) < 0 || now.changed_ns != first.changed_ns)
            return 0;
    }
    env->unlink(env->ctx, path);
    return 0;
}

static void clear(const struct st_env *env, const char *repository, const char *space,
                  const char *beginning)
{
    struct lock_search s = {.env = env, .beginning = beginning};
    struct st_fault ignored;
    if (st_path(&ignored, s.dir, repository, space, NULL) == ST_OK)
        (void)env->list(env->ctx, s.dir, remove_if_stale, &s);
}

void st_sync_clear_locks(struct st_sync *y, const char *url)
{
    struct st_ref_name own = st_ref_name(y->log->identity.replica, 0);
    clear(y->log->env, y->git.dir, ST_REF_PREFIX, own.text);
    clear(y->log->env, y->git.dir, y->space, "");
    if (url[0] == '/') /* the git that receives a push there is our child too */
        clear(y->log->env, url, ST_REF_PREFIX, own.text);
}
