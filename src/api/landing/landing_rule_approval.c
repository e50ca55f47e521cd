/*
 * landing_rule_approval.c - stores the approved rules file; see api/internal/front_rules.h.
 *
 * An approval is one file beside the texts of the rules, so it is replaced as a whole. Each entry is
 *
 *     NAME SIZE \n VALUE \n      NAME is that of a part, or "file" for the text that the operator saw
 *
 * The lasting one is named "approved". That of a run is named "run-ID", and counts only while the run holds
 * its lock. The environment has only the ID, so an agent cannot supply rules through it.
 */
#include "api/internal/front_rules.h"
#include "api/landing/landing_rule_parts.h"

#include "base/os/file_replace.h"
#include "base/os/this_process.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define LASTING_NAME "approved"
#define TEXT_ENTRY   "file"
#define RUN_VARIABLE "STRATA_RUN_APPROVAL"

/* --- reading ---------------------------------------------------------------------------------- */

static bool take_entry(struct st_str *rest, struct st_landing_approval *out)
{
    uint64_t size;
    struct st_str name = st_take_until(rest, ' ');
    if (!st_take_digits(rest, ST_VALUE_SIZE_MAX, &size) || !st_take_text(rest, "\n") ||
        size > rest->n)
        return false;

    struct st_str value = st_take_front(rest, (size_t)size);
    if (st_str_equal(name, ST_STR(TEXT_ENTRY)))
        out->text = value;
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++)
        if (st_str_equal(name, st_str_of(st_landing_part_names[part])))
            out->parts[part] = value;
    return st_take_text(rest, "\n");
}

static void read_from(const strata *s, const char *path, struct st_landing_approval *out)
{
    out->bytes = st_file_read(path, ST_VALUE_SIZE_MAX, NULL);
    if (out->bytes == NULL) {
        out->is_unusable = errno != ENOENT && errno != ENOTDIR;
        return;
    }

    bool is_usable = !st_landing_text_is_outdated(s, path, out->bytes);
    for (struct st_str rest = st_str_of(out->bytes); rest.n > 0 && is_usable;)
        is_usable = take_entry(&rest, out);
    if (!is_usable)
        *out = (struct st_landing_approval){.bytes = out->bytes, .is_unusable = true};
}

static bool find_of_run(const struct st_pathname *dir, const char *id, struct st_pathname *out)
{
    if (id == NULL || strchr(id, '/') != NULL)
        return false;

    *out = st_path_in(dir->text, "run-%s", id);
    return st_file_is_locked(out->text);
}

void st_landing_approval_read(const strata *s, struct st_landing_approval *out)
{
    struct st_pathname dir, path;
    if (!st_landing_local_dir(s, &dir))
        return;

    bool is_of_run =
        find_of_run(&dir, getenv(RUN_VARIABLE), &path) || find_of_run(&dir, s->agent, &path);
    if (!is_of_run)
        path = st_path_in(dir.text, LASTING_NAME);
    read_from(s, path.text, out);
}

void st_landing_approval_release(struct st_landing_approval *approval)
{
    free(approval->bytes);
}

bool st_rules_file_sets(const strata *s, const char *name)
{
    ST_AUTO(st_landing_approval_release) struct st_landing_approval approval = {0};
    st_landing_approval_read(s, &approval);
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++)
        if (strcmp(name, st_landing_part_names[part]) == 0)
            return approval.parts[part].n > 0;
    return false;
}

int st_rules_approved_text(strata *s, const char **text)
{
    ST_AUTO(st_landing_approval_release) struct st_landing_approval approval = {0};
    struct st_pathname dir;
    if (st_landing_local_dir(s, &dir))
        read_from(s, st_path_in(dir.text, LASTING_NAME).text, &approval);

    *text = NULL;
    if (approval.text.p == NULL)
        return STRATA_OK;

    *text = st_arena_text(&s->arena, approval.text);
    return *text != NULL ? STRATA_OK : st_lib_fail(s, ST_NO_MEMORY, "out of memory");
}

/* --- what the log learns ---------------------------------------------------------------------- */

static bool has_local_text(const strata *s, enum st_landing_part part)
{
    struct st_pathname path;
    return st_landing_local_path(s, part, "", &path) && st_exists(path.text);
}

/* A machine lands nothing while it lacks a part that the log names. So the log gets only the parts that
 * protect the target branch, and loses those that have left the file since `before`. If a lasting approval
 * brings a new part, that ends an exemption from it. An approval for one run has no `before`. */
static int record_parts(strata *s, const struct st_landing_texts *texts,
                        const struct st_landing_approval *before)
{
    struct st_landing_rule rule = {0};
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_landing_scope_read(s, "", &rule));
    if (code != STRATA_OK)
        return code;

    struct st_op ops[ST_LAND_PARTS];
    struct st_record r = st_lib_record(s, ops, 0);
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        const char *name = st_landing_part_names[part];
        const char *value = rule.parts[part].value;
        bool was_in_file = before != NULL && before->parts[part].n > 0 &&
                           !st_str_equal(before->parts[part], ST_STR("none"));
        bool ends_exemption = before != NULL && !was_in_file && strcmp(value, "no") == 0;
        bool is_in_file = texts->parts[part] != NULL && strcmp(texts->parts[part], "none") != 0;
        bool is_new = is_in_file && (value[0] == '\0' || ends_exemption);
        bool has_left = !is_in_file && was_in_file;

        if (is_new && st_landing_protects(part))
            ops[r.op_count++] = st_task_op(ST_OP_SET, ST_LANDING_ENTITY, name, ST_STR("yes"));
        else if (has_left && strcmp(value, "yes") == 0 && !has_local_text(s, part))
            ops[r.op_count++] = st_task_op(ST_OP_UNSET, ST_LANDING_ENTITY, name, ST_STR(""));
    }
    return r.op_count > 0 ? st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED) : STRATA_OK;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void add_entry(struct st_buf *bytes, const char *name, const char *value)
{
    if (value != NULL)
        st_buf_printf(bytes, "%s %zu\n%s\n", name, strlen(value), value);
}

/* Adds the parts to `bytes`, and writes them. The log comes first, so a crash leaves no approval that is
 * without effect. */
static int store(strata *s, const char *path, const strata_landing_change *rules,
                 const struct st_landing_approval *before, struct st_buf *bytes)
{
    struct st_landing_texts texts;
    st_landing_texts_of(rules, &texts);
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++)
        add_entry(bytes, st_landing_part_names[part], texts.parts[part]);
    if (!st_buf_allocate(bytes))
        return st_lib_fail(s, ST_NO_MEMORY, "out of memory");

    /* A process that cannot write there, such as a sandboxed one, must not change the log either. */
    struct st_fault fault;
    struct st_draft draft;
    (void)st_directory_make_above(path, 0700); /* if it fails, the write says why */
    if (st_draft_write(&draft, path, st_buf_str(bytes), true)) {
        int code = record_parts(s, &texts, before);
        if (code != STRATA_OK) {
            st_draft_discard(&draft);
            return code;
        }
        if (st_draft_commit(&draft))
            return STRATA_OK;
    }

    st_fail_system(&fault, -errno, "cannot write %s", path);
    return st_lib_fault(s, &fault);
}

int st_rules_approve(strata *s, const char *text, const strata_landing_change *rules)
{
    struct st_pathname dir;
    if (!st_landing_local_dir(s, &dir))
        return st_landing_fail_without_dir(s);

    struct st_pathname path = st_path_in(dir.text, LASTING_NAME);
    ST_AUTO(st_landing_approval_release) struct st_landing_approval before = {0};
    read_from(s, path.text, &before);

    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    add_entry(&bytes, TEXT_ENTRY, text);
    int code = store(s, path.text, rules, &before, &bytes);
    if (code == STRATA_OK)
        code = st_landing_text_note(s, path.text, st_buf_text(&bytes));
    return code;
}

/* --- for one run ------------------------------------------------------------------------------ */

int st_run_approval_begin(strata *s, const strata_landing_change *rules,
                          struct st_run_approval *out)
{
    struct st_pathname dir;
    if (!st_landing_local_dir(s, &dir))
        return st_landing_fail_without_dir(s);

    char id[sizeof "0123456789abcdef"];
    snprintf(id, sizeof id, "%016" PRIx64, (uint64_t)st_clock_ns(ST_CLOCK_WALL));
    snprintf(out->path, sizeof out->path, "%s", st_path_in(dir.text, "run-%s", id).text);

    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    int code = store(s, out->path, rules, NULL, &bytes);
    if (code != STRATA_OK)
        return code;

    out->is_owner = true;
    out->fd = st_file_lock(out->path);
    if (out->fd >= 0 && st_environment_set(RUN_VARIABLE, id))
        return STRATA_OK;

    struct st_fault fault;
    st_fail_system(&fault, -errno, "cannot lock %s", out->path);
    return st_lib_fault(s, &fault);
}

void st_run_approval_share(strata *s, struct st_run_approval *out)
{
    struct st_pathname dir, of_run;
    if (!st_landing_local_dir(s, &dir))
        return;

    /* A killed job of this name may have left its link. */
    struct st_pathname link = st_path_in(dir.text, "run-%s", s->agent);
    (void)st_file_remove(link.text);

    /* Both names of a file share its lock. */
    if (find_of_run(&dir, getenv(RUN_VARIABLE), &of_run) && st_file_link(of_run.text, link.text))
        snprintf(out->path, sizeof out->path, "%s", link.text);
}

void st_run_approval_end(struct st_run_approval *approval)
{
    if (approval->path[0] != '\0')
        (void)st_file_remove(approval->path);
    if (approval->is_owner)
        st_fd_close(&approval->fd);
}
