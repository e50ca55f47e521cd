/*
 * fetch.c - fetches all of Strata's references with one request, into one name space for each remote.
 */
#include "engine/sync/sync_internal.h"

#include "base/git/git_refusal.h"
#include "base/git/git_repair.h"

#include <stdio.h>

void st_sync_advise(struct st_sync *y, enum st_code code)
{
    if (code == ST_UNAVAILABLE && st_git_is_refusal(y->git.answer))
        st_hint(&y->fault, "nothing was exchanged; %s",
                st_git_refusal_advice(y->git.answer, y->remote, y->fault.message));
    else if (code == ST_UNAVAILABLE)
        st_hint(&y->fault, "nothing was exchanged; check whether `git ls-remote %.200s` works here",
                y->remote);
}

/* The user's own `git fetch` writes the same references, and of two that overlap, one can fail. */
static bool has_met_other_fetch(const struct st_git_call *call)
{
    return st_git_mentions(call->message, ST_GIT_ARGS("cannot lock ref", "unable to update local"));
}

/* Git prunes before it downloads. So if a fetch that is not atomic breaks off, the clone may have neither the old
 * reference of a replica nor its new one. A state that is restored then would record that replica's lines again. */
enum st_code st_sync_fetch(struct st_sync *y)
{
    char all[ST_REMOTE_SIZE + 32];
    (void)snprintf(all, sizeof all, "+" ST_REF_PREFIX "*:%s*", y->space);
    const char *const *atomic =
        ST_GIT_ARGS(ST_GIT_FETCH, ST_GIT_METERED, "--prune", "--atomic", "--", y->address, all);
    const char *const *before_git_2_31 =
        ST_GIT_ARGS(ST_GIT_FETCH, ST_GIT_METERED, "--prune", "--", y->address, all);

    struct st_git_call call = {.args = atomic, .network = true};
    st_sync_say(y, "fetching");
    enum st_code code = st_git_must(&y->git, &call);
    if (call.status == ST_GIT_UNKNOWN_OPTION) {
        call.args = before_git_2_31;
        code = st_git_must(&y->git, &call);
    }

    bool may_work_now = code != ST_OK && (has_met_other_fetch(&call) ||
                                          st_git_repair_after(y->git.dir, code, y->git.answer));
    if (may_work_now)
        code = st_git_must(&y->git, &call);

    st_point(y->log, "sync.fetched");
    st_sync_advise(y, code);
    return code;
}
