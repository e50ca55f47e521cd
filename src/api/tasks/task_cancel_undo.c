/* task_cancel_undo.c - see task_cancel_undo.h. */
#include "api/tasks/task_cancel_undo.h"

#include "api/commits/change_record.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

/* For one undone task. The record of the undo had more for each, so all fit into one record here too. */
#define TASK_OPS_MAX 10

struct call_off {
    strata *s;
    const char *entity;
    struct st_record record;
    struct st_arena texts;
    enum st_code code; /* of the first step that has failed */
};

static void call_off_release(struct call_off *c)
{
    free(c->record.ops);
    st_arena_reset(&c->texts);
}

static const char *keep(struct call_off *c, struct st_str text)
{
    const char *copy = text.n > 0 ? st_arena_text(&c->texts, text) : "";
    if (copy == NULL)
        c->code = ST_NO_MEMORY;
    return copy != NULL ? copy : "";
}

static struct st_str value_of(struct call_off *c, const char *entity, const char *attribute)
{
    struct st_attribute a;
    struct st_str value = {0};
    if (c->code == ST_OK)
        c->code = st_task_shown(c->s, entity, attribute, &value, &a);
    return st_str_of(keep(c, value));
}

static void add_op(struct call_off *c, enum st_op_kind kind, const char *entity,
                   const char *attribute, struct st_str value)
{
    c->record.ops[c->record.op_count++] = st_task_op(kind, entity, attribute, value);
}

static void set_unless_empty(struct call_off *c, const char *entity, const char *attribute,
                             struct st_str value)
{
    if (value.n > 0)
        add_op(c, ST_OP_SET, entity, attribute, value);
}

/* The lander's words count only in the record that writes the state, so they are written again. */
static void make_done(struct call_off *c, const char *entity, struct st_str before)
{
    set_unless_empty(c, entity, "state", ST_STR("done"));
    set_unless_empty(c, entity, "commit", st_take_until(&before, '\n'));
    set_unless_empty(c, entity, "landed", before);
    set_unless_empty(c, entity, "work_tree", ST_STR("-"));
    set_unless_empty(c, entity, "checked", value_of(c, entity, "checked"));
    set_unless_empty(c, entity, "restrained", value_of(c, entity, "restrained"));
}

static void put_back(struct call_off *c, const char *entity)
{
    bool is_undone_by_this = st_str_equal(value_of(c, entity, "undone"), st_str_of(c->entity));
    if (!is_undone_by_this)
        return;

    add_op(c, ST_OP_UNSET, entity, "undone", st_str_of(NULL));

    char comment[ST_NUMBERED_SIZE + 100];
    snprintf(
        comment, sizeof comment,
        "The undo (task %s) was called off, so the earlier work is still on the target branch.",
        c->entity + 1);
    add_op(c, ST_OP_ADD, entity, "comment", st_str_of(keep(c, st_str_of(comment))));

    strata_task t;
    if (c->code == ST_OK)
        c->code = st_task_fill(c->s, st_str_of(entity), &t);
    if (c->code != ST_OK)
        return;

    /* An agent may take a task that waits, by its number. That work has to end in its own way. */
    bool has_new_work =
        (!t.finished && t.token != 0) || st_task_is_handed_in(&t) || st_task_is(&t, ST_TASK_DONE);
    struct st_str before = value_of(c, entity, ST_DONE_BEFORE_UNDO);
    if (before.n > 0 && !has_new_work)
        make_done(c, entity, before);
}

/* A lander records its step before it moves the target, and may be killed after the move. */
static bool may_have_landed(struct call_off *c)
{
    struct st_str commit = value_of(c, c->entity, "commit");
    struct st_land_step step = st_land_step_read(value_of(c, c->entity, ST_CHANGE_STEP));
    return step.commit[0] != '\0' &&
           st_str_equal(st_str_of(step.commit), st_take_until(&commit, ' '));
}

static int refuse_while_landing(strata *s, const char *id)
{
    st_lib_fail(s, ST_CONFLICT, "the revert of %s may already be on the target branch", id);
    return st_lib_hint_format(s,
                              "nothing was recorded; `strata land` finds that out. If the branch "
                              "cannot move, first run: strata reopen %s",
                              id);
}

/* Under the append lock, because a lander may end the undo at any moment. */
static int fill_record(strata *s, void *arg)
{
    struct call_off *c = arg;
    strata_task t;
    st_arena_reset(&s->arena);
    int code = st_task_code(s, st_task_fill(s, st_str_of(c->entity), &t));
    if (code != STRATA_OK)
        return code;

    bool is_landing = strata_task_is_landing(&t);
    if (st_task_is(&t, ST_TASK_CANCELLED) || strata_task_value(&t, "landed")[0] != '\0' ||
        st_task_is(&t, ST_TASK_DONE))
        return STRATA_EXISTS;
    if (is_landing && may_have_landed(c))
        return refuse_while_landing(s, c->entity + 1);

    c->record.op_count = 1;
    struct st_str numbers = value_of(c, c->entity, "undoes");
    while (numbers.n > 0 && c->record.op_count + TASK_OPS_MAX <= ST_RECORD_OPS_MAX) {
        struct st_str number = st_take_until(&numbers, ' ');
        char entity[ST_NUMBERED_SIZE + 1];
        snprintf(entity, sizeof entity, "#%.*s", (int)number.n, number.p);
        put_back(c, keep(c, st_str_of(entity)));
    }
    return st_task_code(s, c->code);
}

int st_task_call_off_undo(strata *s, const char *entity)
{
    ST_AUTO(call_off_release) struct call_off c = {.s = s, .entity = entity};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    bool is_undo = value_of(&c, entity, "undoes").n > 0;
    code = st_lib_end_with(s, c.code);
    if (code != STRATA_OK || !is_undo)
        return code == STRATA_OK ? STRATA_NOT_FOUND : code;

    struct st_op *ops = calloc(ST_RECORD_OPS_MAX, sizeof *ops);
    if (ops == NULL)
        return st_lib_no_memory(s);

    c.record = st_lib_record(s, ops, 0);
    add_op(&c, ST_OP_SET, entity, "state", ST_STR("cancelled"));
    code = st_lib_append(s, &c.record, fill_record, &c,
                         ST_APPEND_UNGUARDED | ST_APPEND_BY(ST_BY_DECREE));
    if (code == STRATA_OK)
        (void)st_task_upkeep(s); /* if it fails, a later command ends the group */
    return code == STRATA_EXISTS ? STRATA_NOT_FOUND : code;
}

bool st_task_is_called_off(const strata_task *t)
{
    return st_task_is(t, ST_TASK_CANCELLED) && strata_task_value(t, "undoes")[0] != '\0' &&
           strata_task_value(t, "landed")[0] == '\0';
}

int st_task_refuse_called_off(strata *s, const strata_task *t)
{
    const char *undone = strata_task_value(t, "undoes");
    int id_size = (int)strcspn(undone, " ");

    st_lib_fail(s, ST_CONFLICT,
                "%s is an undo that was called off: that task was cancelled before it landed, so "
                "it has not reverted the code of task %.*s",
                t->id, id_size, undone);
    return st_lib_hint_format(
        s, "nothing was recorded; an operator can begin a new one: strata undo %.*s", id_size,
        undone);
}
