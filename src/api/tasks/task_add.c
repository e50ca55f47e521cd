/* task_add.c - adding a task. See engine/causal/task.h for what a task is. */
#include "api/tasks/task_draft.h"

#include "api/internal/held_tasks.h"
#include "engine/core/own_entities.h"

#include <stdio.h>
#include <stdlib.h>

/* The tasks that the new one waits for. */
struct dependencies {
    char (*entities)[ST_NUMBERED_SIZE + 1];
    size_t count;
};

static int collect(struct st_task_draft *d, const strata_task_new *t)
{
    st_draft_text(d, ST_TASK_FIELD_TITLE, t->title, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_CHANNEL, t->channel, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_AGENT, t->agent, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_KEY, t->key, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_PARENT, t->parent, STRATA_NUL);
    st_draft_text(d, ST_TASK_FIELD_DATA, t->data, t->data_size);
    st_draft_priority(d, t->priority);
    st_draft_rules(d, &t->rules);
    if (t->not_before_ms != 0 && t->not_before_ms != UINT64_MAX)
        st_draft_number(d, ST_TASK_FIELD_NOT_BEFORE, t->not_before_ms);
    if (t->group)
        st_draft_text(d, ST_TASK_FIELD_GROUP, "yes", STRATA_NUL);

    return st_draft_by_name(d, t->values, t->value_count, STRATA_FIELD_ON_ADD);
}

/* A group ends after its parts. So a new part must not wait for a task that waits for that end. */
static int check_part(strata *s, const char *parent, const struct dependencies *after)
{
    if (after->count == 0 || !st_task_is_group(s, parent))
        return STRATA_OK;

    int code = STRATA_OK;
    for (size_t i = 0; i < after->count && code == STRATA_OK; i++)
        code = st_task_may_precede(s, (struct st_moment){after->entities[i], true},
                                   (struct st_moment){parent, true});
    return code;
}

/* The index lists ready tasks by their own channel, so a subtask stores that of its group. */
static int inherit_channel(struct st_task_draft *d, char room[ST_NAME_SIZE_MAX + 1])
{
    struct st_task t;
    enum st_code code = st_task_summary(d->s, d->values[ST_TASK_FIELD_PARENT].p, &t);
    if (code == ST_OK && t.is_group && !st_str_equal(t.channel, ST_STR(ST_CHANNEL_DEFAULT))) {
        snprintf(room, ST_NAME_SIZE_MAX + 1, "%.*s", (int)t.channel.n, t.channel.p);
        st_draft_text(d, ST_TASK_FIELD_CHANNEL, room, STRATA_NUL);
    }
    return st_task_code(d->s, code);
}

/* Finds the tasks that the new one refers to. If there are none, the state is not read. */
static int find_references(struct st_task_draft *d, const char *const *names,
                           struct dependencies *after, char channel[ST_NAME_SIZE_MAX + 1])
{
    strata *s = d->s;
    /* For a new task, "" cannot remove a parent. It is a name that was lost, as in --parent "$UNSET". */
    bool has_parent = st_draft_has(d, ST_TASK_FIELD_PARENT);
    if (after->count == 0 && !has_parent && !st_draft_names_tasks(d))
        return STRATA_OK;

    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < after->count && code == STRATA_OK; i++)
        code = st_task_find(s, names[i], after->entities[i]);
    if (code == STRATA_OK && has_parent && !st_draft_sets(d, ST_TASK_FIELD_PARENT))
        code = st_task_find(s, "", d->room[ST_TASK_FIELD_PARENT]);
    if (code == STRATA_OK)
        code = st_draft_find_tasks(d);
    if (code == STRATA_OK && has_parent)
        code = check_part(s, d->values[ST_TASK_FIELD_PARENT].p, after);
    if (code == STRATA_OK && has_parent && !st_draft_has(d, ST_TASK_FIELD_CHANNEL))
        code = inherit_channel(d, channel);

    st_lib_end(s);
    return code;
}

struct key_search {
    const char *key;
    char entity[ST_NUMBERED_SIZE + 1];
};

/* Runs under the append lock: if two processes add the same key, the second finds the first. */
static int check_key(strata *s, void *arg)
{
    struct key_search *k = arg;
    enum st_code code = st_task_keyed(s, k->key, k->entity);
    if (code == ST_NOT_FOUND)
        return STRATA_OK;
    return code == ST_OK ? STRATA_EXISTS : st_lib_index_fault(s, code);
}

static int write_task(const struct st_task_draft *d, const struct dependencies *after,
                      struct st_op *ops, unsigned flags, char id[STRATA_TASK_SIZE], bool *existed)
{
    strata *s = d->s;
    struct st_record r = st_lib_record(s, ops, 0);
    r.new_count = 1;
    st_draft_add_ops(d, NULL, 0, ST_TASK_FIELD_DEPENDS, &r);
    for (size_t i = 0; i < after->count; i++) {
        struct st_str entity = st_str_of(after->entities[i]);
        st_draft_add_op(s, &r, ST_OP_ADD, NULL, "depends", entity)->value_kind = ST_VALUE_LINK;
    }
    st_draft_add_ops(d, NULL, ST_TASK_FIELD_DEPENDS, st_task_field_count, &r);
    if (st_draft_sets(d, ST_TASK_FIELD_EVERY))
        s->task_hooks->complete_record(s, NULL, &r);

    struct key_search search = {.key = d->values[ST_TASK_FIELD_KEY].p};
    bool keyed = st_draft_sets(d, ST_TASK_FIELD_KEY);
    int code = st_lib_append(s, &r, keyed ? check_key : NULL, &search, flags | ST_APPEND_ONCE);
    if (code != STRATA_OK && code != STRATA_EXISTS)
        return code;

    *existed = code == STRATA_EXISTS;
    struct st_str entity = *existed ? st_str_of(search.entity) : ops[0].entity;
    snprintf(id, STRATA_TASK_SIZE, "%.*s", (int)entity.n - 1, entity.p + 1);

    /* The process that added the task may not have flushed it, and we must not name a task that a
     * crash can still take back. */
    return *existed ? strata_flush(s) : STRATA_OK;
}

static void warn_about_rules(const struct st_task_draft *d, const char *id)
{
    const char *agent = d->values[ST_TASK_FIELD_AGENT].p;
    if (agent != NULL && st_task_assigned(agent))
        st_rules_warn_if_unclaimed(d->s, id);
}

int strata_task_add(strata *s, const strata_task_new *task, unsigned flags,
                    char id[STRATA_TASK_SIZE], bool *existed)
{
    ST_ENTER(s);
    return st_task_add_asking(s, task, flags, NULL, id, existed);
}

/* The entry needs the task's number, so it is a second record. The state alone holds the task. */
int st_task_list_question(strata *s, const char *id, const char *question, unsigned flags)
{
    struct st_op op = st_task_op(ST_OP_SET, ST_QUESTIONS_ENTITY, id, st_str_of(question));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_after_write(s, st_lib_append(s, &r, NULL, NULL, flags),
                              "the task is added, and on hold", "`strata list` shows it");
}

int st_task_add_asking(strata *s, const strata_task_new *task, unsigned flags, const char *question,
                       char id[STRATA_TASK_SIZE], bool *existed)
{
    /* The caller's struct may be from an older version, and shorter. */
    strata_task_new t = {.title = task->title, .priority = STRATA_PRIORITY_NONE};
    memcpy(&t, task, task->size < sizeof t ? task->size : sizeof t);

    bool unused;
    if (existed == NULL)
        existed = &unused;
    *existed = false;

    struct st_task_draft d = {.s = s};
    struct dependencies after = {.count = t.after != NULL ? t.after_count : 0};
    int code = collect(&d, &t);
    if (code != STRATA_OK)
        return code;
    if (st_task_blank(d.values[ST_TASK_FIELD_TITLE].p))
        return st_lib_fail(s, ST_INVALID, "the title is empty");
    if (after.count > STRATA_AFTER_MAX)
        return st_lib_fail(s, ST_LIMIT, "%zu dependencies; the limit for a new task is %d",
                           after.count, STRATA_AFTER_MAX);

    if (question != NULL && st_draft_sets(&d, ST_TASK_FIELD_EVERY)) {
        st_lib_fail(s, ST_DENIED, "under --hold-added, only an operator can add a recurring task");
        return st_lib_hint(s, "--hold-added is the rule that tasks added by agents wait for a "
                              "human; ask an operator to add this one");
    }
    if (question != NULL)
        st_draft_text(&d, ST_TASK_FIELD_STATE, STRATA_STATE_ASKING, STRATA_NUL);

    after.entities = calloc(after.count + 1, sizeof *after.entities);
    struct st_op *ops = calloc(after.count + st_task_field_count + ST_RECURRING_OPS, sizeof *ops);
    if (after.entities == NULL || ops == NULL)
        code = st_lib_no_memory(s);
    char channel[ST_NAME_SIZE_MAX + 1]; /* the draft may borrow it */
    if (code == STRATA_OK)
        code = find_references(&d, t.after, &after, channel);
    if (code == STRATA_OK)
        code = st_draft_check_at_once(&d, st_draft_sets(&d, ST_TASK_FIELD_GROUP));
    bool recurs;
    if (code == STRATA_OK)
        code = s->task_hooks->complete_draft(&d, NULL, &recurs);
    if (code == STRATA_OK)
        code = st_draft_check(&d);
    if (code == STRATA_OK)
        code = write_task(&d, &after, ops, flags, id, existed);
    if (code == STRATA_OK && question != NULL && !*existed)
        code = st_task_list_question(s, id, question, flags);
    if (code == STRATA_OK)
        warn_about_rules(&d, id);

    free(after.entities);
    free(ops);
    return code;
}
