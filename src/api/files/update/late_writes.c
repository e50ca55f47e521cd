/* late_writes.c - records what a program writes to a file after Strata has replaced that file. See displaced.c. */
#include "api/files/update/late_writes.h"

#include "api/files/decision/decision.h"
#include "api/files/disk/displaced.h"
#include "api/files/disk/replacing.h"
#include "api/files/saves/file_update.h"
#include "api/files/versions/stored_text.h"
#include "api/files/views/views.h"
#include "engine/merge/line_merge.h"

#include <inttypes.h>

struct texts {
    struct st_str read, late; /* of the displaced file */
    struct st_str now;        /* of the file in its place */
};

/* The block names its own base. Around the block, the late text counts. */
static int into_view(strata *s, struct st_file_entry *e, struct texts t)
{
    ST_AUTO(st_buf_release) struct st_buf was = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf is = st_buf_new();
    int code = STRATA_OK;
    st_blocks_outside(t.read, &was);
    st_blocks_outside(t.now, &is);
    /* An adopted queue puts back what the late writer has not seen. */
    bool merges = st_view_find(e->view.name) == &st_view_adopted_queue;
    bool other_text = is.failed || !st_str_equal(st_buf_str(&was), st_buf_str(&is));
    if ((other_text && !merges) || st_checksum(t.now.p, t.now.n) != e->content || e->looked_ns == 0)
        code = st_files_put_aside(s, e->path, t.now, "a slow program has written over it");
    return code == STRATA_OK ? st_view_absorb(s, e, t.late, t.now) : code;
}

static int into_document(strata *s, struct st_file_entry *e, struct texts t)
{
    ST_AUTO(st_buf_release) struct st_buf merged = st_buf_new();
    size_t overlaps;
    if (e->file.held || memchr(t.late.p, '\0', t.late.n) != NULL) /* the merge cannot read UTF-16 */
        return STRATA_INVALID;
    if (st_lines_merge(t.read, t.late, t.now, ST_KEEP_BOTH, &merged, &overlaps) != ST_OK)
        return st_lib_no_memory(s);
    if (overlaps > 0 && st_stored_is_code(e->path, e->is_whole, t.now))
        return STRATA_INVALID;

    /* An overlap would bring back the old lines of a log that was rotated. But its writer has only appended. */
    bool has_whole_lines = t.read.n > 0 && t.read.p[t.read.n - 1] == '\n';
    if (overlaps > 0 && has_whole_lines && st_text_has_prefix(t.late, t.read) &&
        !st_text_has_prefix(t.now, t.read)) {
        st_buf_reset(&merged);
        st_buf_add_str(&merged, t.now);
        if (t.now.n > 0 && t.now.p[t.now.n - 1] != '\n')
            st_buf_add_char(&merged, '\n');
        st_buf_add_str(&merged, st_text_from(t.late, t.read.n));
    }
    if (merged.failed)
        return st_lib_no_memory(s);
    return st_document_absorb(s, e, st_buf_str(&merged), t.now);
}

static struct st_str saved_part(const char *path, const struct st_file_stamp *stamp, struct texts t)
{
    struct st_open_file_facts file = {path, t.late, .was_empty = t.read.n == 0,
                                      .unchanged_ns = st_clock_ns(ST_CLOCK_WALL) - stamp->mtime_ns};
    if (st_text_has_prefix(t.late, t.read))
        file.kept_size = t.read.n;

    struct st_str saved;
    return st_decide_saved_part(&file, &saved) ? saved : t.read;
}

static bool record(strata *s, const struct st_displaced *d)
{
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf late = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new();
    struct st_file_entry *e = st_files_entry(s, d->path);
    struct st_file_stamp stamp;
    char path[ST_PATH_SIZE];
    if (st_files_read(s, st_displaced_name(s, d->inode, ".read").text, &note, NULL) != STRATA_OK ||
        st_files_read(s, st_displaced_name(s, d->inode, "").text, &late, &stamp) != STRATA_OK)
        return false;
    struct texts t = {.read = st_buf_str(&note), .late = st_buf_str(&late)};
    (void)st_take_until(&t.read, '\n');
    bool has_tracked_file = e != NULL && e->kind == ST_ENTRY_FILE && e->content != 0;
    if (d->is_open && has_tracked_file)
        t.late = saved_part(d->path, &stamp, t);
    if (!st_str_equal(t.late, st_buf_str(&late)))
        stamp.mtime_ns = 0;

    if (!st_str_equal(t.read, t.late)) {
        if (e == NULL || st_files_path(s, e->path, path) != STRATA_OK ||
            st_files_read(s, path, &now, NULL) != STRATA_OK)
            return false;
        t.now = st_buf_str(&now);
        if ((e->kind == ST_ENTRY_VIEW ? into_view(s, e, t) : into_document(s, e, t)) != STRATA_OK)
            return false;
    }
    return d->over || st_displaced_note(s, d->path, &stamp, t.late, true);
}

/* Moves the file itself, so that its writer can go on. */
static void move_aside(strata *s, const struct st_displaced *d)
{
    const struct st_env *env = s->log.env;
    struct st_pathname dir = st_path_in(s->log.dir, "views/aside");
    struct st_pathname to =
        st_path_in(dir.text, "late-%" PRIu64 "-%" PRId64, d->inode, d->mtime_ns);
    env->mkdir(env->ctx, dir.text);
    if (env->rename(env->ctx, st_displaced_name(s, d->inode, "").text, to.text) < 0)
        return;
    st_lib_notice(s, "%s: a program wrote to it after Strata replaced it; that text is in %s",
                  d->path, to.text);
    st_displaced_forget(s, d->inode);
}

/* The late text is merged with the file in its place. So that file must not be half written either. */
static bool must_wait(strata *s, const struct st_displaced *d)
{
    struct st_file_entry *e = st_files_entry(s, d->path);
    if (e == NULL || e->kind != ST_ENTRY_FILE)
        return false;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    return st_files_path(s, e->path, t.path) == STRATA_OK &&
           st_file_writers(t.path) == ST_WRITERS_SOME && !st_tracked_is_as_left(&t);
}

static void settle(strata *s, const struct st_displaced *d)
{
    if (d->changed && must_wait(s, d))
        return;
    if (d->changed && !record(s, d))
        move_aside(s, d);
    else if (d->over)
        st_displaced_forget(s, d->inode);
}

void st_late_writes_record(strata *s)
{
    (void)st_displaced_survey(s, settle);
}
