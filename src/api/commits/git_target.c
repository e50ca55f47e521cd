/* git_target.c - see git_target.h. */
#include "api/commits/git_target.h"

#include "api/commits/composed.h"
#include "base/util/text_scan.h"
#include "strata.h"

#include <stdio.h>

enum st_code st_git_target_find(struct st_git *g, const char *name, struct st_git_target *out)
{
    *out = (struct st_git_target){.remote = ""};
    out->is_composed = st_target_has_members(name);
    (void)snprintf(out->branch, sizeof out->branch, "refs/heads/%s", name);
    if (out->is_composed)
        strcpy(out->branch, ST_COMPOSED_TARGET);
    memcpy(out->ref, out->branch, sizeof out->ref);
    if (out->is_composed || strchr(name, '/') == NULL)
        return ST_OK;

    ST_AUTO(st_buf_release) struct st_buf remotes = st_buf_new();
    if (!st_git_read(g, &remotes, "remote")) {
        st_git_no_answer(g, NULL);
        return g->fault->code;
    }

    /* A remote's name may have a slash as well. Git sorts them, so the longest that fits comes last. */
    for (struct st_str rest = st_buf_str(&remotes); rest.n > 0;) {
        struct st_str remote = st_take_until(&rest, '\n');
        if (remote.n == 0 || strncmp(name, remote.p, remote.n) != 0 || name[remote.n] != '/')
            continue;

        (void)snprintf(out->remote, sizeof out->remote, "%.*s", (int)remote.n, remote.p);
        (void)snprintf(out->branch, sizeof out->branch, "refs/heads/%s", name + remote.n + 1);
        (void)snprintf(out->ref, sizeof out->ref, "refs/remotes/%s", name);
    }
    return ST_OK;
}

static enum st_code fetch(struct st_git *g, const struct st_git_target *target, const char *refspec)
{
    const char *const args[] = {"fetch",
                                "--quiet",
                                "--no-tags",
                                "--no-write-fetch-head",
                                "--no-recurse-submodules",
                                "--",
                                target->remote,
                                refspec,
                                NULL};
    return st_git_must(g, &(struct st_git_call){.args = args, .network = true});
}

enum st_code st_git_target_fetch(struct st_git *g, const struct st_git_target *target)
{
    if (target->is_composed)
        return st_composed_import(g);
    if (target->remote[0] == '\0')
        return ST_OK;

    char refspec[2 * ST_GIT_REF_SIZE + 2];
    (void)snprintf(refspec, sizeof refspec, "+%s:%s", target->branch, target->ref);
    return fetch(g, target, refspec);
}

bool st_git_target_fetch_pin(struct st_git *g, const struct st_git_target *target,
                             const char *commit)
{
    if (st_git_has_commit(g, commit))
        return true;

    char pin[sizeof ST_LANDING_PINS + ST_OBJECT_ID_SIZE];
    (void)snprintf(pin, sizeof pin, ST_LANDING_PINS "%s", commit);
    return target->remote[0] != '\0' && fetch(g, target, pin) == ST_OK &&
           st_git_has_commit(g, commit);
}

enum st_code st_git_push_large_files(struct st_git *g, const char *common_dir, const char *remote,
                                     const char *commit)
{
    bool uses_lfs = st_is_directory(st_path_in(common_dir, "lfs/objects").text) &&
                    st_git_ask(g, NULL, "config", "filter.lfs.clean");
    if (!uses_lfs)
        return st_git_answered(g);

    const char *const args[] = {"lfs", "push", "--", remote, commit, NULL};
    return st_git_must(g, &(struct st_git_call){.args = args, .network = true});
}
