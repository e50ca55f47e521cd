/*
 * agent_liveness.c - the list of agents, and which of them count as alive, silent or gone.
 * An agent is listed if it is a session, waits or has just waited, holds something, or has sent a heartbeat.
 */
#include "api/coordination/ledger_access.h"

#include "api/coordination/agent_heartbeats.h"
#include "api/coordination/claims.h"
#include "base/util/hash_map.h"
#include "engine/core/state_rows.h"
#include "engine/store/log/heartbeat_slots.h"

#include <stdlib.h>

/* Sessions come and go. One that has left nothing but its name is listed for a day. Milliseconds. */
#define SESSION_LISTED_MS (24u * 3600 * 1000)

struct agents {
    strata *s;
    strata_agent *list;
    size_t count, cap;
    struct st_map places; /* from a name to its index in the list, plus one */
    bool failed;
};

static strata_agent *agent_of(struct agents *a, struct st_str name)
{
    size_t place = st_map_get(&a->places, 0, name);
    if (place > 0)
        return &a->list[place - 1];
    if (!st_grow(&a->list, &a->cap, a->count + 1, sizeof *a->list)) {
        a->failed = true;
        return NULL;
    }
    const char *text = st_arena_text(&a->s->arena, name);
    if (text == NULL)
        return NULL;
    a->list[a->count] = (strata_agent){.agent = text, .replica = "", .status = ""};
    *st_map_at(&a->places, 0, st_str_of(text)) = a->count + 1;
    return &a->list[a->count++];
}

static enum st_code add_status(void *arg, struct st_str key, struct st_str value)
{
    struct agents *a = arg;
    struct st_status_row row;
    enum st_code code = st_status_decode(key, value, &row);
    if (code != ST_OK)
        return code;
    strata_agent *one = agent_of(a, row.agent);
    const char *status = st_arena_text(&a->s->arena, row.status);
    if (one == NULL || status == NULL)
        return ST_NO_MEMORY;
    one->status = status;
    one->status_ms = one->beat_ms = row.time.ms;
    one->replica = st_lib_replica_name(a->s, row.dot.writer.replica);
    return ST_OK;
}

static void add_slot(void *arg, const struct st_slot *slot)
{
    struct agents *a = arg;
    strata_agent *one = agent_of(a, st_str_of(slot->agent));
    uint64_t now = a->s->log.env->wall_ms(a->s->log.env->ctx);
    if (one == NULL || (one->beat_ms != 0 && st_time_is_later(one->beat_ms, slot->time_ms, now)))
        return;
    one->beat_ms = slot->time_ms;
    one->replica = st_lib_replica_name(a->s, slot->replica);
}

/* The start of a term is a sign of life, because the agent's commands or its process restart the
 * term. Only the clock that set the term can date it, and a reboot changes the clock. */
static void heard(struct agents *a, strata_agent *one, const struct st_lease *lease)
{
    const struct st_env *env = a->s->log.env;
    uint64_t now = env->wall_ms(env->ctx), at = lease->since_ms;
    struct st_term_now here = st_ledger_term(a->s->ledger, &lease->term);
    uint64_t term = lease->term.on[0].term_ns / ST_NS_PER_MS, left = here.left_ms;
    if (here.state == ST_TERM_AHEAD && left > 0 && left <= term && now > term - left &&
        st_time_is_later(now - (term - left), at, now))
        at = now - (term - left);
    if (one->beat_ms == 0 || st_time_is_later(at, one->beat_ms, now))
        one->beat_ms = at;
}

/* An agent with a current registration, claim or reservation is at work, whatever else is known of it. */
static enum st_code add_holder(void *arg, const struct st_lease *lease)
{
    struct agents *a = arg;
    bool claim = lease->kind == ST_LEASE_CLAIM;
    if (lease->holder.n == 0 || (!claim && !st_ledger_lease_holds(a->s->ledger, lease)))
        return ST_OK;
    strata_agent *one = agent_of(a, lease->holder);
    if (one == NULL)
        return ST_NO_MEMORY;
    struct st_lease named = *lease;
    named.holder = st_str_of(one->agent); /* with its NUL */
    if (claim && !st_claims_holds(a->s, &named))
        return ST_OK; /* the list still shows the agent that fell silent */
    if (lease->kind == ST_LEASE_AGENT)
        one->incarnation = lease->token;
    else if (claim)
        one->tasks++;
    if (claim && lease->since_ms > one->claimed_ms)
        one->claimed_ms = lease->since_ms;
    /* A server renews a reservation even while its agent is idle. */
    if (lease->kind != ST_LEASE_PATH)
        heard(a, one, lease);
    else if (one->beat_ms == 0)
        one->beat_ms = lease->since_ms;
    return ST_OK;
}

static enum st_code read_registry(strata *s, struct agents *a)
{
    if (s->ledger == NULL || st_ledger_begin(s->ledger) != ST_OK)
        return ST_OK; /* this copy has no ledger: it knows of no registration */
    enum st_code code = st_lease_each(st_ledger_rules(s->ledger), ST_LEASE_AGENT, add_holder, a);
    if (code == ST_OK)
        code = st_claim_held_each(st_ledger_rules(s->ledger), ST_STR(""), add_holder, a);
    if (code == ST_OK)
        code = st_lease_each(st_ledger_rules(s->ledger), ST_LEASE_PATH, add_holder, a);
    st_ledger_end(s->ledger);
    return code;
}

static int add_present(void *arg, const char *name)
{
    struct agents *a = arg;
    strata_presence p = strata_agent_presence(a->s, name);
    uint64_t now = a->s->log.env->wall_ms(a->s->log.env->ctx);
    bool recent = p.since_ms + SESSION_LISTED_MS > now;

    /* An idle agent waits again and again. It must not vanish between two waits. */
    bool has_just_waited = st_presence_waited_ms(a->s, name) + ST_ALIVE_MS > now;
    if (has_just_waited || (recent && st_presence_client(a->s, name).session != 0))
        (void)agent_of(a, st_str_of(name));
    return 0;
}

static void read_leases_of(struct agents *a, struct st_str agent)
{
    struct st_lease lease;
    if (a->s->ledger == NULL || st_ledger_begin(a->s->ledger) != ST_OK)
        return;
    struct st_rules *rules = st_ledger_rules(a->s->ledger);
    if (st_lease_read(rules, ST_LEASE_AGENT, agent, &lease) == ST_OK)
        (void)add_holder(a, &lease);
    (void)st_claim_held_each(rules, agent, add_holder, a);
    st_ledger_end(a->s->ledger);
}

int st_agent_is_listed(strata *s, const char *agent, bool *listed)
{
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    struct agents a = {.s = s};
    (void)st_lib_ledger_open(s);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    st_key_status(&key, st_str_of(agent));
    code = st_lib_end_with(s, st_kv_each(st_index_kv(s->index), &key, add_status, &a));
    read_leases_of(&a, st_str_of(agent));
    (void)add_present(&a, agent);
    *listed = a.count > 0;
    free(a.list);
    return st_map_release(&a.places) && !a.failed ? code : st_lib_no_memory(s);
}

static int compare_agents(const void *x, const void *y)
{
    return strcmp(((const strata_agent *)x)->agent, ((const strata_agent *)y)->agent);
}

/* A script may watch the heartbeats of a worker that has the same name. Its look must not pass for a
 * sign of that worker. */
static bool is_watched_by_caller(strata *s, const strata_agent *one)
{
    bool beats = one->replica[0] != '\0';
    return beats && strcmp(one->agent, s->agent) == 0 &&
           st_presence_client(s, s->agent).session == 0;
}

static void judge(strata *s, strata_agent *one, uint64_t now)
{
    one->presence = strata_agent_presence(s, one->agent);
    uint64_t sign_ms = one->presence.since_ms;
    if (is_watched_by_caller(s, one))
        sign_ms = st_presence_waited_ms(s, one->agent); /* a watcher only looks, and never waits */

    bool ended = one->presence.state == STRATA_PRESENCE_ENDED;
    if (sign_ms != 0 && (one->beat_ms == 0 || st_time_is_later(sign_ms, one->beat_ms, now)))
        one->beat_ms = sign_ms;
    if (one->beat_ms != sign_ms && !ended && one->presence.state != STRATA_PRESENCE_WAITING)
        one->presence = st_presence_of_sign(one->beat_ms, now);
    one->age_ms = now > one->beat_ms ? now - one->beat_ms : 0;
    one->state = ended                         ? STRATA_AGENT_GONE
                 : one->age_ms <= ST_ALIVE_MS  ? STRATA_AGENT_ALIVE
                 : one->age_ms <= ST_SILENT_MS ? STRATA_AGENT_SILENT
                                               : STRATA_AGENT_GONE;
}

int strata_agent_each(strata *s, int (*visit)(void *arg, const strata_agent *a), void *arg)
{
    ST_ENTER(s);
    (void)st_lib_ledger_open(s);
    int code = st_lib_begin(s), result = 0;
    if (code != STRATA_OK)
        return code;
    struct agents a = {.s = s};
    struct st_fault fault;
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code got = kv->scan(kv->ctx, ST_STR("b"), (struct st_str){"", 0}, add_status, &a);
    st_lib_end(s);
    if (got != ST_OK)
        code = st_lib_index_fault(s, got);
    if (code == STRATA_OK &&
        st_heartbeat_each(s->log.env, s->log.dir, add_slot, &a, &fault) != ST_OK)
        code = st_lib_fault(s, &fault);
    if (code == STRATA_OK && read_registry(s, &a) != ST_OK)
        code = st_lib_fail(s, ST_DAMAGED,
                           "the list of registered agents cannot be read; run `strata doctor`");
    (void)s->log.env->list(s->log.env->ctx, st_path_in(s->log.dir, "agents").text, add_present, &a);
    if ((!st_map_release(&a.places) || a.failed) && code == STRATA_OK)
        code = st_lib_no_memory(s);
    if (a.count > 1)
        qsort(a.list, a.count, sizeof *a.list, compare_agents);
    for (size_t i = 0; code == STRATA_OK && result == 0 && i < a.count; i++) {
        judge(s, &a.list[i], s->log.env->wall_ms(s->log.env->ctx));
        result = visit(arg, &a.list[i]);
    }
    free(a.list);
    return code == STRATA_OK && result < 0 ? result : code;
}
