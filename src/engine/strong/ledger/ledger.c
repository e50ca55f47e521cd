/* ledger.c - opening, submitting, applying, reading: the same for every engine. See ledger.h. */
#include "engine/strong/ledger/ledger_internal.h"

#include "base/os/trace.h"
#include "engine/core/own_entities.h"
#include "engine/strong/ledger/entry_lines.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/ledger/ledger_programs.h"
#include "engine/strong/ledger/ledger_trace.h"
#include "engine/strong/ledger/receipts.h"
#include "engine/strong/ledger/rewrite.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- applying --------------------------------------------------------------------------------- */

static enum st_code apply_entry(void *ctx, const struct st_entry *e,
                                struct st_ledger_result *results)
{
    struct st_ledger *s = ctx;
    struct st_head head;
    struct st_chain chain;
    bool seals = false, goes_on = false;
    s->rules.kv = s->order->kv;
    if (st_entry_is_rows(e))
        return st_base_apply(s, e, results);
    enum st_code code = st_chain_read(s, &chain);
    if (code == ST_OK)
        code = st_head_read(&s->rules, &head);
    if (code != ST_OK)
        return code;
    st_rules_entry(&s->rules);
    s->rules.now = st_ledger_is_shared(s) ? st_ledger_deadline(s, 0) : (struct st_deadline){0};
    for (size_t i = 0; i < e->count; i++) {
        struct st_command c;
        results[i] = (struct st_ledger_result){.verdict = ST_VERDICT_INVALID};
        code = st_command_decode(st_entry_command(e, i), &s->scratch, &c);
        if (code == ST_NOT_FOUND)
            continue; /* a command of a newer version: kept, not applied */
        c.agent = e->agent;
        c.incarnation = e->incarnation;
        if (c.kind == ST_CMD_SEAL && c.position == 0)
            c.position = chain.position + 1;
        if (code == ST_OK)
            code = st_notes_apply(s, e, chain.position + 1, &c, &results[i]);
        if (code != ST_OK)
            return code;
        bool done = results[i].verdict == ST_VERDICT_DONE;
        seals = seals || (done && c.kind == ST_CMD_SEAL);
        goes_on = goes_on || (done && c.kind == ST_CMD_GENERATION && head.sealed);
    }
    if (head.sealed && !goes_on)
        return ST_OK; /* an entry after the seal is not part of the ledger */
    return st_chain_add(s, &chain, e, seals, goes_on);
}

/* --- opening ---------------------------------------------------------------------------------- */

enum st_code st_ledger_stand(struct st_ledger **out, struct st_order *order,
                             const struct st_env *env, const struct st_alloc *alloc,
                             const char *run_dir, struct st_fault *fault)
{
    struct st_ledger *s = calloc(1, sizeof *s);
    if (s == NULL) {
        order->engine->close(order);
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    }
    s->order = order;
    s->fault = &order->fault;
    s->env = env;
    if (run_dir != NULL)
        snprintf(s->run_dir, sizeof s->run_dir, "%s", run_dir);
    st_rules_init(&s->rules, order->kv, alloc);
    st_buf_init(&s->scratch, alloc);
    st_buf_init(&s->event_scratch, alloc);
    st_buf_init(&s->raw, alloc);
    st_buf_init(&s->key, alloc);
    st_buf_init(&s->names, alloc);
    st_buf_init(&s->gathered, alloc);
    order->machine = (struct st_order_machine){apply_entry, s};
    *out = s;
    return ST_OK;
}

void st_ledger_close(struct st_ledger *s)
{
    if (s == NULL)
        return;
    s->order->engine->close(s->order);
    st_rules_release(&s->rules);
    st_buf_release(&s->scratch);
    st_buf_release(&s->event_scratch);
    st_buf_release(&s->raw);
    st_buf_release(&s->key);
    st_buf_release(&s->names);
    st_buf_release(&s->gathered);
    free(s);
}

const struct st_fault *st_ledger_fault(const struct st_ledger *s)
{
    return s->fault;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* No result may leave the process before its entry is durable. */
static enum st_code durable(struct st_ledger *s, struct st_mark mark)
{
    return s->order->engine->wait(s->order, mark);
}

enum st_code st_ledger_peek(struct st_ledger *s)
{
    struct st_head head;
    s->fault->code = ST_OK;
    enum st_code code = s->order->engine->begin(s->order, &s->seen);
    s->rules.kv = s->order->kv;
    if (!st_ledger_is_shared(s)) {
        s->founder = 0; /* the cluster may have ended */
    } else if (code == ST_OK && st_head_read(&s->rules, &head) == ST_OK) {
        s->founder = head.founder;
        s->generation = head.generation;
    }
    return code;
}

enum st_code st_ledger_begin_at_hand(struct st_ledger *s)
{
    enum st_code code = st_ledger_peek(s);
    if (code != ST_OK)
        return code;
    /* The rows may reflect entries that are not flushed yet. */
    code = durable(s, s->seen);
    if (code == ST_OK)
        return ST_OK;
    st_ledger_end(s);
    if (code != ST_OUTCOME_UNKNOWN)
        return code;
    st_fail(s->fault, ST_TIMEOUT, "cannot read the ledger: its last entries are not on disk yet");
    return st_hint(s->fault, "try again; if this continues, check the disk");
}

enum st_code st_ledger_begin(struct st_ledger *s)
{
    (void)st_ledger_reach(s);
    return st_ledger_begin_at_hand(s);
}

void st_ledger_end(struct st_ledger *s)
{
    s->order->engine->end(s->order);
}

struct st_rules *st_ledger_rules(struct st_ledger *s)
{
    return &s->rules;
}

enum st_code st_ledger_end_with(struct st_ledger *s, enum st_code code)
{
    st_ledger_end(s);
    if (code != ST_OK && s->fault->code != code)
        st_fail(s->fault, code, "the ledger cannot be read (%s)", st_code_name(code));
    return code;
}

enum st_code st_ledger_head(struct st_ledger *s, struct st_ledger_head *out)
{
    struct st_chain c;
    struct st_head head = {0};
    memset(out, 0, sizeof *out);
    s->order->engine->place(s->order, out->place);
    enum st_code code = st_ledger_begin(s);
    if (code != ST_OK)
        return code;
    code = st_chain_read(s, &c);
    if (code == ST_OK)
        code = st_head_read(&s->rules, &head);
    out->position = c.position;
    st_chain_text(&c, out->head);
    out->generation = head.generation;
    out->doubt = head.doubt != 0;
    out->sealed = head.sealed;
    memcpy(out->successor, head.successor, sizeof out->successor);
    return st_ledger_end_with(s, code);
}

enum st_code st_ledger_head_at(struct st_ledger *s, uint64_t position, char out[ST_HEAD_SIZE])
{
    struct st_chain c = {0};
    enum st_code code = st_ledger_begin(s);
    if (code == ST_OK)
        code = st_ledger_end_with(s, st_chain_at(s, position, &c));
    st_chain_text(&c, out);
    return code;
}

/* --- submitting ------------------------------------------------------------------------------- */

enum st_code st_ledger_elsewhere(struct st_ledger *s)
{
    struct st_ledger_head head;
    enum st_code code = st_ledger_head(s, &head);
    if (code != ST_OK)
        return code;
    if (head.sealed) {
        st_fail(s->fault, ST_UNAVAILABLE,
                "this replica is not the coordinator: its ledger was sealed at entry %" PRIu64
                " and moved to %s",
                head.position, head.successor);
        return st_hint(s->fault,
                       "nothing was recorded; work there, after an operator has run `strata "
                       "coordinator move --accept` on that replica" ST_HINT_REMOTE_LEDGER);
    }
    /* A place with our name is this copy, perhaps before a restore: the engine knows more. */
    size_t name = strcspn(head.place, ":") + 1;
    if (head.successor[0] == '\0' || strncmp(head.successor, head.place, name) == 0)
        return ST_OK;
    st_fail(s->fault, ST_UNAVAILABLE,
            "this replica is not the coordinator: since generation %" PRIu64 ", that is %s",
            head.generation, head.successor);
    return st_hint(s->fault,
                   "nothing was recorded; run this on the coordinator" ST_HINT_REMOTE_LEDGER
                   "; if that replica is lost for good, an operator can run `strata coordinator "
                   "move --force` here");
}

uint64_t st_ledger_workspace(const struct st_ledger *s)
{
    return s->order->engine->workspace(s->order);
}

bool st_ledger_here(struct st_ledger *s)
{
    return s->order->engine->decides(s->order) == ST_OK;
}

enum st_code st_ledger_decides(struct st_ledger *s)
{
    if (s->order->engine->decides(s->order) == ST_OK)
        return ST_OK;
    struct st_fault why = s->order->fault;
    if (st_ledger_elsewhere(s) != ST_UNAVAILABLE)
        *s->fault = why;
    return s->fault->code;
}

enum st_code st_ledger_encode(struct st_ledger *s, struct st_command *commands, size_t count,
                              struct st_str raw[ST_ENTRY_COMMANDS_MAX])
{
    /* Stamp the time where the command enters the ledger: this time decides validity. */
    uint64_t now = s->order->engine->wall_ms(s->order);
    st_buf_reset(&s->raw);
    for (size_t i = 0; i < count; i++) {
        size_t before = s->raw.n;
        commands[i].time_ms = now;
        enum st_code code = st_command_encode(&commands[i], &s->raw);
        if (code != ST_OK)
            return st_fail(s->fault, code,
                           "not a valid command for the ledger; nothing was recorded");
        raw[i].n = s->raw.n - before;
    }
    for (size_t i = 0; i < count; i++) /* the buffer no longer moves */
        raw[i].p = i == 0 ? s->raw.p : raw[i - 1].p + raw[i - 1].n;
    return ST_OK;
}

static enum st_code gather(struct st_ledger *s, const struct st_entry *e,
                           struct st_ledger_result *results)
{
    ST_ASSERT(e->after == NULL && e->if_gone == 0);
    for (size_t i = 0; i < e->count; i++)
        results[i] = (struct st_ledger_result){.verdict = ST_VERDICT_SAME};
    st_entry_line_add(&s->gathered, 0, e);
    return s->gathered.failed ? st_fail(s->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

static enum st_code order(struct st_ledger *s, struct st_entry e, struct st_command *commands,
                          size_t count, struct st_ledger_result *results)
{
    struct st_order *o = s->order;
    struct st_str raw[ST_ENTRY_COMMANDS_MAX];
    struct st_mark mark;
    ST_ASSERT(count > 0 && count <= ST_ENTRY_COMMANDS_MAX);
    enum st_code code = st_ledger_encode(s, commands, count, raw);
    if (code != ST_OK)
        return code;
    e.commands = raw;
    e.count = count;
    if (s->is_gathering)
        return gather(s, &e, results);

    code = st_receipt_ask(s, e.agent, commands, count);
    if (code != ST_OK)
        return code;
    code = o->engine->append(o, &e, &mark);
    if (code == ST_UNAVAILABLE || code == ST_CONFLICT)
        st_receipt_answer(s, e.agent, commands, NULL, count);
    if (code != ST_OK)
        return code;
    code = o->engine->answer(o, mark, results, count);
    if (code == ST_OK)
        code = durable(s, mark);
    if (code == ST_OK) {
        st_receipt_answer(s, e.agent, commands, results, count);
        st_ledger_trace_entry(commands, results, count);
        return ST_OK;
    }

    /* The entry is in the ledger, whatever failed afterwards. */
    ST_TRACE("ledger: the entry is written, but its outcome is unknown (%s)", st_code_name(code));
    if (s->fault->code != code)
        st_fail(s->fault, code, "cannot read the ledger's answer: %s", st_code_text(code));
    s->fault->code = ST_OUTCOME_UNKNOWN;
    return st_hint(s->fault,
                   "it may have taken effect: look at `strata log --ops` before you retry it");
}

enum st_code st_ledger_order(struct st_ledger *s, struct st_entry e, struct st_command *commands,
                             size_t count, struct st_ledger_result *results)
{
    struct st_command all[ST_ENTRY_COMMANDS_MAX];
    struct st_ledger_result verdicts[ST_ENTRY_COMMANDS_MAX];
    bool is_shared = st_ledger_is_shared(s);
    if (!is_shared && s->tag == 0 && !s->announces_format)
        return order(s, e, commands, count, results);

    ST_ASSERT(count <= ST_REQUEST_COMMANDS_MAX);
    size_t first = 0;
    if (is_shared)
        all[first++] = st_machine_origin(s);
    memcpy(all + first, commands, count * sizeof *commands);
    size_t total = first + count;
    bool is_tagged = s->tag != 0;
    for (size_t i = 0; i < count; i++) {
        is_tagged |= s->job[0] != '\0' && st_command_asks_for_turn(&commands[i]);
        is_tagged |= s->announces_format && st_command_asks_for_grant(&commands[i]);
    }
    if (is_tagged)
        all[total++] = st_tag_command(s);

    enum st_code code = order(s, e, all, total, verdicts);
    if (code == ST_OK)
        memcpy(results, verdicts + first, count * sizeof *results);
    if (is_shared && (code == ST_OK || code == ST_UNAVAILABLE || code == ST_OUTCOME_UNKNOWN))
        st_machine_answered(s, code == ST_OK);
    return code;
}

/* In a cluster, a handle that found nothing due does not look again for so long. Otherwise each
 * process of a batch would read the index anew. A term may end this much later. */
#define DUE_LOOK_MS 50

/* The expiries that go before an entry with this last command. */
static enum st_code collect_due(struct st_ledger *s, const struct st_command *last,
                                struct st_command *out, size_t room, size_t *count)
{
    bool may_skip = st_ledger_is_shared(s) &&
                    (last->kind == ST_CMD_LEASE_ACQUIRE || last->kind == ST_CMD_LEASE_RELEASE);
    struct st_deadline now = may_skip ? st_ledger_deadline(s, 0) : (struct st_deadline){0};
    if (may_skip && now.clock == s->none_due.clock &&
        now.ns - s->none_due.ns < DUE_LOOK_MS * ST_NS_PER_MS)
        return ST_OK;
    /* If the disk hangs, waiting for earlier entries gives a timeout instead of an unknown outcome.
     * Before a task is taken or ended, the library has waited already. Such an entry can therefore
     * share the flush of the earlier ones. */
    bool waited = last->alternative || last->kind == ST_CMD_CLAIM_FINISH;
    enum st_code code = waited ? st_ledger_peek(s) : st_ledger_begin_at_hand(s);
    if (code == ST_OK)
        code = st_ledger_end_with(s, st_due_collect(s, out, room, count));
    if (code == ST_OK && *count == 0)
        s->none_due = now;
    return code;
}

/* With rounds, workers store their checkpoints when they renew, and all share one entry. */
static uint64_t renewal_ms(const struct st_ledger *s, const struct st_command *c)
{
    uint64_t term_ms = c->deadline.term_ns / ST_NS_PER_MS;
    struct st_engine_traits traits = st_ledger_traits(s);
    if (c->kind == ST_CMD_CLAIM_CHECKPOINT && traits.round_ms != 0)
        return term_ms != 0 ? term_ms : traits.presence_ms;
    return c->kind == ST_CMD_LEASE_RENEW ? term_ms : 0;
}

enum st_code st_ledger_submit(struct st_ledger *s, struct st_str agent, uint64_t incarnation,
                              struct st_command *commands, size_t count,
                              struct st_ledger_result *results)
{
    struct st_command all[ST_ENTRY_COMMANDS_MAX];
    struct st_ledger_result verdicts[ST_ENTRY_COMMANDS_MAX];
    size_t due = 0, room = count < ST_REQUEST_COMMANDS_MAX ? ST_REQUEST_COMMANDS_MAX - count : 0;
    ST_ASSERT(count > 0 && count <= ST_ENTRY_COMMANDS_MAX);
    /* Check every time: the role may have moved since the ledger was opened. */
    enum st_code code = st_ledger_decides(s);
    if (code != ST_OK)
        ST_TRACE("ledger: no entry is written, as this replica cannot order entries now");
    if (code == ST_OK)
        code = collect_due(s, &commands[count - 1], all, room, &due);
    if (code != ST_OK)
        return code;
    memcpy(all + due, commands, count * sizeof *commands);
    struct st_entry e = {.agent = agent, .incarnation = incarnation};
    e.renews_ms = renewal_ms(s, &commands[count - 1]);
    e.lease_ms = commands[count - 1].deadline.term_ns / ST_NS_PER_MS;
    code = st_ledger_order(s, e, all, due + count, verdicts);
    if (code != ST_OK)
        return code;
    memcpy(results, verdicts + due, count * sizeof *results);
    if (results[0].verdict == ST_VERDICT_SEALED && st_ledger_elsewhere(s) == ST_UNAVAILABLE)
        return ST_UNAVAILABLE;
    return ST_OK;
}

/* A try fails only if another entry arrives during its short read. */
#define CONDITION_TRIES 1000

enum st_code st_ledger_submit_if(struct st_ledger *s, st_ledger_condition *condition, void *arg,
                                 struct st_command *c, struct st_ledger_result *result)
{
    return st_ledger_submit_all_if(s, condition, arg, c, 1, result);
}

enum st_code st_ledger_submit_all_if(struct st_ledger *s, st_ledger_condition *condition, void *arg,
                                     struct st_command *c, size_t count,
                                     struct st_ledger_result *result)
{
    struct st_mark tail;
    struct st_entry e = {.agent = c->agent, .incarnation = c->incarnation, .after = &tail};
    *result = (struct st_ledger_result){.verdict = ST_VERDICT_REFUSED};
    for (int i = 0; i < CONDITION_TRIES; i++) {
        bool holds = false;
        enum st_code code = st_ledger_decides(s);
        if (code == ST_OK)
            code = s->order->engine->tail(s->order, &tail); /* the read includes it */
        if (code == ST_OK)
            code = st_ledger_peek(s);
        if (code == ST_OK)
            code = st_ledger_end_with(s, condition(arg, &s->rules, &holds));
        if (code == ST_OK && holds)
            code = st_ledger_order(s, e, c, count, result);
        if (code != ST_CONFLICT)
            return code;
    }
    st_fail(s->fault, ST_TIMEOUT, "the ledger is too busy; nothing was recorded");
    return st_hint(s->fault, "try again");
}

/* --- verifying and listing -------------------------------------------------------------------- */

enum st_code st_ledger_verify(struct st_ledger *s, struct st_ledger_head *out)
{
    struct st_ledger_head rows;
    char head[ST_HEAD_SIZE] = "";
    enum st_code code = st_ledger_head(s, &rows);
    if (code == ST_OK)
        code = s->order->engine->anew(s->order);
    if (code == ST_OK)
        code = st_ledger_head(s, out);
    /* The ledger may have grown meanwhile. */
    if (code == ST_OK && rows.position <= out->position)
        code = st_ledger_head_at(s, rows.position, head);
    if (code != ST_OK || strcmp(head, rows.head) == 0)
        return code;
    st_fail(s->fault, ST_DAMAGED,
            "the index has the head %s at entry %" PRIu64
            ", but the ledger does not: the index belongs to another ledger",
            rows.head, rows.position);
    return st_hint(s->fault, "run `strata doctor` to check the workspace's data");
}

struct events {
    struct st_ledger *s;
    uint64_t last; /* the last position to visit */
    enum st_code (*visit)(void *arg, const struct st_ledger_event *e);
    void *arg;
};

static enum st_code visit_entry(void *arg, uint64_t position, const struct st_entry *e)
{
    struct events *v = arg;
    enum st_code code = position > v->last ? ST_SCAN_STOP : ST_OK;
    uint64_t machine = 0;
    for (size_t i = 0; i < e->count && code == ST_OK; i++) {
        struct st_command c;
        code = st_command_decode(st_entry_command(e, i), &v->s->event_scratch, &c);
        if (code != ST_OK && code != ST_NOT_FOUND)
            return code;
        if (code == ST_OK && c.kind == ST_CMD_ORIGIN)
            machine = c.machine;
        if (code == ST_OK && (c.kind == ST_CMD_DESCRIBE || c.kind == ST_CMD_ORIGIN))
            continue;
        if (code == ST_OK && st_is_text_key(c.key))
            continue;
        struct st_ledger_event event = {
            .position = position,
            .agent = e->agent,
            .command = code == ST_OK ? &c : NULL,
            .result = e->results != NULL ? &e->results[i] : NULL,
            .machine = machine,
        };
        code = v->visit(v->arg, &event);
    }
    return code;
}

enum st_code st_ledger_events(struct st_ledger *s, uint64_t after, uint64_t limit,
                              enum st_code (*visit)(void *arg, const struct st_ledger_event *e),
                              void *arg)
{
    struct events v = {s, limit != 0 ? after + limit : UINT64_MAX, visit, arg};
    struct st_chain base;
    enum st_code code = st_ledger_begin(s);
    if (code != ST_OK)
        return code;
    code = st_chain_base(s, &base);
    if (code == ST_OK && v.last > base.position)
        code = st_chain_each(s, after > base.position ? after : base.position, visit_entry, &v);
    return st_ledger_end_with(s, code);
}
