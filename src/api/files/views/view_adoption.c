/*
 * view_adoption.c - adopts a file, gives a queue back, and tells the owner of a queue view of --adopt.
 *
 * <state>/views/aside/<hash of the file's path>-before-adoption has the bytes that the file had.
 * <home>/outside-<hash of the file's path> has the number of tasks that were last reported to stand
 * outside of a view's block.
 */
#include "api/files/views/view_adoption.h"

#include "api/files/disk/replacing.h"
#include "api/files/views/views.h"
#include "base/util/text_encoding.h"
#include "engine/markdown/queue_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static struct st_pathname earlier_text(const strata *s, const char *path)
{
    return st_path_in(s->log.dir, "views/aside/%016" PRIx64 "-before-adoption",
                      st_checksum(path, strlen(path)));
}

/* --- adopting --------------------------------------------------------------------------------- */

static int keep_earlier_text(strata *s, const char *path, struct st_str bytes)
{
    const struct st_env *env = s->log.env;
    struct st_fault fault;
    env->mkdir(env->ctx, st_path_in(s->log.dir, "views/aside").text);
    enum st_code code = st_file_put_shared(env, earlier_text(s, path).text, bytes, true, &fault);
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}

/* Appends the text without what only the block of a queue view has. */
static void add_without_block(struct st_str text, const char *subject, struct st_buf *out)
{
    char key[ST_BLOCK_KEY_SIZE];
    st_view_key(&st_view_queue, subject, key);
    for (struct st_str line; st_line_next(&text, &line);) {
        bool is_marker = st_block_mark(line, key, NULL) != ST_MARK_NONE;
        if (is_marker || st_view_queue.classify(line) == ST_LINE_FIXED)
            continue;
        st_buf_add_line(out, line);
    }
}

/* Changes the plain text of a file, and appends the result in the file's form. */
static int rewrite(strata *s, struct st_str bytes, const struct st_file_entry *e, bool adopting,
                   struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf changed = st_buf_new();
    struct st_text_form form;
    struct st_str text = st_text_decode(bytes, &form, &store);
    if (adopting && form.bad_line != 0)
        return st_lib_fail(s, ST_INVALID, "line %zu of %s %s", form.bad_line, e->path,
                           st_text_problem(&form));

    if (strcmp(e->view.name, ST_ADOPTED_HEARTBEAT) == 0)
        st_buf_add_str(&changed, text);
    else if (adopting)
        add_without_block(text, e->view.subject, &changed);
    else
        st_queue_file_rename(text, NULL, &changed);
    st_text_encode(st_buf_str(&changed), &form, out);
    return store.failed || changed.failed || out->failed ? st_lib_no_memory(s) : STRATA_OK;
}

int st_view_adopt(strata *s, struct st_file_entry *e, strata_adoption *out)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    char path[ST_PATH_SIZE];
    int code = st_files_path(s, e->path, path);
    if (code == STRATA_OK)
        code = st_files_read(s, path, &file, NULL);
    if (code == STRATA_OK || code == STRATA_NOT_FOUND)
        code = rewrite(s, st_buf_str(&file), e, true, &text);
    if (code == STRATA_OK)
        code = keep_earlier_text(s, path, st_buf_str(&file));
    if (code == STRATA_OK)
        code = st_view_update_from(s, e, st_buf_str(&text), st_buf_str(&file), out);
    if (code != STRATA_OK)
        return code;

    out->earlier_text = st_arena_text(&s->arena, st_str_of(earlier_text(s, path).text));
    return out->earlier_text != NULL ? STRATA_OK : st_lib_no_memory(s);
}

/* --- giving the file back --------------------------------------------------------------------- */

static int read_earlier_text(strata *s, const char *path, struct st_buf *out)
{
    int code = st_files_read(s, earlier_text(s, path).text, out, NULL);
    if (code != STRATA_NOT_FOUND)
        return code;
    st_lib_fail(s, ST_NOT_FOUND, "the earlier text of %s is not in %s/views/aside", path,
                s->log.dir);
    return st_lib_hint(s, "if the project has moved, look there for a name with `before-adoption`");
}

int st_view_give_back(strata *s, struct st_file_entry *e, bool restore)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf next = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf displaced = st_buf_new();
    char path[ST_PATH_SIZE];
    int code = st_files_path(s, e->path, path);
    if (code == STRATA_OK)
        code = st_view_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
    /* A text that Strata cannot read must not keep the file adopted for ever. */
    if (code == STRATA_OK || code == STRATA_INVALID)
        code = st_files_read(s, path, &file, NULL);
    if (code != STRATA_OK)
        return code;

    if (restore)
        code = read_earlier_text(s, path, &next);
    else
        code = rewrite(s, st_buf_str(&file), e, false, &next);
    if (code == STRATA_OK && restore)
        code = st_files_put_aside(s, path, st_buf_str(&file), "it gets its earlier text");
    if (code == STRATA_OK)
        code =
            st_files_replace(s, e, path, st_buf_str(&next), false, st_buf_str(&file), &displaced);
    if (code != ST_CONFLICT)
        return code;

    code = st_files_put_aside(s, path, st_buf_str(&displaced), "it was edited at the same moment");
    if (code == STRATA_OK)
        st_files_displaced_done(s, path);
    return code;
}

/* --- tasks outside of a block ----------------------------------------------------------------- */

static size_t count_outside(struct st_str text)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file f = {0};
    size_t count = 0;
    if (st_queue_file_read(text, &f) != ST_OK)
        return 0;
    for (size_t i = 0; i < f.task_count; i++)
        count += f.tasks[i].planned->item.key != NULL;
    return count;
}

void st_view_note_outside(strata *s, const struct st_file_entry *e, struct st_str text)
{
    struct st_pathname note =
        st_path_in(s->files->home, "outside-%016" PRIx64, st_checksum(e->path, strlen(e->path)));
    char digits[24] = "0";
    bool is_new_view = e->view.rendering[0] == '\0';
    if (st_file_head(note.text, digits, sizeof digits) < 0 || is_new_view)
        strcpy(digits, "0");
    size_t reported = strtoull(digits, NULL, 10);
    size_t count = count_outside(text);
    if (count == reported)
        return;

    struct st_fault ignored; /* at worst, the note is given again */
    snprintf(digits, sizeof digits, "%zu\n", count);
    (void)st_file_put(s->log.env, note.text, st_str_of(digits), false, &ignored);
    if (count < reported)
        return;

    const char *file = strcmp(e->path, st_view_queue.file) != 0 ? e->path : "";
    const char *file_option = file[0] != '\0' ? " --file " : "";
    const char *channel_option = e->view.subject[0] != '\0' ? " --channel " : "";
    st_lib_notice(s,
                  "%s: %zu %s outside the view's block, where Strata ignores tasks; to adopt the "
                  "whole file: `strata view add queue --adopt%s%s%s%s`",
                  e->path, count, count == 1 ? "task is" : "tasks are", file_option, file,
                  channel_option, e->view.subject);
}
