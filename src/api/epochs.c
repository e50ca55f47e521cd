/* epochs.c - warns before the epochs run out, and makes room (engine/store/log/log_epoch_folding.h). */
#include "api/handle/handle.h"
#include "engine/store/log/log_epoch_folding.h"
#include "engine/strong/ledger/ledger.h"

#include <inttypes.h>
#include <stdio.h>

static struct st_pathname ledger_dir(const strata *s)
{
    return st_path_in(s->log.dir, "strong");
}

/* Counts the epochs, unless they are surely below half of the limit: each has a record.
 * `status` and `pending` ask, so this avoids loading each writer. Without folds, the context of this
 * copy lists all others. Without a snapshot, the index has counted them. */
static enum st_code count_epochs(strata *s, size_t limit, size_t *used)
{
    struct st_index_totals totals;
    st_index_totals(s->index, &totals);
    if (totals.records < limit / 2)
        return ST_OK;

    if (!s->log.identity.folds) {
        enum st_code code = st_state_context_count(st_index_kv(s->index), s->log.alloc,
                                                   st_log_writer(&s->log), used);
        ++*used;
        return code;
    }

    *used = totals.writers;
    if (totals.base.generation == 0)
        return ST_OK;

    const struct st_state *state;
    enum st_code code = st_index_state(s->index, &state);
    *used = state->applied.count;
    return code;
}

static enum st_code count_copy(void *copies, const struct st_replica_sum *sum)
{
    (void)sum;
    ++*(uint64_t *)copies;
    return ST_OK;
}

static void describe(strata_epochs *e, const char *owner)
{
    uint64_t restarts = e->used - e->copies;
    const char *cause = e->copies > restarts
                            ? "most were used by new replicas, such as fresh clones in CI"
                            : "most were used by restarts, restores or copied state directories";
    (void)snprintf(e->text, sizeof e->text,
                   "%s has used %" PRIu64 " of its %" PRIu64 " epochs, and %s (replicas: %" PRIu64
                   ", restarts: %" PRIu64 ")",
                   owner, e->used, e->limit, cause, e->copies, restarts);
}

int strata_epochs_run_low(strata *s, bool *low, strata_epochs *out)
{
    ST_ENTER(s);
    *low = false;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    size_t used = 0, limit = st_epochs_max(s->log.identity.folds);
    uint64_t copies = 0;
    enum st_code got = count_epochs(s, limit, &used);
    bool records_low = got == ST_OK && used >= limit / 2;
    if (records_low)
        got = st_index_each_replica(s->index, count_copy, &copies);
    code = st_lib_end_with(s, got);
    if (code != STRATA_OK)
        return code;

    size_t ledger_limit = st_epochs_max(false);
    size_t harmless = records_low && !s->log.identity.folds ? used : ledger_limit / 2 - 1;
    size_t ledger_used = st_epochs_without_folds(&s->log, ledger_dir(s).text, harmless);
    if (ledger_used > harmless) {
        *out = (strata_epochs){.used = ledger_used, .limit = ledger_limit, .copies = 1};
        describe(out, "the ledger of this replica");
    } else if (records_low) {
        *out = (strata_epochs){
            .used = used, .limit = limit, .copies = copies, .folded = s->log.identity.folds};
        describe(out, "this workspace");
    }
    *low = records_low || ledger_used > harmless;
    return STRATA_OK;
}

/* The records come first. Their format keeps older releases away from the ledger too. */
int strata_epochs_fold(strata *s)
{
    ST_ENTER(s);
    struct st_log *log = &s->log;
    if (log->read_only && !log->epochs_used_up)
        return strata_check(s);

    struct st_fault fault;
    enum st_code code = st_log_fold(log->env, log->alloc, log->dir, log->what, &fault);
    if (code == ST_OK && st_ledger_exists(log->env, log->dir))
        code = st_log_fold(log->env, log->alloc, ledger_dir(s).text, log->what, &fault);
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}
