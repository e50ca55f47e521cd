/*
 * stored_logins.c - the access tokens that are stored with a remote's URL.
 *
 * A line of `remotes` that begins with a URL may have the only copy of its login. That stays, and only Git gets to
 * see it. Any other login in <state>/sync is spare, because Git has the URL of a named remote.
 */
#include "engine/sync/sync_internal.h"

#include "base/git/git_url.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

struct login_sweep {
    const struct st_env *env;
    struct st_pathname dir;
    enum st_sync_logins which;
    bool has_failed;
};

static bool begins_with_url(const char *line)
{
    size_t scheme_size = strcspn(line, ":\t");
    return st_text_starts(st_str_of(line + scheme_size), "://");
}

/* Returns whether it has removed a login. */
static bool remove_logins(char *text, enum st_sync_logins which)
{
    size_t size = strlen(text);
    char *end = text;
    for (char *rest = text; rest != NULL;) {
        char *line = strsep(&rest, "\n");
        if (which == ST_SYNC_ALL_LOGINS || !begins_with_url(line))
            st_git_remove_logins(line);

        size_t line_size = strlen(line);
        memmove(end, line, line_size + 1);
        end += line_size;
        if (rest != NULL)
            *end++ = '\n';
    }
    return strlen(text) < size;
}

static int sweep_file(void *arg, const char *name)
{
    struct login_sweep *sweep = arg;
    bool has_consents = strcmp(name, "remotes") == 0;
    bool is_note =
        st_text_starts(st_str_of(name), "sent-") || st_text_starts(st_str_of(name), "failed-");
    if (!has_consents && !is_note)
        return 0;

    struct st_pathname path = st_path_in(sweep->dir.text, "%s", name);
    struct st_fault ignored;
    char *text = st_file_read(path.text, SIZE_MAX, NULL);
    sweep->has_failed |= text == NULL;
    if (text != NULL && remove_logins(text, has_consents ? sweep->which : ST_SYNC_ALL_LOGINS))
        sweep->has_failed |=
            st_file_put(sweep->env, path.text, st_str_of(text), true, &ignored) != ST_OK;
    free(text);
    return 0;
}

bool st_sync_remove_logins(const struct st_env *env, const char *state_dir,
                           enum st_sync_logins which)
{
    struct login_sweep sweep = {.env = env, .dir = st_path_in(state_dir, "sync"), .which = which};
    return env->list(env->ctx, sweep.dir.text, sweep_file, &sweep) == 0 && !sweep.has_failed;
}

static char *read_with_logins(const char *state_dir)
{
    return st_file_read(st_path_in(state_dir, "sync/remotes").text, SIZE_MAX, NULL);
}

char *st_sync_read_consents(const char *state_dir)
{
    char *text = read_with_logins(state_dir);
    if (text != NULL)
        st_git_remove_logins(text);
    return text;
}

/* 0.7.0 added a line for each new token, so the last one counts. */
void st_sync_stored_login(const struct st_sync *y, char out[ST_REMOTE_SIZE])
{
    char *text = read_with_logins(y->log->dir);
    (void)snprintf(out, ST_REMOTE_SIZE, "%s", y->remote);
    for (char *rest = text; rest != NULL;) {
        char *line = strsep(&rest, "\n");
        const char *stored = strsep(&line, "\t");
        char bare[ST_REMOTE_SIZE];
        st_git_url_without_login(stored, bare, sizeof bare);
        if (strcmp(bare, y->remote) == 0 && strcmp(bare, stored) != 0)
            (void)snprintf(out, ST_REMOTE_SIZE, "%s", stored);
    }
    free(text);
}
