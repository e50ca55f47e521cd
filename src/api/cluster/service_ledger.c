/* service_ledger.c - see service_ledger.h. */
#include "api/internal/service_ledger.h"

#include "api/coordination/ledger_access.h"
#include "api/handle/secret_guard.h"
#include "api/replicas/format_raising.h"
#include "engine/strong/ledger/etcd_client.h"
#include "engine/strong/ledger/etcd_cluster.h"

/* The service runs for months. After a failure, it opens the ledger again, which a person may have
 * removed or restored. */
static int result_of(strata *s, enum st_code code)
{
    if (st_lib_ledger_code(s, code) != STRATA_OK) {
        st_ledger_close(s->ledger);
        s->ledger = NULL;
    }
    return code;
}

/* --- moving ----------------------------------------------------------------------------------- */

static int open_for(strata *s, const char *person)
{
    int code = st_lib_text_check(s, "operator's name", person, true);
    return code == STRATA_OK ? st_lib_ledger_open_writable(s) : code;
}

int st_cluster_move_in(strata *s, uint64_t cluster, const char *person)
{
    int code = open_for(s, person);
    if (code != STRATA_OK)
        return code;
    return result_of(s, st_ledger_move_in(s->ledger, cluster, s->log.identity.replica, person));
}

int st_cluster_attach(strata *s, uint64_t cluster)
{
    const struct st_identity *id = &s->log.identity;
    struct st_fault fault = {0};
    if (st_ledger_found(s->log.env, s->log.alloc, s->log.dir, id->workspace, id->name, false,
                        &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? result_of(s, st_ledger_attach(s->ledger, cluster, id->replica))
                             : code;
}

int st_cluster_detach(strata *s)
{
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? result_of(s, st_ledger_detach(s->ledger)) : code;
}

int st_cluster_move_out(strata *s, const char *person)
{
    int code = open_for(s, person);
    return code == STRATA_OK ? result_of(s, st_ledger_move_out(s->ledger, person)) : code;
}

int st_cluster_force(strata *s, const char *person, const char *reason)
{
    int code = st_lib_text_check(s, "reason", reason, true);
    if (code == STRATA_OK)
        code = st_screen_reason(s, person, reason);
    if (code == STRATA_OK)
        code = open_for(s, person);
    return code == STRATA_OK ? result_of(s, st_ledger_recover(s->ledger, person, reason)) : code;
}

/* --- following, machines, upkeep -------------------------------------------------------------- */

int st_cluster_ledger(strata *s, struct st_cluster_ledger *out)
{
    *out = (struct st_cluster_ledger){.state = ST_CLUSTER_NONE};
    int code = st_lib_ledger_open(s);
    if (code == STRATA_UNAVAILABLE) /* this copy has no ledger */
        return STRATA_OK;
    return code == STRATA_OK ? result_of(s, st_ledger_cluster_state(s->ledger, out)) : code;
}

int st_cluster_follow(strata *s, uint64_t wait_ms)
{
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? result_of(s, st_ledger_watch(s->ledger, wait_ms)) : code;
}

int st_cluster_announce(strata *s, const char *note)
{
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? result_of(s, st_ledger_announce(s->ledger, note)) : code;
}

int st_cluster_upkeep(strata *s)
{
    int code = st_lib_ledger_open_writable(s);
    if (code == STRATA_OK)
        code = result_of(s, st_ledger_upkeep(s->ledger));
    if (code == STRATA_OK)
        st_format_review_in_cluster(s);
    return code;
}

int st_cluster_make_room(strata *s)
{
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? result_of(s, st_ledger_make_room(s->ledger)) : code;
}

/* --- etcd itself ------------------------------------------------------------------------------ */

int st_cluster_call(strata *s, const char *path, const char *json, uint64_t wait_ms,
                    const char **reply)
{
    ST_AUTO(st_etcd_client_close) struct st_etcd_client c = {0};
    st_etcd_client_open(&c, s->log.alloc, s->log.dir);
    st_buf_add_text(&c.body, json);
    enum st_etcd_outcome outcome = st_etcd_post(&c, path, 0, st_etcd_now_ms() + wait_ms);
    if (outcome == ST_ETCD_FULL || outcome == ST_ETCD_REJECTED)
        return st_lib_fail(s, ST_CONFLICT, "%s", c.why);
    if (outcome != ST_ETCD_ANSWERED)
        return st_lib_fail(s, ST_UNAVAILABLE, "%s", c.why);
    st_arena_reset(&s->arena);
    *reply = st_arena_text(&s->arena, st_buf_str(&c.text));
    return *reply != NULL ? STRATA_OK : st_lib_no_memory(s);
}
