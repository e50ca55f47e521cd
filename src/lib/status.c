/* status.c - the workspace as a whole: its size, its copies, its checksum. */
#include "lib/base/handle.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

int strata_status_get(strata *s, strata_status *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    struct st_index_totals t;
    char waiting[32];
    st_index_totals(s->index, &t);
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
    code = st_lib_end_with(s, st_lib_replicas(s, &out->replicas, &out->replica_count));
    snprintf(out->digest, sizeof out->digest, "%016" PRIx64 "%016" PRIx64, t.digest[1],
             t.digest[0]);
    (void)st_file_head(st_path_in(s->log.dir, "waiting").text, waiting, sizeof waiting);
    out->waiting = strtoull(waiting, NULL, 10);
    out->quarantined = st_tree_measure(st_path_in(s->log.dir, "quarantine").text, 0).size;
    out->log_size = st_tree_measure(st_path_in(s->log.dir, "log").text, 1).size;
    return code;
}
