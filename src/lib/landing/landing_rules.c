/*
 * landing_rules.c - the rules of landing: which part comes from where, and what this machine knows.
 *
 * An attribute of ST_LANDING_ENTITY is the name of a part, a space and a scope: "check channel docs".
 * Except for the method and the time limit, its value is only "yes" or "no". An agent may be able to
 * write to the state directory, so the texts are files in the user's own directory, one for each
 * attribute.
 */
#include "lib/landing/landing_state.h"

#include "core/occurrence.h"
#include "store/system/file_replace.h"
#include "store/system/this_process.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static const char *const part_names[ST_LAND_PARTS] = {
    "target", "check", "method", "timeout_ms", "setup", "setup_when", "folder", "message"};
static const char *const methods[] = {"rebase", "merge", "squash"};

#define CHANNEL_SCOPE  "channel "
#define ATTRIBUTE_SIZE (ST_SCOPE_SIZE + 16)
/* Other rules end at ST_GROUP_DEPTH_MAX. This one must not end where an agent can nest its way to. */
#define GROUPS_MAX 4096
/* The bounds of a check's time limit are those of the other rules. */
#define TIMEOUT_FIELD (&st_task_fields[ST_TASK_FIELD_TIMEOUT_MS])

static void attribute_of(enum st_landing_part part, const char *scope, char out[ATTRIBUTE_SIZE])
{
    snprintf(out, ATTRIBUTE_SIZE, "%s%s%s", part_names[part], scope[0] != '\0' ? " " : "", scope);
}

static bool is_kept_locally(enum st_landing_part part)
{
    return part != ST_LAND_METHOD && part != ST_LAND_TIMEOUT;
}

/* NULL: there is no such method. */
static const char *method_named(const char *name)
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

/* Fills the parts that this scope sets, unless a nearer one has. */
static enum st_code read_scope(strata *s, const char *scope, struct st_landing_rule *rule)
{
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());

    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        if (rule->parts[part].value[0] != '\0')
            continue;

        char attribute[ATTRIBUTE_SIZE];
        struct st_attribute a;
        attribute_of(part, scope, attribute);
        enum st_code code = st_attribute_read(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                              st_str_of(attribute), &scratch, &a);
        if (code != ST_OK)
            return code;
        if (a.shown >= a.count || a.items[a.shown].kind != ST_ITEM_VALUE)
            continue;

        const struct st_item *item = &a.items[a.shown];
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

static void conclude(struct st_landing_rule *rule)
{
    rule->lands = is_on(rule, ST_LAND_TARGET);
    rule->checks = is_on(rule, ST_LAND_CHECK);
}

/* An occurrence gets no copy of these rules. It follows those of the task that recurs. */
static enum st_code read_task_scope(strata *s, const char *entity, struct st_landing_rule *rule)
{
    enum st_code code = read_scope(s, entity, rule);

    struct st_task_id id;
    struct st_series series;
    int64_t time_s;
    bool is_occurrence =
        st_task_id_parse(st_str_of(entity), &id) && st_occurrence_parse(id, &series, &time_s);
    if (code != ST_OK || !is_occurrence)
        return code;

    char source[ST_NUMBERED_SIZE + 1];
    st_task_id_text((struct st_task_id){series.number, series.tail}, source);
    return read_scope(s, source, rule);
}

static enum st_code read_groups(strata *s, char group[ST_SCOPE_SIZE], struct st_landing_rule *rule)
{
    for (int depth = 0; depth < GROUPS_MAX && group[0] != '\0'; depth++) {
        struct st_task t;
        enum st_code code = st_task_summary(s, group, &t);
        if (code != ST_OK || !t.is_group)
            return code == ST_NOT_FOUND ? ST_OK : code;

        char next[ST_SCOPE_SIZE];
        snprintf(next, sizeof next, "%.*s", (int)t.parent.n, t.parent.p);
        code = read_task_scope(s, group, rule);
        if (code != ST_OK)
            return code;
        strcpy(group, next);
    }
    return ST_OK;
}

enum st_code st_landing_rule_at(strata *s, const char *entity, struct st_str channel,
                                struct st_str parent, struct st_landing_rule *out)
{
    /* A row may have lent these two, and the next read ends that loan. */
    char channel_scope[ST_SCOPE_SIZE];
    char group[ST_SCOPE_SIZE];
    snprintf(channel_scope, sizeof channel_scope, CHANNEL_SCOPE "%.*s", (int)channel.n, channel.p);
    snprintf(group, sizeof group, "%.*s", (int)parent.n, parent.p);

    *out = (struct st_landing_rule){0};
    enum st_code code = read_task_scope(s, entity, out);
    if (code == ST_OK)
        code = read_groups(s, group, out);
    if (code == ST_OK)
        code = read_scope(s, channel_scope, out);
    if (code == ST_OK)
        code = read_scope(s, "", out);

    conclude(out);
    return code;
}

enum st_code st_landing_rule_read(strata *s, const char *entity, struct st_landing_rule *out)
{
    *out = (struct st_landing_rule){0};
    if (!st_landing_is_used(s))
        return ST_OK;

    if (entity == NULL) {
        enum st_code code = read_scope(s, "", out);
        conclude(out);
        return code;
    }

    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    return st_landing_rule_at(s, entity, t.channel, t.parent, out);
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
 * same path. False: the user has no directory. */
static bool local_path(const strata *s, enum st_landing_part part, const char *scope,
                       struct st_pathname *out)
{
    char state[ST_PATH_SIZE];
    struct st_pathname base;
    if (!st_user_state_dir(&base) || !st_real_path(s->log.dir, state))
        return false;

    *out = st_path_in(base.text, "landing/%016" PRIx64 "-%s/%016" PRIx64 ".%s",
                      st_checksum(state, strlen(state)), s->workspace_id,
                      st_checksum(scope, strlen(scope)), part_names[part]);
    return true;
}

/* "": this machine lacks it. NULL: out of memory. */
static const char *local_text(strata *s, const struct st_landing_rule *rule,
                              enum st_landing_part part)
{
    struct st_pathname path;
    if (!is_on(rule, part) || !local_path(s, part, rule->parts[part].scope, &path))
        return "";

    char *text = st_file_read(path.text, ST_VALUE_SIZE_MAX, NULL);
    const char *kept = st_arena_text(&s->arena, st_str_of(text));
    free(text);
    return kept;
}

/* Without the defaults. `exempt` stands for a part that the rule exempts from. */
static enum st_code lend_as_set(strata *s, const struct st_landing_rule *rule, const char *exempt,
                                strata_landing_settings *out)
{
    const char *texts[ST_LAND_PARTS] = {NULL};
    bool is_known = true;
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        if (!is_kept_locally(part))
            continue;

        bool is_exempt = strcmp(rule->parts[part].value, "no") == 0;
        texts[part] = is_exempt ? exempt : local_text(s, rule, part);
        if (texts[part] == NULL)
            return ST_NO_MEMORY;
        if (is_on(rule, part) && texts[part][0] == '\0')
            is_known = false;
    }

    const char *method = method_named(rule->parts[ST_LAND_METHOD].value);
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
    };
    return ST_OK;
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
    if (!ST_HAS(out, message))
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

/* --- listing ---------------------------------------------------------------------------------- */

struct scope_list {
    strata *s;
    const char **scopes; /* in the arena; once for each part that the scope sets */
    size_t count, cap;
};

static enum st_code list_scope(void *arg, const struct st_attribute *a)
{
    struct scope_list *list = arg;
    struct st_str scope = a->attribute;
    struct st_str name = st_take_until(&scope, ' ');

    bool is_part = false;
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++)
        is_part = is_part || st_str_equal(name, st_str_of(part_names[part]));
    if (!is_part || !a->present)
        return ST_OK;

    const char *kept = st_arena_text(&list->s->arena, scope);
    if (kept == NULL || !st_grow(&list->scopes, &list->cap, list->count + 1, sizeof kept))
        return ST_NO_MEMORY;
    list->scopes[list->count++] = kept;
    return ST_OK;
}

static int compare_scopes(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static enum st_code own_rule(strata *s, const char *scope, strata_landing_settings *out)
{
    struct st_landing_rule rule = {0};
    enum st_code code = read_scope(s, scope, &rule);
    conclude(&rule);
    return code == ST_OK ? lend_as_set(s, &rule, "none", out) : code;
}

int strata_landing_settings_each(strata *s,
                                 int (*visit)(void *arg, const char *channel, const char *task,
                                              const strata_landing_settings *settings),
                                 void *arg)
{
    int result = st_lib_begin(s);
    if (result != STRATA_OK)
        return result;

    struct scope_list list = {.s = s};
    enum st_code code = st_attribute_each(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                          ST_STR(""), ST_STR(""), &s->read, list_scope, &list);
    if (list.count > 0)
        qsort(list.scopes, list.count, sizeof *list.scopes, compare_scopes);

    for (size_t i = 0; i < list.count && code == ST_OK && result == 0; i++) {
        const char *scope = list.scopes[i];
        if (i > 0 && strcmp(scope, list.scopes[i - 1]) == 0)
            continue;

        strata_landing_settings rule;
        struct st_str channel = st_str_of(scope);
        const char *of_channel = st_take_text(&channel, CHANNEL_SCOPE) ? channel.p : "";
        const char *of_task = scope[0] == '#' ? scope + 1 : "";
        code = own_rule(s, scope, &rule);
        if (code == ST_OK)
            result = visit(arg, of_channel, of_task, &rule);
    }

    free(list.scopes);
    return st_lib_end_visit(s, code, result);
}

struct rule_visitor {
    int (*visit)(void *arg, const char *channel, const char *task, const strata_landing_rule *r);
    void *arg;
};

static int visit_rule(void *arg, const char *channel, const char *task,
                      const strata_landing_settings *settings)
{
    const struct rule_visitor *visitor = arg;
    return visitor->visit(visitor->arg, channel, task, &settings->rule);
}

int strata_landing_rule_each(strata *s,
                             int (*visit)(void *arg, const char *channel, const char *task,
                                          const strata_landing_rule *r),
                             void *arg)
{
    return strata_landing_settings_each(s, visit_rule, &(struct rule_visitor){visit, arg});
}

/* --- writing ---------------------------------------------------------------------------------- */

/* See git-check-ref-format(1). A leading dash would make the name an option of git. */
static bool is_branch_name(const char *name)
{
    static const char *const forbidden[] = {"..", "//", "/.", "@{", ".lock/"};
    for (size_t i = 0; i < sizeof forbidden / sizeof *forbidden; i++)
        if (strstr(name, forbidden[i]) != NULL)
            return false;

    size_t size = strlen(name);
    bool bad_start = strchr("-/.", name[0]) != NULL || strcmp(name, "HEAD") == 0;
    bool bad_end = strchr("/.", name[size - 1]) != NULL ||
                   (size >= 5 && strcmp(name + size - 5, ".lock") == 0);
    return !bad_start && !bad_end && strpbrk(name, " ~^:?*[\\") == NULL &&
           st_name_check(st_str_of(name)) == ST_OK;
}

static bool is_given(const char *text)
{
    return text != NULL && text[0] != '\0';
}

static int check_change(strata *s, const strata_landing_change *c)
{
    if (c->channel != NULL && c->task != NULL)
        return st_lib_fail(s, ST_USAGE, "a rule is for a channel or for a task, not for both");
    if (is_given(c->target) && !is_branch_name(c->target))
        return st_lib_fail(s, ST_INVALID, "'%.100s' is not the name of a branch", c->target);
    if (is_given(c->check) && st_task_blank(c->check))
        return st_lib_fail(s, ST_INVALID, "the check is empty");
    if (is_given(c->method) && method_named(c->method) == NULL)
        return st_lib_fail(s, ST_INVALID, "the method is rebase, merge or squash, not '%.40s'",
                           c->method);

    uint64_t ms = c->check_timeout_ms;
    bool sets_time = ms != 0 && ms != STRATA_RULE_REMOVE;
    if (sets_time && (ms < TIMEOUT_FIELD->min || ms > TIMEOUT_FIELD->max))
        return st_lib_fail(s, ST_INVALID, "the time limit of a check is 1 second to 30 days");
    return is_given(c->check) ? st_lib_value(s, "check", st_str_of(c->check)) : STRATA_OK;
}

/* A tree's commands start there, so it must not lead out of the tree. */
static bool is_folder_name(const char *folder)
{
    for (struct st_str rest = st_str_of(folder); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '/');
        if (name.n == 0 || st_str_equal(name, ST_STR("..")) || st_str_equal(name, ST_STR(".git")))
            return false;
    }
    return true;
}

static int check_tree_parts(strata *s, const char *const texts[ST_LAND_PARTS])
{
    for (enum st_landing_part part = ST_LAND_SETUP; part < ST_LAND_PARTS; part++) {
        if (!is_given(texts[part]))
            continue;
        if (st_task_blank(texts[part]))
            return st_lib_fail(s, ST_INVALID, "the rule `%s` is empty", part_names[part]);

        int code = st_lib_value(s, part_names[part], st_str_of(texts[part]));
        if (code != STRATA_OK)
            return code;
    }

    const char *folder = texts[ST_LAND_FOLDER];
    if (is_given(folder) && !is_folder_name(folder))
        return st_lib_fail(s, ST_INVALID, "'%.100s' is no folder below the top of the repository",
                           folder);
    return STRATA_OK;
}

static int find_scope(strata *s, const strata_landing_change *c, char scope[ST_SCOPE_SIZE],
                      struct st_landing_rule *before)
{
    int code = c->channel != NULL ? st_lib_name(s, "channel", c->channel) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    if (c->channel != NULL)
        snprintf(scope, ST_SCOPE_SIZE, CHANNEL_SCOPE "%s", c->channel);
    if (c->task != NULL)
        code = st_task_find(s, c->task, scope);
    if (code == STRATA_OK)
        code = st_task_code(s, read_scope(s, scope, before));

    st_lib_end(s);
    return code;
}

/* The value in the log, for a part that the person gave as `text`. */
static const char *value_in_log(enum st_landing_part part, const char *text)
{
    if (!is_kept_locally(part) || text[0] == '\0')
        return text;
    return strcmp(text, "none") == 0 ? "no" : "yes";
}

static int keep_locally(strata *s, enum st_landing_part part, const char *scope, const char *text)
{
    struct st_pathname path;
    if (!local_path(s, part, scope, &path)) {
        st_lib_fail(s, ST_INVALID, "there is no directory for your own settings");
        return st_lib_hint(s, "set HOME or XDG_STATE_HOME to an absolute path");
    }

    if (strcmp(value_in_log(part, text), "yes") != 0) {
        (void)st_file_remove(path.text);
        return STRATA_OK;
    }

    struct st_fault fault;
    (void)st_directory_make_above(path.text, 0700); /* if it fails, the write says why */
    if (st_file_put_shared(st_env_posix(), path.text, st_str_of(text), true, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}

static void warn_of_old_copies(strata *s)
{
    if (st_lib_begin(s) != STRATA_OK)
        return;

    const char *names;
    size_t count;
    if (st_old_copies(s, "0.5.0", &names, &count) == STRATA_OK && count > 0)
        st_lib_notice(s,
                      "update Strata on %s: an older version finishes tasks without landing them; "
                      "each of those becomes a case in `strata pending`",
                      names);
    st_lib_end(s);
}

int strata_landing_rule_set(strata *s, const strata_landing_change *change)
{
    char timeout[24] = "";
    if (change->check_timeout_ms != STRATA_RULE_REMOVE)
        snprintf(timeout, sizeof timeout, "%" PRIu64, change->check_timeout_ms);
    const char *texts[ST_LAND_PARTS] = {change->target, change->check, change->method,
                                        change->check_timeout_ms != 0 ? timeout : NULL};
    if (ST_HAS(change, message)) {
        texts[ST_LAND_SETUP] = change->setup;
        texts[ST_LAND_SETUP_WHEN] = change->setup_when;
        texts[ST_LAND_FOLDER] = change->folder;
        texts[ST_LAND_MESSAGE] = change->message;
    }

    char scope[ST_SCOPE_SIZE] = "";
    struct st_landing_rule before = {0};
    int code = check_change(s, change);
    if (code == STRATA_OK)
        code = check_tree_parts(s, texts);
    if (code == STRATA_OK)
        code = find_scope(s, change, scope, &before);

    /* A value that stays is not written again, because its time tells since when the rule holds. */
    char attributes[ST_LAND_PARTS][ATTRIBUTE_SIZE];
    struct st_op ops[ST_LAND_PARTS];
    struct st_record r = st_lib_record(s, ops, 0);
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS && code == STRATA_OK; part++) {
        const char *value = texts[part] != NULL ? value_in_log(part, texts[part]) : NULL;
        if (value == NULL || strcmp(value, before.parts[part].value) == 0)
            continue;

        attribute_of(part, scope, attributes[part]);
        code = st_lib_name(s, "rule with its channel", attributes[part]);
        ops[r.op_count++] = st_task_op(value[0] != '\0' ? ST_OP_SET : ST_OP_UNSET,
                                       ST_LANDING_ENTITY, attributes[part], st_str_of(value));
    }

    for (enum st_landing_part part = 0; part < ST_LAND_PARTS && code == STRATA_OK; part++)
        if (texts[part] != NULL && is_kept_locally(part))
            code = keep_locally(s, part, scope, texts[part]);
    if (code == STRATA_OK && r.op_count > 0)
        code = st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);

    if (code == STRATA_OK && (is_given(change->target) || is_given(change->check)))
        warn_of_old_copies(s);
    return code;
}
