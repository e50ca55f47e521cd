/*
 * service_local_reports.c - see service_local_reports.h.
 *
 * On one machine, the process that wants a lease looks at its holder. Another machine cannot. So the
 * service ends the leases of dead runs and ended clients, and extends claims during tool calls. Without
 * it, the others wait for the end of each term.
 */
#include "api/internal/service_local_reports.h"

#include "api/coordination/operations.h"
#include "api/coordination/unstarted.h"
#include "api/handle/background_wake.h"
#include "api/internal/clocks.h"
#include "api/tasks/tasks.h"
#include "engine/strong/ledger/ledger_notes.h"

static bool renewal_is_asked(strata *s, const struct st_lease *lease)
{
    struct st_deadline end = st_ledger_term(s->ledger, &lease->term).deadline;
    return st_ledger_traits(s->ledger).is_slow && st_ledger_lease_holds(s->ledger, lease) &&
           st_background_renewal_asked_ms(s, lease->token) * ST_NS_PER_MS + end.term_ns > end.ns;
}

static bool is_kept_by_holder(strata *s, const struct st_lease *lease)
{
    if (renewal_is_asked(s, lease))
        return true;
    if (lease->kind == ST_LEASE_CLAIM)
        return st_leases_kept_by_call(s, lease) || st_leases_kept_by_sign(s, lease);
    return lease->kind == ST_LEASE_AGENT && st_leases_kept_by_sign(s, lease);
}

static bool is_active(strata *s, const struct st_lease *lease)
{
    return st_ledger_traits(s->ledger).is_slow &&
           strata_agent_presence(s, lease->holder.p).state == STRATA_PRESENCE_ACTIVE;
}

static void tend_lease(strata *s, const struct st_lease *lease, struct st_tending *progress,
                       struct st_request *r)
{
    struct st_term_now term = st_ledger_term(s->ledger, &lease->term);
    struct st_command c = {.kind = ST_CMD_LEASE_LAPSE,
                           .lease = lease->kind,
                           .key = lease->name,
                           .token = lease->token,
                           .deadline = term.deadline};
    bool may_be_over = term.state == ST_TERM_OTHER_CLOCK && st_ledger_traits(s->ledger).is_slow;
    bool is_half_over = may_be_over || term.left_ms * ST_NS_PER_MS < term.deadline.term_ns / 2;
    bool may_renew = is_half_over || st_ledger_traits(s->ledger).is_slow;
    bool is_kept = may_renew && is_kept_by_holder(s, lease);
    bool ends_with_client = lease->kind == ST_LEASE_CLAIM || lease->kind == ST_LEASE_PATH;
    progress->has_agents |= is_kept || (ends_with_client && is_active(s, lease));

    if (ends_with_client && st_lib_client_ended(s, lease)) {
        st_request_add(r, c);
    } else if (is_kept && (is_half_over || progress->renews_all)) {
        c.kind = ST_CMD_LEASE_RENEW;
        c.deadline = st_ledger_deadline(s->ledger, term.deadline.term_ns);
        st_request_add(r, c);
    } else if (lease->run != 0) {
        size_t count = r->count;
        st_request_expire(s, r, lease);
        progress->has_commands |= r->count == count;
    }
}

static void tend_leases(strata *s, enum st_lease_kind kind, struct st_tending *progress)
{
    struct st_request r = {.count = 0};
    struct st_leases *l;
    for ((void)st_lib_leases(s, kind, NULL, &l); l != NULL && r.count < ST_REQUEST_COMMANDS_MAX;
         l = l->next)
        if (st_ledger_got_lease(s->ledger, &l->lease))
            tend_lease(s, &l->lease, progress, &r);
    if (r.count > 0 && st_request_submit(s, &r) != STRATA_OK)
        progress->has_failed = true;
}

struct claim_turn {
    strata *s;
    struct st_tending *progress;
    const char *names[ST_TENDED_CLAIMS_MAX];
    size_t count;
};

static enum st_code add_to_turn(void *arg, struct st_str place, struct st_str name)
{
    struct claim_turn *turn = arg;
    if (place.n > sizeof turn->progress->place)
        return ST_DAMAGED;
    if (!st_lib_keep(turn->s, &name))
        return ST_NO_MEMORY;

    turn->names[turn->count++] = name.p;
    memcpy(turn->progress->place, place.p, place.n);
    turn->progress->place_size = place.n;
    return turn->count < ST_TENDED_CLAIMS_MAX ? ST_OK : ST_SCAN_STOP;
}

/* Within a read: the claims whose turn it is. */
static enum st_code read_turn(struct claim_turn *turn, struct st_lease *leases)
{
    strata *s = turn->s;
    const struct st_tending last = *turn->progress;
    enum st_code code =
        st_claim_names_each(st_ledger_rules(s->ledger),
                            (struct st_str){last.place, last.place_size}, add_to_turn, turn);
    if (turn->count < ST_TENDED_CLAIMS_MAX)
        turn->progress->place_size = 0;

    for (size_t i = 0; i < turn->count && code == ST_OK; i++) {
        code = st_lib_lease_get(s, ST_LEASE_CLAIM, turn->names[i], &leases[i]);
        leases[i].name = st_str_of(turn->names[i]);
    }
    return code;
}

static void tend_claims(strata *s, struct st_tending *progress)
{
    struct claim_turn turn = {.s = s, .progress = progress};
    struct st_lease leases[ST_TENDED_CLAIMS_MAX] = {0};
    if (st_lib_ledger_read(s) != STRATA_OK ||
        st_lib_ledger_end(s, read_turn(&turn, leases)) != STRATA_OK)
        return;

    struct st_request r = {.count = 0};
    for (size_t i = 0; i < turn.count; i++) {
        if (st_ledger_got_lease(s->ledger, &leases[i]))
            tend_lease(s, &leases[i], progress, &r);

        bool is_due = r.count == ST_REQUEST_COMMANDS_MAX || (r.count > 0 && i + 1 == turn.count);
        if (!is_due)
            continue;
        if (st_request_submit(s, &r) != STRATA_OK)
            return;
        r.count = 0;
    }
}

struct ended_runs {
    strata *s;
    struct st_tending *progress;
    struct st_request request;
};

/* If the executor has reported since the read, the ledger refuses both commands. */
static enum st_code add_ended_run(void *arg, const struct st_operation *o)
{
    struct ended_runs *e = arg;
    struct st_command c = {.kind = ST_CMD_LAPSE, .key = o->key, .token = o->token};
    if (e->request.count + 2 > ST_REQUEST_COMMANDS_MAX)
        return ST_SCAN_STOP;

    /* Only its heartbeats show that a job lives although an operator has declared it gone. */
    struct st_operation restored = *o;
    (void)st_job_restore_run(e->s->ledger, &restored);
    enum st_run_state run = st_operation_run(e->s, &restored);
    e->progress->has_commands |= run == ST_RUN_ALIVE;
    if (o->run == 0 || run != ST_RUN_ENDED)
        return ST_OK;
    if (st_ledger_is_unstarted(e->s->ledger, o->run)) /* its note needs the number of the run */
        return ST_OK;
    if (!st_lib_keep(e->s, &c.key))
        return ST_NO_MEMORY;
    if (o->state != ST_OPERATION_IN_DOUBT)
        st_request_add(&e->request, c);
    c.kind = ST_CMD_RUN_ENDED;
    st_request_add(&e->request, c);
    return ST_OK;
}

static void tend_operations(strata *s, enum st_operation_state state, struct st_tending *progress)
{
    struct ended_runs e = {.s = s, .progress = progress};
    if (st_lib_ledger_read(s) != STRATA_OK)
        return;
    enum st_code got =
        st_operation_each(st_ledger_rules(s->ledger), state, ST_STR(""), add_ended_run, &e);
    if (st_lib_ledger_end(s, got) == STRATA_OK && e.request.count > 0)
        progress->has_failed |= st_request_submit(s, &e.request) != STRATA_OK;
}

void st_tend_holdings(strata *s, struct st_tending *progress)
{
    progress->has_commands = progress->has_agents = progress->has_failed = false;
    tend_leases(s, ST_LEASE_LOCK, progress);
    if (!st_ledger_traits(s->ledger).is_slow) {
        tend_claims(s, progress);
    } else { /* the background process exits if it finds nothing, so it has to see all */
        tend_leases(s, ST_LEASE_CLAIM, progress);
        tend_leases(s, ST_LEASE_AGENT, progress);
    }
    tend_leases(s, ST_LEASE_PATH, progress);
    tend_operations(s, ST_OPERATION_GRANTED, progress);
    tend_operations(s, ST_OPERATION_EXECUTING, progress);
    tend_operations(s, ST_OPERATION_IN_DOUBT, progress);
}

void st_service_tend(strata *s, struct st_tending *progress)
{
    (void)st_task_settle(s);
    if (!strata_ledger_is_shared(s) || st_lib_reaches(s) != STRATA_OK)
        return;

    st_clock_note_disagreement(s);
    (void)st_unstarted_send(s);
    st_tend_holdings(s, progress);
}
