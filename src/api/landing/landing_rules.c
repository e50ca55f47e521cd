/* landing_rules.c - reading the rules of landing: which part comes from where, and what this machine knows. */
#include "api/landing/landing_rule_parts.h"

#include "api/tasks/task_duplicates.h"
#include "base/os/file_replace.h"
#include "base/os/this_process.h"
#include "engine/causal/occurrence.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

const char *const st_landing_part_names[ST_LAND_PARTS] = {
    "target",        "check",       "method",        "timeout_ms",     "setup",
    "setup_when",    "folder",      "message",       "check_retries",  "check_jobs",
    "from",          "auto_merge",  "open_requests", "confine",        "confine_read",
    "confine_write", "confine_env", "guard",         "guard_existing", "via"};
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

/* If one copy has set a part that protects while another lifted it, it holds until a person decides. */
static const struct st_item *deciding_item(const struct st_attribute *a, enum st_landing_part part)
{
    bool protects = part == ST_LAND_TARGET || part == ST_LAND_CHECK || is_restraint(part);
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

static bool is_on(const struct st_landing_rule *rule, enum st_landing_part part)
{
    const char *value = rule->parts[part].value;
    return value[0] != '\0' && strcmp(value, "no") != 0;
}

uint64_t st_landing_restrains_since_ms(const struct st_landing_rule *rule)
{
    uint64_t since_ms = 0;
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        bool is_earlier = since_ms == 0 || rule->parts[part].since_ms < since_ms;
        if (is_restraint(part) && is_on(rule, part) && is_earlier)
            since_ms = rule->parts[part].since_ms;
    }
    return since_ms;
}

static void conclude(struct st_landing_rule *rule)
{
    rule->lands = is_on(rule, ST_LAND_TARGET);
    rule->checks = is_on(rule, ST_LAND_CHECK);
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

static enum st_code read_groups(strata *s, const struct st_record *r, const char *first,
                                struct st_landing_rule *rule)
{
    char group[ST_SCOPE_SIZE];
    snprintf(group, sizeof group, "%s", first);
    for (struct st_group_climb climb = {0}; st_group_climb_enters(&climb, group);) {
        struct standing standing;
        enum st_code code = read_standing(s, r, group, &standing);
        if (code != ST_OK || !standing.is_group)
            return code == ST_NOT_FOUND ? ST_OK : code;

        code = read_task_scope(s, group, rule);
        if (code != ST_OK)
            return code;
        strcpy(group, standing.parent);
    }
    return ST_OK;
}

static enum st_code read_inherited(strata *s, const struct st_record *r,
                                   const struct standing *standing, struct st_landing_rule *rule)
{
    enum st_code code = read_groups(s, r, standing->parent, rule);
    if (code == ST_OK)
        code = st_landing_scope_read(s, standing->channel_scope, rule);
    if (code == ST_OK)
        code = st_landing_scope_read(s, "", rule);
    return code;
}

static enum st_code read_own_rule(strata *s, const struct st_record *r, const char *entity,
                                  struct standing *standing, struct st_landing_rule *out)
{
    *out = (struct st_landing_rule){0};
    enum st_code code = read_standing(s, r, entity, standing);
    if (code == ST_OK)
        code = read_task_scope(s, entity, out);
    if (code == ST_OK)
        code = read_inherited(s, r, standing, out);

    conclude(out);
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
    conclude(out);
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
    conclude(out);
    return code;
}

enum st_code st_landing_is_required(strata *s, const char *entity, bool *out)
{
    struct st_landing_rule rule;
    enum st_code code = st_landing_rule_read(s, entity, &rule);
    *out = code == ST_OK && st_landing_applies(&rule);
    return code;
}

/* --- what this machine knows ------------------------------------------------------------------ */

/* The path of the state tells two copies apart. The id tells a workspace from an earlier one at the
 * same path. */
bool st_landing_local_path(const strata *s, enum st_landing_part part, const char *scope,
                           struct st_pathname *out)
{
    char state[ST_PATH_SIZE];
    struct st_pathname base;
    if (!st_user_state_dir(&base) || !st_real_path(s->log.dir, state))
        return false;

    *out = st_path_in(base.text, "landing/%016" PRIx64 "-%s/%016" PRIx64 ".%s",
                      st_checksum(state, strlen(state)), s->workspace_id,
                      st_checksum(scope, strlen(scope)), st_landing_part_names[part]);
    return true;
}

/* "": this machine lacks it, or has only an older one. NULL: out of memory. */
static const char *local_text(strata *s, const struct st_landing_rule *rule,
                              enum st_landing_part part)
{
    struct st_pathname path;
    if (!is_on(rule, part) || !st_landing_local_path(s, part, rule->parts[part].scope, &path))
        return "";

    char *text = st_file_read(path.text, ST_VALUE_SIZE_MAX, NULL);
    if (text == NULL && part == ST_LAND_TARGET)
        text = st_file_read(st_landing_hidden_path(&path).text, ST_VALUE_SIZE_MAX, NULL);

    bool is_usable = text != NULL && !st_landing_text_is_outdated(s, path.text, text);
    const char *kept = st_arena_text(&s->arena, st_str_of(is_usable ? text : ""));
    free(text);
    return kept;
}

/* The log may come from anywhere, so the bound applies here too. */
static uint64_t count_in(const struct st_landing_rule *rule, enum st_landing_part part,
                         uint64_t max)
{
    uint64_t count = st_task_number_in(st_str_of(rule->parts[part].value));
    return count < max ? count : max;
}

/* Without the defaults. `exempt` stands for a part that the rule exempts from. */
static enum st_code lend_as_set(strata *s, const struct st_landing_rule *rule, const char *exempt,
                                strata_landing_settings *out)
{
    const char *texts[ST_LAND_PARTS] = {NULL};
    bool is_known = true;
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        if (!st_landing_is_local(part))
            continue;

        bool is_exempt = strcmp(rule->parts[part].value, "no") == 0;
        texts[part] = is_exempt ? exempt : local_text(s, rule, part);
        if (texts[part] == NULL)
            return ST_NO_MEMORY;
        if (is_on(rule, part) && texts[part][0] == '\0')
            is_known = false;
    }

    const char *method = st_landing_method_named(rule->parts[ST_LAND_METHOD].value);
    uint64_t timeout_ms = st_task_number_in(st_str_of(rule->parts[ST_LAND_TIMEOUT].value));
    *out = (strata_landing_settings){
        .size = sizeof *out,
        .rule = {.lands = rule->lands,
                 .checks = rule->checks,
                 .known = is_known,
                 .target = texts[ST_LAND_TARGET],
                 .check = texts[ST_LAND_CHECK],
                 .method = method != NULL ? method : "",
                 .check_timeout_ms = timeout_ms},
        .setup = texts[ST_LAND_SETUP],
        .setup_when = texts[ST_LAND_SETUP_WHEN],
        .folder = texts[ST_LAND_FOLDER],
        .message = texts[ST_LAND_MESSAGE],
        .check_retries = count_in(rule, ST_LAND_RETRIES, STRATA_CHECK_RETRIES_MAX),
        .check_jobs = count_in(rule, ST_LAND_JOBS, STRATA_CHECK_JOBS_MAX),
        .confines = is_on(rule, ST_LAND_CONFINE),
        .confine = texts[ST_LAND_CONFINE],
        .confine_read = texts[ST_LAND_CONFINE_READ],
        .confine_write = texts[ST_LAND_CONFINE_WRITE],
        .confine_env = texts[ST_LAND_CONFINE_ENV],
        .guard = texts[ST_LAND_GUARD],
        .guard_existing = texts[ST_LAND_GUARD_EXISTING],
        .from = texts[ST_LAND_FROM],
        .via = texts[ST_LAND_VIA],
        .auto_merge = texts[ST_LAND_AUTO_MERGE],
        .open_requests = count_in(rule, ST_LAND_OPEN_REQUESTS, STRATA_OPEN_REQUESTS_MAX),
    };
    return ST_OK;
}

enum st_code st_landing_scope_lend(strata *s, const char *scope, strata_landing_settings *out)
{
    struct st_landing_rule rule = {0};
    enum st_code code = st_landing_scope_read(s, scope, &rule);
    conclude(&rule);
    return code == ST_OK ? lend_as_set(s, &rule, "none", out) : code;
}

static enum st_code lend_with_defaults(strata *s, const struct st_landing_rule *rule,
                                       strata_landing_settings *out)
{
    enum st_code code = lend_as_set(s, rule, "", out);
    if (code != ST_OK)
        return code;

    if (out->rule.method[0] == '\0')
        out->rule.method = methods[0];
    if (out->rule.check_timeout_ms == 0)
        out->rule.check_timeout_ms = STRATA_CHECK_TIMEOUT_MS;

    /* Without a target and a check, the other parts have no use, so none is missed. */
    if (!st_landing_applies(rule))
        out->rule.known = true;
    return ST_OK;
}

enum st_code st_landing_rule_lend(strata *s, const struct st_landing_rule *rule,
                                  strata_landing_rule *out)
{
    strata_landing_settings settings;
    enum st_code code = lend_with_defaults(s, rule, &settings);
    if (code == ST_OK)
        *out = settings.rule;
    return code;
}

int strata_landing_settings_get(strata *s, const char *id, strata_landing_settings *out)
{
    if (!ST_HAS(out, open_requests))
        return st_lib_fail(s, ST_USAGE, "the size of strata_landing_settings is not set");

    char entity[ST_NUMBERED_SIZE + 1];
    struct st_landing_rule rule;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    if (id != NULL)
        code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_landing_rule_read(s, id != NULL ? entity : NULL, &rule));
    if (code == STRATA_OK)
        code = st_task_code(s, lend_with_defaults(s, &rule, out));

    st_lib_end(s);
    return code;
}

int strata_landing_rule_get(strata *s, const char *id, strata_landing_rule *out)
{
    strata_landing_settings settings = {.size = sizeof settings};
    int code = strata_landing_settings_get(s, id, &settings);
    if (code == STRATA_OK)
        *out = settings.rule;
    return code;
}
