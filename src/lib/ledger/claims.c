/*
 * claims.c - taking and ending claims on tasks. Each answer costs one entry, which also holds the
 * lapses that it depends on. See claims.h.
 */
#include "lib/ledger/claims_read.h"

#include <inttypes.h>
#include <stdio.h>

static struct st_command *add(struct st_claim_entry *e, enum st_command_kind kind, const char *name)
{
    ST_ASSERT(e->count < ST_ENTRY_COMMANDS_MAX);
    struct st_command *c = &e->commands[e->count++];
    *c = (struct st_command){.kind = kind, .key = st_str_of(name), .lease = ST_LEASE_CLAIM};
    return c;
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

/* An entry first confirms what was copied since the last one. */
static void entry_begin(strata *s, struct st_claim_entry *e)
{
    e->count = 0;
    if (s->claims_unconfirmed == 0 || !copies_durable(s))
        return;
    e->commands[e->count++] =
        (struct st_command){.kind = ST_CMD_CLAIM_COPIED, .position = s->claims_copied};
}

static int entry_submit(strata *s, struct st_claim_entry *e)
{
    int code = st_lib_submit(s, e->commands, e->count, e->results);
    if (code == STRATA_OK && e->commands[0].kind == ST_CMD_CLAIM_COPIED)
        s->claims_unconfirmed = 0;
    return code;
}

static struct st_deadline term(strata *s, uint64_t term_ms)
{
    return st_ledger_deadline(s->ledger,
                              (term_ms != 0 ? term_ms : ST_CLAIM_TERM_MS) * ST_NS_PER_MS);
}

static int check_text(strata *s, const char *what, const char *text, size_t size)
{
    if (size > ST_CLAIM_TEXT_SIZE_MAX)
        return st_lib_fail(s, ST_LIMIT, "the %s is %zu bytes long; the limit is %d", what, size,
                           ST_CLAIM_TEXT_SIZE_MAX);
    return size == 0 || st_value_check((struct st_str){text, size}) == ST_OK
               ? STRATA_OK
               : st_lib_fail(s, ST_INVALID, "the %s has control characters or invalid UTF-8", what);
}

/* --- refusals --------------------------------------------------------------------------------- */

static const char *holder_name(const char *agent)
{
    return agent[0] != '\0' ? agent : "an unnamed agent";
}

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
                 holder_name(c->holder));
    else if (c->held && c->left_ms > 0)
        snprintf(out, size, "%s is claimed by %s, for another %" PRIu64 " s at most", id,
                 holder_name(c->holder), (c->left_ms + 999) / 1000);
    else if (c->held)
        snprintf(out, size, "%s is claimed by %s", id, holder_name(c->holder));
    else
        snprintf(out, size, "%s is not claimed", id);
}

/* If a command with a token was refused, sets an error that names the current holder. */
static int refused(strata *s, const char *name, uint64_t token, const struct st_ledger_result *r)
{
    struct st_claim claim;
    char reason[400];
    if (r->verdict == ST_VERDICT_DONE || r->verdict == ST_VERDICT_SAME)
        return STRATA_OK;
    if (r->verdict == ST_VERDICT_INVALID)
        return st_lib_fail(s, ST_INVALID, "%s: not a valid command", name);
    int code = st_claim_read(s, name, &claim, NULL);
    if (code != STRATA_OK)
        return code;
    if (claim.token == 0)
        snprintf(reason, sizeof reason, "%s was never claimed", id_of(name));
    else if (claim.token == token && claim.outcome == ST_CLAIM_RETRY)
        snprintf(reason, sizeof reason, "%s was given back with this token", id_of(name));
    else
        say_taken(&claim, reason, sizeof reason);
    st_lib_fail(s, ST_CONFLICT, "not accepted: %s", reason);
    if (token > claim.token)
        st_lib_hint(s, "that token was never given out; without a token, the command uses your own "
                       "live claim");
    else if (token != 0 && claim.token != token)
        st_lib_hint(s, "your token is not the current one: your term had ended, and the task is no "
                       "longer yours. Stop working on it");
    return ST_CONFLICT;
}

/* --- taking ----------------------------------------------------------------------------------- */

/* What is known of the names that are wanted. */
struct choice {
    const char *const *names;
    size_t count, wanted;
    size_t free[ST_CLAIMS_MAX]; /* which are free, in order: the entry asks for these */
    size_t free_count;
    struct st_claim in_the_way; /* the first that is not free; name NULL: all are */
};

static enum st_code choose_one(strata *s, struct choice *x, size_t i, struct st_claim_entry *e)
{
    struct st_claim c;
    enum st_code code = st_claim_look_one(s, x->names[i], &c, e);
    if (code != ST_OK)
        return code;
    if (!c.held && !st_claim_is_over(c.outcome)) {
        x->free[x->free_count++] = i;
    } else if (x->in_the_way.name == NULL && (c.held || x->count == 1)) {
        x->in_the_way = c;
    }
    return ST_OK;
}

static int choose(strata *s, struct choice *x, size_t wanted, struct st_claim_entry *e)
{
    if (st_ledger_peek(s->ledger) != ST_OK)
        return st_lib_ledger_fault(s);
    enum st_code code = ST_OK;
    size_t room = ST_ENTRY_COMMANDS_MAX - ST_CLAIMS_MAX - 2;
    for (size_t i = 0; i < x->count && code == ST_OK && x->free_count < wanted && e->count < room;
         i++)
        code = choose_one(s, x, i, e);
    return st_lib_ledger_end(s, code);
}

static void ask(strata *s, struct choice *x, uint64_t term_ms, uint64_t run,
                struct st_claim_entry *e)
{
    for (size_t k = 0; k < x->free_count; k++) {
        struct st_command *c = add(e, ST_CMD_LEASE_ACQUIRE, x->names[x->free[k]]);
        c->alternative = true;
        c->run = run;
        c->deadline = term(s, term_ms);
    }
}

/* Finds the granted claim among the entry's commands from `first` on. */
static void find_granted(const struct st_claim_entry *e, size_t first, const struct choice *x,
                         struct st_claim *out)
{
    size_t i = 0;
    while (i < x->free_count && e->results[first + i].verdict != ST_VERDICT_DONE)
        i++;
    if (i < x->free_count) {
        out->name = x->names[x->free[i]];
        out->token = e->results[first + i].token;
        out->held = true;
    }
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
        if (c->name != NULL && c->held && s->agent[0] != '\0' && strcmp(c->holder, s->agent) == 0)
            st_lib_hint(s,
                        "it is yours already: go on with it, or give it back (`strata release`)");
        return (int)code;
    }
    return st_lib_fail(s, ST_TIMEOUT, "none of %zu is free: %s", x->count, reason);
}

static int take(strata *s, struct choice *x, uint64_t term_ms, uint64_t run, struct st_claim *out)
{
    struct st_claim_entry e;
    entry_begin(s, &e);
    size_t confirmations = e.count;
    int code = choose(s, x, x->wanted, &e);
    if (code != STRATA_OK)
        return code;
    size_t first = e.count;
    ask(s, x, term_ms, run, &e);
    /* Submit even if no task is free: a term of another clock must restart, or it never ends. */
    if (e.count > confirmations)
        code = entry_submit(s, &e);
    if (code != STRATA_OK)
        return code;
    find_granted(&e, first, x, out);
    if (out->token != 0)
        return STRATA_OK;
    if (x->free_count > 0 && e.results[first].verdict == ST_VERDICT_STALE)
        return st_lib_replaced(s);
    out->outrun = x->free_count > 0;
    if (x->count == 1 && out->outrun) {
        x->free_count = 0;
        (void)choose(s, x, 1, &e); /* only to name the agent that was faster */
    }
    out->none_free = true;
    return none_free(s, x);
}

int st_claims_take(strata *s, const char *const *names, size_t count, size_t wanted,
                   uint64_t term_ms, uint64_t run, struct st_claim *out)
{
    struct choice x = {.names = names, .count = count, .wanted = wanted};
    *out = (struct st_claim){.name = "", .holder = s->agent};
    int code = STRATA_OK;
    for (size_t i = 0; i < count && code == STRATA_OK; i++)
        code = st_claim_name_check(s, names[i], term_ms);
    if (code == STRATA_OK)
        code = st_lib_ledger_open_writable(s);
    const struct st_env *env = s->log.env;
    uint64_t asked_ns = env->boot_ns(env->ctx);
    if (code == STRATA_OK)
        code = take(s, &x, term_ms, run, out);
    if (out->token == 0)
        return code;
    out->incarnation = s->incarnation;
    out->run = run;
    out->since_ms = env->wall_ms(env->ctx);
    uint64_t term = term_ms != 0 ? term_ms : ST_CLAIM_TERM_MS;
    uint64_t spent_ms = (env->boot_ns(env->ctx) - asked_ns) / ST_NS_PER_MS;
    out->left_ms = spent_ms < term ? term - spent_ms : 0;
    if (run == 0)
        st_leases_schedule(s, term);
    return code;
}

/* --- with a token ----------------------------------------------------------------------------- */

static int with_token(strata *s, struct st_claim_entry *e, const char *name, uint64_t token)
{
    int code = entry_submit(s, e);
    return code == STRATA_OK ? refused(s, name, token, &e->results[e->count - 1]) : code;
}

static int open_for(strata *s, const char *name, uint64_t term_ms, struct st_claim_entry *e)
{
    int code = st_claim_name_check(s, name, term_ms);
    if (code == STRATA_OK)
        code = st_lib_ledger_open_writable(s);
    if (code == STRATA_OK)
        entry_begin(s, e);
    return code;
}

int st_claims_renew(strata *s, const char *name, uint64_t token, uint64_t term_ms)
{
    struct st_claim_entry e;
    int code = open_for(s, name, term_ms, &e);
    if (code != STRATA_OK)
        return code;
    struct st_command *c = add(&e, ST_CMD_LEASE_RENEW, name);
    c->token = token;
    c->deadline = term(s, term_ms);
    return with_token(s, &e, name, token);
}

int st_claims_release(strata *s, const char *name, uint64_t token)
{
    struct st_claim_entry e;
    int code = open_for(s, name, 0, &e);
    if (code != STRATA_OK)
        return code;
    add(&e, ST_CMD_LEASE_RELEASE, name)->token = token;
    return with_token(s, &e, name, token);
}

int st_claims_checkpoint(strata *s, const char *name, uint64_t token, const char *text, size_t size,
                         uint64_t term_ms)
{
    struct st_claim_entry e;
    int code = check_text(s, "checkpoint", text, size);
    if (code == STRATA_OK)
        code = open_for(s, name, term_ms, &e);
    if (code != STRATA_OK)
        return code;
    struct st_command *c = add(&e, ST_CMD_CLAIM_CHECKPOINT, name);
    c->lease = 0;
    c->token = token;
    c->deadline = term(s, term_ms);
    c->result = (struct st_str){text, size};
    return with_token(s, &e, name, token);
}

int st_claims_finish(strata *s, const struct st_claim_end *end)
{
    struct st_claim_entry e;
    int code = check_text(s, "result", end->result, end->result_size);
    if (code == STRATA_OK)
        code = open_for(s, end->name, 0, &e);
    if (code != STRATA_OK)
        return code;
    if (end->token == 0) { /* an unclaimed task is claimed for its end, in the same entry */
        struct st_claim claim;
        code = st_claim_read(s, end->name, &claim, &e);
        if (code != STRATA_OK)
            return code;
        add(&e, ST_CMD_LEASE_ACQUIRE, end->name)->deadline = term(s, 0);
    }
    struct st_command *c = add(&e, ST_CMD_CLAIM_FINISH, end->name);
    c->lease = 0;
    c->token = end->token;
    c->outcome = end->outcome;
    c->result = (struct st_str){end->result, end->result_size};
    return with_token(s, &e, end->name, end->token);
}

int st_claims_reopen(strata *s, const char *name, const char *reason)
{
    struct st_claim_entry e;
    struct st_claim claim;
    int code = st_lib_text_check(s, "reason", reason, false);
    if (code == STRATA_OK)
        code = open_for(s, name, 0, &e);
    if (code == STRATA_OK)
        code = st_claim_read(s, name, &claim, &e);
    if (code != STRATA_OK)
        return code;
    if (claim.token == 0)
        return STRATA_OK; /* never claimed: free */
    struct st_command *c = add(&e, ST_CMD_CLAIM_REOPEN, name);
    c->lease = 0;
    c->token = claim.token;
    c->evidence = st_str_of(reason);
    return with_token(s, &e, name, claim.token);
}

/* --- runs ------------------------------------------------------------------------------------- */

int strata_run_begin(strata *s, uint64_t *run, int *fd)
{
    int code = st_lib_ledger_open_writable(s);
    if (code != STRATA_OK)
        return code;
    return st_ledger_run_begin(s->ledger, run, fd) == ST_OK ? STRATA_OK : st_lib_ledger_fault(s);
}

void strata_run_end(strata *s, uint64_t run, int fd)
{
    st_ledger_run_end(s->ledger, run, fd);
}
