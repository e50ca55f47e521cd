/* hooks.c - makes the marks of writer_marks.h, for the hooks and for `track --seen`. */
#include "api/files/commands/tracking.h"
#include "api/files/decision/line_likeness.h"
#include "api/files/disk/replacing.h"
#include "api/files/disk/writer_marks.h"
#include "api/files/rules/new_folders.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/views/views.h"

/* One call, for the handle's agent. */
struct marking {
    strata *s;
    struct st_file_entry *e;
    struct st_tool_write write;
    struct st_file_marks marks;
    struct st_buf *kept; /* see st_hook_has_written(); may be NULL */
    bool has_rewritten;  /* this call has changed the text on disk */
};

static struct st_file_mark *own_call(struct marking *m)
{
    return st_file_marks_find(&m->marks, m->s->agent, true);
}

static void put_own(struct marking *m, enum st_file_mark_kind kind)
{
    struct st_file_mark mark = st_file_mark_of(m->s, m->e, kind, m->s->agent);
    if (kind == ST_MARK_WHOLE && m->write.text.p != NULL)
        mark.coming = st_checksum(m->write.text.p, m->write.text.n);
    st_file_marks_put(&m->marks, mark);
}

/* Records a save, so that the entry names the text on disk. Without a save it writes nothing: newer
 * lines would count as read. */
static int record_and_load(struct marking *m)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(m->s, m->e);
    int code = st_files_path(m->s, m->e->path, t.path);
    if (code == STRATA_OK && !st_tracked_is_as_left(&t)) {
        code = st_document_update(m->s, m->e, ST_VIEW_DIRTY);
        m->has_rewritten = m->e->content != st_checksum(t.file.p, t.file.n);
    }
    st_file_marks_load(m->s, m->e->path, &m->marks);
    return code;
}

/* --- the steps -------------------------------------------------------------------------------- */

static void end_call(struct marking *m)
{
    st_file_marks_drop(&m->marks, own_call(m));
}

/* The command ends with an update, and the read that follows would see its lines. So they come before the mark. */
static int update_file(struct marking *m)
{
    return st_document_update(m->s, m->e, ST_VIEW_STALE);
}

static void note_seen(struct marking *m)
{
    end_call(m);
    put_own(m, ST_MARK_SEEN);
}

static void begin_read(struct marking *m)
{
    put_own(m, ST_MARK_READING);
}

/* The agent has surely seen only the text from before its read. */
static void end_read(struct marking *m)
{
    const struct st_file_mark *call = own_call(m);
    if (call != NULL && call->kind == ST_MARK_READING && call->content != m->e->content) {
        struct st_file_mark before = *call;
        before.kind = ST_MARK_RACED;
        st_file_marks_put(&m->marks, before);
    } else if (m->has_rewritten) {
        st_file_marks_drop(&m->marks, st_file_marks_find(&m->marks, m->s->agent, false));
    } else {
        put_own(m, ST_MARK_READ);
    }
    end_call(m);
}

static void begin_write(struct marking *m)
{
    put_own(m, m->write.is_whole ? ST_MARK_WHOLE : ST_MARK_PATCH);
}

/* The hook before the write may be missing, or long ago. */
static int renew_write(struct marking *m)
{
    st_file_marks_load(m->s, m->e->path, &m->marks);
    struct st_file_mark *call = own_call(m);
    if (call == NULL || call->kind == ST_MARK_READING)
        begin_write(m);
    else
        call->time_ms = m->s->log.env->wall_ms(m->s->log.env->ctx);
    (void)st_file_marks_save(m->s, m->e->path, &m->marks);
    return STRATA_OK;
}

/* A file that cannot be read has kept nothing that the agent could be told. */
static void find_kept_lines(struct marking *m)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(m->s, m->e);
    if (st_files_path(m->s, m->e->path, t.path) == STRATA_OK && st_tracked_is_as_left(&t))
        (void)st_lines_add_surplus(st_buf_str(&t.file), m->write.text, "", m->kept);
}

static void end_write(struct marking *m)
{
    struct st_str text = m->write.text;
    end_call(m);
    if (text.p != NULL && st_checksum(text.p, text.n) == m->e->content)
        put_own(m, ST_MARK_READ);
    else if (text.p != NULL)
        find_kept_lines(m);
}

/* --- the calls -------------------------------------------------------------------------------- */

struct marking_steps {
    int (*prepare)(struct marking *m); /* before a save is recorded; may be NULL */
    void (*mark)(struct marking *m);   /* after that */
    struct st_buf *kept;
};

static int mark(strata *s, const char *given, struct st_tool_write write,
                struct marking_steps steps)
{
    if (s->agent[0] == '\0')
        return st_lib_fail(s, ST_USAGE, "marking a file as read needs an agent's name");
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    struct marking m = {s, .write = write, .kept = steps.kept};
    code = st_tracked_entry(s, given, &m.e);
    if (code == STRATA_OK && steps.prepare != NULL)
        code = steps.prepare(&m);
    if (code == STRATA_OK)
        code = record_and_load(&m);
    if (code == STRATA_OK) {
        steps.mark(&m);
        code = st_file_marks_save(s, m.e->path, &m.marks);
    }
    return st_files_end(s, code);
}

/* Most worktrees track nothing, and then a hook needs no lock. */
static int hook(strata *s, const char *given, struct st_tool_write write,
                struct marking_steps steps)
{
    int code = st_files_list(s);
    if (code != STRATA_OK)
        return code;
    return st_files_has_tracked(s->files) ? mark(s, given, write, steps) : STRATA_NOT_FOUND;
}

static const struct st_tool_write no_write;

/* A mark records the file, and reading it is no reason to do that before its folder is complete. */
static int read_hook(strata *s, const char *given, struct marking_steps steps)
{
    char path[ST_PATH_SIZE];
    bool waits = st_new_folders_are_waiting(s) && st_files_list(s) == STRATA_OK &&
                 st_files_relative_any(s, given, path) == STRATA_OK &&
                 st_files_entry(s, path) == NULL && st_new_folders_contain(s, path);
    return waits ? STRATA_NOT_FOUND : hook(s, given, no_write, steps);
}

int strata_file_seen(strata *s, const char *given)
{
    ST_ENTER(s);
    return mark(s, given, no_write, (struct marking_steps){update_file, .mark = note_seen});
}

int st_hook_will_read(strata *s, const char *given)
{
    return read_hook(s, given, (struct marking_steps){update_file, .mark = begin_read});
}

int st_hook_has_read(strata *s, const char *given)
{
    return read_hook(s, given, (struct marking_steps){.mark = end_read});
}

int st_hook_will_write(strata *s, const char *given, struct st_tool_write write)
{
    return hook(s, given, write, (struct marking_steps){.mark = begin_write});
}

int st_hook_has_written(strata *s, const char *given, struct st_tool_write write,
                        struct st_buf *kept)
{
    return hook(s, given, write, (struct marking_steps){renew_write, end_write, kept});
}

int st_hook_write_failed(strata *s, const char *given)
{
    return hook(s, given, no_write, (struct marking_steps){.mark = end_call});
}
