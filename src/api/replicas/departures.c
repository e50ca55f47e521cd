/*
 * departures.c - which replicas have left, so that the others agree without them.
 *
 * After `uninit`, a replica says so itself, and takes that back when it shares again. A retired one may be
 * gone, so an operator says it elsewhere. That fact has the time of the replica's last record, by its own
 * clock. So any later record brings it back, whatever version it runs.
 */
#include "api/replicas/replicas.h"

#include "api/facts/facts.h"
#include "engine/store/log/lanes.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

bool st_replica_has_own_fact(strata *s, const char *suffix)
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    bool is_set = st_replica_fact_is_set(s, s->replica_id, suffix);
    st_lib_end(s);
    return is_set;
}

bool st_replica_has_left(strata *s)
{
    return st_replica_has_own_fact(s, ST_REPLICA_HAS_LEFT);
}

int st_replica_announce_leaving(strata *s)
{
    ST_AUTO(st_own_links_release) struct st_own_links links;
    int code = st_own_links_read(s, &links);

    /* No replica waits for an ephemeral clone. */
    bool is_awaited = links.count > 0 && !st_log_is_ephemeral(&s->log);
    return code == STRATA_OK && is_awaited ? st_replica_announce(s, ST_REPLICA_HAS_LEFT, true)
                                           : code;
}

int st_replica_announce_return(strata *s)
{
    return st_replica_announce(s, ST_REPLICA_HAS_LEFT, false);
}

void st_replica_read_departure(strata *s, struct st_replica_state *r, uint64_t *retired_ms)
{
    r->has_left = st_replica_fact_is_set(s, r->id, ST_REPLICA_HAS_LEFT);
    *retired_ms = 0;

    struct st_attribute a;
    if (st_fact_read(s, ST_REPLICAS_ENTITY, st_replica_attribute(r->id, ST_REPLICA_RETIRED).text,
                     &a) != ST_OK)
        return;
    for (size_t i = 0; a.present && i < a.count; i++) {
        struct st_str value = a.items[i].value;
        uint64_t time_ms;
        if (st_take_digits(&value, INT64_MAX, &time_ms))
            *retired_ms = MAX(*retired_ms, time_ms);
    }
}

static enum st_code read_last_heard(strata *s, uint64_t replica, uint64_t *time_ms)
{
    const struct st_state *state;
    struct st_other_replica *others = NULL;
    size_t count = 0;
    enum st_code code = st_index_state(s->index, &state);
    if (code == ST_OK)
        code = st_other_replicas(s, state, &others, &count);

    for (size_t i = 0; code == ST_OK && i < count; i++) {
        if (others[i].replica != replica)
            continue;
        ST_AUTO(st_confirmation_release) struct st_confirmation c;
        code = st_confirmation_read(s, state, &others[i], &c);
        *time_ms = c.time_ms;
    }
    return code;
}

bool st_replica_is_gone(strata *s, uint64_t replica)
{
    char id[17];
    uint64_t heard_ms = 0, retired_ms;
    (void)snprintf(id, sizeof id, "%016" PRIx64, replica);
    struct st_replica_state state = {.id = id};
    st_replica_read_departure(s, &state, &retired_ms);
    bool is_retired = retired_ms != 0 && read_last_heard(s, replica, &heard_ms) == ST_OK &&
                      heard_ms <= retired_ms;
    return state.has_left || is_retired;
}

bool st_replica_has_gone(strata *s, uint64_t replica)
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    bool has_gone = st_replica_is_gone(s, replica);
    st_lib_end(s);
    return has_gone;
}

struct wanted_name {
    strata *s;
    const char *name;
};

static enum st_code stop_at_user(void *arg, uint64_t replica, uint64_t)
{
    const struct wanted_name *search = arg;
    bool has_name = strcmp(st_lib_replica_name(search->s, replica), search->name) == 0;
    return has_name && !st_replica_has_gone(search->s, replica) ? ST_EXISTS : ST_OK;
}

bool st_replica_name_is_in_use(strata *s, const char *name)
{
    return st_lib_names_each(s, stop_at_user, &(struct wanted_name){s, name}) != ST_OK;
}

int st_replica_note_retired(strata *s, uint64_t replica)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    char id[17], value[24];
    uint64_t heard_ms = 0, retired_ms;
    (void)snprintf(id, sizeof id, "%016" PRIx64, replica);
    st_replica_read_departure(s, &(struct st_replica_state){.id = id}, &retired_ms);
    code = st_lib_end_with(s, read_last_heard(s, replica, &heard_ms));
    if (code != STRATA_OK || heard_ms <= retired_ms)
        return code;

    struct st_replica_attribute name = st_replica_attribute(id, ST_REPLICA_RETIRED);
    (void)snprintf(value, sizeof value, "%" PRIu64, heard_ms);
    const strata_op op = {STRATA_SET, ST_REPLICAS_ENTITY, name.text, value,
                          .value_size = STRATA_NUL};
    return strata_write(s, &op, 1, 0, NULL, NULL);
}
