/* ledger.c - opening, submitting, applying, reading: the same for every engine. See ledger.h. */
#include "ledger/ledger_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum st_code st_ledger_fail(struct st_ledger *s, enum st_code code)
{
    s->fault = s->order->fault;
    s->fault.code = code;
    return code;
}

/* --- applying --------------------------------------------------------------------------------- */

struct applying {
    const struct st_entry *entry;
    struct st_chain chain; /* before the entry */
    bool sealed;           /* before the entry */
    bool seals, goes_on;   /* what the entry did */
};

static void complete(const struct applying *a, struct st_command *c)
{
    c->agent = a->entry->agent;
    c->incarnation = a->entry->incarnation;
    if (c->kind == ST_CMD_SEAL && c->position == 0)
        c->position = a->chain.position + 1;
}

static enum st_code apply_command(struct st_ledger *s, struct applying *a, struct st_command *c,
                                  struct st_ledger_result *result)
{
    struct st_due_subject subject;
    complete(a, c);
    enum st_code code = st_due_before(s, c, &subject);
    if (code == ST_OK)
        code = st_rules_apply(&s->rules, c, result);
    if (code == ST_OK)
        code = st_due_after(s, c, result, &subject);
    bool done = code == ST_OK && result->verdict == ST_VERDICT_DONE;
    a->seals = a->seals || (done && c->kind == ST_CMD_SEAL);
    a->goes_on = a->goes_on || (done && c->kind == ST_CMD_GENERATION && a->sealed);
    return code;
}

static enum st_code apply_entry(void *ctx, const struct st_entry *e,
                                struct st_ledger_result *results)
{
    struct st_ledger *s = ctx;
    struct st_head head;
    struct applying a = {.entry = e};
    s->rules.kv = s->order->kv;
    enum st_code code = st_chain_read(s, &a.chain);
    if (code == ST_OK)
        code = st_head_read(&s->rules, &head);
    if (code != ST_OK)
        return code;
    a.sealed = head.sealed;
    st_rules_entry(&s->rules);
    for (size_t i = 0; i < e->count; i++) {
        struct st_command c;
        results[i] = (struct st_ledger_result){.verdict = ST_VERDICT_INVALID};
        code = st_command_decode(e->commands[i], &s->scratch, &c);
        if (code == ST_NOT_FOUND)
            continue; /* a command of a newer version: kept, not applied */
        if (code == ST_OK)
            code = apply_command(s, &a, &c, &results[i]);
        if (code != ST_OK)
            return code;
    }
#ifndef ST_DEFECT_BEHIND_SEAL
    if (a.sealed && !a.goes_on)
        return ST_OK; /* an entry after the seal is not part of the ledger */
#endif
    return st_chain_add(s, &a.chain, e,
                        a.seals     ? ST_CHAIN_SEALS
                        : a.goes_on ? ST_CHAIN_GOES_ON
                                    : ST_CHAIN_PLAIN);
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
    s->env = env;
    if (run_dir != NULL)
        snprintf(s->run_dir, sizeof s->run_dir, "%s", run_dir);
    st_rules_init(&s->rules, order->kv, alloc);
    st_command_scratch_init(&s->scratch, alloc);
    st_command_scratch_init(&s->event_scratch, alloc);
    for (size_t i = 0; i < ST_ENTRY_COMMANDS_MAX; i++)
        st_buf_init(&s->raw[i], alloc);
    st_buf_init(&s->key, alloc);
    st_buf_init(&s->value, alloc);
    st_buf_init(&s->names, alloc);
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
    st_command_scratch_release(&s->scratch);
    st_command_scratch_release(&s->event_scratch);
    for (size_t i = 0; i < ST_ENTRY_COMMANDS_MAX; i++)
        st_buf_release(&s->raw[i]);
    st_buf_release(&s->key);
    st_buf_release(&s->value);
    st_buf_release(&s->names);
    free(s);
}

const struct st_fault *st_ledger_fault(const struct st_ledger *s)
{
    return &s->fault;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* No result may leave the process before its entry is durable. */
static enum st_code durable(struct st_ledger *s, struct st_mark mark)
{
#ifdef ST_DEFECT_ANSWER_EARLY
    (void)s, (void)mark;
    return ST_OK;
#else
    return s->order->engine->wait(s->order, mark);
#endif
}

enum st_code st_ledger_begin(struct st_ledger *s)
{
    struct st_order *o = s->order;
    struct st_mark at;
    enum st_code code = o->engine->begin(o, &at);
    if (code != ST_OK)
        return st_ledger_fail(s, code);
    s->rules.kv = o->kv;
    /* The rows may reflect entries that are not flushed yet. */
    code = durable(s, at);
    if (code == ST_OK)
        return ST_OK;
    o->engine->end(o);
    if (code != ST_OUTCOME_UNKNOWN)
        return st_ledger_fail(s, code);
    st_fail(&s->fault, ST_TIMEOUT, "cannot read the ledger: its last entries are not on disk yet");
    return st_hint(&s->fault, "try again; if this continues, check the disk");
}

enum st_code st_ledger_peek(struct st_ledger *s)
{
    struct st_mark at;
    enum st_code code = s->order->engine->begin(s->order, &at);
    if (code != ST_OK)
        return st_ledger_fail(s, code);
    s->rules.kv = s->order->kv;
    return ST_OK;
}

void st_ledger_end(struct st_ledger *s)
{
    s->order->engine->end(s->order);
}

struct st_rules *st_ledger_rules(struct st_ledger *s)
{
    return &s->rules;
}

static enum st_code head_read(struct st_ledger *s, struct st_ledger_head *out)
{
    struct st_chain c;
    struct st_head head;
    enum st_code code = st_chain_read(s, &c);
    if (code == ST_OK)
        code = st_head_read(&s->rules, &head);
    if (code != ST_OK)
        return st_fail(&s->fault, code, "the ledger cannot be read");
    out->position = c.position;
    snprintf(out->head, sizeof out->head, "%016" PRIx64 "%016" PRIx64, c.head[0], c.head[1]);
    out->generation = head.generation;
    out->doubt = head.doubt != 0;
    out->sealed = head.sealed;
    ST_ASSERT(head.successor.n < sizeof out->successor);
    if (head.successor.n > 0)
        memcpy(out->successor, head.successor.p, head.successor.n);
    return ST_OK;
}

enum st_code st_ledger_head(struct st_ledger *s, struct st_ledger_head *out)
{
    memset(out, 0, sizeof *out);
    s->order->engine->place(s->order, out->place);
    enum st_code code = st_ledger_begin(s);
    if (code != ST_OK)
        return code;
    code = head_read(s, out);
    st_ledger_end(s);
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
        st_fail(
            &s->fault, ST_UNAVAILABLE,
            "this copy of the workspace does not decide: its ledger was sealed at entry %" PRIu64
            " and goes on in %s",
            head.position, head.successor);
        return st_hint(&s->fault,
                       "nothing was recorded; work there, or have a person take over there with "
                       "`strata coordinator move --accept` if that was not done yet");
    }
    /* A place with our name is this copy, perhaps before a restore: the engine knows more. */
    size_t name = strcspn(head.place, ":") + 1;
    if (head.successor[0] == '\0' || strncmp(head.successor, head.place, name) == 0)
        return ST_OK;
    st_fail(&s->fault, ST_UNAVAILABLE,
            "this copy of the workspace does not decide: since generation %" PRIu64 " %s does",
            head.generation, head.successor);
    return st_hint(&s->fault, "nothing was recorded; work there; if that copy is lost for ever, a "
                              "person can run `strata coordinator move --force` here");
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
        s->fault = why;
    return s->fault.code;
}

static enum st_code encode(struct st_ledger *s, struct st_command *commands, size_t count,
                           struct st_str raw[ST_ENTRY_COMMANDS_MAX])
{
    /* Stamp the time where the command enters the ledger: this time decides validity. */
    uint64_t now = s->order->engine->wall_ms(s->order);
    for (size_t i = 0; i < count; i++) {
        commands[i].time_ms = now;
        st_buf_reset(&s->raw[i]);
        enum st_code code = st_command_encode(&commands[i], &s->raw[i]);
        if (code == ST_OK && s->raw[i].failed)
            code = ST_NO_MEMORY;
        if (code != ST_OK)
            return st_fail(&s->fault, code, "not a valid command; nothing was recorded");
        raw[i] = st_buf_str(&s->raw[i]);
    }
    return ST_OK;
}

enum st_code st_ledger_order(struct st_ledger *s, struct st_str agent, uint64_t incarnation,
                             struct st_command *commands, size_t count,
                             struct st_ledger_result *results)
{
    struct st_order *o = s->order;
    struct st_str raw[ST_ENTRY_COMMANDS_MAX];
    struct st_mark mark;
    ST_ASSERT(count > 0 && count <= ST_ENTRY_COMMANDS_MAX);
    enum st_code code = encode(s, commands, count, raw);
    if (code != ST_OK)
        return code;
    struct st_entry e = {
        .agent = agent, .incarnation = incarnation, .commands = raw, .count = count};
    code = o->engine->append(o, &e, &mark);
    if (code != ST_OK)
        return st_ledger_fail(s, code);
    code = o->engine->answer(o, mark, results, count);
    if (code == ST_OK)
        code = durable(s, mark);
    if (code == ST_OK)
        return ST_OK;
    /* The entry is in the ledger, whatever failed afterwards. */
    st_fail(&s->fault, ST_OUTCOME_UNKNOWN, "%s", o->fault.message);
    return st_hint(&s->fault,
                   "it may have taken effect: look at `strata log --ops` before you repeat it");
}

enum st_code st_ledger_submit(struct st_ledger *s, struct st_str agent, uint64_t incarnation,
                              struct st_command *commands, size_t count,
                              struct st_ledger_result *results)
{
    struct st_command all[ST_ENTRY_COMMANDS_MAX];
    struct st_ledger_result verdicts[ST_ENTRY_COMMANDS_MAX];
    size_t due = 0;
    ST_ASSERT(count > 0 && count <= ST_ENTRY_COMMANDS_MAX);
    /* Check every time: the role may have moved since the ledger was opened. */
    enum st_code code = st_ledger_decides(s);
    if (code != ST_OK)
        return code;
    code = st_due_collect(s, all, ST_ENTRY_COMMANDS_MAX - count, &due);
    if (code != ST_OK)
        return code;
    memcpy(all + due, commands, count * sizeof *commands);
    code = st_ledger_order(s, agent, incarnation, all, due + count, verdicts);
    if (code != ST_OK)
        return code;
    memcpy(results, verdicts + due, count * sizeof *results);
    if (results[0].verdict == ST_VERDICT_SEALED && st_ledger_elsewhere(s) == ST_UNAVAILABLE)
        return ST_UNAVAILABLE;
    return ST_OK;
}

/* --- verifying and listing -------------------------------------------------------------------- */

enum st_code st_ledger_verify(struct st_ledger *s, struct st_ledger_head *out)
{
    struct st_ledger_head rows;
    struct st_chain at;
    enum st_code code = st_ledger_head(s, &rows);
    if (code == ST_OK && s->order->engine->anew(s->order) != ST_OK)
        code = st_ledger_fail(s, s->order->fault.code);
    if (code == ST_OK)
        code = st_ledger_head(s, out);
    if (code == ST_OK)
        code = st_ledger_begin(s);
    if (code != ST_OK)
        return code;
    /* The ledger may have grown meanwhile. */
    char head[ST_HEAD_SIZE] = "";
    code = st_chain_at(s, rows.position, &at);
    if (code == ST_OK)
        snprintf(head, sizeof head, "%016" PRIx64 "%016" PRIx64, at.head[0], at.head[1]);
    st_ledger_end(s);
    if (code == ST_OK && strcmp(head, rows.head) == 0)
        return ST_OK;
    return st_fail(&s->fault, ST_DAMAGED,
                   "the index has the head %s at entry %" PRIu64
                   ", but the ledger does not: the index belongs to another ledger",
                   rows.head, rows.position);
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
    for (size_t i = 0; i < e->count && code == ST_OK; i++) {
        struct st_command c;
        code = st_command_decode(e->commands[i], &v->s->event_scratch, &c);
        if (code != ST_OK && code != ST_NOT_FOUND)
            return code;
        struct st_ledger_event event = {
            .position = position,
            .agent = e->agent,
            .incarnation = e->incarnation,
            .command = code == ST_OK ? &c : NULL,
            .raw = e->commands[i],
            .result = e->results != NULL ? &e->results[i] : NULL,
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
    enum st_code code = st_ledger_begin(s);
    if (code != ST_OK)
        return code;
    s->fault.code = ST_OK;
    code = st_chain_each(s, after, visit_entry, &v);
    st_ledger_end(s);
    if (code != ST_OK && s->fault.code == ST_OK)
        st_fail(&s->fault, code, "the ledger cannot be read (%s)", st_code_name(code));
    return code;
}
