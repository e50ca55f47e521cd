/*
 * machines.c - what a machine knows about the others that share its ledger.
 *
 * Reads use the rows at hand, which the service keeps current. So a command that only displays asks
 * the cluster once, briefly, and goes on without an answer. An answer that a caller acts on comes
 * from an entry, or follows st_ledger_confirm().
 */
#include "engine/strong/ledger/ledger_internal.h"

#include "engine/strong/ledger/receipts.h"

/* A handle asks the cluster this often, however often it reads. */
#define ASK_MS 250
/* If it got no answer, it waits longer, so that one command does not wait many times. */
#define ASK_CUT_OFF_MS 2000
/* The shortest pause of a waiting process. */
#define PAUSE_MS 10

static const struct st_cluster_engine *cluster_of(const struct st_ledger *s)
{
    return s->order->engine->cluster;
}

bool st_ledger_is_shared(const struct st_ledger *s)
{
    return cluster_of(s) != NULL;
}

struct st_engine_traits st_ledger_traits(const struct st_ledger *s)
{
    return s->order->engine->traits;
}

static uint64_t this_machine(struct st_ledger *s)
{
    return st_ledger_is_shared(s) ? cluster_of(s)->machine(s->order) : 0;
}

uint64_t st_ledger_machine_of(const struct st_ledger *s, uint64_t machine)
{
    return machine != 0 ? machine : s->founder;
}

const struct st_machine_numbers *st_machine_numbers(struct st_ledger *s)
{
    bool has_numbers = st_ledger_is_shared(s) && cluster_of(s)->numbers != NULL;
    return has_numbers ? cluster_of(s)->numbers(s->order) : NULL;
}

uint64_t st_machine_clock_name(struct st_ledger *s)
{
    const struct st_machine_numbers *numbers = st_machine_numbers(s);
    return numbers != NULL ? numbers->derived : this_machine(s);
}

static bool is_current_number(struct st_ledger *s, uint64_t machine)
{
    const struct st_machine_numbers *numbers = st_machine_numbers(s);
    return machine == this_machine(s) || (numbers != NULL && machine == numbers->derived);
}

bool st_ledger_is_own(struct st_ledger *s, uint64_t machine)
{
    const struct st_machine_numbers *numbers = st_machine_numbers(s);
    machine = st_ledger_machine_of(s, machine);
    if (!st_ledger_is_shared(s) || machine == 0)
        return true;
    return is_current_number(s, machine) || (numbers != NULL && machine == numbers->former);
}

bool st_ledger_got_lease(struct st_ledger *s, const struct st_lease *lease)
{
    return st_ledger_is_own(s, lease->machine) && st_receipt_shows_lease(s, lease);
}

/* A lease that names no machine is the founder's. But a move out and back in may change the founder. */
bool st_ledger_may_hold(struct st_ledger *s, const struct st_lease *lease)
{
    bool has_moved_twice = (lease->token >> ST_TOKEN_NUMBER_BITS) + 2 <= s->generation;
    bool names_nothing = lease->machine == 0 && lease->run == 0;
    bool is_unknown = has_moved_twice && names_nothing && st_machine_numbers(s) != NULL;
    return is_unknown || st_ledger_got_lease(s, lease);
}

bool st_ledger_is_gone(struct st_ledger *s, uint64_t machine)
{
    return !st_ledger_is_shared(s) ||
           cluster_of(s)->gone(s->order, st_ledger_machine_of(s, machine));
}

uint64_t st_ledger_salt(struct st_ledger *s)
{
    return this_machine(s) ^ s->founder;
}

/* --- catching up ------------------------------------------------------------------------------ */

uint64_t st_ledger_heard_ns(struct st_ledger *s)
{
    bool may_lag = st_ledger_is_shared(s) && cluster_of(s)->heard_ns != NULL;
    return may_lag ? cluster_of(s)->heard_ns(s->order) : st_ledger_deadline(s, 0).ns;
}

void st_machine_answered(struct st_ledger *s, bool answered)
{
    s->cut_off = !answered;
    s->ask_ns = st_ledger_deadline(s, (answered ? ASK_MS : ASK_CUT_OFF_MS) * ST_NS_PER_MS).ns;
}

static enum st_code catch_up(struct st_ledger *s, enum st_catch_up how)
{
    enum st_code code = cluster_of(s)->catch_up(s->order, how);
    st_machine_answered(s, code == ST_OK);
    return code;
}

enum st_code st_ledger_reach(struct st_ledger *s)
{
    if (!st_ledger_is_shared(s))
        return ST_OK;
    if (st_ledger_deadline(s, 0).ns >= s->ask_ns)
        (void)catch_up(s, ST_CATCH_UP_BRIEFLY);
    if (!s->cut_off)
        return ST_OK;
    if (cluster_of(s)->heard_ns != NULL) {
        st_fail(s->fault, ST_UNAVAILABLE, "the remote may have newer entries of the ledger");
        return st_hint(s->fault, "`strata sync` fetches them");
    }
    st_fail(s->fault, ST_UNAVAILABLE, "the cluster does not answer this machine");
    return st_hint(s->fault, "try again later; `strata cluster status` shows why");
}

enum st_code st_ledger_confirm(struct st_ledger *s)
{
    return st_ledger_is_shared(s) ? catch_up(s, ST_CATCH_UP_SURELY) : ST_OK;
}

void st_ledger_pause(struct st_ledger *s)
{
    s->env->sleep_ns(s->env->ctx, PAUSE_MS * ST_NS_PER_MS);
    if (st_ledger_is_shared(s))
        cluster_of(s)->moved(s->order, s->seen, ASK_MS);
}

/* --- the wall clock --------------------------------------------------------------------------- */

struct st_command st_machine_origin(struct st_ledger *s)
{
    int64_t ms = 0;
    bool known = cluster_of(s)->clock_error(s->order, &ms);
    bool right = ms >= -ST_CLOCK_ERROR_MS_MAX && ms <= ST_CLOCK_ERROR_MS_MAX;
    return (struct st_command){.kind = ST_CMD_ORIGIN,
                               .machine = this_machine(s),
                               .by_check = known && right,
                               .wrong_clock = known && !right};
}

int64_t st_ledger_clock_error_ms(struct st_ledger *s)
{
    int64_t ms = 0;
    bool is_known = st_ledger_is_shared(s) && cluster_of(s)->clock_error(s->order, &ms);
    bool is_wrong = ms < -ST_CLOCK_ERROR_MS_MAX || ms > ST_CLOCK_ERROR_MS_MAX;
    return is_known && is_wrong ? ms : 0;
}

enum st_code st_ledger_check_clock(struct st_ledger *s)
{
    if (!st_ledger_is_shared(s) || !st_machine_origin(s).wrong_clock)
        return ST_OK;
    st_fail(s->fault, ST_UNAVAILABLE,
            "this machine's clock differs from the others by more than %d s",
            ST_CLOCK_ERROR_MS_MAX / 1000);
    return st_hint(
        s->fault,
        "it did not run; have an operator correct the clock, or run it on another machine");
}

/* --- runs ------------------------------------------------------------------------------------- */

enum st_run_state st_ledger_run_state(struct st_ledger *s, uint64_t machine, uint64_t run,
                                      uint64_t token)
{
    /* The file counts first: after a cluster has ended, this machine no longer has a number. */
    enum st_run_file file = st_ledger_run_file(s, run);
    if (file == ST_RUN_FILE_LOCKED)
        return ST_RUN_ALIVE;

    /* A copy of the directory has the file, but not its lock. A clone has the number, but not the file. */
    bool has_ended = is_current_number(s, st_ledger_machine_of(s, machine)) &&
                     (file == ST_RUN_FILE_FREE || st_receipt_shows_end(s, run, token));
    if (has_ended)
        return ST_RUN_ENDED;
    return st_ledger_is_gone(s, machine) ? ST_RUN_LOST : ST_RUN_ELSEWHERE;
}

enum st_code st_ledger_submit_if_gone(struct st_ledger *s, uint64_t machine, struct st_command *c,
                                      struct st_ledger_result *result)
{
    struct st_entry e = {.agent = c->agent, .incarnation = c->incarnation};
    e.if_gone = st_ledger_machine_of(s, machine);
    *result = (struct st_ledger_result){.verdict = ST_VERDICT_REFUSED};
    enum st_code code = st_ledger_decides(s);
    if (code == ST_OK)
        code = st_ledger_order(s, e, c, 1, result);
    return code == ST_CONFLICT ? ST_OK : code;
}
