/* stored_logins.c - removes the access tokens that releases up to 0.7.0 have stored with a remote's URL. */
#include "engine/sync/sync_internal.h"

#include "base/git/git_url.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

struct login_sweep {
    const struct st_env *env;
    struct st_pathname dir;
};

/* Returns the text without logins, or NULL. */
static char *read_without_logins(const char *path, bool *had_one)
{
    char *text = st_file_read(path, SIZE_MAX, NULL);
    *had_one = false;
    if (text == NULL)
        return NULL;

    size_t size = strlen(text);
    st_git_remove_logins(text);
    *had_one = strlen(text) < size;
    return text;
}

static int sweep_file(void *arg, const char *name)
{
    const struct login_sweep *sweep = arg;
    bool may_have_url = strcmp(name, "remotes") == 0 || st_text_starts(st_str_of(name), "sent-") ||
                        st_text_starts(st_str_of(name), "failed-");
    if (!may_have_url)
        return 0;

    struct st_pathname path = st_path_in(sweep->dir.text, "%s", name);
    struct st_fault ignored; /* the next sync tries again */
    bool had_login;
    char *text = read_without_logins(path.text, &had_login);
    if (had_login)
        (void)st_file_put(sweep->env, path.text, st_str_of(text), true, &ignored);
    free(text);
    return 0;
}

void st_sync_remove_logins(const struct st_env *env, const char *state_dir)
{
    struct login_sweep sweep = {env, st_path_in(state_dir, "sync")};
    (void)env->list(env->ctx, sweep.dir.text, sweep_file, &sweep);
}

/* A replica whose records travel with the ledger may never sync again. So each reader sweeps too. */
char *st_sync_read_consents(const struct st_env *env, const char *state_dir)
{
    bool had_login;
    char *text = read_without_logins(st_path_in(state_dir, "sync/remotes").text, &had_login);
    if (!had_login)
        return text;

    int lock = env->open(env->ctx, st_path_in(state_dir, "sync.lock").text,
                         ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (lock >= 0 && env->lock_try(env->ctx, lock) >= 0)
        st_sync_remove_logins(env, state_dir);
    st_fd_close(&lock);
    return text;
}
