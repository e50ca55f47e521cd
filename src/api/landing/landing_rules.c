/* landing_rules.c - reading the rules of landing: which part comes from where. */
#include "api/landing/landing_rule_parts.h"

#include "api/tasks/task_duplicates.h"
#include "engine/causal/occurrence.h"

#include <stdio.h>

const char *const st_landing_part_names[ST_LAND_PARTS] = {
    "target",       "check",         "method",        "timeout_ms",    "setup",
    "setup_when",   "folder",        "message",       "check_retries", "check_jobs",
    "from",         "auto_merge",    "open_requests", "reuse_trees",   "confine",
    "confine_read", "confine_write", "confine_env",   "guard",         "guard_existing",
    "via",          "hold_added"};
static const char *const methods[] = {"rebase", "merge", "squash"};

void st_landing_attribute(enum st_landing_part part, const char *scope,
                          char out[ST_LANDING_ATTRIBUTE_SIZE])
{
    snprintf(out, ST_LANDING_ATTRIBUTE_SIZE, "%s%s%s", st_landing_part_names[part],
             scope[0] != '\0' ? " " : "", scope);
}

bool st_landing_is_local(enum st_landing_part part)
{
    bool is_number = part == ST_LAND_TIMEOUT || part == ST_LAND_RETRIES || part == ST_LAND_JOBS ||
                     part == ST_LAND_OPEN_REQUESTS;
    return !is_number && part != ST_LAND_METHOD;
}

const char *st_landing_method_named(const char *name)
{
    for (size_t i = 0; i < sizeof methods / sizeof *methods; i++)
        if (strcmp(name, methods[i]) == 0)
            return methods[i];
    return NULL;
}

/* --- what the log says ------------------------------------------------------------------------ */

static enum st_code note_use(void *arg, const struct st_attribute *a)
{
    (void)a;
    *(bool *)arg = true;
    return ST_SCAN_STOP;
}

bool st_landing_is_used(strata *s)
{
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());

    /* After an error, the caller reads on and meets it again. */
    bool used = false;
    enum st_code code = st_attribute_each(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                          ST_STR(""), ST_STR(""), &scratch, note_use, &used);
    return used || code != ST_OK;
}

static bool is_restraint(enum st_landing_part part)
{
    return part == ST_LAND_CONFINE || part == ST_LAND_GUARD || part == ST_LAND_GUARD_EXISTING ||
           part == ST_LAND_VIA;
}

bool st_landing_protects(enum st_landing_part part)
{
    return part == ST_LAND_TARGET || part == ST_LAND_CHECK || part == ST_LAND_HOLD_ADDED ||
           is_restraint(part);
}

/* If one copy has set a part that protects while another lifted it, it holds until a person decides. */
static const struct st_item *deciding_item(const struct st_attribute *a, enum st_landing_part part)
{
    bool protects = st_landing_protects(part);
    for (size_t i = 0; i < a->count && a->pending && protects; i++)
        if (a->items[i].kind == ST_ITEM_VALUE && st_str_equal(a->items[i].value, ST_STR("yes")))
            return &a->items[i];

    /* Nor does an exemption count that another copy has removed. */
    for (size_t i = 0; i < a->count && protects; i++)
        if (a->pending && a->items[i].kind == ST_ITEM_ABSENT)
            return NULL;

    bool has_value = a->shown < a->count && a->items[a->shown].kind == ST_ITEM_VALUE;
    return has_value ? &a->items[a->shown] : NULL;
}

enum st_code st_landing_scope_read(strata *s, const char *scope, struct st_landing_rule *rule)
{
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());

    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        if (rule->parts[part].value[0] != '\0')
            continue;

        char attribute[ST_LANDING_ATTRIBUTE_SIZE];
        struct st_attribute a;
        st_landing_attribute(part, scope, attribute);
        enum st_code code = st_attribute_read(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                              st_str_of(attribute), &scratch, &a);
        if (code != ST_OK)
            return code;

        const struct st_item *item = deciding_item(&a, part);
        if (item == NULL)
            continue;

        snprintf(rule->parts[part].scope, ST_SCOPE_SIZE, "%s", scope);
        snprintf(rule->parts[part].value, sizeof rule->parts[part].value, "%.*s",
                 (int)item->value.n, item->value.p);
        rule->parts[part].since_ms = item->time.ms;
    }
    return ST_OK;
}

uint64_t st_landing_restrains_since_ms(const struct st_landing_rule *rule)
{
    uint64_t since_ms = 0;
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        bool is_earlier = since_ms == 0 || rule->parts[part].since_ms < since_ms;
        if (is_restraint(part) && st_landing_is_on(rule, part) && is_earlier)
            since_ms = rule->parts[part].since_ms;
    }
    return since_ms;
}

bool st_landing_is_on(const struct st_landing_rule *rule, enum st_landing_part part)
{
    const char *value = rule->parts[part].value;
    return value[0] != '\0' && strcmp(value, "no") != 0;
}

void st_landing_conclude(struct st_landing_rule *rule)
{
    rule->lands = st_landing_is_on(rule, ST_LAND_TARGET);
    rule->checks = st_landing_is_on(rule, ST_LAND_CHECK);
}

const struct st_op *st_landing_written(const struct st_record *r, struct st_str entity,
                                       const char *attribute)
{
    for (size_t i = r != NULL ? r->op_count : 0; i-- > 0;) {
        const struct st_op *op = &r->ops[i];
        bool writes = op->kind == ST_OP_SET || op->kind == ST_OP_UNSET;
        if (writes && st_str_equal(op->attribute, st_str_of(attribute)) &&
            st_str_equal(op->entity, entity))
            return op;
    }
    return NULL;
}

/* The task that recurs. False: this is no occurrence. */
static bool find_source(const char *entity, char source[ST_NUMBERED_SIZE + 1])
{
    struct st_task_id id;
    struct st_series series;
    int64_t time_s;
    if (!st_task_id_parse(st_str_of(entity), &id) || !st_occurrence_parse(id, &series, &time_s))
        return false;

    st_task_id_text((struct st_task_id){series.number, series.tail}, source);
    return true;
}

/* All of a task that decides which rule it has. */
struct standing {
    char channel_scope[ST_SCOPE_SIZE], parent[ST_SCOPE_SIZE];
    bool is_group, shares_key;
};

/* As it is after the record, which may be NULL. */
static enum st_code read_fields(strata *s, const struct st_record *r, const char *entity,
                                struct standing *out)
{
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    if (code != ST_OK)
        return code;

    const struct st_op *channel = st_landing_written(r, st_str_of(entity), "channel");
    const struct st_op *parent = st_landing_written(r, st_str_of(entity), "parent");
    const struct st_op *group = st_landing_written(r, st_str_of(entity), "group");
    if (channel != NULL)
        t.channel = channel->value.n > 0 ? channel->value : ST_STR(ST_CHANNEL_DEFAULT);
    if (parent != NULL)
        t.parent = parent->value.n > 0 ? parent->value : ST_STR("");

    snprintf(out->channel_scope, ST_SCOPE_SIZE, ST_CHANNEL_SCOPE "%.*s", (int)t.channel.n,
             t.channel.p);
    snprintf(out->parent, ST_SCOPE_SIZE, "%.*s", (int)t.parent.n, t.parent.p);
    out->is_group = group != NULL ? group->value.n > 0 : t.is_group;
    out->shares_key = t.twin.shares_key;
    return ST_OK;
}

/* An occurrence is no part of the group around the task that recurs, but is under that group's rule. */
static enum st_code read_standing(strata *s, const struct st_record *r, const char *entity,
                                  struct standing *out)
{
    char source[ST_NUMBERED_SIZE + 1];
    enum st_code code = read_fields(s, r, entity, out);
    if (code != ST_OK || out->parent[0] != '\0' || !find_source(entity, source))
        return code;

    struct standing of_source;
    code = read_fields(s, r, source, &of_source);
    if (code == ST_OK)
        strcpy(out->parent, of_source.parent);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* An occurrence gets no copy of these rules. It follows those of the task that recurs. */
static enum st_code read_task_scope(strata *s, const char *entity, struct st_landing_rule *rule)
{
    char source[ST_NUMBERED_SIZE + 1];
    enum st_code code = st_landing_scope_read(s, entity, rule);
    if (code != ST_OK || !find_source(entity, source))
        return code;
    return st_landing_scope_read(s, source, rule);
}

/* The rest of a partial task follows that task, which may be a rest too. `first` gets the task that began the work. */
static enum st_code read_task_scopes(strata *s, const char *entity, char first[ST_SCOPE_SIZE],
                                     struct st_landing_rule *rule)
{
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());

    snprintf(first, ST_SCOPE_SIZE, "%s", entity);
    for (struct st_group_climb climb = {0}; st_group_climb_enters(&climb, first);) {
        char link[ST_LANDING_ATTRIBUTE_SIZE];
        struct st_attribute a;
        snprintf(link, sizeof link, ST_LANDING_REST "%s", first);
        enum st_code code = read_task_scope(s, first, rule);
        if (code == ST_OK)
            code = st_attribute_read(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                     st_str_of(link), &scratch, &a);
        if (code != ST_OK || a.shown >= a.count || a.items[a.shown].kind != ST_ITEM_VALUE)
            return code;

        struct st_str origin = a.items[a.shown].value;
        snprintf(first, ST_SCOPE_SIZE, "%.*s", (int)origin.n, origin.p);
    }
    return ST_OK;
}

/* Brent's method: the group that is kept changes at each power of two, so at last it lies in the cycle. */
bool st_group_climb_enters(struct st_group_climb *climb, const char *group)
{
    if (group[0] == '\0' || climb->depth == ST_LANDING_GROUPS_MAX ||
        strcmp(group, climb->passed) == 0)
        return false;

    climb->depth++;
    bool is_power_of_two = (climb->depth & (climb->depth - 1)) == 0;
    if (is_power_of_two)
        snprintf(climb->passed, sizeof climb->passed, "%s", group);
    return true;
}

/* If the task has no channel, `channel` gets the scope of that of its nearest group. */
static enum st_code read_groups(strata *s, const struct st_record *r, const char *first,
                                char channel[ST_SCOPE_SIZE], struct st_landing_rule *rule)
{
    char group[ST_SCOPE_SIZE];
    snprintf(group, sizeof group, "%s", first);
    for (struct st_group_climb climb = {0}; st_group_climb_enters(&climb, group);) {
        struct standing standing;
        enum st_code code = read_standing(s, r, group, &standing);
        if (code != ST_OK || !standing.is_group)
            return code == ST_NOT_FOUND ? ST_OK : code;

        code = read_task_scopes(s, group, (char[ST_SCOPE_SIZE]){""}, rule);
        if (code != ST_OK)
            return code;
        if (strcmp(channel, ST_CHANNEL_SCOPE ST_CHANNEL_DEFAULT) == 0)
            strcpy(channel, standing.channel_scope);
        strcpy(group, standing.parent);
    }
    return ST_OK;
}

static enum st_code read_groups_and_channel(strata *s, const struct st_record *r,
                                            const struct standing *standing,
                                            struct st_landing_rule *rule)
{
    char channel[ST_SCOPE_SIZE];
    strcpy(channel, standing->channel_scope);
    enum st_code code = read_groups(s, r, standing->parent, channel, rule);
    if (code == ST_OK)
        code = st_landing_scope_read(s, standing->channel_scope, rule);

    bool is_of_group = strcmp(channel, standing->channel_scope) != 0;
    return code == ST_OK && is_of_group ? st_landing_scope_read(s, channel, rule) : code;
}

static enum st_code read_inherited(strata *s, const struct st_record *r,
                                   const struct standing *standing, struct st_landing_rule *rule)
{
    enum st_code code = read_groups_and_channel(s, r, standing, rule);
    if (code == ST_OK)
        code = st_landing_scope_read(s, "", rule);
    return code;
}

/* An agent may add the rest outside the groups and the channel of its task, so those count too. */
static enum st_code read_place_of(strata *s, const struct st_record *r, const char *entity,
                                  struct st_landing_rule *rule)
{
    struct standing standing;
    enum st_code code = read_standing(s, r, entity, &standing);
    if (code == ST_OK)
        code = read_groups_and_channel(s, r, &standing, rule);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code read_own_rule(strata *s, const struct st_record *r, const char *entity,
                                  struct standing *standing, struct st_landing_rule *out)
{
    *out = (struct st_landing_rule){0};
    char first[ST_SCOPE_SIZE];
    enum st_code code = read_standing(s, r, entity, standing);
    if (code == ST_OK)
        code = read_task_scopes(s, entity, first, out);
    if (code == ST_OK && strcmp(first, entity) != 0)
        code = read_place_of(s, r, first, out);
    if (code == ST_OK)
        code = read_inherited(s, r, standing, out);

    st_landing_conclude(out);
    return code;
}

/* Twins are one task, and any of them may come to stand for all. So one that has no rule takes that of
 * another, unless a person has exempted this very task. */
static enum st_code read_rule_of_twins(strata *s, const struct st_record *r, const char *entity,
                                       struct st_landing_rule *rule)
{
    if (st_landing_applies(rule) || strcmp(rule->parts[ST_LAND_TARGET].scope, entity) == 0 ||
        strcmp(rule->parts[ST_LAND_CHECK].scope, entity) == 0)
        return ST_OK;

    ST_AUTO(st_buf_release) struct st_buf twins = st_buf_new();
    enum st_code code = st_twins_list(s, entity, &twins);
    for (struct st_str rest = st_buf_str(&twins); rest.n > 0 && code == ST_OK;) {
        struct standing standing;
        struct st_landing_rule other;
        code = read_own_rule(s, r, st_take_until(&rest, '\0').p, &standing, &other);
        if (code == ST_OK && st_landing_applies(&other)) {
            *rule = other;
            break;
        }
    }
    return code;
}

enum st_code st_landing_rule_after(strata *s, const struct st_record *r, const char *entity,
                                   struct st_landing_rule *out)
{
    struct standing standing;
    enum st_code code = read_own_rule(s, r, entity, &standing, out);
    if (code == ST_OK && standing.shares_key)
        code = read_rule_of_twins(s, r, entity, out);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_landing_rule_of_new(strata *s, const struct st_record *r, struct st_str parent,
                                    struct st_str channel, struct st_landing_rule *out)
{
    struct standing standing = {0};
    snprintf(standing.channel_scope, ST_SCOPE_SIZE, ST_CHANNEL_SCOPE "%.*s", (int)channel.n,
             channel.p);
    snprintf(standing.parent, ST_SCOPE_SIZE, "%.*s", (int)parent.n, parent.p);

    *out = (struct st_landing_rule){0};
    enum st_code code = read_inherited(s, r, &standing, out);
    st_landing_conclude(out);
    return code;
}

enum st_code st_landing_place_after(strata *s, const struct st_record *r, const char *entity,
                                    bool *is_group, char parent[ST_SCOPE_SIZE])
{
    struct standing standing = {0};
    enum st_code code = read_fields(s, r, entity, &standing);
    *is_group = standing.is_group;
    strcpy(parent, standing.parent);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_landing_rule_read(strata *s, const char *entity, struct st_landing_rule *out)
{
    *out = (struct st_landing_rule){0};
    if (!st_landing_is_used(s))
        return ST_OK;
    if (entity != NULL)
        return st_landing_rule_after(s, NULL, entity, out);

    enum st_code code = st_landing_scope_read(s, "", out);
    st_landing_conclude(out);
    return code;
}

enum st_code st_landing_is_required(strata *s, const char *entity, bool *out)
{
    struct st_landing_rule rule;
    enum st_code code = st_landing_rule_read(s, entity, &rule);
    *out = code == ST_OK && st_landing_applies(&rule);
    return code;
}
