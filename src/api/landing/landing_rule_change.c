/* landing_rule_change.c - checks and stores a person's change to the rules of landing. */
#include "api/landing/landing_rule_parts.h"

#include "api/internal/front_rules.h"
#include "api/internal/held_tasks.h"
#include "base/git/git_members.h"
#include "base/os/file_replace.h"
#include "engine/markdown/plan_text.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

/* The bounds of a check's time limit are those of the other rules. */
#define TIMEOUT_FIELD (&st_task_fields[ST_TASK_FIELD_TIMEOUT_MS])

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

/* NULL: it is valid. "": it is no branch. */
static const char *fault_of_target(const char *target)
{
    if (!st_target_has_members(target))
        return is_branch_name(target) ? NULL : "";
    if (st_name_check(st_str_of(target)) != ST_OK)
        return "it is too long";

    struct st_members members;
    const char *fault = st_members_parse(target, &members);
    ST_EACH_MEMBER (m, &members)
        if (fault == NULL && !is_branch_name(m->branch))
            fault = "a branch has an invalid name";
    return fault;
}

static bool is_given(const char *text)
{
    return text != NULL && text[0] != '\0';
}

static bool is_above(uint64_t number, uint64_t max)
{
    return number != STRATA_RULE_REMOVE && number > max;
}

static int check_counts(strata *s, const strata_landing_change *c)
{
    if (is_above(c->check_retries, STRATA_CHECK_RETRIES_MAX))
        return st_lib_fail(s, ST_INVALID, "a check can be retried at most %d times",
                           STRATA_CHECK_RETRIES_MAX);
    if (is_above(c->check_jobs, STRATA_CHECK_JOBS_MAX))
        return st_lib_fail(s, ST_INVALID, "at most %d checks can run in parallel",
                           STRATA_CHECK_JOBS_MAX);
    if (is_above(c->open_requests, STRATA_OPEN_REQUESTS_MAX))
        return st_lib_fail(s, ST_INVALID, "at most %d pull requests can be open at a time",
                           STRATA_OPEN_REQUESTS_MAX);
    return STRATA_OK;
}

static int check_change(strata *s, const strata_landing_change *c)
{
    if (c->channel != NULL && c->task != NULL)
        return st_lib_fail(s, ST_USAGE, "a rule is for a channel or for a task, not for both");
    const char *fault = is_given(c->target) ? fault_of_target(c->target) : NULL;
    if (fault != NULL)
        return st_lib_fail(s, ST_INVALID, "'%.100s' is not the name of a branch%s%s", c->target,
                           fault[0] != '\0' ? ", nor a list of repositories: " : "", fault);
    if (is_given(c->check) && st_task_blank(c->check))
        return st_lib_fail(
            s, ST_INVALID,
            "the check is empty: give the command that tests the work, as in --check 'make test'");
    if (is_given(c->method) && st_landing_method_named(c->method) == NULL)
        return st_lib_fail(s, ST_INVALID, "the method is rebase, merge or squash, not '%.40s'",
                           c->method);

    uint64_t ms = c->check_timeout_ms;
    bool sets_time = ms != 0 && ms != STRATA_RULE_REMOVE;
    if (sets_time && (ms < TIMEOUT_FIELD->min || ms > TIMEOUT_FIELD->max))
        return st_lib_fail(s, ST_INVALID,
                           "the time limit of a check must be from 1 second to 30 days");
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
            return st_lib_fail(s, ST_INVALID, "the rule `%s` is empty",
                               st_landing_part_names[part]);

        int code = st_lib_value(s, st_landing_part_names[part], st_str_of(texts[part]));
        if (code != STRATA_OK)
            return code;
    }

    const char *from = texts[ST_LAND_FROM];
    if (is_given(from) && !is_branch_name(from))
        return st_lib_fail(s, ST_INVALID, "'%.100s' is not the name of a branch", from);

    const char *folder = texts[ST_LAND_FOLDER];
    if (is_given(folder) && !is_folder_name(folder))
        return st_lib_fail(s, ST_INVALID, "'%.100s' is not a folder inside the repository", folder);
    return STRATA_OK;
}

static int check_paths(strata *s, const char *lines)
{
    if (!is_given(lines) || strcmp(lines, "none") == 0)
        return STRATA_OK;

    for (struct st_str rest = st_str_of(lines); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\n');
        struct st_str below = path;
        if (!st_take_text(&below, "/") && !st_take_text(&below, "~/"))
            return st_lib_fail(s, ST_INVALID, "the path '%.*s' must begin with / or ~/",
                               (int)path.n, path.p);
    }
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
        snprintf(scope, ST_SCOPE_SIZE, ST_CHANNEL_SCOPE "%s", c->channel);
    if (c->task != NULL)
        code = st_task_find(s, c->task, scope);
    if (code == STRATA_OK)
        code = st_task_code(s, st_landing_scope_read(s, scope, before));

    st_lib_end(s);
    return code;
}

/* The value in the log, for a part that the person gave as `text`. */
static const char *value_in_log(const char *text)
{
    if (text[0] == '\0')
        return text;
    return strcmp(text, "none") == 0 ? "no" : "yes";
}

int st_landing_fail_without_dir(strata *s)
{
    st_lib_fail(s, ST_INVALID, "there is no directory for your own settings");
    return st_lib_hint(s, "set HOME or XDG_STATE_HOME to an absolute path");
}

/* "" removes the text. */
static int keep_locally(strata *s, enum st_landing_part part, const char *scope, const char *text)
{
    struct st_pathname path;
    if (!st_landing_local_path(s, part, scope, &path))
        return st_landing_fail_without_dir(s);

    /* A confined process cannot write there. Its note would make the person's text look outdated. */
    struct st_fault fault;
    if (st_exists(path.text) && !st_file_write(path.text, ST_FILE_APPEND, ST_STR("")) &&
        errno == EROFS) {
        st_fail_system(&fault, -errno, "cannot write %s", path.text);
        return st_lib_fault(s, &fault);
    }

    bool has_text = text[0] != '\0';
    int code = st_landing_text_note(s, path.text, text);
    if (code != STRATA_OK)
        return code;

    if (!has_text) {
        /* Who cannot write there must not lift the rule in the log either. */
        if (st_file_remove(path.text) || errno == ENOENT || errno == ENOTDIR)
            return STRATA_OK;

        st_fail_system(&fault, -errno, "cannot remove %s", path.text);
        return st_lib_fault(s, &fault);
    }

    (void)st_directory_make_above(path.text, 0700); /* if it fails, the write says why */
    if (st_file_put_shared(st_env_posix(), path.text, st_str_of(text), true, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}

static void set_number(struct st_landing_texts *texts, enum st_landing_part part, uint64_t number)
{
    if (number == 0)
        return;

    snprintf(texts->numbers[part], ST_LANDING_NUMBER_SIZE, "%" PRIu64, number);
    texts->parts[part] = number == STRATA_RULE_REMOVE ? "" : texts->numbers[part];
}

void st_landing_texts_of(const strata_landing_change *change, struct st_landing_texts *out)
{
    *out = (struct st_landing_texts){.parts = {change->target, change->check, change->method}};
    set_number(out, ST_LAND_TIMEOUT, change->check_timeout_ms);

    const char **texts = out->parts;
    if (ST_HAS(change, open_requests)) {
        texts[ST_LAND_SETUP] = change->setup;
        texts[ST_LAND_SETUP_WHEN] = change->setup_when;
        texts[ST_LAND_FOLDER] = change->folder;
        texts[ST_LAND_MESSAGE] = change->message;
        set_number(out, ST_LAND_RETRIES, change->check_retries);
        set_number(out, ST_LAND_JOBS, change->check_jobs);
        texts[ST_LAND_CONFINE] = change->confine;
        texts[ST_LAND_CONFINE_READ] = change->confine_read;
        texts[ST_LAND_CONFINE_WRITE] = change->confine_write;
        texts[ST_LAND_CONFINE_ENV] = change->confine_env;
        texts[ST_LAND_GUARD] = change->guard;
        texts[ST_LAND_GUARD_EXISTING] = change->guard_existing;
        texts[ST_LAND_FROM] = change->from;
        texts[ST_LAND_VIA] = change->via;
        texts[ST_LAND_AUTO_MERGE] = change->auto_merge;
        set_number(out, ST_LAND_OPEN_REQUESTS, change->open_requests);
    }
    if (ST_HAS(change, reuse_trees))
        texts[ST_LAND_REUSE_TREES] = change->reuse_trees;
    if (ST_HAS(change, hold_added))
        texts[ST_LAND_HOLD_ADDED] = change->hold_added;
}

int st_rules_check(strata *s, const strata_landing_change *change)
{
    struct st_landing_texts given;
    st_landing_texts_of(change, &given);

    const char **texts = given.parts;
    int code = check_change(s, change);
    if (code == STRATA_OK && ST_HAS(change, open_requests))
        code = check_counts(s, change);
    if (code == STRATA_OK)
        code = check_tree_parts(s, texts);
    if (code == STRATA_OK)
        code = check_paths(s, texts[ST_LAND_CONFINE_READ]);
    if (code == STRATA_OK)
        code = check_paths(s, texts[ST_LAND_CONFINE_WRITE]);
    return code;
}

int st_rules_drop_local(strata *s)
{
    strata_landing_change removal = {.size = sizeof removal,
                                     .target = "",
                                     .check = "",
                                     .setup = "",
                                     .setup_when = "",
                                     .folder = "",
                                     .message = "",
                                     .confine = "",
                                     .confine_read = "",
                                     .confine_write = "",
                                     .confine_env = "",
                                     .guard = "",
                                     .guard_existing = "",
                                     .from = "",
                                     .via = "",
                                     .reuse_trees = "",
                                     .hold_added = "",
                                     .auto_merge = ""};
    return strata_landing_rule_set(s, &removal);
}

/* Where a part is stored. NULL keeps what is there, and "" removes it. */
struct stored_part {
    const char *in_log, *on_machine;
};

/* Other machines rely on a part of the rules file. So a change of it stays on this machine, and its removal
 * goes back to the file. */
static struct stored_part stored_as(enum st_landing_part part, const char *text, bool is_in_file)
{
    if (text == NULL || !st_landing_is_local(part))
        return (struct stored_part){text, NULL};

    bool exempts = strcmp(text, "none") == 0;
    if (!is_in_file || (exempts && st_landing_is_route(part)))
        return (struct stored_part){value_in_log(text), exempts ? "" : text};
    return (struct stored_part){"yes", text};
}

int strata_landing_rule_set(strata *s, const strata_landing_change *change)
{
    ST_ENTER(s);
    struct st_landing_texts given;
    st_landing_texts_of(change, &given);
    const char **texts = given.parts;

    char scope[ST_SCOPE_SIZE] = "";
    struct st_landing_rule before = {0};
    int code = st_rules_check(s, change);
    if (code == STRATA_OK)
        code = find_scope(s, change, scope, &before);

    ST_AUTO(st_landing_approval_release) struct st_landing_approval file = {0};
    if (scope[0] == '\0')
        st_landing_approval_read(s, &file);

    struct stored_part stored[ST_LAND_PARTS];
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++)
        stored[part] = stored_as(part, texts[part], file.parts[part].n > 0);

    /* A value that stays is not written again, because its time tells since when the rule applies. */
    char attributes[ST_LAND_PARTS][ST_LANDING_ATTRIBUTE_SIZE];
    struct st_op ops[ST_LAND_PARTS];
    struct st_record r = st_lib_record(s, ops, 0);
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS && code == STRATA_OK; part++) {
        const char *value = stored[part].in_log;
        if (value == NULL || strcmp(value, before.parts[part].value) == 0)
            continue;

        st_landing_attribute(part, scope, attributes[part]);
        code = st_lib_name(s, "rule with its channel", attributes[part]);
        ops[r.op_count++] = st_task_op(value[0] != '\0' ? ST_OP_SET : ST_OP_UNSET,
                                       ST_LANDING_ENTITY, attributes[part], st_str_of(value));
    }

    for (enum st_landing_part part = 0; part < ST_LAND_PARTS && code == STRATA_OK; part++)
        if (stored[part].on_machine != NULL)
            code = keep_locally(s, part, scope, stored[part].on_machine);
    if (code == STRATA_OK && r.op_count > 0)
        code = st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);
    if (code == STRATA_OK && scope[0] == '\0')
        code = st_landing_offers_update(s, &given, false);
    return code;
}

int st_task_inherit(strata *s, const char *rest, const char *task, uint64_t since_ms)
{
    char heir[ST_NUMBERED_SIZE + 1], origin[ST_NUMBERED_SIZE + 1], link[ST_LANDING_ATTRIBUTE_SIZE];
    strata_task t;
    int code = strata_task_get(s, rest, &t);
    if (code != STRATA_OK || t.created_ms < since_ms)
        return code;

    snprintf(heir, sizeof heir, "#%s", t.id);
    snprintf(link, sizeof link, ST_LANDING_REST "%s", heir);
    code = strata_task_get(s, task, &t);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf place = st_buf_new();
    st_buf_add_text(&place, strata_task_value(&t, ST_IN_PLAN_FIELD));
    snprintf(origin, sizeof origin, "#%s", t.id);
    code = place.failed ? st_lib_no_memory(s) : st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_op ops[2];
    struct st_record r = st_lib_record(s, ops, 0);
    if (st_landing_is_used(s))
        ops[r.op_count++] = st_task_op(ST_OP_SET, ST_LANDING_ENTITY, link, st_str_of(origin));
    if (place.n > 0)
        ops[r.op_count++] = st_task_op(ST_OP_SET, heir, ST_IN_PLAN_FIELD, st_buf_str(&place));
    st_lib_end(s);
    return r.op_count > 0 ? st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED) : STRATA_OK;
}
