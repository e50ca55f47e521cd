/*
 * task_ledger_to_log.c - repeats in the log what the ledger has accepted about tasks.
 *
 * Only the log reaches every copy of the workspace. So when the ledger has accepted a checkpoint, an
 * end or a reopening, an ordinary record repeats it. We say that the record mirrors the change.
 *
 * No step writes both the ledger and the log, and a process may die in between. So the ledger
 * remembers what is not yet mirrored, and every process that reads or ends tasks completes that work.
 * A task's attribute `copied` is the ledger's position of the last mirrored change. It keeps an old
 * outcome from overwriting a newer change. A record for another machine's change first sets `copied` to
 * "POSITION MACHINE", for the timeline. Its last value is the same on all machines, so it is no conflict.
 *
 * In a cluster, the machine that made a change mirrors it, and its record reaches the others. If they
 * did not wait for that record, each machine would write one. So they mirror only an overdue change.
 * With a Git remote, that machine may be gone for good. So no command waits there: see look_at().
 *
 * Reports from copies that do not decide go the other way (task_reports.c).
 */
#include "api/handle/background_wake.h"
#include "api/handle/ephemeral_writing.h"
#include "api/tasks/task_deleted_lines.h"
#include "api/tasks/task_duplicates.h"
#include "api/tasks/task_if_failed.h"
#include "api/tasks/task_unclear_dependencies.h"
#include "api/tasks/tasks.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* The most claims that are mirrored under one lock. */
#define CHANGES_MAX 256

struct claim_change {
    const char *entity; /* all strings are in `texts` of the list */
    struct st_claim_kept kept;
    /* What the log says. */
    bool awaited; /* it lacks the change, which another machine is to mirror */
    bool due, finished, open, is_part, is_deleted;
    strata_rules rules;
    uint64_t retries;
    const char *done_state;   /* what a rule of landing makes of "done", */
    struct st_op done_marker; /* and what goes with that */
};

struct claim_changes {
    struct claim_change *list;
    size_t count, cap;
    struct st_arena texts;
    struct st_dot seen; /* the last record that was read or written */
    uint64_t patience_ms;
    uint64_t after; /* the positions up to this one are left out */
};

static enum st_code visit_unmirrored(void *arg, struct st_str name,
                                     const struct st_claim_kept *from)
{
    struct claim_changes *c = arg;
    struct st_task_id id;
    if (from->position <= c->after || !st_task_id_parse(name, &id))
        return ST_OK;
    struct claim_change one = {.entity = st_arena_text(&c->texts, name), .kept = *from};
    one.kept.by.p = st_arena_text(&c->texts, from->by);
    one.kept.result.p = st_arena_text(&c->texts, from->result);
    one.kept.checkpoint.p = st_arena_text(&c->texts, from->checkpoint);
    if (one.entity == NULL || one.kept.by.p == NULL || one.kept.result.p == NULL ||
        one.kept.checkpoint.p == NULL || !st_grow(&c->list, &c->cap, c->count + 1, sizeof *c->list))
        return ST_NO_MEMORY;
    c->list[c->count++] = one;
    return c->count == CHANGES_MAX ? ST_SCAN_STOP : ST_OK;
}

enum st_code st_task_mirrored(strata *s, const char *entity, uint64_t *position, struct st_dot *dot)
{
    struct st_str shown;
    struct st_attribute a;
    enum st_code code = st_task_shown(s, entity, "copied", &shown, &a);
    *position = 0;
    for (size_t i = 0; code == ST_OK && i < a.count; i++) {
        if (a.items[i].kind != ST_ITEM_VALUE || st_task_number_in(a.items[i].value) < *position)
            continue;
        *position = st_task_number_in(a.items[i].value);
        if (dot != NULL)
            *dot = a.items[i].dot;
    }
    return code;
}

static bool is_checkpoint(const struct st_claim_kept *kept)
{
    return kept->checkpoint_token > kept->token;
}

/* Whether the machine that made the change still has time to send its record. */
static bool is_awaited(strata *s, const struct st_claim_kept *kept, uint64_t patience_ms)
{
    if (kept->machine == 0 || st_ledger_is_own(s->ledger, kept->machine))
        return false;
    if (patience_ms == 0)
        return false;

    /* The record of a checkpoint travels with the next round of renewals. */
    bool is_unhurried = is_checkpoint(kept) && patience_ms == ST_RECORDS_OVERDUE_MS;
    if (is_unhurried)
        patience_ms += st_ledger_traits(s->ledger).round_ms;

    /* A fresh clone has only just learnt of every change. A wrong clock merely costs a second record. */
    uint64_t made_ms = is_checkpoint(kept) ? kept->checkpoint_ms : kept->ended_ms;
    bool is_slow = st_ledger_traits(s->ledger).is_slow;
    if (is_slow && st_remote_ledger_fetched_ms(s) >= made_ms + patience_ms)
        return false;

    struct st_deadline now = st_ledger_deadline(s->ledger, 0);
    uint64_t since_ns = kept->learnt.clock == now.clock ? kept->learnt.ns : 0;
    return st_ledger_heard_ns(s->ledger) < since_ns + patience_ms * ST_NS_PER_MS;
}

/* Whether a record other than `mirror` finished the task, without the ledger. For example, an
 * operator cancelled it, or another copy ended it. */
static enum st_code is_finished(strata *s, const char *entity, struct st_dot mirror, bool *out)
{
    struct st_str v;
    struct st_attribute a;
    enum st_code code = st_task_shown(s, entity, "state", &v, &a);
    *out = false;
    for (size_t i = 0; i < a.count && code == ST_OK; i++)
        *out = *out ||
               (a.items[i].kind == ST_ITEM_VALUE && st_dot_compare(a.items[i].dot, mirror) != 0 &&
                st_task_finished(st_task_state_of(a.items[i].value)));

    /* A deleted line does not cancel claimed work, so the outcome replaces that state. */
    if (*out && a.count == 1)
        *out = !st_line_was_deleted_by(s, entity, a.items[0].dot);
    return code;
}

/* Whether a second record of the outcome is harmless: only the ledger can change that task again. */
static bool is_final(const struct claim_change *c)
{
    bool goes_on = c->rules.review == STRATA_YES || c->done_marker.attribute.n > 0;
    return st_claim_is_over(c->kept.outcome) && !goes_on;
}

/* On a Git remote, a command shows an end at once. The background process has no reason to hurry. */
static uint64_t patience_for(strata *s, const struct claim_change *c, uint64_t usual_ms)
{
    if (!st_ledger_traits(s->ledger).is_slow || s->is_background || is_checkpoint(&c->kept))
        return usual_ms;
    if (is_final(c) || st_machine_is_ephemeral(c->kept.machine))
        return 0;

    bool goes_on = c->kept.outcome == ST_CLAIM_DONE;
    return usual_ms == 0 && !goes_on ? 0 : ST_RECORDS_PUSHED_MS;
}

static enum st_code read_done_rules(strata *s, struct claim_change *c)
{
    enum st_code code = st_task_rules(s, c->entity, &c->rules);
    if (code != ST_OK)
        return code;
    return s->task_hooks->instead_of_done(s, c->entity, c->kept.by.p, &c->done_state,
                                          &c->done_marker);
}

/* Reads what the log says. */
static int look_at(strata *s, struct claim_change *c, uint64_t patience_ms)
{
    uint64_t position;
    struct st_dot mirror = {0};
    struct st_task t;
    enum st_code code = st_task_mirrored(s, c->entity, &position, &mirror);
    bool is_lacking = position < c->kept.position;
    if (code == ST_OK && is_lacking && c->kept.outcome == ST_CLAIM_DONE)
        code = read_done_rules(s, c);

    c->awaited = is_lacking && is_awaited(s, &c->kept, patience_for(s, c, patience_ms));
    c->due = is_lacking && !c->awaited;
    if (code == ST_OK && c->due)
        code = is_finished(s, c->entity, mirror, &c->finished);
    if (code == ST_OK && c->due && c->kept.outcome == ST_CLAIM_RETRY)
        code = st_task_shown_number(s, c->entity, "retries", &c->retries, NULL);
    if (code == ST_OK && c->due && st_task_summary(s, c->entity, &t) == ST_OK) {
        c->open = t.state == ST_TASK_OPEN;
        c->is_part = t.parent.n > 0;
        c->is_deleted = t.state == ST_TASK_CANCELLED && !c->finished;
    }
    return st_task_code(s, code);
}

static int look_at_all(strata *s, struct claim_changes *c, bool *any)
{
    int code = STRATA_OK;
    *any = false;
    for (size_t i = 0; i < c->count && code == STRATA_OK; i++) {
        code = look_at(s, &c->list[i], c->patience_ms);
        *any = *any || c->list[i].due;
    }
    c->seen = st_index_applied(s->index);
    return code;
}

/* A record that is being built. */
struct outcome_record {
    const char *entity;
    struct st_op ops[8];
    size_t count;
    char origin[24 + ST_AGENT_SIZE_MAX];
    char position[24], retries[24], not_before[ST_TIME_SIZE];
};

static struct st_op *add_op(struct outcome_record *t, const char *attribute, struct st_str value)
{
    struct st_op *op = &t->ops[t->count++];
    *op = st_task_op(value.n > 0 ? ST_OP_SET : ST_OP_UNSET, t->entity, attribute, value);
    return op;
}

/* If the log already says that the task is finished, both ends are kept as a conflict. */
static void add_end(struct outcome_record *t, const char *attribute, struct st_str value,
                    bool beside)
{
    if (value.n == 0)
        return;
    struct st_op *op = add_op(t, attribute, value);
    op->has_at = beside; /* an empty context: it replaces nothing */
}

static void add_retry(struct outcome_record *t, uint64_t retries, struct st_str text)
{
    uint64_t not_before_ms;
    struct st_str reason;
    st_task_retry_parse(text, &not_before_ms, &reason);
    snprintf(t->retries, sizeof t->retries, "%" PRIu64, retries + 1);
    add_op(t, "retries", st_str_of(t->retries));
    if (reason.n > 0)
        add_op(t, "reason", reason);
    if (not_before_ms != 0 && st_task_time(not_before_ms, t->not_before))
        add_op(t, "not_before", st_str_of(t->not_before));
}

static void add_outcome(struct outcome_record *t, const struct claim_change *c)
{
    const struct st_claim_kept *k = &c->kept;
    bool done = k->outcome == ST_CLAIM_DONE;
    bool review = done && c->rules.review == STRATA_YES;
    bool under_rule = done && !review && c->done_marker.attribute.n > 0;

    /* Such work is not done yet. If its task was ended meanwhile, nobody is to review or land it. */
    bool stays_ended = (review || under_rule) && c->finished && !c->open;
    if (!stays_ended) {
        const char *state = under_rule ? c->done_state : st_claim_outcome_name(k->outcome);
        add_end(t, "state", st_str_of(review ? "review" : state), c->finished);
        if (under_rule)
            t->ops[t->count++] = c->done_marker;
        if (review)
            add_op(t, "submitted", st_task_submitter(k->by.p));
    }
    if (c->is_deleted)
        add_op(t, "reason", ST_STR(""));
    add_end(t, done ? "result" : "reason", k->result, c->finished);
}

static void add_change(strata *s, struct outcome_record *t, const struct claim_change *c)
{
    const struct st_claim_kept *k = &c->kept;
    *t = (struct outcome_record){.entity = c->entity};
    snprintf(t->position, sizeof t->position, "%" PRIu64, k->position);
    if (k->machine != 0 && !st_ledger_is_own(s->ledger, k->machine)) {
        snprintf(t->origin, sizeof t->origin, "%" PRIu64 " %s", k->position,
                 st_lib_replica_name(s, k->machine));
        add_op(t, "copied", st_str_of(t->origin));
    }
    add_op(t, "copied", st_str_of(t->position));
    if (st_claim_is_over(k->outcome)) {
        add_outcome(t, c);
    } else if (k->outcome == ST_CLAIM_RETRY) {
        /* A later holder's checkpoint comes with the old retry, which is counted already. */
        if (k->checkpoint_token <= k->token)
            add_retry(t, c->retries, k->result);
    } else if (k->token > k->checkpoint_token && !c->open) {
        /* A later checkpoint comes with the old reopening, which must not be repeated. */
        add_op(t, "state", ST_STR("open"));
    }
    if (k->checkpoint_token != 0)
        add_op(t, "checkpoint", k->checkpoint);
}

static int append_change(strata *s, const struct claim_change *c, struct st_dot *seen)
{
    struct outcome_record t;
    add_change(s, &t, c);
    struct st_record r = {.agent = c->kept.by, .ops = t.ops, .op_count = t.count};
    enum st_code code = st_log_is_ephemeral(&s->log)
                            ? st_ephemeral_append(s, &r, NULL)
                            : st_log_append(&s->log, &r, (struct st_hlc){0});
    if (code != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    *seen = r.dot;
    return STRATA_OK;
}

/* The append lock is held: no process can write between the check and the record. */
static int mirror_locked(strata *s, struct claim_changes *c)
{
    bool any;
    if (st_index_begin_alone(s->index) != ST_OK)
        return st_lib_index_fault(s, st_index_fault(s->index)->code);
    int code = look_at_all(s, c, &any);
    st_index_end(s->index);
    for (size_t i = 0; i < c->count && code == STRATA_OK; i++)
        if (c->list[i].due)
            code = append_change(s, &c->list[i], &c->seen);
    return code;
}

static bool has_due_outcome(const struct claim_changes *c)
{
    for (size_t i = 0; i < c->count; i++)
        if (c->list[i].due && !is_checkpoint(&c->list[i].kept))
            return true;
    return false;
}

/* Usually the writers have mirrored their changes already. The rest is mirrored under one lock. */
static int mirror_list(strata *s, struct claim_changes *c)
{
    bool any;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = look_at_all(s, c, &any);
    st_lib_end(s);
    if (code != STRATA_OK || !any)
        return code;

    ST_AUTO(st_fd_close) int write_lock = -1;
    code = st_ephemeral_begin_write(s, true, &write_lock);
    if (code != STRATA_OK)
        return code;
    if (st_log_lock(&s->log) != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    code = mirror_locked(s, c);
    st_log_unlock(&s->log);
    st_lib_log_notices(s);
    if (st_ledger_traits(s->ledger).is_slow) {
        if (has_due_outcome(c))
            st_background_note(s, ST_NOTE_URGENT);
        st_background_wake(s);
    }
    /* Update the index while the rows that were read are still in memory. */
    if (code == STRATA_OK)
        (void)st_index_catch_up(s->index, 0);
    return code;
}

/* An end may finish a group, and a failure may open other tasks. */
static int follow_ends(strata *s, const struct claim_changes *c)
{
    bool parts = false;
    for (size_t i = 0; i < c->count; i++) {
        const struct claim_change *one = &c->list[i];
        parts = parts || (one->is_part && one->kept.outcome == ST_CLAIM_DONE);
        if (one->due && one->kept.outcome == ST_CLAIM_FAILED)
            st_task_open_fallbacks(s, one->entity);
    }
    return parts ? st_task_upkeep(s) : STRATA_OK;
}

static void changes_release(struct claim_changes *c)
{
    st_arena_reset(&c->texts);
    free(c->list);
}

/* Notes the beginning of the list as mirrored, up to a change that is awaited. False: there is one. */
static bool confirm_mirrored(strata *s, const struct claim_changes *c)
{
    size_t count = 0;
    while (count < c->count && !c->list[count].awaited)
        count++;
    if (count > 0)
        st_claims_copied(s, c->list[count - 1].kept.position, count, c->seen);
    return count == c->count;
}

int st_task_mirror_all(strata *s)
{
    bool gapless = true;
    for (uint64_t after = 0;;) {
        ST_AUTO(changes_release)
        struct claim_changes c = {.patience_ms = ST_RECORDS_OVERDUE_MS, .after = after};
        int code = st_claims_uncopied(s, visit_unmirrored, &c);
        if (code == STRATA_OK && c.count > 0)
            code = mirror_list(s, &c);
        if (code != STRATA_OK)
            return code;
        gapless = gapless && confirm_mirrored(s, &c);
        code = follow_ends(s, &c);
        if (code != STRATA_OK || c.count < CHANGES_MAX)
            return code;
        after = c.list[c.count - 1].kept.position;
    }
}

/* Only the next holder needs a checkpoint, so others leave its record to its machine. */
static bool is_in_progress(strata *s, const struct claim_change *c)
{
    struct st_claim claim;
    if (!is_checkpoint(&c->kept))
        return false;
    return st_claims_look(s, c->entity, &claim) == STRATA_OK && claim.held &&
           claim.token == c->kept.checkpoint_token;
}

int st_task_mirror_one(strata *s, const char *entity, bool needed)
{
    ST_AUTO(changes_release)
    struct claim_changes c = {.patience_ms = needed ? ST_RECORDS_DUE_MS : ST_RECORDS_OVERDUE_MS};
    struct st_claim_kept kept;
    strata_error error = s->error;
    if (!strata_ledger_is_shared(s) || s->log.read_only ||
        st_claims_kept(s, entity, &kept) != STRATA_OK) {
        s->error = error;
        return STRATA_OK;
    }
    if (visit_unmirrored(&c, st_str_of(entity), &kept) != ST_OK || c.count == 0)
        return st_lib_no_memory(s);
    bool is_slow = st_ledger_traits(s->ledger).is_slow;
    if (needed && is_slow)
        c.patience_ms = is_in_progress(s, &c.list[0]) ? ST_RECORDS_OVERDUE_MS : 0;

    int code = mirror_list(s, &c);
    while (code == STRATA_OK && needed && !is_slow && c.list[0].awaited) {
        s->log.env->sleep_ns(s->log.env->ctx, ST_RECORDS_LOOK_MS * ST_NS_PER_MS);
        code = mirror_list(s, &c);
    }
    return code == STRATA_OK ? follow_ends(s, &c) : code;
}

bool st_task_outcome_is_awaited(strata *s)
{
    ST_AUTO(changes_release) struct claim_changes c = {.patience_ms = ST_RECORDS_OVERDUE_MS};
    if (st_claims_uncopied(s, visit_unmirrored, &c) != STRATA_OK || mirror_list(s, &c) != STRATA_OK)
        return false;

    for (size_t i = 0; i < c.count; i++)
        if (c.list[i].awaited && !is_checkpoint(&c.list[i].kept))
            return true;
    return false;
}

bool st_task_has_just_arrived(strata *s, const char *id)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", id);

    struct st_claim_kept kept;
    return st_claims_kept(s, entity, &kept) == STRATA_OK &&
           is_awaited(s, &kept, ST_RECORDS_PUSHED_MS);
}

enum st_sender st_task_sender(strata *s, const char *id)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", id);

    struct st_claim_kept kept;
    if (!st_lib_carries_records(s) || st_claims_kept(s, entity, &kept) != STRATA_OK ||
        st_ledger_is_own(s->ledger, kept.machine))
        return ST_SENDER_HERE;
    return st_ledger_is_gone(s->ledger, kept.machine) ? ST_SENDER_GONE : ST_SENDER_PRESENT;
}

/* The ledger has accepted the command, so it is recorded. If mirroring it fails now,
 * the next command that reads tasks does it. */
int st_task_accepted(strata *s)
{
    (void)st_task_mirror_all(s);
    return STRATA_OK;
}

/* --- ends ------------------------------------------------------------------------------------- */

void st_task_retry_parse(struct st_str text, uint64_t *not_before_ms, struct st_str *reason)
{
    size_t digits = 0;
    while (digits < text.n && text.p[digits] >= '0' && text.p[digits] <= '9')
        digits++;
    *not_before_ms = 0;
    *reason = text;
    if (digits == 0 || digits == text.n || text.p[digits] != '\n')
        return;
    *not_before_ms = st_task_number_in(text);
    *reason = (struct st_str){text.p + digits + 1, text.n - digits - 1};
}

int st_task_write_retry(strata *s, const char *entity, uint64_t retried, struct st_str text)
{
    struct outcome_record t = {.entity = entity};
    add_retry(&t, retried, text);
    struct st_record r = st_task_record(s, t.ops, t.count);
    return st_lib_append(s, &r, NULL, NULL, ST_APPEND_ONCE);
}

/* --- settling --------------------------------------------------------------------------------- */

struct due_work {
    bool reports, twins, unclear, upkeep;
    uint64_t rules;
};

/* Usually these lists are empty and no task recurs, so one read looks at all of that. */
static int find_due(strata *s, struct due_work *out)
{
    char reported[ST_NUMBERED_SIZE + 1] = "", due[ST_NUMBERED_SIZE + 1] = "";
    char folded[ST_NUMBERED_SIZE + 1] = "";
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    out->reports = st_task_list_next(s, st_buf_add_str, "qw", reported) != ST_NOT_FOUND;
    out->twins = st_task_list_next(s, st_buf_add_str, "qh", folded) != ST_NOT_FOUND;
    out->unclear = st_unclear_is_due(s);
    out->upkeep = st_task_list_next(s, st_buf_add_str, "qc", due) != ST_NOT_FOUND;
    out->rules = s->task_hooks->schedules_stamp(s);
    return st_lib_end_with(s, ST_OK);
}

int st_task_settle(strata *s)
{
    struct due_work due = {.rules = 0};
    if (s->log.read_only)
        return STRATA_OK;

    ST_AUTO(st_untagged_end) __attribute__((unused)) struct st_untagged u = st_untagged_begin(s);
    strata_error kept = s->error;
    /* The order matters. If another process decides a report meanwhile, it removes the report only
     * after the end is in the ledger. So the second step finds that end. */
    int code = find_due(s, &due);
    if (code == STRATA_OK && due.reports)
        code = st_task_reports_decide(s);
    if (code == STRATA_OK)
        code = st_task_mirror_all(s);
    if (code == STRATA_OK)
        code = st_deleted_lines_follow_claims(s);
    if (code == STRATA_OK && due.twins)
        code = st_twins_follow_claims(s);
    if (st_task_undecided(s, code)) {
        s->error = kept;
        code = STRATA_OK;
    }
    if (code == STRATA_OK && due.unclear)
        code = st_unclear_follow(s);
    if (code == STRATA_OK && due.upkeep)
        code = st_task_upkeep(s);
    return code == STRATA_OK && due.rules != 0 ? s->task_hooks->make_due(s, due.rules) : code;
}
