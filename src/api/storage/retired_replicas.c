/* retired_replicas.c - see retired_replicas.h. */
#include "api/storage/retired_replicas.h"

#include "api/facts/facts.h"
#include "api/replicas/replicas.h"
#include "engine/core/ephemeral.h"
#include "engine/core/own_entities.h"
#include "engine/core/version_rows.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

bool st_lib_copy_is_retired(void *s, const char *commit)
{
    struct st_attribute a;
    if (st_lib_begin(s) != STRATA_OK)
        return false;
    bool retired = st_fact_read(s, ST_RETIRED_ENTITY, commit, &a) == ST_OK && a.present;
    st_lib_end(s);
    return retired;
}

static bool is_called(strata *s, uint64_t replica, const char *copy)
{
    char id[17];
    snprintf(id, sizeof id, "%016" PRIx64, replica);
    return strcmp(copy, id) == 0 || strcmp(copy, st_lib_replica_name(s, replica)) == 0;
}

int st_lib_copy_retire(strata *s, const struct st_sync *y, const char *copy)
{
    const char *commit = NULL;
    uint64_t replica = 0;
    size_t count = 0;
    for (size_t i = 0; i < y->ref_count; i++)
        if (st_sync_is_newest_of_another(y, i) && is_called(s, y->refs[i].replica, copy)) {
            commit = y->refs[i].id;
            replica = y->refs[i].replica;
            count++;
        }
    if (count != 1) {
        st_lib_fail(s, count == 0 ? ST_NOT_FOUND : ST_CONFLICT, "%.100s has %s called %.80s",
                    y->remote, count == 0 ? "no other replica" : "several replicas", copy);
        return st_lib_hint(
            s, "if an old Git ref is kept for a replica, `strata sync` shows that replica's id");
    }
    const strata_op op = {STRATA_SET, ST_RETIRED_ENTITY, commit, copy, .value_size = STRATA_NUL};
    int code =
        st_lib_copy_is_retired(s, commit) ? STRATA_OK : strata_write(s, &op, 1, 0, NULL, NULL);
    if (code == STRATA_OK)
        code = st_replica_note_retired(s, replica);
    if (code == STRATA_OK)
        st_lib_notice(
            s, "%s is retired: other replicas no longer wait for it, unless it syncs again", copy);
    return code;
}

/* A laptop may return after any time. But nobody can retire CI jobs, so their silence has to tell. */
static bool has_left(strata *s, const strata_replica_info *replica)
{
    if (st_replica_is_ephemeral(strtoull(replica->id, NULL, 16)))
        return replica->last_ms + ST_COPY_SILENT_MS < s->log.env->wall_ms(s->log.env->ctx);

    struct st_replica_state state = {.id = replica->id};
    uint64_t retired_ms;
    st_replica_read_departure(s, &state, &retired_ms);
    return state.has_left || retired_ms >= replica->last_ms;
}

int st_replicas_check_erasing(strata *s, const char *what)
{
    /* An earlier release no longer receives anything then. */
    if (st_format_is_current(s))
        return STRATA_OK;

    const char *release = "0.9.0";
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    const strata_replica_info *replicas;
    size_t count = 0;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_lib_replicas(s, &replicas, &count);
    for (size_t i = 0; got == ST_OK && i < count; i++) {
        bool is_older = st_version_is_older(st_str_of(replicas[i].version), st_str_of(release));
        if (is_older && !replicas[i].self && !has_left(s, &replicas[i]))
            st_buf_printf(&names, "%s%s", names.n > 0 ? ", " : "", replicas[i].name);
    }
    code = st_lib_end_with(s, names.failed ? ST_NO_MEMORY : got);
    if (code != STRATA_OK || names.n == 0)
        return code;

    st_lib_fail(s, ST_CONFLICT, "these replicas run a Strata before %s, which cannot %s: %s",
                release, what, names.p);
    return st_lib_hint(s,
                       "nothing was changed; upgrade them, and sync there and here. If one is gone "
                       "for good, run `strata sync --retire NAME`");
}
