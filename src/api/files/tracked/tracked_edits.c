/*
 * tracked_edits.c - records the changes in a tracked file as an edit of its lines.
 *
 * The edit is the difference from the text that its author had: see tracked_decision.h.
 */
#include "api/files/tracked/tracked_base.h"

#include "api/files/inherited_files.h"
#include "api/files/merges/tracked_merge.h"
#include "api/files/tracked/new_secrets.h"
#include "api/files/tracked/stored_text.h"
#include "api/files/versions/saves.h"
#include "base/util/text_scan.h"
#include "engine/markdown/text_edit.h"

/* Returns its offset, or the size of the text. */
static size_t find_control_character(struct st_str text)
{
    size_t at = st_bytes_plain_ascii(text);
    while (at < text.n && (unsigned char)text.p[at] >= 0x80) {
        at++;
        at += st_bytes_plain_ascii(st_text_from(text, at));
    }
    return at;
}

int st_tracked_check(struct st_tracked *t, const char *path, struct st_str text)
{
    struct st_str after_ascii = st_text_from(text, st_bytes_plain_ascii(text));
    size_t control = text.n - after_ascii.n + find_control_character(after_ascii);
    if (control < text.n)
        return st_lib_fail(t->s, ST_INVALID,
                           "line %zu of %s has the control character \\x%02x: it is not text, "
                           "and was not recorded",
                           st_line_count((struct st_str){text.p, control + 1}), path,
                           (unsigned char)text.p[control]);

    for (size_t number = 1; text.n > (size_t)ST_EDIT_SIZE_MAX; number++)
        if (st_take_until(&text, '\n').n > (size_t)ST_EDIT_SIZE_MAX)
            return st_lib_fail(t->s, ST_LIMIT,
                               "line %zu of %s is over %d bytes long; it was not recorded", number,
                               path, ST_EDIT_SIZE_MAX);

    if (!st_utf8_valid(after_ascii))
        return st_lib_fail(t->s, ST_INVALID, "%s is not UTF-8, and was not recorded", path);
    return STRATA_OK;
}

/* The least time between two notices about old copies. */
#define QUIET_MS (60u * 60 * 1000)

/* --- writing ---------------------------------------------------------------------------------- */

void st_tracked_add(struct st_tracked *t, struct st_op op, const struct st_buf *text)
{
    op.entity = st_str_of(t->entity);
    if (text->failed || !st_file_ops_add(&t->ops, st_str_of(t->author), &op, NULL, 0))
        t->failed = true;
}

void st_tracked_reform(struct st_tracked *t, unsigned form)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_form_write(form, &text);
    struct st_op op = {.kind = form != 0 ? ST_OP_SET : ST_OP_UNSET,
                       .attribute = ST_STR(ST_DOCUMENT_FORM),
                       .value = st_buf_str(&text)};
    st_tracked_add(t, op, &text);
}

/* A copy that runs version 0.1.0 keeps edits, but does not show them, and cannot say so. */
static void name_old_copies(struct st_tracked *t)
{
    const char *names;
    size_t count = 0;
    struct st_fault fault;
    struct st_pathname mark = st_path_in(t->s->files->home, "old-copies-named");
    int64_t ago_ms = (st_clock_ns(ST_CLOCK_WALL) - st_file_mtime_ns(mark.text)) / 1000000;
    if ((t->now.edits > 0 && ago_ms >= 0 && ago_ms < QUIET_MS) || st_lib_begin(t->s) != STRATA_OK)
        return;
    int code = st_old_copies(t->s, "0.2.0", &names, &count);
    if (code == STRATA_OK && count > 0) {
        (void)st_file_put(t->s->log.env, mark.text, st_str_of(names), false, &fault);
        st_lib_notice(t->s, "%s %s %s an older Strata: update %s, until then %s see edits of %s",
                      count == 1 ? "copy" : "the copies", names, count == 1 ? "runs" : "run",
                      count == 1 ? "it" : "them", count == 1 ? "it does not" : "they do not",
                      st_tracked_name(t));
    }
    st_lib_end(t->s);
}

int st_tracked_append(struct st_tracked *t, const struct st_file_ops *ops)
{
    const char *path = st_tracked_name(t);
    if (st_tracked_has_to_land(t)) {
        if (t->e != NULL)
            st_tracked_forget(t);
        return st_lib_fail(t->s, ST_DENIED,
                           "%s is code, so a task shares its edits only by landing", path);
    }

    for (size_t i = 0; !t->is_screened && i < ops->count; i++) {
        struct st_outgoing_text change = {path, .text = ops->list[i].op.value};
        struct st_found_secret secret;

        /* Old lines that are restored together can look like a secret that no single edit had. */
        if (st_new_secret_find(t->s, change, &secret) && !st_tracked_knows(t, change.text))
            return st_refuse_secret(t->s, ST_STR(""), &secret);
    }

    return st_files_append_save(t->s, ops, &t->save);
}

int st_tracked_write_complete(struct st_tracked *t)
{
    st_tracked_name_git_user(t);
    if (!st_tracked_has_to_land(t))
        st_files_note_own_edit(t);
    st_files_busy(t->s);
    int code = t->failed ? st_lib_no_memory(t->s) : st_tracked_append(t, &t->ops);
    st_file_ops_release(&t->ops);
    t->save = (struct st_save_header){0};
    if (code == STRATA_OK) {
        t->s->files->result.taken_in++;
        name_old_copies(t);
    }
    return code;
}

int st_tracked_write(struct st_tracked *t)
{
    int code = st_tracked_complete_ops(t);
    return code == STRATA_OK ? st_tracked_write_complete(t) : code;
}

int st_tracked_apply(struct st_tracked *t)
{
    if (!st_tracked_has_changes(t))
        return STRATA_OK;
    int code = st_tracked_write(t);
    return code == STRATA_OK ? st_tracked_read(t) : code;
}

/* --- recording -------------------------------------------------------------------------------- */

/* The one place where a save becomes operations. */
static void find_changes(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    const struct st_save_base *base = &save->order->base;
    struct st_str entity = st_str_of(t->entity), text = st_buf_str(&save->lines);

    /* Other replicas may find the same text in a file that they start to track, or have restored.
     * And a merge takes a found text as its base, if the other side has saved it on its way. */
    bool is_first = t->now.edits == 0 && (!base->is_known || base->kind == ST_BASE_CURRENT);
    bool is_found =
        is_first || base->is_copy || (base->kind == ST_BASE_RESTORED && !base->is_known);
    enum st_format format = st_format_of(t->entity);
    bool has_keys = format == ST_FORMAT_JSON || format == ST_FORMAT_YAML;

    enum st_code got;
    if (base->is_merged && t->now.edits > 0)
        got = st_edit_find_standins(&save->base, entity, text, st_log_writer(&t->s->log).replica,
                                    &t->ops);
    else if (has_keys && !is_found)
        got = st_edit_find_in_data(&save->base, entity, text, &t->ops);
    else
        got = st_edit_find(&save->base, entity, text, is_found, &t->ops);
    t->failed = got != ST_OK;
    t->save.checksum = st_text_checksum(text);
    if (save->form != base->form)
        st_tracked_reform(t, save->form);
}

uint64_t st_tracked_count_edits(const struct st_tracked *t)
{
    uint64_t count = 0;
    for (size_t i = 0; i < t->ops.count; i++)
        count += t->ops.list[i].op.kind == ST_OP_EDIT;
    return count;
}

static void note_presence(const struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    enum st_file_action action = save->order->action;
    bool is_new_and_empty = save->lines.n == 0 && t->now.edits == 0 && !t->presence.is_written;
    bool is_taken = action == ST_ACTION_RECORD && save->order->base.kind == ST_BASE_CURRENT;

    t->e->cuts_unshown |= action != ST_ACTION_RECORD;
    if (action == ST_ACTION_CREATE)
        st_tracked_create_anew(t);
    else if (is_taken ? t->presence.deletion_count > 0
                      : is_new_and_empty && t->e->scope != ST_SCOPE_LOCAL)
        st_tracked_create(t);
    else if (t->ops.count > 0 && action != ST_ACTION_GIVE_WAY)
        st_tracked_undo_deletions(t);

    if (action == ST_ACTION_COMBINE && st_tracked_count_edits(t) > 0)
        st_tracked_note_edit(t, ST_PRESENCE_COMBINED);
    if (action == ST_ACTION_OFFER && st_tracked_count_edits(t) > 0) {
        st_tracked_drop_own_note(t, ST_PRESENCE_COMBINED);
        st_tracked_note_edit(t, ST_PRESENCE_OFFERED);
    }
}

/* Writes the operations, and notes which edits the first save became, unless others came between. */
static int apply_save(struct st_tracked *t)
{
    uint64_t count = st_tracked_count_edits(t);
    bool has_changes = st_tracked_has_changes(t);
    int code = st_tracked_complete_ops(t);
    uint64_t before = t->now.edits + t->save.merge_edit_count;
    if (code == STRATA_OK && has_changes)
        code = st_tracked_write_complete(t);
    if (code == STRATA_OK && has_changes)
        code = st_tracked_read(t);
    if (t->writer.first_edit == 0) {
        bool may_be_alone = t->now.edits == before + count || t->s->files->drafts.is_open;
        t->writer.first_edit = before + 1;
        t->writer.last_edit = may_be_alone ? before + count : before;
    }
    return code;
}

static enum st_base_knowledge knowledge_of(const struct st_save_base *base)
{
    if (base->kind == ST_BASE_NONE)
        return ST_BASE_UNKNOWN;
    bool is_by_writer = base->kind == ST_BASE_SHOWN || base->kind == ST_BASE_MARKED;
    return is_by_writer && !base->is_merged && !base->is_copy ? ST_BASE_EDITED : ST_BASE_ASSUMED;
}

static void save_release(struct st_new_save *save)
{
    st_buf_release(&save->lines);
    st_document_release(&save->base);
    st_buf_release(&save->base_text);
}

int st_tracked_record_order(struct st_tracked *t, struct st_str file,
                            const struct st_file_order *order, struct st_document *shown)
{
    ST_AUTO(save_release)
    struct st_new_save save = {t, order, st_buf_new(), .base_text = st_buf_new(),
                               .doubt = order->doubt};
    int code = st_tracked_check(t, t->e->path, file);
    if (code != STRATA_OK)
        return code;

    save.form = st_form_take_off(file, &save.lines);
    code = save.lines.failed ? st_lib_no_memory(t->s) : st_new_save_read_base(&save, shown);
    if (code == STRATA_OK && save.doubt != NULL)
        code = st_tracked_list_saved(t, file, save.doubt);
    if (code == STRATA_OK)
        code = st_tracked_rebase(t, knowledge_of(&order->base), &save.base, &save.base_text,
                                 &save.lines);
    if (code == STRATA_OK)
        code = st_tracked_follow_conflicts(t, &save.lines);
    if (code != STRATA_OK)
        return code;

    find_changes(&save);
    st_new_save_list_doubted(&save);
    note_presence(&save);
    return apply_save(t);
}

int st_tracked_record_lines(struct st_tracked *t, struct st_str lines, enum st_file_action action,
                            enum st_base_kind kind, uint64_t base_edits)
{
    struct st_file_order order = {action,
                                  .base = {kind, base_edits, .is_known = kind != ST_BASE_NONE}};
    return st_tracked_record_order(t, lines, &order, NULL);
}
