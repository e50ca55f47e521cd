/*
 * claims.c - reading, taking and ending claims. Each answer costs one entry, which also holds the
 * lapses that it depends on. See claims.h.
 */
#include "api/coordination/claims.h"

#include "api/coordination/earlier_entries.h"
#include "base/os/trace.h"

#include <inttypes.h>
#include <stdio.h>

/* --- reading ---------------------------------------------------------------------------------- */

bool st_claims_holds(strata *s, const struct st_lease *lease)
{
    return (st_ledger_lease_holds(s->ledger, lease) || st_leases_kept_by_call(s, lease)) &&
           !st_lib_client_ended(s, lease);
}

/* Within a read. */
static enum st_code claim_get(strata *s, const char *name, struct st_lease *lease,
                              struct st_claim *out)
{
    struct st_claim_kept kept;
    enum st_code code = st_lib_lease_get(s, ST_LEASE_CLAIM, name, lease);
    if (code != ST_OK)
        return code;
    struct st_term_now now = st_ledger_term(s->ledger, &lease->term);
    *out = (struct st_claim){
        .name = name,
        .holder = lease->holder.p,
        .token = lease->token,
        .incarnation = lease->incarnation,
        .held = st_claims_holds(s, lease),
        .outcome = lease->outcome,
        .left_ms = now.left_ms,
        .term_ms = now.deadline.term_ns / ST_NS_PER_MS,
        .run = lease->run,
        .here = st_ledger_may_hold(s->ledger, lease),
    };
    if (out->held || out->token == 0 || out->outcome != ST_CLAIM_NONE)
        return ST_OK;
    code = st_claim_kept_read(st_ledger_rules(s->ledger), lease->name, &kept);
    out->lapsed = kept.token != lease->token; /* else a reopening took that token */
    return code == ST_NOT_FOUND ? ST_OK : code;
}

int st_claims_look(strata *s, const char *name, struct st_claim *out)
{
    struct st_lease lease;
    int code = st_lib_ledger_open_for(s, "claim's name", name);
    if (code == STRATA_OK)
        code = st_lib_ledger_begin(s);
    return code == STRATA_OK ? st_lib_ledger_end(s, claim_get(s, name, &lease, out)) : code;
}

static int read_at_hand(strata *s)
{
    int code = st_lib_ledger_open(s);
    return code == STRATA_OK ? st_lib_ledger_code(s, st_ledger_begin_at_hand(s->ledger)) : code;
}

int st_claims_kept(strata *s, const char *name, struct st_claim_kept *out)
{
    int code = read_at_hand(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_claim_kept_read(st_ledger_rules(s->ledger), st_str_of(name), out);
    if (!st_lib_keep(s, &out->by) || !st_lib_keep(s, &out->result) ||
        !st_lib_keep(s, &out->checkpoint))
        got = ST_NO_MEMORY;
    code = st_lib_ledger_end(s, got);
    return got == ST_NOT_FOUND ? st_lib_fail(s, got, "%s has no checkpoint or outcome", name)
                               : code;
}

uint64_t st_claims_moves(const strata *s)
{
    return st_ledger_moves(s->log.env, s->log.dir);
}

int st_claims_position(strata *s, const char *name, uint64_t *position)
{
    struct st_claim_kept kept = {.position = 0};
    int code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_peek(s->ledger));
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_claim_kept_read(st_ledger_rules(s->ledger), st_str_of(name), &kept);
    *position = got == ST_OK ? kept.position : 0;
    return st_lib_ledger_end(s, got == ST_NOT_FOUND ? ST_OK : got);
}

/* --- the outbox ------------------------------------------------------------------------------- */

int st_claims_uncopied(strata *s, st_kept_visit *visit, void *arg)
{
    int code = read_at_hand(s);
    if (code != STRATA_OK)
        return code;
    struct st_rules *rules = st_ledger_rules(s->ledger);
    return st_lib_ledger_end(s, st_claim_uncopied_each(rules, s->claims_copied, visit, arg));
}

void st_claims_copied(strata *s, uint64_t position, size_t count, struct st_dot by)
{
    if (position > s->claims_copied)
        s->claims_copied = position;
    s->claims_unconfirmed += count;
    s->claims_by = by;
}

/* If the records that copied claims are already durable, confirming them to the ledger is free. If
 * more than this many wait, we flush. Until they are confirmed, every process checks them. */
#define UNCONFIRMED_MAX 32

static bool copies_durable(strata *s)
{
    struct st_dot d = s->claims_by;
    if (d.counter == 0 || st_log_durable(&s->log, d.writer.epoch, d.counter))
        return true;
    return s->claims_unconfirmed > UNCONFIRMED_MAX &&
           st_log_wait_durable(&s->log, d.writer.epoch, d.counter) == ST_OK;
}

/* Opens the ledger for an entry, which first confirms what was copied since the last one. */
static int entry_begin(strata *s, const char *const *names, size_t count, uint64_t term_ms,
                       struct st_request *e)
{
    int code = STRATA_OK;
    *e = (struct st_request){.count = 0};
    if (term_ms > ST_TERM_MS_MAX)
        return st_lib_fail(s, ST_LIMIT, "a claim's lease can last at most 30 days");
    for (size_t i = 0; i < count && code == STRATA_OK; i++)
        code = st_lib_name(s, "claim's name", names[i]);
    if (code == STRATA_OK)
        code = st_lib_ledger_open_writable(s);
    if (code == STRATA_OK && s->claims_unconfirmed > 0 && copies_durable(s))
        st_request_add(
            e, (struct st_command){.kind = ST_CMD_CLAIM_COPIED, .position = s->claims_copied});
    return code;
}

static int entry_submit(strata *s, struct st_request *e)
{
    int code = st_request_submit(s, e);
    if (code == STRATA_OK && e->commands[0].kind == ST_CMD_CLAIM_COPIED)
        s->claims_unconfirmed = 0;
    return code;
}

static struct st_deadline term(strata *s, uint64_t term_ms)
{
    return st_lib_deadline(s, term_ms != 0 ? term_ms : ST_TASK_TERM_MS);
}

/* --- lapses ----------------------------------------------------------------------------------- */

/* Adds what must precede a request for this claim. Unless it `stays`, that is its lapse. */
static void add_expiry(strata *s, struct st_request *e, const struct st_lease *lease, bool stays)
{
    struct st_command due;
    if (st_ledger_expire(s->ledger, lease, &due) && (due.kind == ST_CMD_LEASE_LAPSE) != stays)
        st_request_add(e, due);
    else if (lease->held && !stays)
        st_request_add(e, (struct st_command){.kind = ST_CMD_LEASE_LAPSE,
                                              .lease = ST_LEASE_CLAIM,
                                              .key = lease->name,
                                              .token = lease->token});
}

int st_claims_standing(strata *s, struct st_leases **out)
{
    struct st_request e = {.count = 0};
    int code = st_lib_leases(s, ST_LEASE_CLAIM, NULL, out);
    for (const struct st_leases *l = *out; l != NULL && e.count < ST_REQUEST_COMMANDS_MAX;
         l = l->next)
        add_expiry(s, &e, &l->lease, st_claims_holds(s, &l->lease));
    if (code != STRATA_OK || e.count == 0)
        return code;
    code = st_request_submit(s, &e);
    return code == STRATA_OK ? st_lib_leases(s, ST_LEASE_CLAIM, NULL, out) : code;
}

/* --- refusals --------------------------------------------------------------------------------- */

/* The task's name as people write it. */
static const char *id_of(const char *name)
{
    return name[0] == '#' ? name + 1 : name;
}

/* Says why the task is not available: which agent has it, and for how long. */
static void say_taken(const struct st_claim *c, char *out, size_t size)
{
    const char *id = id_of(c->name);
    if (st_claim_is_over(c->outcome))
        snprintf(out, size, "%s is %s (%s)", id, st_claim_outcome_name(c->outcome),
                 st_agent_shown(c->holder));
    else if (c->held && c->left_ms > 0)
        snprintf(out, size, "%s is claimed by %s, for another %" PRIu64 " s at most", id,
                 st_agent_shown(c->holder), (c->left_ms + 999) / 1000);
    else if (c->held)
        snprintf(out, size, "%s is claimed by %s", id, st_agent_shown(c->holder));
    else
        snprintf(out, size, "%s is not claimed", id);
}

/* If a command with a token was refused, sets an error that names the current holder. */
static int refused(strata *s, const char *name, uint64_t token, const struct st_ledger_result *r)
{
    struct st_claim claim = {.name = name};
    char reason[400];
    if (r->verdict == ST_VERDICT_DONE || r->verdict == ST_VERDICT_SAME)
        return STRATA_OK;
    if (r->verdict == ST_VERDICT_INVALID)
        return st_lib_fail(s, ST_INVALID, "%s: the ledger refused this request as invalid", name);
    int code = st_claims_look(s, name, &claim);
    if (code != STRATA_OK)
        return code;
    if (claim.token == 0)
        snprintf(reason, sizeof reason, "%s was never claimed", id_of(name));
    else if (claim.token == token && claim.outcome == ST_CLAIM_RETRY)
        snprintf(reason, sizeof reason, "%s was already released with this fencing token",
                 id_of(name));
    else
        say_taken(&claim, reason, sizeof reason);
    st_lib_fail(s, ST_CONFLICT, "not accepted: %s", reason);
    if (token > claim.token)
        st_lib_hint(s, "that fencing token was never issued; without --token, the command uses "
                       "your current claim");
    else if (token != 0 && claim.token != token)
        st_lib_hint(s, "your fencing token is stale: your lease expired, and the task is no longer "
                       "yours. Stop working on it");
    return ST_CONFLICT;
}

/* --- taking ----------------------------------------------------------------------------------- */

static struct st_command acquire_of(strata *s, const char *name, uint64_t term_ms)
{
    return (struct st_command){.kind = ST_CMD_LEASE_ACQUIRE,
                               .lease = ST_LEASE_CLAIM,
                               .key = st_str_of(name),
                               .deadline = term(s, term_ms)};
}

struct choice {
    const char *const *names;
    size_t count, wanted;
    uint64_t term_ms, run;
    size_t asked;               /* how many looked free */
    struct st_claim in_the_way; /* the first that is not free; name NULL: all are */
    bool take_over;
    const char *ended;
    struct st_claim_lost lost[ST_REQUEST_COMMANDS_MAX]; /* for each acquire of the entry */
};

static struct st_claim_lost loss_of(strata *s, const struct st_lease *lease,
                                    const struct st_claim *c)
{
    struct st_claim_lost lost = {.here = c->here};
    if (c->held || c->lapsed)
        snprintf(lost.holder, sizeof lost.holder, "%s", c->holder);
    if (c->lapsed && lease->run != 0)
        lost.why = "its process ended or stalled";
    else if (c->lapsed && !c->here)
        lost.why = "it ended or stopped responding on another machine";
    else if (c->lapsed)
        lost.why = st_lib_client_ended(s, lease) ? "its client ended"
                                                 : "no heartbeat before its lease expired";
    return lost;
}

static void trace_obstacle(const struct st_claim *c)
{
    if (c->held)
        ST_TRACE("claim: %s is not free: %s has claimed it for %" PRIu64 " ms more", c->name,
                 c->holder, c->left_ms);
    else
        ST_TRACE("claim: %s is not free: it has ended as %s", c->name,
                 st_claim_outcome_name(c->outcome));
}

/* Adds to the entry the lapses that are due, and an acquire for each name that looks free. */
static int choose(strata *s, struct choice *x, struct st_request *e)
{
    int code = st_lib_ledger_code(s, st_ledger_peek(s->ledger));
    if (code != STRATA_OK)
        return code;
    for (size_t i = 0;
         i < x->count && x->asked < x->wanted && e->count + 2 <= ST_REQUEST_COMMANDS_MAX; i++) {
        struct st_lease lease;
        struct st_claim c;
        enum st_code got = claim_get(s, x->names[i], &lease, &c);
        if (got != ST_OK)
            return st_lib_ledger_end(s, got);
        bool stays = c.held && !x->take_over, over = st_claim_is_over(c.outcome);
        add_expiry(s, e, &lease, stays);
        if (over && x->ended == NULL)
            x->ended = c.name;
        if (stays || over)
            trace_obstacle(&c);
        if (!stays && !over) {
            x->lost[e->count] = loss_of(s, &lease, &c);
            struct st_command acquire = acquire_of(s, c.name, x->term_ms);
            acquire.alternative = true;
            acquire.run = x->run;
            st_request_add(e, acquire);
            x->asked++;
        } else if (x->in_the_way.name == NULL && (c.held || x->count == 1)) {
            x->in_the_way = c;
        }
    }
    return st_lib_ledger_end(s, ST_OK);
}

/* A refusal without an entry must not rest on old rows. */
static int choose_surely(strata *s, struct choice *x, struct st_request *e)
{
    const struct choice before = *x;
    size_t count = e->count;
    int code = choose(s, x, e);
    if (code != STRATA_OK || x->asked > 0 || !st_ledger_is_shared(s->ledger))
        return code;
    *x = before;
    e->count = count;
    /* A request to a remote is slow, and the caller has refreshed the ledger before it chose the names. */
    code = st_ledger_traits(s->ledger).is_slow ? st_remote_ledger_refresh(s) : st_lib_confirm(s);
    return code == STRATA_OK ? choose(s, x, e) : code;
}

/* No task was free: the error names the first one that is in the way. */
static int none_free(strata *s, const struct choice *x)
{
    char reason[400] = "other agents were faster";
    const struct st_claim *c = &x->in_the_way;
    if (c->name != NULL)
        say_taken(c, reason, sizeof reason);
    if (x->count == 1) {
        enum st_code code = c->name == NULL || c->held ? ST_TIMEOUT : ST_CONFLICT;
        st_lib_fail(s, code, "%s", reason);
        if (c->name != NULL && c->held && s->agent[0] != '\0' &&
            st_lib_is_caller(s, c->holder, c->here)) {
            st_lib_hint(
                s,
                "you have already claimed it: go on with it, or give it back (`strata release`)");
            st_lib_recommend(s, "release");
        }
        return (int)code;
    }
    return st_lib_fail(s, ST_TIMEOUT, "none of %zu tasks is free: %s", x->count, reason);
}

static void note_grant(strata *s, const struct st_command *acquire, uint64_t token,
                       struct st_claim *out)
{
    out->name = acquire->key.p;
    out->token = token;
    out->held = true;
    out->deadline = acquire->deadline;
    out->left_ms = st_ledger_term(s->ledger, &(struct st_term){{acquire->deadline}}).left_ms;
    out->term_ms = acquire->deadline.term_ns / ST_NS_PER_MS;
    out->run = acquire->run;
    st_leases_schedule(s, out->run == 0 && out->term_ms >= ST_TERM_SHORT_MS ? out->term_ms : 0);
}

int st_claims_taken_earlier(strata *s, struct st_claim *out)
{
    struct st_command acquire;
    bool has_kept_one = st_earlier_claim_taken(&s->request, &acquire) &&
                        !st_earlier_lease_ended(&s->request, acquire.key.p);
    if (!has_kept_one)
        return STRATA_NOT_FOUND;

    struct st_claim now = {.held = false};
    int code = st_claims_look(s, acquire.key.p, &now);
    if (code != STRATA_OK)
        return code;
    if (!now.held || now.token != acquire.token)
        return st_lib_fail(s, ST_OUTCOME_UNKNOWN,
                           "%s was claimed for you, but that claim has ended; do not work on it "
                           "without claiming it again",
                           id_of(acquire.key.p));

    *out = (struct st_claim){.holder = s->agent};
    note_grant(s, &acquire, acquire.token, out);
    return STRATA_OK;
}

static int take(strata *s, struct choice *x, struct st_claim *out)
{
    struct st_request e;
    *out = (struct st_claim){.name = "", .holder = s->agent, .incarnation = s->incarnation};
    int code = entry_begin(s, x->names, x->count, x->term_ms, &e);
    size_t confirmations = e.count;
    if (code == STRATA_OK)
        code = choose_surely(s, x, &e);
    out->ended = x->ended;
    /* Submit even if no task is free: a term of another clock must restart, or it never ends. */
    if (code == STRATA_OK && e.count > confirmations)
        code = entry_submit(s, &e);
    if (code != STRATA_OK)
        return code;
    for (size_t i = 0; i < e.count; i++) {
        const struct st_command *c = &e.commands[i];
        if (c->alternative && e.results[i].verdict == ST_VERDICT_STALE)
            return st_lib_replaced(s);
        if (!c->alternative || e.results[i].verdict != ST_VERDICT_DONE)
            continue;
        note_grant(s, c, e.results[i].token, out);
        out->lost = x->lost[i];
        if (out->lost.why != NULL)
            ST_TRACE("claim: %s had expired for %s: %s", out->name, out->lost.holder,
                     out->lost.why);
        return STRATA_OK;
    }
    out->none_free = true;
    out->outrun = x->asked > 0;
    x->asked = 0;
    x->take_over = false;
    if (x->count == 1 && out->outrun)
        (void)choose(s, x, &e); /* only to name the agent that was faster */
    return none_free(s, x);
}

int st_claims_take(strata *s, const char *const *names, size_t count, size_t wanted,
                   uint64_t term_ms, uint64_t run, struct st_claim *out)
{
    struct choice x = {
        .names = names, .count = count, .wanted = wanted, .term_ms = term_ms, .run = run};
    return take(s, &x, out);
}

int st_claims_take_over(strata *s, const char *name, uint64_t term_ms, uint64_t run,
                        struct st_claim *out)
{
    struct choice x = {
        .names = &name, .count = 1, .wanted = 1, .term_ms = term_ms, .run = run, .take_over = true};
    return take(s, &x, out);
}

/* --- with a token ----------------------------------------------------------------------------- */

/* Ends the entry with this command on the claim, and submits it. */
static int with_token(strata *s, struct st_request *e, const char *name, struct st_command c)
{
    ST_ASSERT(name != NULL);
    c.key = st_str_of(name);
    st_request_add(e, c);
    int code = entry_submit(s, e);
    return code == STRATA_OK ? refused(s, name, c.token, &e->last) : code;
}

/* The same in an entry of its own, which may restart the term. */
static int with_term(strata *s, const char *name, struct st_command c, uint64_t term_ms)
{
    struct st_request e;
    bool restarts = term_ms != ST_TERM_UNTOUCHED;
    int code = entry_begin(s, &name, 1, restarts ? term_ms : 0, &e);
    if (code != STRATA_OK)
        return code;
    if (restarts)
        c.deadline = term(s, term_ms);
    return with_token(s, &e, name, c);
}

int st_claims_renew(strata *s, const char *name, uint64_t token, uint64_t term_ms)
{
    struct st_command c = {.kind = ST_CMD_LEASE_RENEW, .lease = ST_LEASE_CLAIM, .token = token};
    return with_term(s, name, c, term_ms);
}

int st_claims_release(strata *s, const char *name, uint64_t token)
{
    struct st_command c = {.kind = ST_CMD_LEASE_RELEASE, .lease = ST_LEASE_CLAIM, .token = token};
    return with_term(s, name, c, ST_TERM_UNTOUCHED);
}

/* Only a held claim can be released, and only a checkpoint revives one. In one entry, nobody sees it held. */
int st_claims_release_lapsed(strata *s, const char *name, uint64_t token, struct st_str checkpoint)
{
    struct st_request e;
    int code = entry_begin(s, &name, 1, 0, &e);
    if (code != STRATA_OK)
        return code;

    st_request_add(&e, (struct st_command){.kind = ST_CMD_CLAIM_CHECKPOINT,
                                           .key = st_str_of(name),
                                           .token = token,
                                           .result = checkpoint,
                                           .deadline = term(s, 0)});
    struct st_command c = {.kind = ST_CMD_LEASE_RELEASE, .lease = ST_LEASE_CLAIM, .token = token};
    return with_token(s, &e, name, c);
}

int st_claims_reopen_at(strata *s, const char *name, uint64_t token)
{
    struct st_command c = {.kind = ST_CMD_CLAIM_REOPEN, .token = token};
    return with_term(s, name, c, ST_TERM_UNTOUCHED);
}

int st_claims_checkpoint(strata *s, const char *name, uint64_t token, const char *text, size_t size,
                         uint64_t term_ms)
{
    struct st_command c = {.kind = ST_CMD_CLAIM_CHECKPOINT, .token = token, .result = {text, size}};
    int code = st_lib_value(s, "checkpoint", c.result);
    return code == STRATA_OK ? with_term(s, name, c, term_ms) : code;
}

int st_claims_finish(strata *s, const struct st_claim_end *end)
{
    struct st_command c = {.kind = ST_CMD_CLAIM_FINISH,
                           .token = end->token,
                           .outcome = end->outcome,
                           .result = {end->result, end->result_size}};
    struct st_request e;
    struct st_lease lease;
    int code = st_lib_value(s, "result", c.result);
    if (code == STRATA_OK)
        code = entry_begin(s, &end->name, 1, 0, &e);
    if (code == STRATA_OK && c.token == 0)
        code = st_lib_lease_read(s, ST_LEASE_CLAIM, end->name, &lease);
    if (code != STRATA_OK)
        return code;
    if (c.token == 0) { /* an unclaimed task is claimed for its end, in the same entry */
        add_expiry(s, &e, &lease, st_claims_holds(s, &lease));
        st_request_add(&e, acquire_of(s, end->name, 0));
    }
    return with_token(s, &e, end->name, c);
}

int st_claims_reopen(strata *s, const char *name, const char *reason)
{
    struct st_command c = {.kind = ST_CMD_CLAIM_REOPEN, .evidence = st_str_of(reason)};
    struct st_request e;
    struct st_lease lease;
    int code = st_lib_text_check(s, "reason", reason, false);
    if (code == STRATA_OK)
        code = entry_begin(s, &name, 1, 0, &e);
    if (code == STRATA_OK)
        code = st_lib_lease_read(s, ST_LEASE_CLAIM, name, &lease);
    if (code != STRATA_OK || lease.token == 0) /* never claimed: free */
        return code;
    add_expiry(s, &e, &lease, st_claims_holds(s, &lease));
    c.token = lease.token;
    return with_token(s, &e, name, c);
}

/* --- runs ------------------------------------------------------------------------------------- */

int strata_run_begin(strata *s, uint64_t *run, int *fd)
{
    ST_ENTER(s);
    int code = st_lib_ledger_open_writable(s);
    if (code != STRATA_OK)
        return code;
    return st_lib_ledger_code(s, st_ledger_run_begin(s->ledger, run, fd));
}

void strata_run_end(strata *s, uint64_t run, int fd)
{
    ST_ENTER_VOID(s);
    st_ledger_run_end(s->ledger, run, fd);
}
