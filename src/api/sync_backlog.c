/* sync_backlog.c - what the agreed remotes lack, without asking them. */
#include "api/internal/public_remote.h"
#include "api/workspace.h"

#include "engine/strong/ledger/git_ledger.h"
#include "engine/sync/unsent.h"

struct backlog_visit {
    strata *s;
    int (*visit)(void *arg, const strata_sync_backlog *backlog);
    void *arg;
};

static int visit_remote(void *arg, const char *remote)
{
    const struct backlog_visit *v = arg;
    struct st_unsent unsent;
    if (st_unsent_read(&v->s->log, remote, &unsent) != ST_OK)
        return st_lib_fault(v->s, &v->s->log.fault);
    if (st_lib_ledger_is_on(v->s, remote) && !st_git_ledger_has_unsent(v->s->ledger) &&
        !st_ledger_has_public_hold(v->s, ST_PROBE_NEVER))
        unsent = (struct st_unsent){.known = true};

    strata_sync_backlog backlog = {.remote = remote,
                                   .records = unsent.records,
                                   .known = unsent.known,
                                   .failed_ms = unsent.failed_ms,
                                   .failure = unsent.failure};
    return v->visit(v->arg, &backlog);
}

int strata_sync_backlog_each(strata *s, int (*visit)(void *arg, const strata_sync_backlog *backlog),
                             void *arg)
{
    ST_ENTER(s);
    return strata_sync_remotes(s, visit_remote, &(struct backlog_visit){s, visit, arg});
}
