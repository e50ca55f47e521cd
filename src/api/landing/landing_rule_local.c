/* landing_rule_local.c - adds to a rule what this machine knows: its own texts, and else the approved file's. */
#include "api/landing/landing_rule_parts.h"

#include "api/internal/front_rules.h"
#include "base/os/file_replace.h"
#include "base/os/this_process.h"

#include <inttypes.h>
#include <stdlib.h>

/* The path of the state tells two copies apart. The id tells a workspace from an earlier one at the
 * same path. */
bool st_landing_local_dir(const strata *s, struct st_pathname *out)
{
    char state[ST_PATH_SIZE];
    struct st_pathname base;
    if (!st_user_state_dir(&base) || !st_real_path(s->log.dir, state))
        return false;

    *out = st_path_in(base.text, "landing/%016" PRIx64 "-%s", st_checksum(state, strlen(state)),
                      s->workspace_id);
    return true;
}

bool st_landing_local_path(const strata *s, enum st_landing_part part, const char *scope,
                           struct st_pathname *out)
{
    struct st_pathname dir;
    if (!st_landing_local_dir(s, &dir))
        return false;

    *out = st_path_in(dir.text, "%016" PRIx64 ".%s", st_checksum(scope, strlen(scope)),
                      st_landing_part_names[part]);
    return true;
}

/* "": this machine lacks it, or has only an older one. NULL: out of memory. */
static const char *local_text(strata *s, const struct st_landing_rule *rule,
                              enum st_landing_part part)
{
    struct st_pathname path;
    if (!st_landing_local_path(s, part, rule->parts[part].scope, &path))
        return "";

    char *text = st_file_read(path.text, ST_VALUE_SIZE_MAX, NULL);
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

enum part_source { SOURCE_NONE, SOURCE_EXEMPT, SOURCE_MISSING, SOURCE_MACHINE, SOURCE_FILE };

static bool is_in_force(enum part_source source)
{
    return source != SOURCE_NONE && source != SOURCE_EXEMPT;
}

/* What this machine has approved holds, also after another one has removed the part from the log. */
static bool file_supplies(const struct st_landing_approval *file,
                          const struct st_landing_rule *rule, enum st_landing_part part)
{
    if (file->parts[part].n == 0 || rule->parts[part].scope[0] != '\0')
        return false;
    if (st_landing_is_on(rule, part))
        return true;
    return part == ST_LAND_CHECK ? rule->lands : !st_landing_is_route(part);
}

/* *text NULL: out of memory. */
static enum part_source find_text(strata *s, const struct st_landing_rule *rule,
                                  const struct st_landing_approval *file, enum st_landing_part part,
                                  const char **text)
{
    *text = "";
    bool is_in_file = file_supplies(file, rule, part);
    bool keeps_approved_sandbox = is_in_file && part == ST_LAND_CONFINE;
    if (strcmp(rule->parts[part].value, "no") == 0 && !keeps_approved_sandbox)
        return SOURCE_EXEMPT;
    if (!st_landing_is_on(rule, part) && !is_in_file)
        return SOURCE_NONE;

    *text = local_text(s, rule, part);
    if (*text == NULL)
        return SOURCE_MISSING;
    if ((*text)[0] != '\0')
        return strcmp(*text, "none") == 0 ? SOURCE_EXEMPT : SOURCE_MACHINE;

    /* The hold names no command, so the log alone puts it in force on every machine. */
    if (part == ST_LAND_HOLD_ADDED && !is_in_file) {
        *text = "yes";
        return SOURCE_MACHINE;
    }

    /* Reuse only saves time, so a machine that has not chosen it lacks nothing. */
    if (!is_in_file)
        return part == ST_LAND_REUSE_TREES ? SOURCE_NONE : SOURCE_MISSING;

    *text = st_arena_text(&s->arena, file->parts[part]);
    return st_str_equal(file->parts[part], ST_STR("none")) ? SOURCE_EXEMPT : SOURCE_FILE;
}

/* One on each line. NULL: out of memory. */
static const char *parts_from(strata *s, const enum part_source sources[ST_LAND_PARTS],
                              enum part_source wanted)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++)
        if (sources[part] == wanted)
            st_buf_printf(&names, "%s%s", names.n > 0 ? "\n" : "", st_landing_part_names[part]);

    if (names.failed)
        return NULL;
    return names.n > 0 ? st_arena_text(&s->arena, st_buf_str(&names)) : "";
}

/* Without the defaults. `exempt` stands for a part that the rule exempts from. */
static enum st_code lend_as_set(strata *s, const struct st_landing_rule *rule,
                                const struct st_landing_approval *file, const char *exempt,
                                strata_landing_settings *out)
{
    const char *texts[ST_LAND_PARTS] = {NULL};
    enum part_source sources[ST_LAND_PARTS] = {SOURCE_NONE};
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        if (!st_landing_is_local(part))
            continue;

        sources[part] = find_text(s, rule, file, part, &texts[part]);
        if (texts[part] == NULL)
            return ST_NO_MEMORY;
        if (sources[part] == SOURCE_EXEMPT)
            texts[part] = exempt;
    }

    const char *missing = parts_from(s, sources, SOURCE_MISSING);
    const char *from_file = parts_from(s, sources, SOURCE_FILE);
    if (missing == NULL || from_file == NULL)
        return ST_NO_MEMORY;

    bool is_known = missing[0] == '\0' && !file->is_unusable;
    const char *method = st_landing_method_named(rule->parts[ST_LAND_METHOD].value);
    uint64_t timeout_ms = st_task_number_in(st_str_of(rule->parts[ST_LAND_TIMEOUT].value));
    *out = (strata_landing_settings){
        .size = sizeof *out,
        .rule = {.lands = rule->lands,
                 .checks = is_in_force(sources[ST_LAND_CHECK]),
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
        .confines = is_in_force(sources[ST_LAND_CONFINE]),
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
        .missing = missing,
        .from_file = from_file,
        .reuse_trees = texts[ST_LAND_REUSE_TREES],
        .hold_added = texts[ST_LAND_HOLD_ADDED],
    };
    return ST_OK;
}

enum st_code st_landing_scope_lend(strata *s, const char *scope, strata_landing_settings *out)
{
    struct st_landing_rule rule = {0};
    enum st_code code = st_landing_scope_read(s, scope, &rule);
    st_landing_conclude(&rule);

    ST_AUTO(st_landing_approval_release) struct st_landing_approval file = {0};
    if (scope[0] == '\0')
        st_landing_approval_read(s, &file);
    return code == ST_OK ? lend_as_set(s, &rule, &file, "none", out) : code;
}

int st_rules_exempt(strata *s, const char *task, struct st_rule_exemptions *out)
{
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_landing_rule rule = {0};
    if (task != NULL)
        code = st_task_find(s, task, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_landing_rule_read(s, task != NULL ? entity : NULL, &rule));

    const char *text;
    ST_AUTO(st_landing_approval_release) struct st_landing_approval file = {0};
    st_landing_approval_read(s, &file);
    out->of_target = find_text(s, &rule, &file, ST_LAND_TARGET, &text) == SOURCE_EXEMPT;
    out->of_sandbox = find_text(s, &rule, &file, ST_LAND_CONFINE, &text) == SOURCE_EXEMPT;
    st_lib_end(s);
    return code;
}

static enum st_code lend_with_defaults(strata *s, const struct st_landing_rule *rule,
                                       strata_landing_settings *out)
{
    ST_AUTO(st_landing_approval_release) struct st_landing_approval file = {0};
    if (st_landing_applies(rule) || st_landing_is_used(s))
        st_landing_approval_read(s, &file);

    enum st_code code = lend_as_set(s, rule, &file, "", out);
    if (code != ST_OK)
        return code;

    if (out->rule.method[0] == '\0')
        out->rule.method = "rebase";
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
    ST_ENTER(s);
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

    strata_landing_settings whole = {0};
    if (code == STRATA_OK)
        code = st_task_code(s, lend_with_defaults(s, &rule, &whole));

    /* The caller's struct may be from an older version, and shorter. */
    whole.size = out->size < sizeof whole ? out->size : sizeof whole;
    if (code == STRATA_OK)
        memcpy(out, &whole, whole.size);

    st_lib_end(s);
    return code;
}

int strata_landing_rule_get(strata *s, const char *id, strata_landing_rule *out)
{
    ST_ENTER(s);
    strata_landing_settings settings = {.size = sizeof settings};
    int code = strata_landing_settings_get(s, id, &settings);
    if (code == STRATA_OK)
        *out = settings.rule;
    return code;
}
