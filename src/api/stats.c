/* stats.c - see api/internal/front_stats.h. */
#include "api/internal/front_stats.h"

#include "api/coordination/ledger_access.h"
#include "engine/sync/unsent.h"

static enum st_code note_time(void *time_ms, const struct st_ledger_event *e)
{
    if (e->command != NULL)
        *(uint64_t *)time_ms = e->command->time_ms;
    return ST_SCAN_STOP;
}

/* The entries are in the order of their times, as far as the clocks agree. So it bisects. */
static uint64_t entries_before(struct st_ledger *ledger, uint64_t count, uint64_t since_ms)
{
    uint64_t low = 0, high = count;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        uint64_t time_ms = 0;
        (void)st_ledger_events(ledger, middle, 1, note_time, &time_ms);
        if (time_ms < since_ms)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* A ledger that is missing or damaged is a pending item, which `status` still has to show. */
static int count_entries(strata *s, struct st_stats *out)
{
    int code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_position(s->ledger, &out->strong));
    if (code == STRATA_OK && out->since_ms != 0)
        out->strong -= entries_before(s->ledger, out->strong, out->since_ms);
    return code == STRATA_UNAVAILABLE || code == STRATA_DAMAGED ? STRATA_OK : code;
}

int st_stats_get(strata *s, struct st_stats *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_index_totals totals;
    struct st_layer_records records;
    st_index_totals(s->index, &totals);
    code = st_lib_end_with(s, st_index_layers(s->index, &records));
    if (code != STRATA_OK)
        return code;

    /* A fetch of the ledger is no sync: it sends and confirms nothing, and each health check makes one. */
    *out = (struct st_stats){.eventual = records.eventual,
                             .causal = records.causal,
                             .synced_ms = st_sync_succeeded_ms(&s->log)};

    /* The shares need one period. So if the index has not counted the old records, the old entries
     * are left out too. */
    if (records.all < totals.records)
        out->since_ms = records.all > 0 ? records.first_ms : s->log.env->wall_ms(s->log.env->ctx);
    return count_entries(s, out);
}
