/* task_write.c - adding and changing tasks. See core/task.h for what they are. */
#include "lib/facts/facts.h"
#include "lib/tasks/task_if_failed.h"
#include "lib/tasks/tasks.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

/* --- building a record ------------------------------------------------------------------------ */

struct st_op st_task_op(enum st_op_kind kind, const char *entity, const char *attribute,
                        struct st_str value)
{
    return (struct st_op){.kind = kind,
                          .entity = st_str_of(entity),
                          .new_entity = entity == NULL,
                          .attribute = st_str_of(attribute),
                          .value = value};
}

struct st_record st_task_record(const strata *s, struct st_op *ops, size_t count)
{
    return (struct st_record){.agent = st_str_of(s->agent),
                              .incarnation = s->incarnation,
                              .ops = ops,
                              .op_count = count,
                              .new_count = ops[0].new_entity};
}

int st_task_note(strata *s, const char *entity, const char *attribute, struct st_str value)
{
    struct st_op op = st_task_op(value.n > 0 ? ST_OP_SET : ST_OP_UNSET, entity, attribute, value);
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, NULL, NULL, STRATA_NO_FLUSH);
}

/* The most operations of a new or changed task, without its dependencies. */
#define FIELDS_MAX 24

struct draft {
    strata *s;
    struct st_op *ops;
    size_t count;
    const char *entity; /* NULL: the record's first new number */
    int code;
    char not_before[ST_TIME_SIZE];
    struct st_rule_texts rules;
};

static struct st_op *draft_op(struct draft *d, enum st_op_kind kind, const char *attribute)
{
    struct st_op *op = &d->ops[d->count++];
    *op = st_task_op(kind, d->entity, attribute, st_str_of(NULL));
    if (d->entity != NULL && (kind == ST_OP_SET || kind == ST_OP_UNSET))
        st_mark_get(d->s, d->entity, attribute, &op->dot);
    return op;
}

/* Sets an attribute. NULL leaves it alone, and "" removes it. */
static void draft_set(struct draft *d, const char *attribute, const char *value, size_t size)
{
    if (value == NULL || d->code != STRATA_OK)
        return;
    struct st_str v = st_lib_text(value, size);
    if (v.n == 0) {
        if (d->entity != NULL)
            draft_op(d, ST_OP_UNSET, attribute);
        return;
    }
    d->code = st_lib_value(d->s, attribute, v);
    if (d->code == STRATA_OK)
        draft_op(d, ST_OP_SET, attribute)->value = v;
}

/* The same for a value that is a name: a channel, a key or a state. */
static void draft_name(struct draft *d, const char *attribute, const char *value)
{
    if (value != NULL && value[0] != '\0' && d->code == STRATA_OK)
        d->code = st_lib_name(d->s, attribute, value);
    draft_set(d, attribute, value, STRATA_NUL);
}

/* An agent, or an agent on one copy. */
static void draft_agent(struct draft *d, const char *value)
{
    if (value != NULL && value[0] != '\0' && d->code == STRATA_OK) {
        const char *at = strchr(value, '@');
        struct st_str name = {value, at != NULL ? (size_t)(at - value) : strlen(value)};
        if (st_agent_check(name) != ST_OK ||
            (at != NULL && st_agent_check(st_str_of(at + 1)) != ST_OK)) {
            d->code = st_lib_fail(d->s, ST_INVALID, "'%.140s' is not an agent's name", value);
            st_lib_hint(d->s, "ann, or ann@pi for ann on the copy pi");
        }
    }
    draft_set(d, "agent", value, STRATA_NUL);
}

static void draft_link(struct draft *d, enum st_op_kind kind, const char *attribute,
                       const char *entity)
{
    struct st_op *op = draft_op(d, kind, attribute);
    op->value_kind = ST_VALUE_LINK;
    op->value = st_str_of(entity);
}

static void draft_priority(struct draft *d, int priority)
{
    static const char *const texts[] = {"0", "1", "2", "3", "4"};
    if (priority == STRATA_PRIORITY_NONE || d->code != STRATA_OK)
        return;
    if (priority < 0 || priority > ST_PRIORITY_MAX)
        d->code = st_lib_fail(d->s, ST_INVALID, "the priority is %d; 0 (first) to %d are possible",
                              priority, ST_PRIORITY_MAX);
    else
        draft_set(d, "priority", texts[priority], 1);
}

bool st_task_time(uint64_t ms, char out[ST_TIME_SIZE])
{
    struct tm t;
    time_t seconds = (time_t)(ms / 1000);
    if (gmtime_r(&seconds, &t) == NULL || t.tm_year > 9999 - 1900)
        return false;
    snprintf(out + strftime(out, ST_TIME_SIZE, "%FT%T", &t), 8, ".%03uZ", (unsigned)(ms % 1000));
    return true;
}

/* UINT64_MAX leaves the time alone, and 0 removes it. */
static void draft_not_before(struct draft *d, uint64_t ms)
{
    if (ms == UINT64_MAX || d->code != STRATA_OK)
        return;
    if (ms != 0 && !st_task_time(ms, d->not_before))
        d->code = st_lib_fail(d->s, ST_INVALID, "not before: a time after the year 9999");
    draft_set(d, "not_before", d->not_before, STRATA_NUL);
}

static void draft_rules(struct draft *d, const strata_rules *rules, bool group)
{
    if (d->code == STRATA_OK && !group && rules->at_once != 0 &&
        rules->at_once != STRATA_RULE_REMOVE) {
        d->code = st_lib_fail(d->s, ST_USAGE,
                              "only a group or a channel can limit how many tasks run at once");
        st_lib_hint(d->s, "add --group, or use `strata rules --channel NAME --at-once N`");
    }
    if (d->code == STRATA_OK)
        d->code = st_rules_spell(d->s, rules, &d->rules);
    for (size_t i = 0; i < ST_RULE_COUNT; i++)
        draft_set(d, d->rules.attributes[i], d->rules.values[i], STRATA_NUL);
}

static bool has_rules(const strata_rules *rules)
{
    return memcmp(rules, &(strata_rules){0}, sizeof *rules) != 0;
}

static bool is_group(strata *s, const char *entity)
{
    struct st_task t;
    return st_task_summary(s, entity, &t) == ST_OK && t.is_group;
}

/* --- adding ----------------------------------------------------------------------------------- */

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

static void draft_task(struct draft *d, const strata_task_new *t)
{
    draft_set(d, "title", t->title, STRATA_NUL);
    draft_name(d, "channel", t->channel);
    draft_agent(d, t->agent);
    draft_name(d, "key", t->key);
    draft_priority(d, t->priority);
    draft_not_before(d, t->not_before_ms);
    draft_set(d, "data", t->data, t->data_size);
    draft_set(d, "group", t->group ? "yes" : NULL, STRATA_NUL);
    draft_rules(d, &t->rules, t->group);
}

/* Finds the tasks that the new one refers to. `entities` gets the dependencies, then the parent. */
static int find_references(strata *s, const strata_task_new *t, size_t count,
                           char (*entities)[ST_NUMBERED_SIZE + 1])
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    for (size_t i = 0; i < count && code == STRATA_OK; i++)
        code = st_task_find(s, t->after[i], entities[i]);
    if (code == STRATA_OK && t->parent != NULL)
        code = st_task_find(s, t->parent, entities[count]);
    for (size_t i = 0; i < count && code == STRATA_OK && is_group(s, entities[count]); i++)
        code = st_task_may_precede(s, (struct st_moment){entities[i], true},
                                   (struct st_moment){entities[count], true});
    st_lib_end(s);
    return code;
}

static int add_drafted(strata *s, struct draft *d, const strata_task_new *t, unsigned flags,
                       char id[STRATA_TASK_SIZE], bool *existed)
{
    struct st_record r = st_task_record(s, d->ops, d->count);
    struct key_search a = {.key = t->key};
    bool keyed = a.key != NULL && a.key[0] != '\0';
    int code = st_lib_append(s, &r, keyed ? check_key : NULL, &a, flags);
    if (code != STRATA_OK && code != STRATA_EXISTS)
        return code;
    *existed = code == STRATA_EXISTS;
    struct st_str entity = *existed ? st_str_of(a.entity) : d->ops[0].entity;
    snprintf(id, STRATA_TASK_SIZE, "%.*s", (int)entity.n - 1, entity.p + 1);
    return *existed ? strata_flush(s) : code; /* a task must be durable before we name it */
}

int strata_task_add(strata *s, const strata_task_new *t, unsigned flags, char id[STRATA_TASK_SIZE],
                    bool *existed)
{
    bool unused;
    strata_task_new whole = {.title = t->title, .priority = STRATA_PRIORITY_NONE};
    t = memcpy(&whole, t, t->size < sizeof whole ? t->size : sizeof whole); /* it may be older */
    size_t count = t->after != NULL ? t->after_count : 0;
    if (existed == NULL)
        existed = &unused;
    *existed = false;
    if (st_task_blank(t->title))
        return st_lib_fail(s, ST_INVALID, "the title is empty");
    if (count > STRATA_AFTER_MAX)
        return st_lib_fail(s, ST_LIMIT, "%zu dependencies; the limit for a new task is %d", count,
                           STRATA_AFTER_MAX);
    bool refers = count > 0 || t->parent != NULL;
    struct draft d = {.s = s};
    char(*entities)[ST_NUMBERED_SIZE + 1] = calloc(count + 1, sizeof *entities);
    d.ops = calloc(count + FIELDS_MAX, sizeof *d.ops);
    if (entities == NULL || d.ops == NULL)
        d.code = st_lib_no_memory(s);
    if (d.code == STRATA_OK && refers)
        d.code = find_references(s, t, count, entities);
    if (d.code == STRATA_OK)
        draft_task(&d, t);
    if (d.code == STRATA_OK) {
        for (size_t i = 0; i < count; i++)
            draft_link(&d, ST_OP_ADD, "depends", entities[i]);
        if (t->parent != NULL)
            draft_link(&d, ST_OP_SET, "parent", entities[count]);
        d.code = add_drafted(s, &d, t, flags, id, existed);
    }
    if (d.code == STRATA_OK && (t->group || has_rules(&t->rules)))
        st_rules_warn_of_old_copies(s);
    if (d.code == STRATA_OK && t->agent != NULL && st_task_assigned(t->agent))
        st_rules_warn_if_unclaimed(s, id);
    free(entities);
    free(d.ops);
    return d.code;
}

/* --- changing --------------------------------------------------------------------------------- */

struct changing {
    const strata_task_change *change;
    struct draft *d;
    struct st_record *r;
};

/* Reopening resets the retries. */
static int check_opening(struct changing *x, const strata_task *t)
{
    static const char *const open_states[] = {"ready", "waiting", "deferred", "claimed"};
    bool open = false;
    if (t->result_size > 0)
        draft_op(x->d, ST_OP_UNSET, "result");
    if (t->reason[0] != '\0')
        draft_op(x->d, ST_OP_UNSET, "reason");
    if (t->retries > 0)
        draft_op(x->d, ST_OP_UNSET, "retries");
    x->r->op_count = x->d->count;
    /* If the change only opens a task that is open, without a conflict, write nothing. */
    for (size_t i = 0; i < sizeof open_states / sizeof *open_states && !t->pending; i++)
        open = open || strcmp(t->state, open_states[i]) == 0;
    return open && x->d->count == 1 ? STRATA_EXISTS : STRATA_OK;
}

/* A group is not done before its parts, and work that needs a review not before that. */
static int check_done(strata *s, struct changing *x)
{
    strata_rules rules;
    struct st_task t;
    int code = st_task_code(s, st_task_summary(s, x->d->entity, &t));
    if (code == STRATA_OK && t.is_group && t.open_parts > 0)
        return st_task_refuse_group(s, x->d->entity + 1);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_rules(s, x->d->entity, &rules));
    if (code == STRATA_OK && t.is_group) /* so that a new part opens it again */
        draft_set(x->d, "complete", "yes", STRATA_NUL);
    x->r->op_count = x->d->count;
    if (code != STRATA_OK || rules.review != STRATA_YES)
        return code;
    for (size_t i = 0; i < x->d->count; i++)
        if (st_str_equal(x->d->ops[i].attribute, ST_STR("state")))
            x->d->ops[i].value = ST_STR("review");
    draft_op(x->d, ST_OP_SET, "submitted")->value = st_task_submitter(s->agent);
    x->r->op_count = x->d->count;
    return STRATA_OK;
}

/* A finished task stays finished unless it is reopened. */
static int check_change(strata *s, void *arg)
{
    struct changing *x = arg;
    const strata_task_change *c = x->change;
    strata_task t;
    st_arena_reset(&s->arena);
    enum st_code code = st_task_fill(s, st_str_of(x->d->entity), &t);
    if (code != ST_OK)
        return st_lib_index_fault(s, code);
    if (strcmp(c->state, "open") == 0 && !(c->unfinished && (t.finished || t.in_review)))
        return check_opening(x, &t);
    if (t.in_review && strcmp(c->state, "cancelled") != 0)
        return st_task_over(s, &t);
    if (!t.finished)
        return strcmp(c->state, "done") == 0 ? check_done(s, x) : STRATA_OK;
    /* A failed task can be cancelled. Then the tasks that wait for it go on. */
    if (strcmp(t.state, "failed") == 0 && strcmp(c->state, "cancelled") == 0)
        return STRATA_OK;
    bool same = strcmp(t.state, c->state) == 0 &&
                (c->result == NULL || st_str_equal(st_lib_text(c->result, c->result_size),
                                                   st_lib_text(t.result, t.result_size)));
    if (same)
        return STRATA_EXISTS;
    st_lib_fail(s, ST_CONFLICT, "%s is %s already%s%.*s", t.id, t.state,
                t.result_size > 0 ? ": " : "", (int)(t.result_size < 200 ? t.result_size : 200),
                t.result);
    st_lib_hint_format(s, "nothing was recorded; `strata reopen %s` opens it again", t.id);
    return ST_CONFLICT;
}

static void draft_change(struct draft *d, const strata_task_change *c)
{
    draft_set(d, "title", c->title, STRATA_NUL);
    draft_name(d, "channel", c->channel);
    draft_agent(d, c->agent);
    draft_name(d, "state", c->state);
    draft_set(d, "result", c->result, c->result_size);
    draft_set(d, "reason", c->reason, STRATA_NUL);
    if (ST_HAS(c, data_size))
        draft_set(d, "data", c->data, c->data_size);
    if (ST_HAS(c, checkpoint_size))
        draft_set(d, "checkpoint", c->checkpoint, c->checkpoint_size);
    draft_priority(d, c->priority);
    draft_not_before(d, c->not_before_ms);
    if (c->group != 0)
        draft_set(d, "group", c->group == STRATA_YES ? "yes" : "", STRATA_NUL);
}

/* Refuses a part that would make a cycle with its group. */
static int check_part(strata *s, const char *part, const char *group)
{
    int code =
        st_task_may_precede(s, (struct st_moment){part, true}, (struct st_moment){group, true});
    return code == STRATA_OK ? st_task_may_precede(s, (struct st_moment){group, false},
                                                   (struct st_moment){part, false})
                             : code;
}

static int find_parent(strata *s, const char *id, const char *part,
                       char parent[ST_NUMBERED_SIZE + 1])
{
    int code = st_task_find(s, id, parent);
    return code == STRATA_OK && is_group(s, parent) ? check_part(s, part, parent) : code;
}

static int check_new_group(strata *s, const char *group)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    int code = STRATA_OK;
    while (code == STRATA_OK && st_task_list_next(s, st_task_key_parts, group, part) == ST_OK)
        code = check_part(s, part, group);
    return code;
}

static int follow_state(strata *s, const char *entity, const char *state, bool group)
{
    if (strcmp(state, "failed") == 0)
        st_task_open_fallbacks(s, entity);
    if (!group || strcmp(state, "cancelled") != 0)
        return STRATA_OK;
    return st_lib_after_write(s, st_task_cancel_parts(s, entity), "the group is cancelled",
                              "cancel it again, for the rest of its parts");
}

static int update(strata *s, const char *id, const strata_task_change *c, unsigned flags)
{
    char entity[ST_NUMBERED_SIZE + 1], parent[ST_NUMBERED_SIZE + 1] = "";
    struct st_op ops[FIELDS_MAX];
    struct draft d = {.s = s, .ops = ops, .entity = entity};
    if (c->title != NULL && st_task_blank(c->title))
        return st_lib_fail(s, ST_INVALID, "the title is empty");
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_task_find(s, id, entity);
    bool moves = c->parent != NULL;
    if (code == STRATA_OK && moves && c->parent[0] != '\0')
        code = find_parent(s, c->parent, entity, parent);
    if (code == STRATA_OK && c->group == STRATA_YES)
        code = check_new_group(s, entity);
    bool group =
        code == STRATA_OK && (c->group != 0 ? c->group == STRATA_YES : is_group(s, entity));
    st_lib_end(s);
    if (code == STRATA_OK && group && !s->log.read_only)
        code = st_task_upkeep(s); /* its parts may have ended it, or opened it again */
    if (code != STRATA_OK)
        return code;
    draft_change(&d, c);
    draft_rules(&d, &c->rules, group);
    if (d.code == STRATA_OK && moves && parent[0] != '\0')
        draft_link(&d, ST_OP_SET, "parent", parent);
    else if (d.code == STRATA_OK && moves)
        draft_op(&d, ST_OP_UNSET, "parent");
    if (d.code != STRATA_OK)
        return d.code;
    if (d.count == 0)
        return st_lib_fail(s, ST_USAGE, "nothing to change: no field was given");
    struct st_record r = st_task_record(s, d.ops, d.count);
    struct changing x = {c, &d, &r};
    bool judged = c->state != NULL;
    code = st_lib_append(s, &r, judged ? check_change : NULL, &x, flags);
    for (size_t i = 0; i < d.count && code == STRATA_OK; i++)
        st_mark_set(s, entity, ops[i].attribute.p, r.dot);
    if (code == STRATA_EXISTS)
        code = strata_flush(s); /* the task is already in that state */
    if (code == STRATA_OK &&
        (c->rules.timeout_ms != 0 || (c->agent != NULL && st_task_assigned(c->agent))))
        st_rules_warn_if_unclaimed(s, entity);
    return code == STRATA_OK && judged ? follow_state(s, entity, c->state, group) : code;
}

int strata_task_update(strata *s, const char *id, const strata_task_change *c, unsigned flags)
{
    ST_AUTO(st_buf_release) struct st_buf result = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf reason = {.alloc = st_alloc_libc()};
    strata_task_change whole = {.priority = STRATA_PRIORITY_NONE, .not_before_ms = UINT64_MAX};
    memcpy(&whole, c, c->size < sizeof whole ? c->size : sizeof whole); /* it may be older */
    int code = STRATA_OK;
    if (ST_HAS(c, result_size) && c->result != NULL)
        code = st_lib_fit(s, "result", st_lib_text(c->result, c->result_size), ST_VALUE_SIZE_MAX,
                          &result);
    if (code == STRATA_OK && whole.reason != NULL)
        code = st_lib_fit(s, "reason", st_str_of(c->reason), ST_VALUE_SIZE_MAX, &reason);
    whole.result = result.p;
    whole.result_size = result.n;
    whole.reason = reason.p;
    if (code == STRATA_OK)
        code = update(s, id, &whole, flags);
    if (code == STRATA_OK && (whole.group == STRATA_YES || has_rules(&whole.rules)))
        st_rules_warn_of_old_copies(s);
    return code;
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

int strata_task_depend(strata *s, const char *id, const char *on, bool remove, bool *changed)
{
    char entity[ST_NUMBERED_SIZE + 1], target[ST_NUMBERED_SIZE + 1];
    struct st_op op;
    struct draft d = {.s = s, .ops = &op, .entity = entity};
    if (changed != NULL)
        *changed = false;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = remove ? st_number_find(s, on, target) : st_task_find(s, on, target);
    st_lib_end(s);
    if (code != STRATA_OK)
        return code;
    if (!remove && strcmp(entity, target) == 0)
        return st_lib_fail(s, ST_CONFLICT, "%s cannot wait for itself", entity + 1);
    draft_link(&d, remove ? ST_OP_REMOVE : ST_OP_ADD, "depends", target);
    struct st_record r = st_task_record(s, d.ops, d.count);
    code = st_lib_append(s, &r, check_link, &op, 0);
    if (changed != NULL)
        *changed = r.dot.counter != 0;
    return code == STRATA_EXISTS ? strata_flush(s) : code;
}
