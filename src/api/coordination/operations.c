/*
 * operations.c - beginning and ending once-only operations.
 *
 * A long-lived executor has a run file, named by a random number. It locks the file before it asks
 * for anything. So if the file is free, the operation has lost its executor. An executor that
 * consists of separate commands has a term instead.
 */
#include "api/coordination/operations.h"

#include "api/coordination/spending.h"
#include "api/coordination/unsent_results.h"
#include "api/coordination/unstarted.h"
#include "api/internal/job_evidence.h"
#include "api/internal/once_keys.h"
#include "base/os/trace.h"
#include "engine/strong/ledger/ledger_notes.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

/* --- beginning -------------------------------------------------------------------------------- */

static int answer_of(const struct st_operation *known, enum st_verdict proposed)
{
    if (proposed == ST_VERDICT_MISMATCH)
        return STRATA_OP_MISMATCH;
    if (proposed == ST_VERDICT_PRUNED)
        return STRATA_OP_PRUNED;
    switch (known->state) {
    case ST_OPERATION_COMMITTED:
        return STRATA_OP_REPLAY;
    case ST_OPERATION_FAILED:
    case ST_OPERATION_EXPIRED:
        return STRATA_OP_ENDED;
    case ST_OPERATION_IN_DOUBT:
        return STRATA_OP_DOUBT;
    case ST_OPERATION_PROPOSED:
        return known->needs_approval && !known->approved ? STRATA_OP_APPROVAL : STRATA_OP_BUSY;
    default:
        return STRATA_OP_BUSY;
    }
}

/* A key that is to be begun. */
struct begin {
    const strata_op_request *request;
    uint64_t portable;   /* see st_op_begin_portable() */
    uint64_t adopted[2]; /* the key's parameters, if they have that form too; else 0 */
    uint64_t term_ms, now_ms;
    bool only_grant;
    uint64_t run; /* 0: it has a term instead */
    int fd;       /* of the run file; -1: none */
    bool described, spends, needs_approval;
    struct st_str command;
    char task[STRATA_TASK_SIZE];
    struct st_ledger_result results[5];
    bool granted;
    bool is_overtaken;        /* another machine has begun the key, so the request was not sent */
    enum st_verdict unfunded; /* why the amount was not set aside; else ST_VERDICT_DONE */
};

/* The same key with another amount, or with none, is another action. */
static uint64_t spend_hash(const struct begin *b)
{
    const strata_op_request *r = b->request;
    if (!b->spends)
        return 0;
    return XXH3_64bits_withSeed(r->budget, strlen(r->budget), r->amount << 1 | r->up_to) | 1;
}

/* Within a read. */
static bool has_same_portable_form(strata *s, const struct begin *b, uint64_t parameters)
{
    return b->portable != 0 &&
           st_portable_is_noted(s->ledger, parameters, b->portable ^ spend_hash(b));
}

static struct st_command propose_of(const struct begin *b)
{
    const strata_op_request *r = b->request;
    XXH128_hash_t hash = XXH3_128bits(r->parameters, r->parameters_size);
    hash.low64 ^= spend_hash(b);
    if (b->adopted[0] != 0)
        hash = (XXH128_hash_t){.low64 = b->adopted[0], .high64 = b->adopted[1]};

    uint64_t valid = ST_HAS(r, valid_for_ms) ? r->valid_for_ms : 0;
    return (struct st_command){
        .kind = ST_CMD_PROPOSE,
        .key = st_str_of(r->key),
        .parameters = {hash.low64, hash.high64},
        .class = (enum st_operation_class)r->op_class,
        .valid_until_ms = valid != 0 ? b->now_ms + valid : 0,
        .needs_approval = b->needs_approval,
    };
}

/* Whether an accepted start repeats a keyed call too late. If no other machine vouches for
 * the time, the request may have taken long unnoticed. So this machine looks at its own clock again. */
static bool start_is_late(strata *s, struct st_str key, const struct st_ledger_result *start)
{
    if (start->count == ST_START_LATE)
        return true;
    if (start->verdict != ST_VERDICT_DONE || !st_ledger_traits(s->ledger).trusts_own_clock)
        return false;
    if (st_ledger_peek(s->ledger) != ST_OK)
        return true;

    struct st_operation o;
    struct st_head now = {.latest_ms = s->log.env->wall_ms(s->log.env->ctx)};
    bool is_late = st_operation_read(st_ledger_rules(s->ledger), key, &o) != ST_OK ||
                   (o.open > 1 && st_operation_outdated(&now, &o));
    st_ledger_end(s->ledger);
    return is_late;
}

/* Puts the operation back in doubt after a start with ST_START_LATE. */
static int take_back_start(strata *s, struct st_str key, uint64_t token)
{
    struct st_ledger_result results[2];
    struct st_command entry[] = {{.kind = ST_CMD_LAPSE, .key = key, .token = token},
                                 {.kind = ST_CMD_RUN_ENDED, .key = key, .token = token}};
    int code = st_lib_submit(s, entry, 2, results);
    return st_lib_after_write(s, code, "the start is in the ledger",
                              "it did not run; ask again with the same key");
}

/* A release without budgets would accept a start in the entry of a refused amount. So a spend starts
 * in an entry of its own, or gives its grant back. */
static int start_spend(strata *s, struct begin *b)
{
    struct st_command c = {
        .kind = ST_CMD_START, .key = st_str_of(b->request->key), .token = b->results[1].token};
    enum st_verdict verdict = b->results[2].verdict;
    if (verdict != ST_VERDICT_DONE && verdict != ST_VERDICT_SAME) {
        b->unfunded = verdict;
        c.kind = ST_CMD_LAPSE;
    }
    return c.kind == ST_CMD_START && b->only_grant ? STRATA_OK
                                                   : st_lib_submit(s, &c, 1, &b->results[2]);
}

/* Proposes, grants and starts in one entry. The caller may act only when all of it is on disk. */
static int try_begin(strata *s, struct begin *b)
{
    b->now_ms = s->log.env->wall_ms(s->log.env->ctx);
    struct st_command entry[5] = {propose_of(b)};
    entry[1] = (struct st_command){.kind = ST_CMD_GRANT, .key = entry[0].key, .run = b->run};
    entry[2] = (struct st_command){.kind = ST_CMD_START, .key = entry[0].key};
    if (b->term_ms != 0)
        entry[1].deadline = st_lib_deadline(s, b->term_ms);
    if (b->spends) {
        entry[2] = st_spend_command(s, b->request, b->task);
        memcpy(entry[2].parameters, entry[0].parameters, sizeof entry[0].parameters);
    }
    size_t count = b->only_grant && !b->spends ? 2 : 3;
    if (b->described)
        entry[count++] =
            st_operation_description(entry, b->command, b->request->directory, b->task);
    if (b->portable != 0)
        entry[count++] = st_portable_command(entry[0].parameters[0], b->portable ^ spend_hash(b));
    int code = st_lib_submit(s, entry, count, b->results);
    b->is_overtaken = code == STRATA_CONFLICT;
    if (code == STRATA_OK && b->spends && b->results[1].verdict == ST_VERDICT_DONE)
        code = start_spend(s, b);
    /* The ledger grants a proposed operation also after a proposal with other parameters. */
    b->granted = code == STRATA_OK && b->unfunded == ST_VERDICT_DONE &&
                 b->results[0].verdict != ST_VERDICT_MISMATCH &&
                 b->results[1].verdict == ST_VERDICT_DONE &&
                 (b->only_grant || b->results[2].verdict == ST_VERDICT_DONE);
    if (!b->granted || b->only_grant || !start_is_late(s, entry[0].key, &b->results[2]))
        return code;
    b->granted = false;
    return take_back_start(s, entry[0].key, b->results[1].token);
}

/* Whether an operation in doubt may run again without a person's decision. */
static bool may_reissue(const struct st_operation *known, bool alive)
{
    return known->state == ST_OPERATION_IN_DOUBT && !alive &&
           (known->class == ST_CLASS_IDEMPOTENT || known->class == ST_CLASS_KEYED);
}

/* Whether a start would be late (ST_START_LATE). */
static bool is_outdated(strata *s, const struct st_operation *known)
{
    struct st_head head;
    return st_ledger_is_shared(s->ledger) && st_lib_ledger_begin(s) == STRATA_OK &&
           st_lib_ledger_end(s, st_head_read(st_ledger_rules(s->ledger), &head)) == STRATA_OK &&
           st_operation_outdated(&head, known);
}

/* The operation was not granted. Frees the key of an attempt that never started, records the lapse of a
 * dead executor, reissues an operation that may be repeated, and then tries once more. */
static int try_again(strata *s, struct begin *b, strata_operation *operation,
                     struct st_operation *known)
{
    const char *key = b->request->key;
    bool changed;
    bool may_be_freed = st_unstarted_send(s) == ST_UNSTARTED_SENT;
    int code = st_operation_update(s, key, operation, known, &changed);
    if (may_be_freed && known->state == ST_OPERATION_PROPOSED)
        changed = b->results[0].verdict != ST_VERDICT_MISMATCH;
    if (code == STRATA_OK && may_reissue(known, operation->alive) && !is_outdated(s, known)) {
        struct st_command c = {.kind = ST_CMD_REISSUE, .key = st_str_of(key)};
        changed = true;
        code = st_operation_submit_over(s, known, c);
    }
    if (code != STRATA_OK || !changed)
        return code;
    code = try_begin(s, b);
    return code == STRATA_OK ? st_operation_look(s, key, operation, known) : code;
}

/* What the entry itself says of the operation. A new key has no more history than this. */
static int granted_operation(strata *s, const struct begin *b, strata_operation *out)
{
    struct st_command propose = propose_of(b);
    struct st_operation o = {
        .key = propose.key,
        .state = b->only_grant ? ST_OPERATION_GRANTED : ST_OPERATION_EXECUTING,
        .class = propose.class,
        .token = b->results[1].token,
        .attempts = 1,
        .runs = 1,
        .holder = st_str_of(s->agent),
        .proposed_ms = b->now_ms,
        .started_ms = b->only_grant ? 0 : b->now_ms,
    };
    return st_operation_for_caller(s, &o, true, out) /* the caller is alive */
               ? STRATA_OK
               : st_lib_no_memory(s);
}

static int answer(strata *s, struct begin *b, strata_op_answer *out)
{
    struct st_operation known = {.state = ST_OPERATION_NONE};
    int code = try_begin(s, b);
    if (code != STRATA_OK)
        return code;
    if (b->results[0].verdict == ST_VERDICT_STALE)
        return st_lib_replaced(s);
    bool is_new = b->results[0].verdict == ST_VERDICT_DONE;
    if (!b->granted && b->unfunded == ST_VERDICT_DONE)
        code = try_again(s, b, &out->operation, &known);
    else if (!is_new)
        code = st_operation_look(s, b->request->key, &out->operation, &known);
    if (b->unfunded == ST_VERDICT_REFUSED || b->unfunded == ST_VERDICT_PERSON)
        return st_spend_refused(s, st_spend_command(s, b->request, b->task), b->unfunded);
    /* A grant stands also if its history cannot be read: an error would leave it in doubt. */
    if (b->granted && (code != STRATA_OK || known.state == ST_OPERATION_NONE))
        code = granted_operation(s, b, &out->operation);
    if (code != STRATA_OK)
        return st_lib_after_write(s, code, "the request is in the ledger",
                                  "it did not run; ask again with the same key");
    out->answer = b->granted ? STRATA_OP_RUN : answer_of(&known, b->results[0].verdict);
    return STRATA_OK;
}

/* The caller gets no grant. If the ledger may have one all the same, a note says that nothing has started.
 * A resumed request could still use that grant. And on one machine, the failure is the disk's. */
static void note_unstarted(strata *s, const struct begin *b, int code)
{
    bool has_token = b->results[1].verdict == ST_VERDICT_DONE && b->results[1].token != 0;
    bool is_unknown = code == STRATA_OUTCOME_UNKNOWN || code == STRATA_TIMEOUT;
    bool may_have_key = is_unknown || (has_token && b->unfunded == ST_VERDICT_DONE);
    if (!may_have_key || s->request.tag != 0 || !st_ledger_is_shared(s->ledger))
        return;

    if (st_ledger_unstarted_note(s->ledger, b->run) && code == STRATA_OUTCOME_UNKNOWN)
        st_lib_hint(s, "it did not run; when the ledger answers again, ask with the same key");
}

static int begin_run(strata *s, struct begin *b, strata_op_answer *out)
{
    enum st_code got = b->term_ms == 0 ? st_ledger_run_begin(s->ledger, &b->run, &b->fd) : ST_OK;
    if (got != ST_OK)
        return st_lib_ledger_code(s, got);
    s->unstarted_run = b->run;
    int code = answer(s, b, out);
    if (code == STRATA_OK && b->granted) {
        out->token = b->results[1].token;
        out->executor = s->op_fd = b->fd;
        s->op_run = b->run;
    } else if (b->run != 0) {
        note_unstarted(s, b, code);
        s->unstarted_run = 0;
        st_ledger_run_end(s->ledger, b->run, b->fd);
    }
    return code;
}

/* Whether the ledger knows the key, or has pruned it, and would hear this agent. It waits for no
 * flush, so that a new key loses no time. The same read finds the task. */
static int peek_key(strata *s, struct begin *b, struct st_command propose, bool *known,
                    bool *pruned)
{
    struct st_head head;
    struct st_operation o;
    bool stale = false;
    enum st_code got = st_ledger_peek(s->ledger);
    if (got != ST_OK)
        return st_lib_ledger_code(s, got);
    struct st_rules *ledger = st_ledger_rules(s->ledger);
    propose.agent = st_str_of(s->agent);
    propose.incarnation = s->incarnation;
    got = st_operation_read(ledger, propose.key, &o);
    *pruned = got == ST_NOT_FOUND;
    if (*pruned)
        got = st_pruned_read(ledger, propose.key, &o.state, &o.ended_ms);
    if (got == ST_OK)
        got = st_rules_speaker_stale(ledger, &propose, &stale);
    if (got == ST_OK)
        got = st_head_read(ledger, &head);
    *known = got == ST_OK && !stale && !head.sealed;
    if (got == ST_OK || got == ST_NOT_FOUND)
        got = b->described ? st_operation_task(s, b->request->task, b->task) : ST_OK;
    return st_lib_ledger_end(s, got);
}

/* Whether asking for the operation could change it. */
static bool needs_entry(const struct st_operation *known, bool alive)
{
    switch (known->state) {
    case ST_OPERATION_NONE:
        return true;
    case ST_OPERATION_PROPOSED:
        return !known->needs_approval || known->approved;
    case ST_OPERATION_GRANTED:
    case ST_OPERATION_EXECUTING: /* an entry restarts a term of another boot */
        return !alive || known->run == 0;
    default:
        return may_reissue(known, alive);
    }
}

/* Answers a request that changes nothing, without an entry. That is linearizable: on the copy that
 * decides, a read sees every entry that was ordered before it, and only durable ones. */
static int answer_by_reading(strata *s, struct begin *b, strata_op_answer *out, bool *answered)
{
    struct st_command propose = propose_of(b);
    struct st_operation known;
    bool is_known = false, pruned = false;
    int code = st_lib_decides(s);
    if (code == STRATA_OK)
        code = peek_key(s, b, propose, &is_known, &pruned);
    if (code != STRATA_OK || !is_known)
        return code;
    code = st_lib_ledger_code(s, st_ledger_confirm(s->ledger));
    if (code != STRATA_OK)
        return code;

    (void)st_unsent_results_send(s);
    code = st_operation_look(s, b->request->key, &out->operation, &known);
    if (code != STRATA_OK)
        return code;
    enum st_verdict verdict = ST_VERDICT_SAME;
    if (known.state == ST_OPERATION_NONE)
        verdict = pruned ? ST_VERDICT_PRUNED : verdict;
    else if (memcmp(known.parameters, propose.parameters, sizeof known.parameters) != 0)
        verdict = ST_VERDICT_MISMATCH;
    bool may_be_freed =
        known.state == ST_OPERATION_IN_DOUBT && st_ledger_is_unstarted(s->ledger, known.run);
    bool may_change = may_be_freed || needs_entry(&known, out->operation.alive);
    *answered = verdict != ST_VERDICT_SAME || !may_change;
    if (*answered)
        out->answer = answer_of(&known, verdict);
    return STRATA_OK;
}

static int check_term(strata *s, uint64_t term_ms)
{
    return term_ms <= ST_TERM_MS_MAX ? STRATA_OK
                                     : st_lib_fail(s, ST_LIMIT, "a lease can last at most 30 days");
}

/* A spend that cannot fit leaves no entry. The description of one that can begins with its amount,
 * for the person that approves or settles it. */
static int prepare_spend(strata *s, struct begin *b, struct st_buf *description)
{
    const strata_op_request *r = b->request;
    struct st_budget budget;
    int code = st_spend_check(s, st_spend_command(s, r, b->task), &budget);
    if (code != STRATA_OK)
        return code;
    b->needs_approval = b->needs_approval || r->amount > budget.ask_above;
    st_buf_printf(description, "[%s%s %s of budget %s] ", r->up_to ? "up to " : "",
                  strata_amount_text(r->amount).text, budget.unit, budget.name);
    return STRATA_OK;
}

static int answer_by_entry(strata *s, struct begin *b, strata_op_answer *out)
{
    ST_AUTO(st_buf_release) struct st_buf command = st_buf_new();
    bool answered = false;
    int code = STRATA_OK;
    if (b->spends)
        code = prepare_spend(s, b, &command);
    /* Another caller of this key may have used up the budget since the first read. */
    if (code == STRATA_DENIED && answer_by_reading(s, b, out, &answered) == STRATA_OK && answered)
        return STRATA_OK;
    if (code == STRATA_OK && b->described)
        code = st_lib_fit(s, "description for people", st_str_of(b->request->command),
                          STRATA_OP_COMMAND_SIZE_MAX - command.n, &command);
    b->command = st_buf_str(&command);
    return code == STRATA_OK ? begin_run(s, b, out) : code;
}

static const char *answer_words(int answer)
{
    static const char *const words[] = {
        [STRATA_OP_RUN] = "is granted to this process",
        [STRATA_OP_REPLAY] = "does not run: it has run before, and its result is given again",
        [STRATA_OP_BUSY] = "does not run: another process has it",
        [STRATA_OP_DOUBT] = "does not run: an earlier run is in doubt",
        [STRATA_OP_MISMATCH] = "does not run: the key is known with other parameters",
        [STRATA_OP_APPROVAL] = "does not run: an operator has to approve it",
        [STRATA_OP_ENDED] = "does not run: it has failed, was rejected or has expired",
        [STRATA_OP_PRUNED] = "does not run: the key was pruned",
    };
    ST_ASSERT(answer >= STRATA_OP_RUN && answer <= STRATA_OP_PRUNED);
    return words[answer];
}

static int read_or_ask(strata *s, struct begin *b, strata_op_answer *out)
{
    bool answered = false;
    int code = answer_by_reading(s, b, out, &answered);
    if (code != STRATA_OK || answered)
        return code;

    if (b->request->op_class == STRATA_KEYED)
        code = st_lib_ledger_code(s, st_ledger_check_clock(s->ledger));
    return code == STRATA_OK ? answer_by_entry(s, b, out) : code;
}

/* After a mismatch. True: the key's parameters mean the same, so *b has them now. */
static bool adopt_parameters(strata *s, struct begin *b)
{
    struct st_operation known;
    if (st_ledger_peek(s->ledger) != ST_OK)
        return false;

    bool is_same = st_operation_read(st_ledger_rules(s->ledger), st_str_of(b->request->key),
                                     &known) == ST_OK &&
                   has_same_portable_form(s, b, known.parameters[0]);
    st_ledger_end(s->ledger);
    if (is_same)
        memcpy(b->adopted, known.parameters, sizeof b->adopted);
    return is_same;
}

static int ask(strata *s, struct begin b, strata_op_answer *out)
{
    struct begin second = b;
    int code = read_or_ask(s, &b, out);
    return b.is_overtaken ? read_or_ask(s, &second, out) : code;
}

int strata_op_begin(strata *s, const strata_op_request *request, strata_op_answer *out)
{
    ST_ENTER(s);
    return st_op_begin_portable(s, request, 0, out);
}

int st_op_begin_portable(strata *s, const strata_op_request *request, uint64_t portable,
                         strata_op_answer *out)
{
    ST_ENTER(s);
    memset(out, 0, sizeof *out);
    out->executor = -1;
    int code = st_lib_name(s, "key", request->key);
    if (code == STRATA_OK &&
        (request->op_class < STRATA_NAKED || request->op_class > STRATA_IDEMPOTENT))
        code = st_lib_fail(s, ST_USAGE, "no operation has the class %d", request->op_class);
    if (code == STRATA_OK && ST_HAS(request, term_ms))
        code = check_term(s, request->term_ms);
    if (code == STRATA_OK)
        code = st_lib_ledger_open_writable(s);
    bool spends = ST_HAS(request, up_to) && request->budget != NULL;
    if (code == STRATA_OK && spends)
        code = st_lib_confirm(s); /* a read may refuse it */
    else if (code == STRATA_OK && request->op_class == STRATA_KEYED)
        code = st_lib_refresh(s, 0); /* for the clocks of the other machines */
    if (code != STRATA_OK)
        return code;
    struct begin b = {
        .request = request,
        .portable = portable,
        .term_ms = ST_HAS(request, term_ms) ? request->term_ms : 0,
        .only_grant = ST_HAS(request, only_grant) && request->only_grant,
        .described = spends || (ST_HAS(request, task) && request->command != NULL),
        .spends = spends,
        .needs_approval = ST_HAS(request, needs_approval) && request->needs_approval,
        .fd = -1,
    };
    code = ask(s, b, out);
    if (code == STRATA_OK && out->answer == STRATA_OP_MISMATCH && adopt_parameters(s, &b))
        code = ask(s, b, out);
    if (code == STRATA_OK && out->answer == STRATA_OP_REPLAY && s->grant_hooks != NULL)
        s->grant_hooks->before_replay(s, st_str_of(request->key));

    if (code == STRATA_OK)
        ST_TRACE("once: %s %s", request->key, answer_words(out->answer));
    else
        ST_TRACE("once: %s does not run: the request failed (%s)", request->key,
                 strata_code_name(code));
    return code;
}

enum st_pruned_outcome st_pruned_outcome(strata *s, const strata_op_request *request,
                                         uint64_t portable)
{
    struct begin b = {.request = request, .portable = portable, .spends = request->budget != NULL};
    struct st_command propose = propose_of(&b);
    enum st_operation_state state;
    uint64_t ended_ms, parameters = 0, exit_code = 0;
    if (st_ledger_peek(s->ledger) != ST_OK)
        return ST_PRUNED_UNKNOWN;

    enum st_code code = st_pruned_read(st_ledger_rules(s->ledger), propose.key, &state, &ended_ms);
    if (code == ST_OK && state == ST_OPERATION_COMMITTED)
        code = st_pruned_note_read(s->ledger, propose.key, &parameters, &exit_code);
    bool is_same = parameters == propose.parameters[0] || has_same_portable_form(s, &b, parameters);
    st_ledger_end(s->ledger);
    if (code != ST_OK)
        return ST_PRUNED_UNKNOWN;
    if (state != ST_OPERATION_COMMITTED || exit_code != 0)
        return ST_PRUNED_FAILURE;
    return is_same ? ST_PRUNED_SUCCESS : ST_PRUNED_MISMATCH;
}

bool st_operation_has_parameters(strata *s, const char *key, struct st_str parameters)
{
    strata_op_request request = {
        .key = key, .parameters = parameters.p, .parameters_size = parameters.n};
    struct st_command propose = propose_of(&(struct begin){.request = &request});
    strata_operation o;
    struct st_operation known;
    return st_operation_look(s, key, &o, &known) == STRATA_OK &&
           memcmp(known.parameters, propose.parameters, sizeof known.parameters) == 0;
}

/* --- ending ----------------------------------------------------------------------------------- */

/* Removes the run file of an executor that has ended. The handle knows the run that it began
 * last. */
static void end_run(strata *s, const char *key, int executor)
{
    strata_operation o;
    struct st_operation known = {.run = s->op_run};
    bool mine = s->op_run != 0 && executor == s->op_fd;
    st_fd_close(&executor);
    if (mine || st_operation_look(s, key, &o, &known) == STRATA_OK)
        st_ledger_run_clear(s->ledger, known.run);
    s->op_run = 0;
}

/* Explains a refusal: the caller must know whether to make the call. */
static int not_accepted(strata *s, const struct st_command *c, const struct st_ledger_result *r)
{
    bool stale = r->verdict == ST_VERDICT_STALE;
    st_lib_fail(s, ST_CONFLICT, "%s: not accepted%s; it is %s", c->key.p,
                stale ? ": the fencing token is stale" : "", st_operation_state_name(r->state));

    if (c->kind == ST_CMD_START && r->state == ST_OPERATION_EXECUTING && !stale)
        return st_lib_hint(s, "it was started before: do not make the call a second time");

    if (c->kind == ST_CMD_START) {
        st_lib_hint(s, "do not make the call; ask again with the same key (strata op begin)");
        return st_lib_recommend(s, "op begin");
    }
    if (r->state == ST_OPERATION_GRANTED && !stale) {
        st_lib_hint(s, "the call was never started: strata op start comes first");
        return st_lib_recommend(s, "op start");
    }

    st_lib_hint(s, "another process has taken it over, it has ended, or an operator has settled "
                   "it: see strata op show");
    return st_lib_recommend(s, "op show");
}

static int end_with(strata *s, struct st_command *c, int executor)
{
    struct st_ledger_result result;
    int code = st_lib_ledger_open_for(s, "key", c->key.p);
    if (code == STRATA_OK)
        code = st_lib_submit(s, c, 1, &result);
    if (code == STRATA_OK && c->kind == ST_CMD_START && start_is_late(s, c->key, &result)) {
        code = take_back_start(s, c->key, c->token);
        result = (struct st_ledger_result){.verdict = ST_VERDICT_REFUSED,
                                           .state = ST_OPERATION_IN_DOUBT};
    }
    /* Only now: until the report is on disk, the executor counts as alive. */
    if (executor >= 0 && code == STRATA_OK)
        end_run(s, c->key.p, executor);
    if (code != STRATA_OK || result.verdict == ST_VERDICT_DONE || result.verdict == ST_VERDICT_SAME)
        return code;
    return not_accepted(s, c, &result);
}

int strata_op_report(strata *s, const char *key, uint64_t token, const void *result,
                     size_t result_size, int executor)
{
    ST_ENTER(s);
    if (result_size > ST_RESULT_SIZE_MAX)
        return st_lib_fail(s, ST_LIMIT, "the result is %zu bytes long; the limit is %d",
                           result_size, ST_RESULT_SIZE_MAX);
    struct st_command c = {.kind = ST_CMD_REPORT,
                           .key = st_str_of(key),
                           .token = token,
                           .result = {result, result_size}};
    int code = end_with(s, &c, executor);
    if (code == STRATA_UNAVAILABLE || code == STRATA_OUTCOME_UNKNOWN)
        return st_unsent_result_save(s, &c, code);
    if (code == STRATA_OK)
        st_unsent_result_forget(s, token);
    return code;
}

int st_operation_commit_granted(strata *s, const char *key, uint64_t token, int executor)
{
    struct st_ledger_result results[2];
    struct st_command entry[] = {{.kind = ST_CMD_START, .key = st_str_of(key), .token = token},
                                 {.kind = ST_CMD_REPORT, .key = st_str_of(key), .token = token}};
    int code = st_lib_submit(s, entry, 2, results);
    if (code == STRATA_OK)
        end_run(s, key, executor);
    return code;
}

int strata_op_refuse(strata *s, const char *key, uint64_t token, const char *proof, int executor)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    if (proof == NULL || proof[0] == '\0')
        return st_lib_fail(s, ST_USAGE,
                           "the evidence is missing: say how you know that nothing happened");
    int code = st_lib_fit(s, "proof", st_str_of(proof), ST_EVIDENCE_SIZE_MAX, &text);
    struct st_command c = {.kind = ST_CMD_REFUSE,
                           .key = st_str_of(key),
                           .token = token,
                           .evidence = st_buf_str(&text)};
    if (code == STRATA_OK)
        code = end_with(s, &c, executor);
    return code;
}

int strata_op_abandon(strata *s, const char *key, uint64_t token, int executor)
{
    ST_ENTER(s);
    struct st_command c = {.kind = ST_CMD_LAPSE, .key = st_str_of(key), .token = token};
    return end_with(s, &c, executor);
}

int strata_op_start(strata *s, const char *key, uint64_t token)
{
    ST_ENTER(s);
    struct st_command c = {.kind = ST_CMD_START, .key = st_str_of(key), .token = token};
    if (token == 0) /* the ledger reads 0 as the token of the preceding grant */
        return st_lib_fail(s, ST_USAGE,
                           "starting an operation needs the fencing token from `op begin`");
    return end_with(s, &c, -1);
}

int strata_op_renew(strata *s, const char *key, uint64_t token, uint64_t term_ms)
{
    ST_ENTER(s);
    struct st_command c = {.kind = ST_CMD_RENEW, .key = st_str_of(key), .token = token};
    int code = check_term(s, term_ms);
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code;
    if (term_ms == 0 || token == 0)
        return st_lib_fail(
            s, ST_USAGE,
            "renewing an operation needs a lease duration, and the fencing token from `op begin`");
    c.deadline = st_lib_deadline(s, term_ms);
    return end_with(s, &c, -1);
}
