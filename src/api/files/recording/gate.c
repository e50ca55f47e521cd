/* gate.c - the one way by which the operations of a tracked file reach the log. */
#include "api/files/recording/gate.h"

#include "api/files/disk/writer_marks.h"
#include "api/files/recording/appending.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/recording/task_edits.h"
#include "api/files/recording/writers.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/save_write.h"
#include "api/files/versions/stored_text.h"

/* No rule would find the file if it came back. */
static void keep_only_name(strata *s, struct st_file_entry *e)
{
    *e = (struct st_file_entry){
        e->kind,      e->scope,
        e->path,      e->is_whole,
        .reason = "", .file = {.base = "", .last = "", .arrivals = "", .is_named = true}};
    st_files_changed(s, e);
}

void st_tracked_forget(struct st_tracked *t)
{
    t->s->files->left_out_may_differ |= t->e->problem != ST_PROBLEM_NONE;
    if (t->e->file.is_named)
        keep_only_name(t->s, t->e);
    else
        t->e->is_dropped = true;
    if (t->presence.deletion_count > 0)
        st_file_marks_forget(t->s, t->e->path);
}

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
    if (code == STRATA_OK)
        t->s->files->result.taken_in++;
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
