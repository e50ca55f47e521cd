/* status.c - the workspace as a whole: its size, its copies, its checksum. */
#include "lib/base/handle.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static uint64_t directory_size(const char *dir, const char *name, int depth)
{
    char path[ST_PATH_SIZE + 16];
    snprintf(path, sizeof path, "%s/%s", dir, name);
    return st_tree_measure(path, depth).size;
}

static uint64_t number_in(const char *dir, const char *name)
{
    char path[ST_PATH_SIZE + 16], text[32];
    snprintf(path, sizeof path, "%s/%s", dir, name);
    return st_file_head(path, text, sizeof text) > 0 ? strtoull(text, NULL, 10) : 0;
}

static bool fill_replicas(strata *s, const struct st_state *state, strata_status *out)
{
    uint64_t now = s->log.env->wall_ms(s->log.env->ctx);
    strata_replica_info *list = st_arena_take(&s->arena, (state->writer_count + 1) * sizeof *list);
    if (list == NULL)
        return false;
    uint64_t last = 0;
    for (size_t i = 0; i < state->writer_count; i++) {
        const struct st_writer_state *w = &state->writers[i];
        if (i == 0 || w->writer.replica != last) {
            char id[17];
            snprintf(id, sizeof id, "%016" PRIx64, w->writer.replica);
            list[out->replica_count++] = (strata_replica_info){
                .id = st_arena_text(&s->arena, st_str_of(id)),
                .name = st_lib_replica_name(s, w->writer.replica),
                .self = w->writer.replica == s->log.identity.replica,
            };
            if (st_version_of(s, w->writer.replica, &list[out->replica_count - 1].version) != ST_OK)
                return false;
        }
        last = w->writer.replica;
        strata_replica_info *r = &list[out->replica_count - 1];
        r->records += w->counter;
        if (w->time.ms > r->last_ms)
            r->last_ms = w->time.ms;
    }
    for (size_t i = 0; i < out->replica_count; i++)
        if (list[i].last_ms > now + ST_CLOCK_AHEAD_MS_MAX)
            list[i].ahead_ms = (int64_t)(list[i].last_ms - now);
    out->replicas = list;
    return true;
}

int strata_status_get(strata *s, strata_status *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    struct st_index_totals t;
    const struct st_state *state;
    *out = (strata_status){
        .workspace = s->workspace_id,
        .replica = s->replica_id,
        .name = s->log.identity.name,
        .state_dir = s->log.dir,
        .epoch = (uint32_t)st_epoch_ordinal(s->log.identity.epoch),
        .read_only = s->log.read_only,
    };
    enum st_code got = st_index_state(s->index, &state);
    if (got == ST_OK && !fill_replicas(s, state, out))
        got = ST_NO_MEMORY;
    st_index_totals(s->index, &t);
    if (got != ST_OK)
        code = st_lib_index_fault(s, got);
    st_lib_end(s);
    snprintf(out->digest, sizeof out->digest, "%016" PRIx64 "%016" PRIx64, t.digest[1],
             t.digest[0]);
    out->records = t.records;
    out->attributes = t.attributes;
    out->pending = t.pending;
    out->unseen = t.unseen;
    out->index_behind = t.behind;
    out->waiting = number_in(s->log.dir, "waiting");
    out->quarantined = directory_size(s->log.dir, "quarantine", 0);
    out->log_size = directory_size(s->log.dir, "log", 1);
    return code;
}
