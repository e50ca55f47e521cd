/* retired_replicas.c - see retired_replicas.h. */
#include "api/storage/retired_replicas.h"

#include "api/facts/facts.h"
#include "api/replicas/replicas.h"
#include "engine/core/ephemeral.h"
#include "engine/core/own_entities.h"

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
    bool has_name = strcmp(copy, st_lib_replica_name(s, replica)) == 0;
    bool is_replaced = st_replica_has_gone(s, replica) && st_replica_name_is_in_use(s, copy);
    return strcmp(copy, id) == 0 || (has_name && !is_replaced);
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
