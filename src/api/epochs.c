/* epochs.c - warns before the epochs run out (engine/store/log/log_epoch_folding.h). */
#include "api/handle/handle.h"

#include <inttypes.h>
#include <stdio.h>

#define LOW_FROM (ST_FOLDED_EPOCHS_MAX / 2)

/* Counts the epochs, unless they are surely few: each has a record. `status` and `pending` ask, so this
 * avoids loading each writer. Without a snapshot, the index has counted them. */
static enum st_code count_epochs(strata *s, size_t *used)
{
    struct st_index_totals totals;
    st_index_totals(s->index, &totals);
    if (totals.records < LOW_FROM)
        return ST_OK;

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

static void describe(strata_epochs *e)
{
    uint64_t restarts = e->used - e->copies;
    const char *cause = e->copies > restarts
                            ? "most were used by new replicas, such as fresh clones in CI"
                            : "most were used by restarts, restores or copied state directories";
    (void)snprintf(e->text, sizeof e->text,
                   "this workspace has used %" PRIu64 " of its %" PRIu64
                   " epochs, and %s (replicas: %" PRIu64 ", restarts: %" PRIu64 ")",
                   e->used, e->limit, cause, e->copies, restarts);
}

int strata_epochs_run_low(strata *s, bool *low, strata_epochs *out)
{
    ST_ENTER(s);
    *low = false;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    size_t used = 0;
    uint64_t copies = 0;
    enum st_code got = count_epochs(s, &used);
    bool is_low = got == ST_OK && used >= LOW_FROM;
    if (is_low)
        got = st_index_each_replica(s->index, count_copy, &copies);
    code = st_lib_end_with(s, got);
    if (code != STRATA_OK || !is_low)
        return code;

    *low = true;
    *out = (strata_epochs){
        .used = used, .limit = ST_FOLDED_EPOCHS_MAX, .copies = copies, .folded = true};
    describe(out);
    return STRATA_OK;
}

int strata_epochs_fold(strata *s)
{
    ST_ENTER(s);
    return s->log.read_only ? strata_check(s) : STRATA_OK;
}
