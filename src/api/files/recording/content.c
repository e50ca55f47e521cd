/* content.c - records binary content, the executable bit, and who may read a file. See stored_bytes.c. */
#include "api/files/recording/content.h"

#include "api/files/recording/gate.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/stored_bytes.h"
#include "api/internal/home_repository.h"
#include "base/os/file_mode.h"
#include "base/pure/base64.h"

static bool collect_parts(struct st_tracked *t, struct st_pointer pointer, struct st_str file,
                          struct st_file_ops *ops)
{
    ST_AUTO(st_buf_release) struct st_buf digits = st_buf_new();
    for (size_t index = 0; file.n > 0; index++) {
        struct st_part_name name = st_pointer_part(pointer, index);
        st_buf_reset(&digits);
        st_buf_add_base64(
            &digits,
            st_take_front(&file, file.n < ST_POINTER_PART_SIZE ? file.n : ST_POINTER_PART_SIZE));
        struct st_op op = {.kind = ST_OP_SET,
                           .entity = st_str_of(name.entity),
                           .attribute = st_str_of(name.attribute),
                           .value = st_buf_str(&digits)};
        if (digits.failed || !st_file_ops_add(ops, st_str_of(t->author), &op, NULL, 0))
            return false;
    }
    return true;
}

static int record_parts(struct st_tracked *t, struct st_str file)
{
    ST_ASSERT(t->is_screened); /* the gate cannot read base64 */
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    if (!collect_parts(t, st_pointer_to(file), file, &ops))
        return st_lib_no_memory(t->s);
    return st_tracked_append(t, &ops);
}

int st_tracked_store_bytes(struct st_tracked *t, struct st_str file)
{
    bool is_new = st_bytes_need_pointer(t->e->path, file) && !st_bytes_are_recorded(t->s, file);
    return is_new ? record_parts(t, file) : STRATA_OK;
}

int st_tracked_store_bytes_again(struct st_tracked *t, struct st_pointer pointer, bool *is_stored)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    int code = st_pointer_read_bytes(t->s, pointer, &bytes, is_stored);
    return *is_stored ? record_parts(t, st_buf_str(&bytes)) : code;
}

int st_tracked_apply_past(struct st_tracked *t)
{
    /* A binary file has one line, so the first edit has its pointer. */
    struct st_pointer pointer;
    bool is_binary = t->ops.count > 0 && st_pointer_parse_line(t->ops.list[0].op.value, &pointer);

    int code = STRATA_OK;
    if (is_binary && st_lib_knows_replica(t->s, NULL)) {
        t->is_screened = true; /* the bytes are shared already */
        code = st_tracked_store_bytes_again(t, pointer, &(bool){false});
    }
    return code == STRATA_OK ? st_tracked_apply(t) : code;
}

/* Whoever tracks a directory without `--all` has asked for no script. */
static bool shares_mode(const struct st_file_entry *e)
{
    return e->is_whole || e->scope != ST_SCOPE_DIRECTORY;
}

bool st_tracked_mode_is_current(const struct st_tracked *t, bool reads_disk)
{
    const struct st_file_entry *e = t->e;
    if (t->is_owner_only && !e->file.is_owner_only)
        return false;
    if (reads_disk && e->file.is_owner_only != st_file_is_owner_only(t->path))
        return false;
    if (!shares_mode(e))
        return true;
    return e->file.is_executable == t->is_executable &&
           (!reads_disk || e->file.is_executable == st_file_has_executable_bit(t->path));
}

void st_tracked_collect_mode(struct st_tracked *t, bool is_executable)
{
    struct st_op op = {.kind = is_executable ? ST_OP_ADD : ST_OP_REMOVE,
                       .attribute = ST_STR(ST_DOCUMENT_MODE),
                       .value = ST_STR(ST_MODE_EXECUTABLE)};
    st_tracked_add(t, op, &(struct st_buf){0});
}

int st_tracked_update_mode(struct st_tracked *t, enum st_mode_origin origin)
{
    struct st_file_entry *e = t->e;
    if (!shares_mode(e) || e->is_dropped)
        return STRATA_OK;

    bool on_disk = st_file_has_executable_bit(t->path);
    bool has_changed = on_disk != e->file.is_executable;
    bool is_edit =
        origin == ST_MODE_OF_NEW_FILE || (has_changed && (on_disk || origin == ST_MODE_OF_WRITER));

    int code = STRATA_OK;
    if (on_disk != t->is_executable && is_edit) {
        st_tracked_collect_mode(t, on_disk);
        code = st_tracked_apply(t);
    } else if (on_disk != t->is_executable) {
        st_file_set_executable_bit(t->path, t->is_executable);
        on_disk = st_file_has_executable_bit(t->path); /* so a failure is never taken for an edit */
    }

    if (code == STRATA_OK && on_disk != e->file.is_executable) {
        e->file.is_executable = on_disk;
        st_files_changed(t->s, e);
    }
    return code;
}

/* Git's objects get the text of every tracked file, and anyone who can enter .git can read them. */
static void close_repository(strata *s, const char *private_file)
{
    struct st_pathname git_dir = st_path_in(s->files->root, ".git");
    if (!st_is_directory(git_dir.text) || st_file_is_owner_only(git_dir.text))
        return;

    st_repository_restrict(s->files->root);
    if (st_file_is_owner_only(git_dir.text))
        st_lib_notice(s, "closed %s to other users, because only you may read %s", git_dir.text,
                      private_file);
}

int st_tracked_update_readers(struct st_tracked *t, bool may_open)
{
    struct st_file_entry *e = t->e;
    if (e->is_dropped)
        return STRATA_OK;

    bool on_disk = st_file_is_owner_only(t->path);
    bool was_closed = on_disk && !e->file.is_owner_only, was_opened = !on_disk && may_open;
    if (on_disk || t->is_owner_only)
        close_repository(t->s, e->path);

    int code = STRATA_OK;
    if (on_disk != t->is_owner_only && (was_closed || was_opened)) {
        struct st_op op = {.kind = on_disk ? ST_OP_ADD : ST_OP_REMOVE,
                           .attribute = ST_STR(ST_DOCUMENT_READERS),
                           .value = ST_STR(ST_READERS_OWNER)};
        st_tracked_add(t, op, &(struct st_buf){0});
        code = st_tracked_apply(t);
    } else if (t->is_owner_only && !on_disk) {
        st_file_make_owner_only(t->path);
        on_disk = st_file_is_owner_only(t->path); /* so a failure is never taken for an edit */
    }

    if (code == STRATA_OK && on_disk != e->file.is_owner_only) {
        e->file.is_owner_only = on_disk;
        st_files_changed(t->s, e);
    }
    return code;
}
