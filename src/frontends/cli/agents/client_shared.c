/*
 * client_shared.c - which workspaces of this user need a client's shared entry:
 *
 *   $XDG_STATE_HOME/strata/CLIENT/REPLICA     (~/.local/state when it is not set)
 *
 * is a symbolic link to the workspace's state directory. It is made before the client is called, so
 * that a concurrent uninit sees it. A dangling link is ignored.
 */
#include "frontends/cli/agents/client_setup.h"

#include "base/os/this_process.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const char *directory_of(struct cli *c, const char *client)
{
    struct st_pathname dir;
    if (st_user_state_dir(&dir))
        return cli_format(c, "%s/%s", dir.text, client);
    errno = ENOENT;
    return NULL;
}

bool client_shared_add(struct cli *c, const char *client, const strata_init_result *made)
{
    const char *dir = directory_of(c, client);
    if (dir == NULL)
        return false;
    const char *path = cli_format(c, "%s/%s", dir, made->replica);
    (void)st_file_remove(path); /* of a workspace that was moved */
    return st_directory_make_above(path, 0700) && st_link_make(path, made->state_dir);
}

struct link_search {
    struct cli *c;
    const char *dir, *state_dir, *other;
};

static int visit_link(void *arg, const char *name)
{
    struct link_search *s = arg;
    char target[ST_PATH_SIZE], *link = cli_format(s->c, "%s/%s", s->dir, name);
    if (!st_link_read(link, target))
        return 0;
    if (strcmp(target, s->state_dir) == 0)
        (void)st_file_remove(link);
    else if (st_exists(target))
        s->other = cli_format(s->c, "%s", target);
    return 0;
}

const char *client_shared_remove(struct cli *c, const char *client, const char *state_dir)
{
    struct link_search s = {c, directory_of(c, client), state_dir, NULL};
    /* Look again after our link is gone: of two concurrent calls, one must find no other. */
    for (int pass = 0; pass < 2 && s.dir != NULL; pass++) {
        s.other = NULL;
        (void)st_env_posix()->list(NULL, s.dir, visit_link, &s);
    }
    return s.other;
}
