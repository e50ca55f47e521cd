/* heartbeats.c - an agent's signs of life, and its status. */
#include "api/handle/handle.h"

#include "engine/store/log/heartbeat_slots.h"

static int record_status(strata *s, const char *status)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    st_key_status(&key, st_str_of(s->agent));
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_str value;
    struct st_status_row row;
    bool same = !key.failed && kv->get(kv->ctx, st_buf_str(&key), &value) == ST_OK &&
                st_status_decode(st_buf_str(&key), value, &row) == ST_OK &&
                st_str_equal(row.status, st_str_of(status)) && row.incarnation == s->incarnation;
    st_lib_end(s);
    if (!same) {
        struct st_op op = {.kind = ST_OP_BEAT, .value = st_str_of(status)};
        struct st_record r = st_lib_record(s, &op, 1);
        code = st_lib_append(s, &r, NULL, NULL, 0);
    }
    if (code == STRATA_OK)
        strcpy(s->last_status, status);
    return code;
}

int strata_beat(strata *s, const char *status)
{
    ST_ENTER(s);
    if (s->agent[0] == '\0')
        return st_lib_fail(s, ST_USAGE, "a heartbeat needs an agent's name");
    if (status != NULL) {
        size_t n = strlen(status);
        if (n > ST_STATUS_SIZE_MAX)
            return st_lib_fail(s, ST_LIMIT, "the status is %zu bytes long; the limit is %d", n,
                               ST_STATUS_SIZE_MAX);
        if (st_status_check(st_str_of(status)) != ST_OK)
            return st_lib_fail(
                s, ST_INVALID,
                "the status has line breaks, control characters or invalid UTF-8; it is "
                "one line");
    }
    struct st_slot slot = {.time_ms = s->log.env->wall_ms(s->log.env->ctx),
                           .replica = s->log.identity.replica,
                           .incarnation = s->incarnation};
    strcpy(slot.agent, s->agent);
    if (st_heartbeat_beat(&s->log, &slot, &s->slot_fd) != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    if (status != NULL && status[0] != '\0' && strcmp(status, s->last_status) != 0)
        return record_status(s, status);
    return STRATA_OK;
}
