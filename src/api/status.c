/* status.c - the workspace as a whole: its size, its copies, its checksum. */
#include "api/files/conflicts/pending_conflicts.h"
#include "api/handle/handle.h"

#include "engine/core/ephemeral.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static int cannot_read(strata *s, int error, const char *name)
{
    struct st_fault fault;
    st_fail_system(&fault, -error, "cannot read %s/%s", s->log.dir, name);
    return st_lib_fault(s, &fault);
}

/* Each writer has a directory. With more of them, a look into each would take most of the time. */
#define MEASURED_WRITERS_MAX 32

static int measure(strata *s, const struct st_index_totals *totals, strata_status *out)
{
    char waiting[32];
    if (st_file_head(st_path_in(s->log.dir, "waiting").text, waiting, sizeof waiting) < 0 &&
        st_machine_failed(errno))
        return cannot_read(s, errno, "waiting");
    struct st_tree_sum quarantine = st_tree_measure(st_path_in(s->log.dir, "quarantine").text, 0);
    if (quarantine.error != 0)
        return cannot_read(s, quarantine.error, "quarantine");
    out->waiting = strtoull(waiting, NULL, 10);
    out->quarantined = quarantine.size;

    /* The index has read the logs whole, unless records wait or a snapshot stands for some. */
    bool index_knows_size = out->waiting == 0 && totals->base.generation == 0;
    if (index_knows_size && totals->writers > MEASURED_WRITERS_MAX) {
        out->log_size = totals->records_size;
        return STRATA_OK;
    }

    struct st_tree_sum log = st_tree_measure(st_path_in(s->log.dir, "log").text, 1);
    if (log.error != 0)
        return cannot_read(s, log.error, "log");
    out->log_size = log.size;
    return STRATA_OK;
}

/* Ephemeral clones share one replica's id, but are no machine that anyone has to look after. */
static enum st_code list_lasting_replicas(strata *s, strata_status *out)
{
    const strata_replica_info *all = NULL;
    size_t count = 0;
    enum st_code code = st_lib_replicas(s, &all, &count);
    strata_replica_info *lasting = st_arena_take(&s->arena, (count + 1) * sizeof *lasting);
    if (code != ST_OK || lasting == NULL)
        return code != ST_OK ? code : ST_NO_MEMORY;

    out->replicas = lasting;
    for (size_t i = 0; i < count; i++)
        if (!st_replica_is_ephemeral(strtoull(all[i].id, NULL, 16)))
            lasting[out->replica_count++] = all[i];
    return ST_OK;
}

int strata_status_get(strata *s, strata_status *out)
{
    ST_ENTER(s);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    struct st_index_totals t;
    st_index_totals(s->index, &t);
    enum st_code counted = st_conflicts_count(s, &t.pending);
    if (counted != ST_OK)
        return st_lib_end_with(s, counted);

    *out = (strata_status){
        .workspace = s->workspace_id,
        .replica = s->replica_id,
        .name = s->log.identity.name,
        .state_dir = s->log.dir,
        .epoch = (uint32_t)st_epoch_ordinal(s->log.identity.epoch),
        .read_only = s->log.read_only,
        .records = t.records,
        .attributes = t.attributes,
        .pending = t.pending,
        .unseen = t.unseen,
        .index_behind = t.behind,
    };
    code = st_lib_end_with(s, list_lasting_replicas(s, out));
    snprintf(out->digest, sizeof out->digest, "%016" PRIx64 "%016" PRIx64, t.digest[1],
             t.digest[0]);
    return code == STRATA_OK ? measure(s, &t, out) : code;
}
