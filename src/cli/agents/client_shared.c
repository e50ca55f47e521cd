/*
 * client_shared.c - which workspaces of this user need a client's shared entry:
 *
 *   $XDG_STATE_HOME/strata/CLIENT/REPLICA     (~/.local/state when it is not set)
 *
 * is a symbolic link to the workspace's state directory. It is made before the client is called, so
 * that a concurrent uninit sees it. A dangling link is ignored.
 */
#include "cli/agents/client_setup.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static bool directory_of(const char *client, char out[PATH_MAX])
{
    const char *state = getenv("XDG_STATE_HOME"), *home = getenv("HOME");
    int n = state != NULL && state[0] == '/'
                ? snprintf(out, PATH_MAX, "%s/strata/%s", state, client)
            : home != NULL && home[0] == '/'
                ? snprintf(out, PATH_MAX, "%s/.local/state/strata/%s", home, client)
                : -1;
    errno = n < 0 ? ENOENT : ENAMETOOLONG;
    return n > 0 && n < PATH_MAX;
}

bool client_shared_add(const char *client, const char *replica, const char *state_dir)
{
    char dir[PATH_MAX], path[PATH_MAX];
    if (!directory_of(client, dir))
        return false;
    if (snprintf(path, sizeof path, "%s/%s", dir, replica) >= (int)sizeof path) {
        errno = ENAMETOOLONG;
        return false;
    }
    (void)st_file_remove(path); /* of a workspace that was moved */
    return st_directory_make_above(path, 0700) && st_link_make(path, state_dir);
}

struct link_search {
    const char *dir, *state_dir;
    bool others;
    char *link, *target;
};

static int is_wanted(void *arg, const char *name)
{
    const struct link_search *s = arg;
    if (snprintf(s->link, PATH_MAX, "%s/%s", s->dir, name) >= PATH_MAX ||
        !st_link_read(s->link, s->target))
        return 0;
    bool own = strcmp(s->target, s->state_dir) == 0;
    return s->others ? !own && st_exists(s->target) : own;
}

/* The first link that leads to state_dir, or (others) to another state directory that there is. */
static bool find(const char *client, const char *state_dir, bool others, char link[PATH_MAX],
                 char target[PATH_MAX])
{
    char dir[PATH_MAX];
    struct link_search s = {dir, state_dir, others, link, target};
    return directory_of(client, dir) && st_env_posix()->list(NULL, dir, is_wanted, &s) > 0;
}

void client_shared_remove(const char *client, const char *state_dir)
{
    char link[PATH_MAX], target[PATH_MAX];
    while (find(client, state_dir, false, link, target))
        if (!st_file_remove(link))
            break;
}

bool client_shared_other(const char *client, const char *state_dir, char other[PATH_MAX])
{
    char link[PATH_MAX];
    return find(client, state_dir, true, link, other);
}
