/* undo_record.c - see undo_record.h. */
#include "api/landing/undo_record.h"

#include "api/internal/front_landing.h"
#include "api/internal/merge_queue.h"
#include "api/tasks/task_cancel_undo.h"
#include "api/tasks/task_duplicates.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"

#include <stdio.h>
#include <stdlib.h>

struct undo_draft {
    struct st_undoing *u;
    struct st_op *ops;
    size_t count, capacity;
    struct st_arena texts;
    struct st_buf numbers, moves, data; /* of the new task */
    char own_revert[sizeof ST_OWN_REVERT + ST_OBJECT_ID_SIZE];
    bool failed;        /* out of memory */
    struct st_op spare; /* stands in for an operation that found no room */
};

static void draft_release(struct undo_draft *d)
{
    free(d->ops);
    st_arena_reset(&d->texts);
    st_buf_release(&d->numbers);
    st_buf_release(&d->moves);
    st_buf_release(&d->data);
}

/* Copies the value. `entity` NULL: the new task. */
static struct st_op *add_op(struct undo_draft *d, enum st_op_kind kind, const char *entity,
                            const char *attribute, struct st_str value)
{
    const char *copy = st_arena_text(&d->texts, value);
    d->failed |= copy == NULL || !st_grow(&d->ops, &d->capacity, d->count + 1, sizeof *d->ops);
    if (d->failed)
        return &d->spare;

    d->ops[d->count] = st_task_op(kind, entity, attribute, st_str_of(value.n > 0 ? copy : NULL));
    return &d->ops[d->count++];
}

static void set(struct undo_draft *d, const char *entity, const char *attribute, const char *value)
{
    add_op(d, ST_OP_SET, entity, attribute, st_str_of(value));
}

/* `to` NULL: the new task. */
static void add_link(struct undo_draft *d, enum st_op_kind kind, const char *entity,
                     const char *attribute, const char *to)
{
    struct st_op *op = add_op(d, kind, entity, attribute, st_str_of(to));
    op->value_kind = ST_VALUE_LINK;
    op->new_value = to == NULL;
}

/* --- the tasks that are undone ---------------------------------------------------------------- */

/* The tasks after a cancelled one go on. So while there are any, a dropped task is only held. */
static const char *state_after(const struct st_undoing *u)
{
    if (u->order->again)
        return "open";

    for (size_t i = 0; i < u->survey.count; i++) {
        const struct st_undo_node *node = &u->survey.nodes[i];
        if (node->role != 0 && node->role != STRATA_UNDO_TAKEN_OFF && !node->is_settled)
            return STRATA_STATE_UNDONE;
    }
    return "cancelled";
}

/* The next attempt must begin as the first one did. `land_step` stays: with it, the lander notices an
 * agent that hands in its old commits again. */
static enum st_code forget_work(struct undo_draft *d, const char *entity)
{
    static const char *const of_work[] = {"commit",    "work_tree", ST_LANDING_BASES, "landed",
                                          "sent_back", "result",    "reason",         "checkpoint",
                                          "accepted",  "retries"};

    enum st_code code = ST_OK;
    for (size_t i = 0; i < sizeof of_work / sizeof *of_work && code == ST_OK; i++) {
        struct st_attribute a;
        struct st_str value = {0};
        code = st_task_shown(d->u->s, entity, of_work[i], &value, &a);
        if (value.n > 0)
            add_op(d, ST_OP_UNSET, entity, of_work[i], st_str_of(NULL));
    }
    return code;
}

/* A person may call the undo off. A task that was reopened before has no "done" to get back then. */
static enum st_code remember_done(struct undo_draft *d, const char *entity, const char *commit)
{
    struct st_item landed;
    enum st_code code = st_task_beside_state(d->u->s, entity, "landed", &landed);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (landed.value.n > 0)
        st_buf_printf(&text, "%s\n%.*s", commit, (int)landed.value.n, landed.value.p);

    d->failed |= text.failed;
    add_op(d, text.n > 0 ? ST_OP_SET : ST_OP_UNSET, entity, ST_DONE_BEFORE_UNDO, st_buf_str(&text));
    return code;
}

static void link_later_tasks(struct undo_draft *d, size_t taken_off)
{
    struct st_undo_survey *survey = &d->u->survey;
    d->failed |= !st_undo_survey_find_links(survey, taken_off);
    for (size_t i = 0; i < survey->count; i++)
        if (survey->nodes[i].needs_link)
            add_link(d, ST_OP_ADD, survey->nodes[i].entity, "depends",
                     survey->nodes[taken_off].entity);
}

static enum st_code take_off(struct undo_draft *d, const char *entity)
{
    const struct st_undoing *u = d->u;
    strata_range range;
    struct st_task_change last;
    enum st_code code = st_range_read(u->s, entity, &range);
    if (code == ST_OK)
        code = st_range_read_last(u->s, entity, &last);
    if (code == ST_OK)
        code = remember_done(d, entity, last.commit);
    if (code != ST_OK)
        return code;

    /* The task's next landing replaces `land_step`, and the audit still needs it. */
    if (last.step.move.to[0] != '\0')
        st_buf_printf(&d->moves, "%s %s\n", last.step.move.from, last.step.move.to);

    st_buf_printf(&d->numbers, "%s%s", d->numbers.n > 0 ? " " : "", entity + 1);
    for (size_t i = 0; i < range.span_count; i++)
        st_buf_printf(&d->data, "\n  task %s: git diff %.12s %.12s", entity + 1,
                      range.spans[i].from, range.spans[i].to);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_spans_write(&range, &text);
    add_op(d, ST_OP_SET, entity, ST_CHANGE_SPANS, st_buf_str(&text));
    add_link(d, ST_OP_SET, entity, "undone", NULL);
    add_link(d, ST_OP_ADD, entity, "depends", NULL);
    set(d, entity, "state", state_after(u));

    st_buf_reset(&text);
    st_buf_printf(&text, "An operator has undone the earlier work on this task (commit %.12s)",
                  range.spans[range.span_count - 1].to);
    if (entity != u->survey.nodes[0].entity)
        st_buf_printf(&text, ", along with task %s", u->entity + 1);
    if (u->order->comment != NULL)
        st_buf_printf(&text, ": %s", u->order->comment);
    add_op(d, ST_OP_ADD, entity, "comment", st_buf_str(&text));

    d->failed |= text.failed;
    return forget_work(d, entity);
}

/* --- the task of the undo --------------------------------------------------------------------- */

static void hand_in_revert(struct undo_draft *d)
{
    const struct hand_in *work = &d->u->work;
    if (d->u->order->outcome == STRATA_UNDO_NEEDLESS) {
        set(d, NULL, "state", "done");
        set(d, NULL, "landed", "no code");
        return;
    }
    if (work->tree.head[0] == '\0')
        return;

    snprintf(d->own_revert, sizeof d->own_revert, ST_OWN_REVERT "%s", work->tree.head);
    add_link(d, ST_OP_SET, ST_LANDING_ENTITY, d->own_revert, NULL);

    set(d, NULL, "state", STRATA_STATE_LANDING);
    set(d, NULL, "landing", "-");
    set(d, NULL, "commit", work->tree.head);
    set(d, NULL, "work_tree", "-");
    if (work->bases_text[0] != '\0')
        set(d, NULL, ST_LANDING_BASES, work->bases_text);
}

/* It stands where the undone task does, so it has the same rule. It lands first, since other work should
 * not be checked on code that is about to go. */
static enum st_code add_new_task(struct undo_draft *d)
{
    struct st_undoing *u = d->u;
    strata_task t;
    enum st_code code = st_task_fill(u->s, st_str_of(u->entity), &t);
    if (code != ST_OK)
        return code;

    set(d, NULL, "title", u->title);
    set(d, NULL, "priority", "0");
    if (u->order->comment != NULL)
        set(d, NULL, "undo_reason", u->order->comment);
    if (strcmp(t.channel, ST_CHANNEL_DEFAULT) != 0)
        set(d, NULL, "channel", t.channel);

    char parent[ST_NUMBERED_SIZE + 1];
    snprintf(parent, sizeof parent, "#%s", t.parent);
    if (t.parent[0] != '\0' && st_task_is_group(u->s, parent))
        add_link(d, ST_OP_SET, NULL, "parent", parent);

    hand_in_revert(d);
    return ST_OK;
}

/* --- the record ------------------------------------------------------------------------------- */

static enum st_code fill_draft(struct undo_draft *d)
{
    const struct st_undoing *u = d->u;
    st_buf_printf(&d->data,
                  "An operator wants these changes removed from %s. Remove all of them, and keep "
                  "what other work has added since.",
                  u->work.target);

    enum st_code code = add_new_task(d);
    for (size_t i = 0; i < u->survey.count && code == ST_OK; i++) {
        const struct st_undo_node *node = &u->survey.nodes[i];
        if (node->role != STRATA_UNDO_TAKEN_OFF)
            continue;

        code = take_off(d, node->entity);
        link_later_tasks(d, i);
    }

    add_op(d, ST_OP_SET, NULL, "undoes", st_buf_str(&d->numbers));
    add_op(d, ST_OP_SET, NULL, "data", st_buf_str(&d->data));
    if (d->moves.n > 0)
        add_op(d, ST_OP_SET, NULL, "undone_moves", st_buf_str(&d->moves));

    bool has_failed = d->failed || d->moves.failed || d->numbers.failed || d->data.failed;
    return code == ST_OK && has_failed ? ST_NO_MEMORY : code;
}

static int check_survey(strata *s, void *arg)
{
    const struct st_undo_survey *before = arg;
    struct st_undo_survey now = {.root = before->root,
                                 .with_dependents = before->with_dependents,
                                 .sharers = before->sharers};
    int code = st_task_code(s, st_undo_survey_read(s, &now));
    bool is_same = now.mark == before->mark;
    st_undo_survey_clear(&now);
    return code == STRATA_OK && !is_same ? STRATA_EXISTS : code;
}

static int append_draft(struct undo_draft *d)
{
    struct st_undoing *u = d->u;
    if (d->count > ST_RECORD_OPS_MAX) {
        st_lib_fail(u->s, ST_LIMIT, "too many tasks depend on %s for one undo", u->entity + 1);
        return st_lib_hint(u->s, "nothing was recorded; undo some of the later tasks first");
    }

    struct st_record r = st_lib_record(u->s, d->ops, d->count);
    r.new_count = 1;
    int code = st_lib_append(u->s, &r, check_survey, &u->survey,
                             ST_APPEND_UNGUARDED | ST_APPEND_BY(ST_BY_DECREE));
    if (code != STRATA_OK)
        return code;

    struct st_str added = d->ops[0].entity;
    snprintf(u->order->task, sizeof u->order->task, "%.*s", (int)added.n - 1, added.p + 1);
    return STRATA_OK;
}

int st_undo_record(struct st_undoing *u)
{
    int code = STRATA_OK;
    for (size_t i = 0; i < u->survey.count && code == STRATA_OK; i++)
        if (u->survey.nodes[i].role == STRATA_UNDO_TAKEN_OFF)
            code = st_twins_before_reopening(u->s, u->survey.nodes[i].entity);
    if (code == STRATA_OK)
        code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(draft_release)
    struct undo_draft d = {
        .u = u, .numbers = st_buf_new(), .moves = st_buf_new(), .data = st_buf_new()};

    /* Only a task that still has its code has spans to write. */
    code = check_survey(u->s, &u->survey);
    if (code == STRATA_OK)
        code = st_task_code(u->s, fill_draft(&d));
    st_lib_end(u->s);
    return code == STRATA_OK ? append_draft(&d) : code;
}
