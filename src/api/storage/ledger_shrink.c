/* ledger_shrink.c - see ledger_shrink.h. */
#include "api/storage/ledger_shrink.h"

#include "api/coordination/dead_jobs.h"
#include "api/coordination/ledger_access.h"
#include "api/storage/redact.h"
#include "engine/strong/ledger/etcd_cluster.h"
#include "engine/strong/ledger/rewrite.h"

int strata_commands_dropped(strata *s, uint64_t *position)
{
    ST_ENTER(s);
    *position = 0;
    int code = st_lib_ledger_open(s);
    return code == STRATA_OK ? st_lib_ledger_code(s, st_ledger_base(s->ledger, position)) : code;
}

static int drop_entries(strata *s, uint64_t before_ms, uint64_t *count)
{
    struct st_log *log = &s->log;
    struct st_ledger *scratch = NULL;
    if (st_log_allow_snapshots(log) != ST_OK ||
        st_ledger_open(&scratch, log->env, log->alloc, log->dir, true, log->what, log->wait_ms,
                       &log->fault) != ST_OK)
        return st_lib_fault(s, &log->fault);
    int code = st_lib_ledger_code(s, st_ledger_shrink(s->ledger, scratch, before_ms, count));
    st_ledger_close(scratch);
    if (code == STRATA_OK && *count > 0)
        code = st_lib_note_rewritten(s);
    return code == STRATA_OK ? st_lib_ledger_code(s, st_ledger_republish(s->ledger)) : code;
}

int st_lib_ledger_shrink(strata *s, uint64_t before_ms, bool dry_run, struct st_shrunk *out)
{
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx), base = 0;
    *out = (struct st_shrunk){0};
    if (before_ms == 0 || !st_ledger_exists(s->log.env, s->log.dir))
        return STRATA_OK;
    int code = st_lib_ledger_open(s);
    if (code == STRATA_OK && !dry_run && st_lib_carries_records(s))
        code = st_dead_jobs_record(s);
    if (code == STRATA_OK && !dry_run && st_ledger_here(s->ledger))
        code = strata_op_prune(s, now_ms > before_ms ? now_ms - before_ms : 0, &out->results);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_shrink(s->ledger, NULL, before_ms, &out->entries));
    if (code == STRATA_OK)
        code = strata_commands_dropped(s, &base);
    /* With a base, a killed process may have left the old log behind. */
    bool needed = !dry_run && (out->entries > 0 || base > 0);
    return code == STRATA_OK && needed ? drop_entries(s, before_ms, &out->entries) : code;
}
