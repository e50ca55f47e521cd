/*
 * task_rules.c - the rules for tasks: reviews, terms and limits.
 *
 * The rules of a task or group are its attributes. Those of the workspace are the same attributes of
 * ST_RULES_ENTITY. For a channel, a space and its name follow: "at_once deploy".
 */
#include "api/tasks/task_draft.h"
#include "api/tasks/task_pauses.h"

#include <stdio.h>
#include <stdlib.h>

/* strata_rules cannot grow, so these are all its members. Their bounds are in engine/causal/task_fields.c. */
static const struct rule {
    enum st_field_id field;
    size_t offset;
} rules[] = {
    {ST_TASK_FIELD_REVIEW, offsetof(strata_rules, review)},
    {ST_TASK_FIELD_TERM_MS, offsetof(strata_rules, term_ms)},
    {ST_TASK_FIELD_TIMEOUT_MS, offsetof(strata_rules, timeout_ms)},
    {ST_TASK_FIELD_ATTEMPTS, offsetof(strata_rules, attempts)},
    {ST_TASK_FIELD_AT_ONCE, offsetof(strata_rules, at_once)},
};
#define RULE_COUNT (sizeof rules / sizeof *rules)

static uint64_t *member(strata_rules *r, size_t rule)
{
    return (uint64_t *)(void *)((char *)r + rules[rule].offset);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* 0 for anything that is not a valid value. */
static uint64_t value_of(const strata_task_field *field, const struct st_item *item)
{
    uint64_t n;
    if (item->kind != ST_ITEM_VALUE)
        return 0;
    struct st_str v = item->value;
    if (field->type == STRATA_FIELD_YES_NO)
        return st_str_equal(v, ST_STR("yes")) ? STRATA_YES : STRATA_NO;
    return st_take_digits(&v, field->max, &n) && v.n == 0 ? n : 0;
}

/* 0 leaves the rule to the next scope. That asks for more than "no review", but is no limit itself. */
static bool is_stricter(enum st_field_id field, uint64_t value, uint64_t other)
{
    if (field == ST_TASK_FIELD_REVIEW)
        return value == STRATA_YES || other == STRATA_NO;
    return field == ST_TASK_FIELD_AT_ONCE && value != 0 && (other == 0 || value < other);
}

/* Reviews and the limit on claims protect. So if copies wrote one at once, the stricter value counts. */
static uint64_t deciding_value(enum st_field_id field, const struct st_attribute *a)
{
    if (a->shown >= a->count)
        return 0;

    uint64_t deciding = value_of(&st_task_fields[field], &a->items[a->shown]);
    for (size_t i = 0; i < a->count; i++) {
        uint64_t value = value_of(&st_task_fields[field], &a->items[i]);
        if (a->items[i].kind != ST_ITEM_MEMBER && is_stricter(field, value, deciding))
            deciding = value;
    }
    return deciding;
}

struct rule_reading {
    struct st_str channel;
    strata_rules found;
};

/* A channel's rule sorts after that of the workspace, and so replaces it. */
static enum st_code read_rule(void *arg, const struct st_attribute *a)
{
    struct rule_reading *r = arg;
    struct st_str channel = a->attribute;
    enum st_field_id field = st_task_field_of(st_take_until(&channel, ' '));
    if (channel.n > 0 && !st_str_equal(channel, r->channel))
        return ST_OK;

    for (size_t i = 0; i < RULE_COUNT; i++) {
        uint64_t value = rules[i].field == field ? deciding_value(field, a) : 0;
        if (value != 0)
            *member(&r->found, i) = value;
    }
    return ST_OK;
}

static enum st_code read_rules(strata *s, const char *entity, struct rule_reading *r)
{
    return st_attribute_each(st_index_kv(s->index), st_str_of(entity), ST_STR(""), ST_STR(""),
                             &s->read, read_rule, r);
}

/* The review of a group concerns the group as a whole. So groups neither inherit that rule nor pass
 * it on. */
enum st_code st_task_rules(strata *s, const char *entity, strata_rules *out)
{
    char channel[ST_NAME_SIZE_MAX + 1];
    struct st_groups groups = {.count = 0};
    struct st_task t;
    *out = (strata_rules){0};
    enum st_code code = st_task_summary(s, entity, &t);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    snprintf(channel, sizeof channel, "%.*s", (int)t.channel.n, t.channel.p);
    struct rule_reading r = {.channel = st_str_of(channel)};
    code = read_rules(s, ST_RULES_ENTITY, &r);
    uint64_t review = t.is_group ? 0 : r.found.review;
    if (code == ST_OK && t.parent.n > 0)
        code = st_task_groups(s, entity, &groups);
    for (size_t i = groups.count; code == ST_OK && i-- > 0;)
        code = read_rules(s, groups.entities[i], &r);
    r.found.review = review;
    if (code == ST_OK)
        code = read_rules(s, entity, &r);
    *out = r.found;
    return code;
}

struct rule_listing {
    strata *s;
    struct rule_reading *channels;
    size_t count, cap;
};

static enum st_code list_rule(void *arg, const struct st_attribute *a)
{
    struct rule_listing *l = arg;
    struct st_str channel = a->attribute;
    size_t i = 0;
    (void)st_take_until(&channel, ' ');
    if (!(a->present || a->pending) || st_pause_is_attribute(a->attribute))
        return ST_OK;
    while (i < l->count && !st_str_equal(l->channels[i].channel, channel))
        i++;
    if (!st_lib_keep(l->s, &channel) || !st_grow(&l->channels, &l->cap, i + 1, sizeof *l->channels))
        return ST_NO_MEMORY;
    if (i == l->count)
        l->channels[l->count++] = (struct rule_reading){.channel = channel};
    return read_rule(&l->channels[i], a);
}

int strata_rules_each(strata *s,
                      int (*visit)(void *arg, const char *channel, const strata_rules *r),
                      void *arg)
{
    ST_ENTER(s);
    struct rule_listing l = {.s = s};
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code =
            st_lib_end_with(s, st_attribute_each(st_index_kv(s->index), ST_STR(ST_RULES_ENTITY),
                                                 ST_STR(""), ST_STR(""), &s->read, list_rule, &l));
    for (size_t i = 0; i < l.count && code == STRATA_OK; i++)
        code = visit(arg, l.channels[i].channel.p, &l.channels[i].found);
    free(l.channels);
    return code < 0 ? code : STRATA_OK;
}

/* --- writing ---------------------------------------------------------------------------------- */

void st_draft_rules(struct st_task_draft *d, const strata_rules *change)
{
    strata_rules r = *change;
    for (size_t i = 0; i < RULE_COUNT; i++) {
        enum st_field_id field = rules[i].field;
        uint64_t value = *member(&r, i);
        bool yes_no = st_task_fields[field].type == STRATA_FIELD_YES_NO;
        if (value == 0)
            continue;

        if (value == STRATA_RULE_REMOVE)
            st_draft_text(d, field, "", 0);
        else if (yes_no && value <= STRATA_NO)
            st_draft_text(d, field, value == STRATA_YES ? "yes" : "no", STRATA_NUL);
        else
            st_draft_number(d, field, value);
    }
}

void st_rules_warn_if_unclaimed(strata *s, const char *id)
{
    struct st_task_now now;
    if (st_task_now(s, id, &now) == STRATA_OK && !now.t.group && st_task_assigned(now.t.agent) &&
        (now.rules.at_once != 0 || now.rules.timeout_ms != 0))
        st_lib_notice(s,
                      "a task for %s has no claim: --at-once does not count it, and --timeout "
                      "applies only in `strata work`",
                      now.t.agent);
}

static int write_rules(struct st_task_draft *d, const char *channel)
{
    strata *s = d->s;
    int code = channel != NULL ? st_lib_name(s, "channel", channel) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_draft_check(d);
    if (code != STRATA_OK)
        return code;

    char names[RULE_COUNT][ST_NAME_SIZE_MAX + 16];
    struct st_op ops[RULE_COUNT];
    struct st_record r = st_lib_record(s, ops, 0);
    for (size_t i = 0; i < RULE_COUNT && code == STRATA_OK; i++) {
        struct st_str value = d->values[rules[i].field];
        const char *name = st_task_fields[rules[i].field].name;
        if (value.p == NULL)
            continue;

        if (channel != NULL) {
            snprintf(names[i], sizeof names[i], "%s %s", name, channel);
            name = names[i];
        }
        code = st_lib_name(s, "rule with its channel", name);
        ops[r.op_count++] =
            st_task_op(value.n > 0 ? ST_OP_SET : ST_OP_UNSET, ST_RULES_ENTITY, name, value);
    }
    if (code != STRATA_OK || r.op_count == 0)
        return code;

    return st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);
}

int strata_rules_set(strata *s, const char *channel, const strata_rules *change)
{
    ST_ENTER(s);
    struct st_task_draft d = {.s = s};
    st_draft_rules(&d, change);
    return write_rules(&d, channel);
}

int strata_rules_write(strata *s, const char *channel, const strata_field_value *values,
                       size_t count)
{
    ST_ENTER(s);
    struct st_task_draft d = {.s = s};
    int code = st_draft_by_name(&d, values, count, STRATA_FIELD_RULE);
    return code == STRATA_OK ? write_rules(&d, channel) : code;
}
