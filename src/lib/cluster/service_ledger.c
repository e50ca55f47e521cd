/* service_ledger.c - see service_ledger.h. */
#include "lib/cluster/service_ledger.h"

#include "ledger/etcd_client.h"
#include "ledger/etcd_cluster.h"
#include "ledger/etcd_values.h"
#include "lib/ledger/ledger_access.h"

#include <inttypes.h>
#include <stdio.h>

_Static_assert((int)ST_CLUSTER_NEWER == (int)ST_STANDING_NEWER, "both list the same states");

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
    int code = st_lib_text_check(s, "name of the person", person, true);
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
        code = open_for(s, person);
    return code == STRATA_OK ? result_of(s, st_ledger_recover(s->ledger, person, reason)) : code;
}

/* --- following, machines, upkeep -------------------------------------------------------------- */

static void head_print(const struct st_machine_report *m, char out[ST_HEAD_SIZE])
{
    snprintf(out, ST_HEAD_SIZE, "%016" PRIx64 "%016" PRIx64, m->head[0], m->head[1]);
}

int st_cluster_ledger(strata *s, struct st_cluster_ledger *out)
{
    struct st_cluster_view view = {0};
    int code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = result_of(s, st_ledger_cluster_view(s->ledger, &view));
    else if (code == STRATA_UNAVAILABLE) /* this copy has no ledger */
        code = STRATA_OK;
    *out = (struct st_cluster_ledger){.state = (enum st_cluster_ledger_state)view.standing,
                                      .cluster = view.cluster,
                                      .machine = view.self.machine,
                                      .position = view.self.position,
                                      .generation = view.self.generation,
                                      .cut_off = view.cut_off,
                                      .full = view.full};
    head_print(&view.self, out->head);
    return code;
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

struct listing {
    strata *s;
    struct st_buf machines;
};

static enum st_code list_machine(void *arg, const struct st_machine_report *m, struct st_str note)
{
    struct listing *l = arg;
    struct st_cluster_machine one = {.machine = m->machine,
                                     .level = m->level,
                                     .position = m->position,
                                     .generation = m->generation,
                                     .wall_ms = m->wall_ms,
                                     .note = st_arena_text(&l->s->arena, note),
                                     .self = m->machine == l->s->log.identity.replica};
    head_print(m, one.head);
    st_buf_add(&l->machines, &one, sizeof one);
    l->machines.failed |= one.note == NULL;
    return ST_OK;
}

int st_cluster_machines(strata *s, const struct st_cluster_machine **out, size_t *count)
{
    struct listing l = {s, st_buf_new()};
    int code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = result_of(s, st_ledger_machines(s->ledger, list_machine, &l));
    struct st_cluster_machine *list = st_arena_take(&s->arena, l.machines.n + 1);
    if (list == NULL || l.machines.failed)
        code = st_lib_no_memory(s);
    else if (l.machines.n > 0)
        memcpy(list, l.machines.p, l.machines.n);
    *out = list;
    *count = code == STRATA_OK ? l.machines.n / sizeof *list : 0;
    st_buf_release(&l.machines);
    return code;
}

int st_cluster_upkeep(strata *s)
{
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? result_of(s, st_ledger_upkeep(s->ledger)) : code;
}

int st_cluster_make_room(strata *s)
{
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? result_of(s, st_ledger_make_room(s->ledger)) : code;
}

/* --- etcd itself ------------------------------------------------------------------------------ */

static int post(strata *s, struct st_etcd_client *c, const char *path, uint64_t wait_ms)
{
    enum st_etcd_outcome outcome = st_etcd_post(c, path, 0, st_etcd_now_ms() + wait_ms);
    if (outcome == ST_ETCD_ANSWERED)
        return STRATA_OK;
    bool refused = outcome == ST_ETCD_FULL || outcome == ST_ETCD_REJECTED;
    return st_lib_fail(s, refused ? ST_CONFLICT : ST_UNAVAILABLE, "%s", c->why);
}

static int lend(strata *s, struct st_str text, const char **out)
{
    st_arena_reset(&s->arena);
    *out = st_arena_text(&s->arena, text);
    return *out != NULL ? STRATA_OK : st_lib_no_memory(s);
}

int st_cluster_call(strata *s, const char *path, const char *json, uint64_t wait_ms,
                    const char **reply)
{
    ST_AUTO(st_etcd_client_close) struct st_etcd_client c = {0};
    st_etcd_client_open(&c, s->log.alloc, s->log.dir);
    st_buf_add_text(&c.body, json);
    int code = post(s, &c, path, wait_ms);
    return code == STRATA_OK ? lend(s, st_buf_str(&c.text), reply) : code;
}

static struct st_etcd_key text_key(uint64_t cluster, const char *name)
{
    return st_etcd_key(cluster, st_path_in("v", "%s", name).text);
}

int st_cluster_put(strata *s, uint64_t cluster, const char *name, const char *value)
{
    ST_AUTO(st_etcd_client_close) struct st_etcd_client c = {0};
    st_etcd_client_open(&c, s->log.alloc, s->log.dir);
    st_wire_add(&c.body, value != NULL ? "{'key':%k,'value':%k}" : "{'key':%k}",
                text_key(cluster, name).text, value);
    return post(s, &c, value != NULL ? "/v3/kv/put" : "/v3/kv/deleterange", s->log.wait_ms);
}

int st_cluster_get(strata *s, uint64_t cluster, const char *name, const char **value)
{
    ST_AUTO(st_etcd_client_close) struct st_etcd_client c = {0};
    st_etcd_client_open(&c, s->log.alloc, s->log.dir);
    st_wire_add(&c.body, "{'key':%k,'serializable':true}", text_key(cluster, name).text);
    int code = post(s, &c, "/v3/kv/range", s->log.wait_ms);
    if (code != STRATA_OK)
        return code;
    if (!st_wire_decode(st_buf_str(&c.text), &c.reply))
        return st_lib_fail(s, ST_UNAVAILABLE, "etcd's answer cannot be read");
    if (c.reply.count == 0)
        return st_lib_fail(s, ST_NOT_FOUND, "the cluster has no %s", name);
    return lend(s, c.reply.pairs[0].value, value);
}
