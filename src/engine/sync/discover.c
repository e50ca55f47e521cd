/* discover.c - which workspace the remotes of a clone carry, before there is a state. */
#include "engine/sync/sync_internal.h"

#include <stdio.h>
#include <sys/param.h>

/* How long a remote may take to say which references it has. Milliseconds: a slow line with a login
 * takes some seconds. */
#define ASK_MS 20000

/* The workspace of one commit. Skips an unreadable commit: a later sync refuses it. */
static uint64_t workspace_of(struct st_sync *y, const char *commit)
{
    struct st_manifest m;
    return st_manifest_parse(st_sync_entry(y, commit, "strata").p, &m) == ST_OK ? m.workspace : 0;
}

static enum st_code several(struct st_sync *y)
{
    st_fail(&y->fault, ST_CONFLICT, "%s has more than one Strata workspace", y->remote);
    return st_hint(
        &y->fault,
        "nothing was created; an operator must decide which of its refs under refs/strata to keep");
}

/* Only this first call has the short limit. The fetch of a large workspace takes longer. */
static enum st_code list_soon(struct st_sync *y)
{
    uint64_t given_ms = y->git.network_ms;
    y->git.network_ms = given_ms != 0 ? given_ms : ASK_MS;
    enum st_code code = st_sync_list(y);
    y->git.network_ms = given_ms;
    return code;
}

static enum st_code look_at(struct st_sync *y, const char *remote, bool look_only,
                            struct st_found *out)
{
    char url[ST_REMOTE_SIZE];
    enum st_code code = st_sync_remote(y, remote, url);
    if (code == ST_OK)
        code = out->fetches_all && !look_only ? st_sync_list_by_fetch(y) : list_soon(y);
    if (code != ST_OK || y->ref_count == 0)
        return code;

    uint64_t here = look_only ? MAX(out->wanted, 1) : 0;
    if (!look_only && !y->has_fetched)
        code = st_sync_list_by_fetch(y);
    for (size_t i = 0; !look_only && code == ST_OK && i < y->ref_count; i++) {
        uint64_t workspace = workspace_of(y, y->refs[i].fetched);
        if (workspace != 0 && here != 0 && workspace != here)
            return several(y);
        if (workspace != 0)
            here = workspace;
    }
    if (here != 0) {
        out->workspace = here;
        out->has_ledger = y->git_ledger.tip[0] != '\0';
        snprintf(out->remote, sizeof out->remote, "%s", y->remote);
    }
    return code;
}

/* A remote that cannot be reached is noted, and the next one is asked. */
static enum st_code ask(struct st_sync *y, const char *remote, bool look_only, struct st_found *out)
{
    enum st_code code = look_at(y, remote, look_only, out);
    if (code != ST_UNAVAILABLE && code != ST_TIMEOUT)
        return code;
    snprintf(out->unreached, sizeof out->unreached, "%s", remote);
    out->why_unreached = y->fault;
    return ST_OK;
}

bool st_sync_has_found(const struct st_found *found)
{
    if (found->wanted == 0)
        return found->workspace != 0 && (found->has_ledger || !found->fetches_all);
    return found->workspace == found->wanted && found->has_ledger;
}

static enum st_code ask_all(struct st_sync *y, bool look_only, struct st_found *out)
{
    const char *const args[] = {"remote", NULL};
    struct st_buf names = {.alloc = y->log->alloc};
    struct st_git_call call = {.args = args, .out = &names};
    bool needs_remote = out->wanted != 0 || out->fetches_all;
    enum st_code code = needs_remote ? ST_OK : ask(y, y->git.dir, look_only, out);
    if (code == ST_OK)
        code = st_git_must(&y->git, &call);
    for (char *rest = names.p; code == ST_OK && rest != NULL && !st_sync_has_found(out);) {
        const char *name = strsep(&rest, "\n");
        if (name[0] != '\0')
            code = ask(y, name, look_only, out);
    }
    st_buf_release(&names);
    return code;
}

enum st_code st_sync_discover(const struct st_env *env, const struct st_alloc *alloc,
                              const char *git_dir, const char *remote, bool look_only,
                              uint64_t network_ms, struct st_progress progress,
                              struct st_found *out, struct st_fault *fault)
{
    /* There is no log yet; only these members are used. */
    struct st_log log = {.env = env, .alloc = alloc};
    struct st_sync y = {.log = &log, .lock_fd = -1};
    *out = (struct st_found){.wanted = out->wanted, .fetches_all = out->fetches_all};
    enum st_code code = st_git_init(&y.git, alloc, git_dir, &y.fault);
    y.git.network_ms = network_ms;
    y.git.progress = progress;
    if (code == ST_OK)
        code = remote != NULL ? look_at(&y, remote, look_only, out) : ask_all(&y, look_only, out);
    if (code != ST_OK)
        *fault = y.fault;
    st_sync_end(&y);
    return code;
}
