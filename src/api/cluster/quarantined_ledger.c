/*
 * quarantined_ledger.c - the operations that only a ledger in quarantine has. See service_recovery.h.
 *
 * This copy's ledger does not know that they ran, so it would let them run again. A restore records each
 * start there, with the name of the ledger in quarantine as its executor. The time of the start is its
 * incarnation, since several ledgers in quarantine may have the same start.
 */
#include "api/internal/service_recovery.h"

#include "api/coordination/operations.h"
#include "base/os/file_replace.h"
#include "engine/core/ephemeral.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/rules/description.h"

/* If the process dies between a start and its end, the operation is in doubt after this time. */
#define RESTORE_TERM_MS 60000

/* What this copy's ledger has of an operation that the other one has started. */
enum knowledge { KNOWS_ALL, LACKS_START, LACKS_RESULT, HAS_ANOTHER_START };

struct ledger_pair {
    strata *s;
    struct st_ledger *aside;
    const char *name; /* of that one */
    int (*visit)(void *arg, const struct st_lost_operation *o);
    void *arg;
    int result;
};

static struct st_pathname folder_of(const strata *s, const char *name)
{
    return st_path_in(s->log.dir, "quarantine/%s", name);
}

bool st_quarantined_is_ledger(const strata *s, const char *name)
{
    return st_text_starts(st_str_of(name), "strong-") && strchr(name, '/') == NULL &&
           st_is_directory(folder_of(s, name).text);
}

static void pair_release(struct ledger_pair *x)
{
    if (x->aside == NULL)
        return;
    st_ledger_end(x->aside);
    st_ledger_close(x->aside);
}

/* Opens the ledger in quarantine, and begins a read of it. */
static int pair_begin(struct ledger_pair *x, const char *name)
{
    strata *s = x->s;
    struct st_fault fault = {0};
    struct st_ledger *aside = NULL;
    if (!st_quarantined_is_ledger(s, name)) {
        st_lib_fail(s, ST_NOT_FOUND, "%.100s is not a quarantined ledger", name);
        return st_lib_hint(s, "`strata quarantine list` shows what was set aside");
    }
    if (st_ledger_open_aside(&aside, s->log.env, s->log.alloc, folder_of(s, name).text, s->log.what,
                             &fault) != ST_OK)
        return st_lib_fault(s, &fault);

    if (st_ledger_begin(aside) != ST_OK) {
        int code = st_lib_fault(s, st_ledger_fault(aside));
        st_ledger_close(aside);
        return code;
    }
    x->aside = aside;
    x->name = name;
    return STRATA_OK;
}

/* --- comparing -------------------------------------------------------------------------------- */

static bool may_have_had_effect(const struct st_operation *o)
{
    return o->state == ST_OPERATION_COMMITTED || (o->started_ms != 0 && o->open > 0);
}

static enum knowledge knowledge_of(const struct ledger_pair *x, const struct st_operation *here,
                                   const struct st_operation *there)
{
    bool has_same_start = there->started_ms != 0 && here->incarnation == there->started_ms;
    bool is_restored = has_same_start || st_str_equal(here->holder, st_str_of(x->name));
    bool same_grant = is_restored || (here->runs == there->runs && here->token == there->token);
    bool ended_only_there =
        there->state == ST_OPERATION_COMMITTED && here->state == ST_OPERATION_IN_DOUBT;
    if (same_grant && ended_only_there)
        return LACKS_RESULT;

    /* Each ledger counts its own runs. So only a run that was asked for later can follow that start. */
    bool has_next_run = here->runs > there->runs && here->proposed_ms >= there->started_ms;
    bool ended_only_here = same_grant && here->started_ms == there->started_ms &&
                           here->state == ST_OPERATION_FAILED &&
                           there->state != ST_OPERATION_COMMITTED;
    if (is_restored || has_next_run || ended_only_here)
        return KNOWS_ALL;
    if (here->runs < there->runs || !may_have_had_effect(here))
        return LACKS_START;

    /* Two recoveries of one cluster give out the same tokens. */
    bool same_time = here->started_ms == there->started_ms || here->started_ms == 0;
    return same_grant && same_time ? KNOWS_ALL : HAS_ANOTHER_START;
}

/* Within a read of this copy's ledger. If that lacks the key, the state of *here is NONE. */
static enum st_code compare(const struct ledger_pair *x, const struct st_operation *there,
                            struct st_operation *here, enum knowledge *out)
{
    struct st_rules *rules = st_ledger_rules(x->s->ledger);
    enum st_operation_state state;
    uint64_t ended_ms;
    *out = KNOWS_ALL;
    if (!may_have_had_effect(there))
        return ST_OK;

    enum st_code code = st_operation_read(rules, there->key, here);
    if (code == ST_OK)
        *out = knowledge_of(x, here, there);
    if (code != ST_NOT_FOUND)
        return code;

    *here = (struct st_operation){.state = ST_OPERATION_NONE};
    code = st_pruned_read(rules, there->key, &state, &ended_ms);
    if (code == ST_OK && state != ST_OPERATION_COMMITTED && there->started_ms > ended_ms)
        *out = HAS_ANOTHER_START;
    if (code != ST_NOT_FOUND)
        return code;
    *out = LACKS_START;
    return ST_OK;
}

static enum st_code visit_if_lost(void *arg, const struct st_operation *there)
{
    struct ledger_pair *x = arg;
    struct st_operation here;
    enum knowledge known;
    enum st_code code = compare(x, there, &here, &known);
    if (code != ST_OK || known == KNOWS_ALL || st_is_text_key(there->key))
        return code;

    st_arena_reset(&x->s->arena);
    struct st_lost_operation lost = {
        .key = st_arena_text(&x->s->arena, there->key),
        .state = there->state == ST_OPERATION_COMMITTED ? "committed" : "in doubt",
        .started_ms = there->started_ms,
        .started_twice = known == HAS_ANOTHER_START,
    };
    if (lost.key == NULL)
        return ST_NO_MEMORY;

    struct st_description about;
    code = st_description_read(st_ledger_rules(x->aside), st_str_of(lost.key), &about);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;
    lost.command = st_arena_text(&x->s->arena, about.command);
    if (lost.command == NULL)
        return ST_NO_MEMORY;

    x->result = x->visit(x->arg, &lost);
    return x->result != 0 ? ST_SCAN_STOP : ST_OK;
}

/* The row of a pruned key (rules.h) lacks the command and the result. So the key can only be named. */
static enum st_code visit_if_lost_pruned(void *arg, struct st_str row, struct st_str value)
{
    struct ledger_pair *x = arg;
    struct st_operation here;
    enum knowledge known = KNOWS_ALL;
    (void)value;
    (void)st_take_text(&row, "K");
    st_arena_reset(&x->s->arena);
    struct st_lost_operation lost = {.key = st_arena_text(&x->s->arena, st_take_until(&row, '\0')),
                                     .command = "",
                                     .state = "pruned"};
    if (lost.key == NULL)
        return ST_NO_MEMORY;

    struct st_operation there = {.key = st_str_of(lost.key)};
    enum st_code code =
        st_pruned_read(st_ledger_rules(x->aside), there.key, &there.state, &lost.started_ms);
    there.started_ms = lost.started_ms;
    if (code == ST_OK)
        code = compare(x, &there, &here, &known);
    if (code != ST_OK || there.state != ST_OPERATION_COMMITTED)
        return code;

    bool is_unstarted = here.state != ST_OPERATION_NONE && here.token == 0;
    bool is_pruned_failure = here.state == ST_OPERATION_NONE && known == HAS_ANOTHER_START;
    if (known == LACKS_START || is_unstarted || is_pruned_failure)
        x->result = x->visit(x->arg, &lost);
    return x->result != 0 ? ST_SCAN_STOP : ST_OK;
}

static int visit_lost(struct ledger_pair *x)
{
    int code = st_lib_ledger_read(x->s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_operation_each(st_ledger_rules(x->aside), ST_OPERATION_NONE, ST_STR(""),
                                         visit_if_lost, x);
    const struct st_kv *rows = st_ledger_rules(x->aside)->kv;
    if (got == ST_OK && x->result == 0)
        got = rows->scan(rows->ctx, ST_STR("K"), ST_STR(""), visit_if_lost_pruned, x);
    code = st_lib_ledger_end(x->s, got);
    return code == STRATA_OK && x->result < 0 ? x->result : code;
}

int st_quarantined_each(strata *s, const char *name,
                        int (*visit)(void *arg, const struct st_lost_operation *o), void *arg)
{
    ST_AUTO(pair_release) struct ledger_pair x = {.s = s, .visit = visit, .arg = arg};
    int code = pair_begin(&x, name);
    return code == STRATA_OK ? visit_lost(&x) : code;
}

/* --- restoring -------------------------------------------------------------------------------- */

struct lost_run {
    struct st_operation there, here;
    struct st_description about;
    struct st_grant_note grant; /* it names a job only if that may still run */
    struct st_str person, executor;
};

static bool has_ended_without_effect(const struct st_operation *o)
{
    return o->state == ST_OPERATION_FAILED || o->state == ST_OPERATION_EXPIRED;
}

/* The key may be unknown, proposed, ended without an effect, or in doubt without a grant. The ledger
 * refuses the commands that do not fit, and as they are one entry, no caller gets the grant in between.
 * *token 0: no start. */
static int record_start(strata *s, const struct lost_run *run, uint64_t *token)
{
    const struct st_operation *there = &run->there;
    struct st_request r = {.count = 0};
    struct st_command c = {.key = there->key,
                           .parameters = {there->parameters[0], there->parameters[1]},
                           .class = there->class,
                           .valid_until_ms = there->valid_until_ms,
                           .needs_approval = there->needs_approval,
                           .kind = ST_CMD_PROPOSE};
    struct st_str evidence = ST_STR("a ledger in quarantine has its start");
    if (has_ended_without_effect(&run->here))
        c = (struct st_command){
            .kind = ST_CMD_AGAIN, .key = there->key, .person = run->person, .evidence = evidence};
    st_request_add(&r, c);

    c = (struct st_command){.kind = ST_CMD_SETTLE,
                            .key = there->key,
                            .outcome = ST_OUTCOME_RETRY,
                            .person = run->person,
                            .evidence = evidence,
                            .quiescent = true};
    st_request_add(&r, c);
    st_request_add(
        &r, (struct st_command){.kind = ST_CMD_APPROVE, .key = there->key, .person = run->person});
    st_request_add(&r, (struct st_command){.kind = ST_CMD_GRANT,
                                           .key = there->key,
                                           .deadline = st_lib_deadline(s, RESTORE_TERM_MS)});
    if (run->about.command.n > 0)
        st_request_add(
            &r, (struct st_command){.kind = ST_CMD_DESCRIBE,
                                    .key = there->key,
                                    .parameters = {there->parameters[0], there->parameters[1]},
                                    .result = run->about.command,
                                    .evidence = run->about.directory,
                                    .task = run->about.task});
    st_request_add(&r, (struct st_command){.kind = ST_CMD_START, .key = there->key});

    bool names_job = run->grant.job[0] != '\0' && !st_replica_is_ephemeral(s->log.identity.replica);
    if (names_job)
        st_ledger_set_job(s->ledger, run->grant.job, 0);
    int code = st_lib_ledger_code(s, st_ledger_submit(s->ledger, run->executor, there->started_ms,
                                                      r.commands, r.count, r.results));
    if (names_job)
        st_ledger_set_job(s->ledger, "", 0);

    const struct st_ledger_result *start = &r.results[r.count - 1];
    *token = code == STRATA_OK && start->verdict == ST_VERDICT_DONE ? start->token : 0;
    return code;
}

/* Without a result, the operation is in doubt here too. */
static int record_end(strata *s, const struct st_operation *there, uint64_t token, bool *recorded)
{
    struct st_ledger_result result;
    struct st_command c = {.kind = ST_CMD_LAPSE, .key = there->key, .token = token};
    if (there->state == ST_OPERATION_COMMITTED) {
        c.kind = ST_CMD_REPORT;
        c.result = there->result;
    }
    int code = st_lib_submit(s, &c, 1, &result);
    *recorded = code == STRATA_OK && result.verdict == ST_VERDICT_DONE;
    return code;
}

static bool has_room_for_start(const struct lost_run *run)
{
    const struct st_operation *here = &run->here;
    if (here->state == ST_OPERATION_NONE)
        return true;

    bool same_command =
        memcmp(here->parameters, run->there.parameters, sizeof here->parameters) == 0;
    bool never_granted = here->state == ST_OPERATION_IN_DOUBT && here->token == 0;
    bool is_free = here->state == ST_OPERATION_PROPOSED || has_ended_without_effect(here);
    return same_command && (is_free || never_granted);
}

/* Each read of a ledger ends the loans of the read before it, so the texts go into the arena. */
static enum st_code read_run(struct ledger_pair *x, struct st_str key, struct lost_run *run)
{
    strata *s = x->s;
    struct st_rules *rules = st_ledger_rules(x->aside);
    enum st_code code = st_operation_read(rules, key, &run->there);
    run->there.key = key;
    if (code != ST_OK)
        return code;
    if (!st_lib_keep(s, &run->there.result))
        return ST_NO_MEMORY;

    const struct st_operation *there = &run->there;
    bool may_run = there->state == ST_OPERATION_EXECUTING ||
                   (there->state == ST_OPERATION_IN_DOUBT && there->run != 0);
    if (may_run && st_machine_is_ephemeral(there->machine)) {
        (void)st_grant_note_read(x->aside, ST_LEASE_NONE, key, there->token, &run->grant);
        if (run->grant.job[0] == '\0')
            strcpy(run->grant.job, ST_EPHEMERAL_NAME);
    }

    code = st_description_read(rules, key, &run->about);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static int restore_one(struct ledger_pair *x, struct st_str key, const char *person, bool dry_run,
                       bool *recorded)
{
    strata *s = x->s;
    struct lost_run run = {.person = st_str_of(person), .executor = st_str_of(x->name)};
    enum knowledge known = KNOWS_ALL;
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = read_run(x, key, &run);
    if (got == ST_OK)
        got = compare(x, &run.there, &run.here, &known);
    bool is_pruned = got == ST_NOT_FOUND;
    code = st_lib_ledger_end(s, is_pruned ? ST_OK : got);

    bool needs_start = known == LACKS_START && has_room_for_start(&run);
    *recorded = needs_start || known == LACKS_RESULT;
    if (code != STRATA_OK || dry_run || !*recorded)
        return code;

    uint64_t token = run.here.token;
    if (needs_start)
        code = record_start(s, &run, &token);
    return code == STRATA_OK ? record_end(s, &run.there, token, recorded) : code;
}

static int note_key(void *keys, const struct st_lost_operation *o)
{
    struct st_buf *list = keys;
    st_buf_add(list, o->key, strlen(o->key) + 1);
    return list->failed ? STRATA_NO_MEMORY : STRATA_OK;
}

int st_quarantined_restore(strata *s, const char *name, const char *person, bool dry_run,
                           struct st_lost_counts *out)
{
    ST_AUTO(st_buf_release) struct st_buf keys = st_buf_new();
    ST_AUTO(pair_release) struct ledger_pair x = {.s = s, .visit = note_key, .arg = &keys};
    *out = (struct st_lost_counts){0};
    int code = dry_run ? STRATA_OK : st_lib_text_check(s, "operator's name", person, true);
    if (code == STRATA_OK)
        code = pair_begin(&x, name);
    if (code == STRATA_OK)
        code = visit_lost(&x);

    for (struct st_str rest = st_buf_str(&keys); rest.n > 0 && code == STRATA_OK;) {
        bool recorded = false;
        code = restore_one(&x, st_take_until(&rest, '\0'), person, dry_run, &recorded);
        out->recorded += code == STRATA_OK && recorded;
        out->others += code == STRATA_OK && !recorded;
    }
    if (dry_run || out->recorded == 0)
        return code;
    return st_lib_after_write(s, code, "some operations are recorded", "restore it again");
}
