/*
 * task_update.c - changing a task, and its dependencies.
 *
 * A change is one record. Its values are checked first. Its new state is checked under the append
 * lock, because another process may end the task at any moment.
 */
#include "api/facts/facts.h"
#include "api/internal/front_landing.h"
#include "api/internal/merge_queue.h"
#include "api/tasks/task_cancel_undo.h"
#include "api/tasks/task_draft.h"
#include "api/tasks/task_duplicates.h"
#include "api/tasks/task_if_failed.h"
#include "api/tasks/task_unclear_dependencies.h"

#include <stdio.h>
#include <stdlib.h>

/* Beside one operation for each field: a comment, and up to three that follow from a new state. */
#define OPS_MAX (ST_TASK_FIELDS_MAX + 4 + ST_RECURRING_OPS)

/* A flag beside the public ones: the change ends a task whose work is handed in already. */
#define UPDATE_HANDED_IN (1U << 29)

struct task_update {
    const strata_task_change *change;
    struct st_task_draft draft;
    char entity[ST_NUMBERED_SIZE + 1];
    bool group, recurs; /* after the change */
    bool has_state, handed_in, is_fresh;
    enum st_task_state state;
    struct st_record record;
    struct st_comment comment;
};

strata_task_change strata_task_no_change(void)
{
    return (strata_task_change){
        .size = sizeof(strata_task_change),
        .priority = STRATA_PRIORITY_NONE,
        .not_before_ms = UINT64_MAX,
    };
}

/* --- checking the values ---------------------------------------------------------------------- */

static int collect(struct st_task_draft *d, const strata_task_change *c)
{
    st_draft_text(d, ST_TASK_FIELD_TITLE, c->title, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_CHANNEL, c->channel, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_AGENT, c->agent, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_PARENT, c->parent, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_STATE, c->state, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_RESULT, c->result, c->result_size);
    st_draft_text(d, ST_TASK_FIELD_REASON, c->reason, STRATA_NUL);
    if (ST_HAS(c, data_size))
        st_draft_text(d, ST_TASK_FIELD_DATA, c->data, c->data_size);
    if (ST_HAS(c, checkpoint_size))
        st_draft_text(d, ST_TASK_FIELD_CHECKPOINT, c->checkpoint, c->checkpoint_size);
    st_draft_priority(d, c->priority);
    st_draft_rules(d, &c->rules);

    if (c->not_before_ms == 0)
        st_draft_text(d, ST_TASK_FIELD_NOT_BEFORE, "", 0);
    else if (c->not_before_ms != UINT64_MAX)
        st_draft_number(d, ST_TASK_FIELD_NOT_BEFORE, c->not_before_ms);
    if (c->group != 0)
        st_draft_text(d, ST_TASK_FIELD_GROUP, c->group == STRATA_YES ? "yes" : "", STRATA_NUL);

    return st_draft_by_name(d, c->values, c->value_count, STRATA_FIELD_ON_UPDATE);
}

/* Refuses a part that would make a cycle with its group. */
static int check_part(strata *s, const char *part, const char *group)
{
    int code =
        st_task_may_precede(s, (struct st_moment){part, true}, (struct st_moment){group, true});
    if (code != STRATA_OK)
        return code;
    return st_task_may_precede(s, (struct st_moment){group, false},
                               (struct st_moment){part, false});
}

static int check_new_group(strata *s, const char *group)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    int code = STRATA_OK;
    while (code == STRATA_OK && st_task_list_next(s, st_task_key_parts, group, part) == ST_OK)
        code = check_part(s, part, group);
    return code;
}

/* Finds the task and those that the change names, and refuses a cycle between them. */
static int find_tasks(strata *s, struct task_update *u, const char *id)
{
    struct st_task_draft *d = &u->draft;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    code = st_task_find(s, id, u->entity);
    if (code == STRATA_OK)
        code = st_draft_find_tasks(d);

    const char *parent = d->values[ST_TASK_FIELD_PARENT].p;
    u->group = st_draft_sets(d, ST_TASK_FIELD_GROUP);
    if (code == STRATA_OK && st_draft_sets(d, ST_TASK_FIELD_PARENT)) {
        bool becomes_own_group = u->group && strcmp(parent, u->entity) == 0;
        if (becomes_own_group || st_task_is_group(s, parent))
            code = check_part(s, u->entity, parent);
    }

    if (code == STRATA_OK && u->group)
        code = check_new_group(s, u->entity);
    if (code == STRATA_OK && !st_draft_has(d, ST_TASK_FIELD_GROUP))
        u->group = st_task_is_group(s, u->entity);

    st_lib_end(s);
    return code;
}

static int check_values(strata *s, struct task_update *u, const char *id)
{
    struct st_task_draft *d = &u->draft;
    int code = collect(d, u->change);
    if (code != STRATA_OK)
        return code;
    if (st_draft_has(d, ST_TASK_FIELD_TITLE) && st_task_blank(d->values[ST_TASK_FIELD_TITLE].p))
        return st_lib_fail(s, ST_INVALID, "the title is empty");
    if (u->change->reopen && st_draft_has(d, ST_TASK_FIELD_STATE))
        return st_lib_fail(s, ST_USAGE, "one change cannot both reopen a task and set its state");

    code = find_tasks(s, u, id);
    if (code == STRATA_OK)
        code = st_draft_check_at_once(d, u->group);
    if (code == STRATA_OK)
        code = s->task_hooks->complete_draft(d, u->entity, &u->recurs);
    if (code == STRATA_OK)
        code = st_draft_check(d);
    if (code == STRATA_OK && u->change->comment != NULL)
        code = st_comment_check(s, "comment", u->change->comment);
    return code;
}

/* --- checking the state, under the append lock ------------------------------------------------ */

static void add_op(struct task_update *u, const char *attribute, struct st_str value)
{
    enum st_op_kind kind = value.n > 0 ? ST_OP_SET : ST_OP_UNSET;
    st_draft_add_op(u->draft.s, &u->record, kind, u->entity, attribute, value);
}

/* The commit of a task that has landed names code on the target, which stays there. */
static int forget_work(strata *s, struct task_update *u, const strata_task *t)
{
    static const char *const of_work[] = {"checkpoint", "left",      "sent_back",
                                          "commit",     "work_tree", ST_LANDING_BASES};
    bool has_landed =
        st_task_is(t, ST_TASK_DONE) && strncmp(strata_task_value(t, "landed"), "on ", 3) == 0;
    add_op(u, ST_FRESH, ST_STR("yes"));

    enum st_code code = ST_OK;
    for (size_t i = 0; i < sizeof of_work / sizeof *of_work && code == ST_OK; i++) {
        if (has_landed && strcmp(of_work[i], "commit") == 0)
            break;

        struct st_attribute a;
        struct st_str value = {0};
        code = st_task_shown(s, u->entity, of_work[i], &value, &a);
        if (value.n > 0)
            add_op(u, of_work[i], st_str_of(NULL));
    }
    return st_task_code(s, code);
}

/* An open task has no result, and all its attempts. STRATA_EXISTS: the record would change nothing. */
static int check_opening(strata *s, struct task_update *u, const strata_task *t)
{
    if (t->result_size > 0)
        add_op(u, "result", st_str_of(NULL));
    if (t->reason[0] != '\0')
        add_op(u, "reason", st_str_of(NULL));
    if (t->retries > 0)
        add_op(u, "retries", st_str_of(NULL));
    if (u->is_fresh)
        return forget_work(s, u, t);
    if (u->record.op_count > 1 || t->pending)
        return STRATA_OK;

    struct st_task summary;
    int code = st_task_code(s, st_task_summary(s, u->entity, &summary));
    return code == STRATA_OK && summary.state == ST_TASK_OPEN ? STRATA_EXISTS : code;
}

/* A group with open parts cannot be done. If a rule demands a review, the task is not done either:
 * the record hands it in for that review. The same holds for a rule of landing, but that needs the
 * commit, which only strata_task_finish() records. */
static int check_done(strata *s, struct task_update *u)
{
    struct st_task t;
    int code = st_task_code(s, st_task_summary(s, u->entity, &t));
    if (code != STRATA_OK)
        return code;
    if (t.is_group && st_task_open_parts(&t) > 0)
        return st_task_refuse_group(s, u->entity + 1);

    /* A new part opens a group again only if the group is noted as complete. */
    if (t.is_group)
        add_op(u, "complete", ST_STR("yes"));

    bool must_land;
    code = st_task_code(s, s->task_hooks->must_land(s, u->entity, &must_land));
    if (code != STRATA_OK)
        return code;
    if (must_land && !t.is_group && !u->handed_in)
        return st_task_refuse_unlanded(s, u->entity);

    strata_rules rules;
    code = st_task_code(s, st_task_rules(s, u->entity, &rules));
    if (code != STRATA_OK)
        return code;
    if (rules.review != STRATA_YES)
        return st_task_divert_done(s, u->entity, s->agent, &u->record);

    for (size_t i = 0; i < u->record.op_count; i++)
        if (st_str_equal(u->record.ops[i].attribute, ST_STR("state")))
            u->record.ops[i].value = ST_STR("review");
    add_op(u, "submitted", st_task_submitter(s->agent));
    return STRATA_OK;
}

/* STRATA_EXISTS: the change repeats the end that the task has. */
static int check_finished(strata *s, const struct task_update *u, const strata_task *t)
{
    /* Other tasks wait for a failed one, so cancelling it is the way to let them go on. */
    if (st_task_is(t, ST_TASK_FAILED) && u->state == ST_TASK_CANCELLED)
        return STRATA_OK;

    struct st_str result = u->draft.values[ST_TASK_FIELD_RESULT];
    bool same_result =
        result.p == NULL || st_str_equal(result, st_lib_text(t->result, t->result_size));
    if (st_task_is(t, u->state) && same_result)
        return STRATA_EXISTS;

    st_lib_fail(s, ST_CONFLICT, "%s is %s already%s%.200s", t->id, t->state,
                t->result_size > 0 ? ": " : "", t->result);
    st_lib_hint_format(s, "nothing was recorded; `strata reopen %s` opens it again", t->id);
    return st_lib_recommend(s, "reopen");
}

/* The task shows the question as a comment. So its next holder has to learn that nobody has answered. */
static void note_dropped_question(strata *s, struct task_update *u, const strata_task *t)
{
    bool still_asks = st_stage_named(u->draft.values[ST_TASK_FIELD_STATE]) == STRATA_STAGE_ASKING;
    bool drops = strata_task_stage(t) == STRATA_STAGE_ASKING && !still_asks;
    if (!drops || st_task_finished(u->state) || u->comment.op != NULL)
        return;

    u->comment.op = st_draft_add_op(s, &u->record, ST_OP_ADD, u->entity, "comment",
                                    ST_STR("The question was withdrawn without an answer."));
    st_lib_notice(s, "the question of task %s ends without an answer; `strata reply` gives one",
                  t->id);
}

/* A finished task stays finished unless it is reopened. */
static int check_state(strata *s, struct task_update *u)
{
    strata_task t;
    st_arena_reset(&s->arena);
    int code = st_task_code(s, st_task_fill(s, st_str_of(u->entity), &t));
    if (code != STRATA_OK)
        return code;

    if (st_task_is_called_off(&t) && u->state != ST_TASK_CANCELLED)
        return st_task_refuse_called_off(s, &t);

    note_dropped_question(s, u, &t);

    bool over = st_task_has_ended(&t);
    bool only_ends_hold = u->change->unfinished && !u->change->reopen;
    bool opens = u->state == ST_TASK_OPEN && st_draft_sets(&u->draft, ST_TASK_FIELD_STATE);
    if (opens && !(over && only_ends_hold))
        return check_opening(s, u, &t);
    if (st_task_is_handed_in(&t) && u->state != ST_TASK_CANCELLED)
        return st_task_over(s, &t);
    if (t.finished)
        return check_finished(s, u, &t);
    return u->state == ST_TASK_DONE ? check_done(s, u) : STRATA_OK;
}

static int check_locked(strata *s, void *arg)
{
    struct task_update *u = arg;
    int code = u->has_state ? check_state(s, u) : STRATA_OK;
    if (code == STRATA_OK && u->comment.op != NULL)
        code = st_comment_make_distinct(s, &u->comment);
    if (code == STRATA_OK && u->recurs)
        s->task_hooks->complete_record(s, u->entity, &u->record);
    return code;
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool is_empty(const struct task_update *u)
{
    for (size_t i = 0; i < st_task_field_count; i++)
        if (st_draft_has(&u->draft, (enum st_field_id)i))
            return false;
    return u->change->comment == NULL && !u->is_fresh;
}

static int write_record(strata *s, struct task_update *u, unsigned flags)
{
    struct st_record *r = &u->record;
    if (u->change->by_person)
        flags |= ST_APPEND_UNGUARDED;
    u->handed_in = (flags & UPDATE_HANDED_IN) != 0;
    u->has_state = st_draft_has(&u->draft, ST_TASK_FIELD_STATE);
    u->state = st_task_state_of(u->draft.values[ST_TASK_FIELD_STATE]);
    st_draft_add_ops(&u->draft, u->entity, 0, st_task_field_count, r);
    if (u->change->comment != NULL)
        u->comment.op =
            st_draft_add_op(s, r, ST_OP_ADD, u->entity, "comment", st_str_of(u->change->comment));

    bool needs_check = u->has_state || u->comment.op != NULL || u->recurs;
    bool asked_before = strata_person_asks(s, s->person_asks || u->change->by_person);
    int code = st_twins_before_record(s, r->ops, r->op_count);
    (void)strata_person_asks(s, asked_before);

    if (code == STRATA_OK)
        code = st_lib_append(s, r, needs_check ? check_locked : NULL, u, flags | ST_APPEND_ONCE);
    if (code == STRATA_EXISTS) {
        u->comment.op = NULL;
        return strata_flush(s); /* another process may have written that state, without a flush */
    }

    for (size_t i = 0; i < r->op_count && code == STRATA_OK; i++)
        if (r->ops[i].kind != ST_OP_ADD && r->ops[i].entity.p == u->entity)
            st_mark_set(s, u->entity, r->ops[i].attribute.p, r->dot);
    return code;
}

struct group_move {
    char from[ST_NAME_SIZE_MAX + 1];
    struct st_op ops[ST_RECORD_OPS_MAX + OPS_MAX]; /* with more subtasks, the record is refused */
    char subtasks[ST_RECORD_OPS_MAX][ST_NUMBERED_SIZE + 1];
};

/* A task has one parent. So if two replicas have made a cycle of groups, it leads back to the changed one. */
static enum st_code move_subtasks(struct task_update *u, struct group_move *move, const char *group)
{
    strata *s = u->draft.s;
    struct st_str to = u->draft.values[ST_TASK_FIELD_CHANNEL];
    enum st_code code = ST_OK;
    for (char part[ST_NUMBERED_SIZE + 1] = "";
         code == ST_OK && u->record.op_count < ST_RECORD_OPS_MAX;) {
        struct st_task t;
        code = st_task_list_next(s, st_task_key_parts, group, part);
        if (code == ST_OK)
            code = st_task_summary(s, part, &t);

        bool follows = code == ST_OK && t.is_task && st_str_equal(t.channel, st_str_of(move->from));
        if (follows && strcmp(part, u->entity) != 0) {
            const char *entity = strcpy(move->subtasks[u->record.op_count], part);
            st_draft_add_op(s, &u->record, to.n > 0 ? ST_OP_SET : ST_OP_UNSET, entity, "channel",
                            to);
        }
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* The subtasks in a group's channel move in the same record, so that a refusal or a crash leaves none behind. */
static int write_with_subtasks(strata *s, struct task_update *u, unsigned flags)
{
    struct group_move *move = calloc(1, sizeof *move);
    int code = move != NULL ? st_lib_begin(s) : st_lib_no_memory(s);
    if (move == NULL || code != STRATA_OK) {
        free(move);
        return code;
    }

    struct st_task t;
    u->record.ops = move->ops;
    enum st_code got = st_task_summary(s, u->entity, &t);
    if (got == ST_OK) {
        snprintf(move->from, sizeof move->from, "%.*s", (int)t.channel.n, t.channel.p);
        got = move_subtasks(u, move, u->entity);
    }
    for (size_t i = 0; i < u->record.op_count && got == ST_OK; i++)
        if (st_task_is_group(s, move->subtasks[i]))
            got = move_subtasks(u, move, move->subtasks[i]);

    code = st_task_code(s, got);
    st_lib_end(s);
    if (code == STRATA_OK)
        code = write_record(s, u, flags);
    u->record.ops = NULL;
    free(move);
    return code;
}

/* The change is recorded, so a failure here must not look like a refusal. */
static void tell_holder(strata *s, const struct task_update *u)
{
    if (st_task_held(s) != STRATA_OK)
        return;

    const struct st_held_one *held = st_task_holder(s, st_str_of(u->entity));
    if (held == NULL)
        return;

    char holder[ST_AGENT_SIZE_MAX + 1]; /* sending reads, and that ends the loan */
    snprintf(holder, sizeof holder, "%s", held->holder);
    st_comment_tell(s, holder, u->entity, u->change->comment);
}

static void warn_about_rules(strata *s, const struct task_update *u)
{
    const struct st_task_draft *d = &u->draft;
    const char *agent = d->values[ST_TASK_FIELD_AGENT].p;
    if (st_draft_has(d, ST_TASK_FIELD_TIMEOUT_MS) || (agent != NULL && st_task_assigned(agent)))
        st_rules_warn_if_unclaimed(s, u->entity);
}

/* The steps that follow from the record. */
static int follow_record(strata *s, const struct task_update *u)
{
    /* If this fails, the ledger follows when an agent asks for the task. */
    if (u->change->reopen)
        st_task_offer_reopening(s, u->entity);

    if (u->comment.op != NULL && u->change->comment != NULL)
        tell_holder(s, u);
    warn_about_rules(s, u);

    if (u->state == ST_TASK_FAILED)
        st_task_open_fallbacks(s, u->entity);
    if (u->state != ST_TASK_CANCELLED || !u->group)
        return STRATA_OK;
    return st_lib_after_write(s, st_task_cancel_parts(s, u->entity, u->change->reason),
                              "the group is cancelled",
                              "cancel it again, for its remaining subtasks");
}

/* An undo is cancelled by a record of its own. Then the change keeps only its other fields. */
static int call_off_if_undo(strata *s, struct task_update *u)
{
    struct st_str *state = &u->draft.values[ST_TASK_FIELD_STATE];
    if (st_task_state_of(*state) != ST_TASK_CANCELLED)
        return STRATA_OK;

    int code = st_task_call_off_undo(s, u->entity);
    if (code == STRATA_OK)
        *state = (struct st_str){0};
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static int update(strata *s, const char *id, const strata_task_change *change, unsigned flags)
{
    struct st_op ops[OPS_MAX];
    struct task_update u = {
        .change = change,
        .is_fresh = change->reopen && (flags & ST_UPDATE_FRESH) != 0,
        .draft = {.s = s},
        .record = st_lib_record(s, ops, 0),
        .comment = {.text = st_buf_new()},
    };
    int code = check_values(s, &u, id);
    if (code != STRATA_OK)
        return code;
    if (u.is_fresh && u.group) {
        st_lib_fail(s, ST_CONFLICT, "%s is a group, so it has no work of its own", u.entity + 1);
        return st_lib_hint(s, "nothing was recorded; reopen its subtasks with --fresh");
    }
    if (is_empty(&u) && change->reopen)
        return strata_task_reopen(s, u.entity, "reopened");
    if (is_empty(&u))
        return st_lib_fail(s, ST_USAGE, "nothing to change: no field was given");

    code = call_off_if_undo(s, &u);
    if (code != STRATA_OK || is_empty(&u))
        return code;

    if (change->reopen) {
        st_draft_text(&u.draft, ST_TASK_FIELD_STATE, "open", STRATA_NUL);
        code = st_task_prepare_reopening(s, u.entity);
    }

    /* The parts of a group may have ended it, or opened it again. Its state must show that first. */
    if (code == STRATA_OK && u.group && !s->log.read_only)
        code = st_task_upkeep(s);
    bool moves_group = u.group && st_draft_has(&u.draft, ST_TASK_FIELD_CHANNEL);
    if (code == STRATA_OK)
        code = moves_group ? write_with_subtasks(s, &u, flags) : write_record(s, &u, flags);
    if (code == STRATA_OK)
        code = follow_record(s, &u);

    st_comment_release(&u.comment);
    return code;
}

static int fit_and_update(strata *s, const char *id, const strata_task_change *change,
                          unsigned flags)
{
    /* The caller's struct may be from an older version, and shorter. */
    strata_task_change c = strata_task_no_change();
    memcpy(&c, change, change->size < sizeof c ? change->size : sizeof c);

    /* A result or reason is often the output of a command. So it is made to fit, never refused. */
    ST_AUTO(st_buf_release) struct st_buf result = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf reason = st_buf_new();
    int code = STRATA_OK;
    if (ST_HAS(change, result_size) && c.result != NULL)
        code = st_lib_fit(s, "result", st_lib_text(c.result, c.result_size), ST_VALUE_SIZE_MAX,
                          &result);
    if (code == STRATA_OK && c.reason != NULL)
        code = st_lib_fit(s, "reason", st_str_of(c.reason), ST_VALUE_SIZE_MAX, &reason);
    if (code != STRATA_OK)
        return code;

    c.result = result.p;
    c.result_size = result.n;
    c.reason = reason.p;
    return update(s, id, &c, flags);
}

int strata_task_update(strata *s, const char *id, const strata_task_change *change, unsigned flags)
{
    ST_ENTER(s);
    return fit_and_update(s, id, change, flags | ST_APPEND_BY(ST_BY_PLANNER));
}

int st_task_set_state(strata *s, const char *id, const char *state, const char *text,
                      enum st_mover by)
{
    strata_task_change c = strata_task_no_change();
    c.state = state;
    c.result_size = STRATA_NUL;
    if (st_task_state_of(st_str_of(state)) == ST_TASK_DONE)
        c.result = text;
    else
        c.reason = text;
    return fit_and_update(s, id, &c, UPDATE_HANDED_IN | ST_APPEND_BY(by));
}

/* --- dependencies ----------------------------------------------------------------------------- */

static int check_link(strata *s, void *arg)
{
    const struct st_op *op = arg;
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    struct st_str value;
    st_arena_reset(&s->arena);
    st_key_member(&key, op->entity, op->attribute, ST_VALUE_LINK, op->value);
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code code = key.failed ? ST_NO_MEMORY : kv->get(kv->ctx, st_buf_str(&key), &value);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return st_lib_index_fault(s, code);
    if ((code == ST_OK) == (op->kind == ST_OP_ADD))
        return STRATA_EXISTS;
    if (op->kind == ST_OP_ADD)
        return st_task_may_precede(s, (struct st_moment){op->value.p, true},
                                   (struct st_moment){op->entity.p, false});
    return STRATA_OK;
}

static int change_link(strata *s, const char *entity, const char *on, bool remove, bool *changed)
{
    char target[ST_NUMBERED_SIZE + 1];
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = remove ? st_number_find(s, on, target) : st_task_find(s, on, target);
    st_lib_end(s);
    if (code != STRATA_OK)
        return code;
    if (!remove && strcmp(entity, target) == 0)
        return st_lib_fail(s, ST_CONFLICT, "%s cannot wait for itself", entity + 1);

    struct st_op op =
        st_task_op(remove ? ST_OP_REMOVE : ST_OP_ADD, entity, "depends", st_str_of(target));
    op.value_kind = ST_VALUE_LINK;
    struct st_record r = st_task_record(s, &op, 1);
    code = st_lib_append(s, &r, check_link, &op, ST_APPEND_ONCE);
    *changed = r.dot.counter != 0;
    return code == STRATA_EXISTS ? strata_flush(s) : code;
}

int strata_task_depend(strata *s, const char *id, const char *on, bool remove, bool *changed)
{
    ST_ENTER(s);
    /* The handle may have lent the names, and each read ends that loan. */
    char name[ST_NAME_SIZE_MAX + sizeof "key:"], entity[ST_NUMBERED_SIZE + 1];
    snprintf(name, sizeof name, "%s", on != NULL ? on : "");
    int code = st_lib_begin(s);
    if (code == STRATA_OK) {
        code = st_task_find(s, id, entity);
        st_lib_end(s);
    }

    /* Both answer a wait for a missing line of this name. The link comes first, so that the task is
     * not ready in between. */
    bool linked = false, dropped = false;
    if (code == STRATA_OK && !remove)
        code = change_link(s, entity, name, false, &linked);
    if (code == STRATA_OK)
        code = st_unclear_drop(s, entity, name, &dropped);
    if (code == STRATA_OK && remove && !dropped)
        code = change_link(s, entity, name, true, &linked);

    if (changed != NULL)
        *changed = linked || dropped;
    return code;
}
