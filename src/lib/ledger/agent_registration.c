/*
 * agent_registration.c - the registry of agents: a lease of the agent's name, whose token is its
 * incarnation. It lasts an hour and is extended, like claims, by whatever the agent does
 * (lease_renewal.c).
 */
#include "lib/ledger/claims.h"

#include "lib/ledger/ledger_access.h"

static int read_lease(strata *s, struct st_lease *lease)
{
    if (s->agent[0] == '\0')
        return st_lib_fail(s, ST_USAGE, "the handle has no agent to register");
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got =
        st_lease_read(st_ledger_rules(s->ledger), ST_LEASE_AGENT, st_str_of(s->agent), lease);
    lease->name = lease->holder = st_str_of(s->agent); /* the names that were read are only lent */
    return st_lib_ledger_end(s, got == ST_NOT_FOUND ? ST_OK : got);
}

int strata_agent_register(strata *s, bool takeover, uint64_t *incarnation)
{
    struct st_lease lease = {0};
    struct st_command entry[2];
    struct st_ledger_result results[2];
    *incarnation = 0;
    int code = read_lease(s, &lease);
    if (code != STRATA_OK)
        return code;
    size_t count = st_ledger_expire(s->ledger, &lease, &entry[0]) ? 1 : 0;
    entry[count++] = (struct st_command){
        .kind = ST_CMD_LEASE_ACQUIRE,
        .lease = ST_LEASE_AGENT,
        .key = st_str_of(s->agent),
        .token = s->incarnation,
        .takeover = takeover,
        .deadline = st_ledger_deadline(s->ledger, ST_CLAIM_TERM_MS * ST_NS_PER_MS),
    };
    code = st_lib_submit(s, entry, count, results);
    if (code != STRATA_OK)
        return code;
    if (results[count - 1].verdict != ST_VERDICT_DONE) {
        st_lib_fail(s, ST_CONFLICT, "%s is registered already", s->agent);
        st_lib_hint(s, "take another name; if the earlier agent is gone for good, take its name "
                       "over (--force)");
        return ST_CONFLICT;
    }
    s->incarnation = *incarnation = results[count - 1].token;
    st_leases_schedule(s, ST_CLAIM_TERM_MS);
    return STRATA_OK;
}

int strata_agent_retire(strata *s)
{
    struct st_lease lease = {0};
    struct st_ledger_result result;
    int code = read_lease(s, &lease);
    if (code != STRATA_OK)
        return code;
    if (!lease.held)
        return st_lib_fail(s, ST_NOT_FOUND, "%s is not registered", s->agent);
    struct st_command c = {.kind = ST_CMD_LEASE_RELEASE,
                           .lease = ST_LEASE_AGENT,
                           .key = st_str_of(s->agent),
                           .token = s->incarnation != 0 ? s->incarnation : lease.token};
    code = st_lib_submit(s, &c, 1, &result);
    if (code == STRATA_OK && result.verdict == ST_VERDICT_STALE)
        return st_lib_fail(s, ST_CONFLICT, "another %s has been registered since", s->agent);
    return code;
}
