/*
 * agent_registration.c - the registry of agents: a lease of the agent's name, whose token is its
 * incarnation. Whatever the agent does extends it (lease_renewal.c).
 */
#include "api/coordination/claims.h"

/* A shorter lease ends before its renewal. */
#define TTL_MS_MIN 100

static int read_lease(strata *s, struct st_lease *lease)
{
    if (s->agent[0] == '\0')
        return st_lib_fail(
            s, ST_USAGE,
            "the handle has no agent to register: open the workspace with an agent's name");
    int code = st_lib_ledger_open(s);
    return code == STRATA_OK ? st_lib_lease_read(s, ST_LEASE_AGENT, s->agent, lease) : code;
}

int strata_agent_register(strata *s, bool takeover, uint64_t *incarnation)
{
    ST_ENTER(s);
    return strata_agent_register_for(s, 0, takeover, incarnation);
}

int strata_agent_register_for(strata *s, uint64_t ttl_ms, bool takeover, uint64_t *incarnation)
{
    ST_ENTER(s);
    struct st_lease lease = {0};
    struct st_request r = {.count = 0};
    *incarnation = 0;
    if (ttl_ms == 0)
        ttl_ms = ST_CLAIM_TERM_MS;
    if (ttl_ms < TTL_MS_MIN || ttl_ms > ST_TERM_MS_MAX)
        return st_lib_fail(s, ST_INVALID, "a registration's lease lasts from 100ms to 30d");

    int code = read_lease(s, &lease);
    if (code != STRATA_OK)
        return code;
    st_request_expire(s, &r, &lease);
    r.commands[r.count++] = (struct st_command){
        .kind = ST_CMD_LEASE_ACQUIRE,
        .lease = ST_LEASE_AGENT,
        .key = st_str_of(s->agent),
        .token = s->incarnation,
        .takeover = takeover,
        .deadline = st_lib_deadline(s, ttl_ms),
    };
    code = st_request_submit(s, &r);
    if (code != STRATA_OK)
        return code;
    if (r.last.verdict != ST_VERDICT_DONE) {
        st_lib_fail(s, ST_CONFLICT, "%s is registered already", s->agent);
        st_lib_hint(s, "choose another name; if the earlier agent is gone for good, take over its "
                       "name with --force");
        return ST_CONFLICT;
    }
    s->incarnation = *incarnation = r.last.token;
    st_registration_schedule(s, ttl_ms);
    return STRATA_OK;
}

int strata_agent_retire(strata *s)
{
    ST_ENTER(s);
    struct st_lease lease = {0};
    struct st_ledger_result result;
    int code = read_lease(s, &lease);
    if (code != STRATA_OK)
        return code;
    if (!lease.held) {
        st_lib_fail(s, ST_NOT_FOUND, "%s is not registered", s->agent);
        return st_lib_hint(s, "`strata agent list` shows the agents");
    }
    if (s->incarnation == 0 && st_lib_is_namesakes(s, &lease)) {
        st_lib_fail(s, ST_CONFLICT, "%s is registered on another machine", s->agent);
        return st_lib_hint(s, "retire it there, or wait until its lease expires");
    }
    struct st_command c = {.kind = ST_CMD_LEASE_RELEASE,
                           .lease = ST_LEASE_AGENT,
                           .key = st_str_of(s->agent),
                           .token = s->incarnation != 0 ? s->incarnation : lease.token};
    code = st_lib_submit(s, &c, 1, &result);
    if (code == STRATA_OK && result.verdict == ST_VERDICT_STALE)
        return st_lib_fail(s, ST_CONFLICT,
                           "another process has registered as %s since this one did, so the name "
                           "now belongs to that process",
                           s->agent);
    return code;
}
