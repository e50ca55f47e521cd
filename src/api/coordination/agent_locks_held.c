/* agent_locks_held.c - the reservations and locks of one agent: listing them, and releasing them all. */
#include "api/coordination/ledger_access.h"
#include "api/internal/attention.h"

/* --- listing ---------------------------------------------------------------------------------- */

static int each_of_kind(strata *s, enum st_lease_kind kind, const char *agent, bool only_here,
                        int (*visit)(void *arg, const strata_holding *h), void *arg)
{
    struct st_leases *l;
    struct st_str tree;
    int code = st_lib_leases(s, kind, NULL, &l);
    for (; code == STRATA_OK && l != NULL; l = l->next) {
        const struct st_lease *lease = &l->lease;
        bool lock = kind == ST_LEASE_LOCK;
        if ((agent != NULL && strcmp(lease->holder.p, agent) != 0) ||
            !st_ledger_lease_holds(s->ledger, lease))
            continue;
        if (only_here && !st_ledger_may_hold(s->ledger, lease))
            continue;
        strata_holding h = {
            .kind = lock ? STRATA_HOLDS_LOCKS : STRATA_HOLDS_PATHS,
            .name = lock ? lease->name.p : st_reservation_pattern(lease->name, &tree).p,
            .holder = lease->holder.p,
            .running = lease->run != 0,
            .token = lease->token,
            .since_ms = lease->since_ms,
        };
        code = visit(arg, &h);
    }
    return code;
}

int strata_holding_each(strata *s, const char *agent, unsigned kinds,
                        int (*visit)(void *arg, const strata_holding *h), void *arg)
{
    ST_ENTER(s);
    bool only_here = (kinds & ST_HOLDS_ONLY_HERE) != 0;
    int code = STRATA_OK;
    if (kinds & STRATA_HOLDS_PATHS)
        code = each_of_kind(s, ST_LEASE_PATH, agent, only_here, visit, arg);
    if (code == STRATA_OK && (kinds & STRATA_HOLDS_LOCKS))
        code = each_of_kind(s, ST_LEASE_LOCK, agent, only_here, visit, arg);
    return code < 0 ? code : STRATA_OK;
}

bool st_agent_leases_end_within(strata *s, const char *agent, uint64_t span_ms)
{
    ST_ENTER_OR(s, false);
    static const enum st_lease_kind kinds[] = {ST_LEASE_CLAIM, ST_LEASE_LOCK, ST_LEASE_PATH};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        struct st_leases *l;
        int code = kinds[i] == ST_LEASE_CLAIM ? st_lib_known_claims(s, &l)
                                              : st_lib_leases(s, kinds[i], NULL, &l);
        for (; code == STRATA_OK && l != NULL; l = l->next) {
            struct st_term_now term = st_ledger_term(s->ledger, &l->lease.term);
            bool is_own =
                strcmp(l->lease.holder.p, agent) == 0 && st_ledger_may_hold(s->ledger, &l->lease);
            bool lasts = term.state == ST_TERM_NONE || term.left_ms > span_ms;
            if (is_own && lasts && l->lease.run == 0)
                return false;
        }
    }
    return true;
}

/* --- releasing -------------------------------------------------------------------------------- */

struct releases {
    strata *s;
    struct st_str agent;
    struct st_request *request;
};

static enum st_code add_release(void *arg, const struct st_lease *lease)
{
    struct releases *r = arg;
    if (!lease->held || lease->run != 0 || !st_str_equal(lease->holder, r->agent))
        return ST_OK;
    if (st_lib_is_namesakes(r->s, lease))
        return ST_OK;
    if (r->request->count == ST_REQUEST_COMMANDS_MAX)
        return ST_SCAN_STOP;
    struct st_command c = {
        .kind = ST_CMD_LEASE_RELEASE,
        .lease = lease->kind,
        .key = lease->name,
        .token = lease->token,
    };
    if (!st_lib_keep(r->s, &c.key))
        return ST_NO_MEMORY;
    st_request_add(r->request, c);
    return ST_OK;
}

static enum st_code add_releases(strata *s, struct st_request *request, const char *agent,
                                 unsigned kinds)
{
    struct releases r = {s, st_str_of(agent), request};
    struct st_rules *rules = st_ledger_rules(s->ledger);
    enum st_code code = ST_OK;
    if (kinds & STRATA_HOLDS_PATHS)
        code = st_lease_each(rules, ST_LEASE_PATH, add_release, &r);
    if (code == ST_OK && (kinds & STRATA_HOLDS_LOCKS))
        code = st_lease_each(rules, ST_LEASE_LOCK, add_release, &r);
    return code;
}

int strata_holdings_release(strata *s, const char *agent, unsigned kinds, size_t *count)
{
    ST_ENTER(s);
    struct st_request r;
    int code;
    *count = 0;
    do {
        r.count = 0;
        code = st_lib_ledger_open(s);
        if (code == STRATA_OK)
            code = st_lib_ledger_code(s, st_ledger_peek(s->ledger));
        if (code == STRATA_OK)
            code = st_lib_ledger_end(s, add_releases(s, &r, agent, kinds));
        if (code == STRATA_OK && r.count > 0)
            code = st_request_submit(s, &r);
        for (size_t i = 0; code == STRATA_OK && i < r.count; i++)
            *count += r.results[i].verdict == ST_VERDICT_DONE;
    } while (code == STRATA_OK && r.count == ST_REQUEST_COMMANDS_MAX);
    return *count > 0 ? st_lib_after_write(s, code, "some of the locks were released",
                                           "run the command again to release the rest")
                      : code;
}
