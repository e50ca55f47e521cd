/*
 * tracked.c - tracked files: texts that people and agents edit with any editor.
 *
 * A file shows the lines that all copies share (core/document.h). If it has changed, the difference
 * is recorded as an edit (tracked_edits.c). The file then gets the shared text, with the edits of
 * other authors. The work tree's list notes what each file shows: how many edits, and in which
 * form.
 */
#include "lib/files/tracked.h"

#include "lib/facts/facts.h"
#include "markdown/code_fences.h"
#include "store/system/job_note.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- what a file shows ------------------------------------------------------------------------ */

/* "<edits>:<form>:<dot>" */
bool st_shown_parse(const char *base, struct st_shown *out)
{
    char *rest;
    out->edits = strtoull(base, &rest, 10);
    if (rest == base || *rest != ':')
        return false;
    out->form = (unsigned)strtoul(rest + 1, &rest, 10);
    return *rest == ':' && st_dot_parse(st_str_of(rest + 1), &out->at);
}

int st_tracked_shows(struct st_tracked *t, const struct st_shown *shown,
                     const struct st_line_id *last)
{
    struct st_file_list *r = &t->s->files->registry;
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "%" PRIu64 ":%u:", shown->edits, shown->form);
    st_dot_add(&text, shown->at);
    const char *base = text.failed ? NULL : st_arena_text(&r->arena, st_buf_str(&text));
    st_buf_reset(&text);
    if (last != NULL)
        st_lines_add(&text, (struct st_lines_id){last->run, last->line, last->line});
    const char *end = text.failed ? NULL : st_arena_text(&r->arena, st_buf_str(&text));
    if (base == NULL || end == NULL)
        return st_lib_no_memory(t->s);
    t->e->base = base;
    t->e->last = end;
    t->s->files->changed = true;
    return STRATA_OK;
}

bool st_tracked_base(struct st_tracked *t, struct st_shown *out)
{
    struct st_dot dot;
    struct st_past_op past;
    *out = (struct st_shown){0};
    if (st_shown_parse(t->e->base, out))
        return true;
    /* An entry of version 0.1.0 has the dot of a version. Find the number of that edit. */
    if (!st_dot_parse(st_str_of(t->e->base), &dot) || st_lib_begin(t->s) != STRATA_OK)
        return false;
    enum st_code code = st_history_find(t->s, st_str_of(t->entity), ST_STR(ST_DOCUMENT_TEXT), dot,
                                        ST_ANY_OP, &past);
    st_lib_end(t->s);
    out->edits = t->now.edits - past.newer_count;
    return code == ST_OK;
}

bool st_tracked_is_current(const struct st_tracked *t)
{
    struct st_shown base;
    return st_shown_parse(t->e->base, &base) && base.edits == t->now.edits &&
           base.form == t->now.form;
}

/* --- reading ---------------------------------------------------------------------------------- */

int st_tracked_read_at(struct st_tracked *t, uint64_t edits, struct st_document *out)
{
    *out = (struct st_document){0};
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_document_read(st_index_kv(t->s->index), st_str_of(t->entity), edits,
                                        st_alloc_libc(), out);
    return st_lib_end_with(t->s, got);
}

int st_tracked_look(struct st_tracked *t)
{
    struct st_str name = st_str_of(t->entity);
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;
    const struct st_kv *kv = st_index_kv(t->s->index);
    enum st_code got = st_document_edits(kv, name, &t->s->read, &t->now.edits, &t->now.latest);
    if (got == ST_OK)
        got = st_document_form(kv, name, st_alloc_libc(), &t->now.form);
    t->now.at = st_index_applied(t->s->index);
    return st_lib_end_with(t->s, got);
}

int st_tracked_read(struct st_tracked *t)
{
    st_document_release(&t->text);
    int code = st_tracked_look(t);
    /* Edits that arrive between the two reads are left for the next update. */
    return code == STRATA_OK ? st_tracked_read_at(t, t->now.edits, &t->text) : code;
}

static int file_of(struct st_tracked *t, const struct st_document *text, unsigned form,
                   struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    st_document_text(text, &lines);
    st_form_put_on(st_buf_str(&lines), form, out);
    bool failed = lines.failed || out->failed;
    return failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

/* --- the file --------------------------------------------------------------------------------- */

int st_tracked_file_at(struct st_tracked *t, uint64_t edits, unsigned form, struct st_buf *out)
{
    ST_AUTO(st_document_release) struct st_document text = {0};
    int code = st_tracked_read_at(t, edits, &text);
    return code == STRATA_OK ? file_of(t, &text, form, out) : code;
}

struct st_line_place st_tracked_last(const struct st_tracked *t)
{
    const struct st_document *d = &t->text;
    if (d->span_count == 0)
        return (struct st_line_place){.side = ST_SIDE_START};
    const struct st_span *span = &d->spans[d->span_count - 1];
    return (struct st_line_place){ST_SIDE_RIGHT,
                                  {d->runs[span->run].id, span->first + span->count - 1}};
}

static int shows_now(struct st_tracked *t)
{
    struct st_line_place last = st_tracked_last(t);
    return st_tracked_shows(t, &t->now, last.side == ST_SIDE_START ? NULL : &last.line);
}

/* Edits that are each right can leave a code block open together; so can a merge in Git. */
static void check_fences(struct st_tracked *t, struct st_str before, struct st_str after)
{
    size_t line = st_fence_unpaired(after);
    if (line > 0 && (t->merged || st_fence_unpaired(before) == 0))
        st_lib_notice(t->s, "%s:%zu: a code block lacks a fence after a merge; check it",
                      t->e->path, line);
}

/* Writes the text into the file, until no other process writes in between. */
static int write_file(struct st_tracked *t, bool missing)
{
    int code = STRATA_OK;
    bool done = false, raced = false;
    for (int i = 0; code == STRATA_OK && !done && i < ST_FILES_TRIES; i++) {
        struct st_buf next = st_buf_new(), displaced = st_buf_new();
        struct st_str had = st_buf_str(&t->file);
        struct st_shown shown = t->now;
        code = file_of(t, &t->text, t->now.form, &next);
        if (code == STRATA_OK && (missing || !st_str_equal(st_buf_str(&next), had)))
            code = st_files_replace(t->s, t->e, t->path, st_buf_str(&next), had, &displaced);
        if (code == STRATA_OK) {
            check_fences(t, had, st_buf_str(&next));
            code = shows_now(t);
            done = true;
        } else if (code == ST_CONFLICT) {
            /* The displaced text is an edit of what the file showed before. */
            code = st_tracked_record(t, st_buf_str(&displaced));
            if (code == STRATA_OK)
                code = st_tracked_shows(t, &shown, NULL);
            missing = false;
            raced = true;
        }
        st_buf_release(&displaced);
        st_buf_release(&t->file);
        t->file = next;
    }
    if (code == STRATA_OK && raced)
        st_files_displaced_done(t->s, t->path);
    return code;
}

struct st_tracked st_tracked_begin(strata *s, struct st_file_entry *e)
{
    struct st_tracked t = {.s = s, .e = e, .author = s->files->agent, .file = st_buf_new()};
    snprintf(t.entity, sizeof t.entity, ST_DOCUMENT_PREFIX "%s", e->path);
    return t;
}

void st_tracked_end(struct st_tracked *t)
{
    st_document_release(&t->text);
    st_buf_release(&t->file);
}

bool st_tracked_caller_may_track(const struct st_tracked *t)
{
    struct st_job_note job;
    return !st_job_note_of_caller(t->s->log.dir, t->s->agent, &job);
}

/* Records the file's text as an edit, unless Git has put it there. */
static int record_or_hold(struct st_tracked *t)
{
    bool held = false, followed = t->e->content != 0 || t->e->base[0] != '\0';
    int code = st_tracked_receive_restored(t);
    if (code == STRATA_OK && followed)
        code = st_tracked_hold(t, &held);
    if (code != STRATA_OK || held)
        return code;
    code = st_tracked_record(t, st_buf_str(&t->file));
    t->e->held = false;
    return code;
}

/* Checks for an edit again: the file may have changed since the caller looked. */
int st_tracked_update(struct st_tracked *t, bool restore, bool take)
{
    strata *s = t->s;
    int code = st_files_path(s, t->e->path, t->path);
    if (code == STRATA_OK)
        code = st_tracked_read(t);
    if (code != STRATA_OK)
        return code;
    st_file_await_writers(s->log.env, t->path);
    code = st_files_read(s, t->path, &t->file, &t->stamp);
    bool missing = code == STRATA_NOT_FOUND;
    struct st_str is = st_buf_str(&t->file);
    if (code == STRATA_OK && (t->e->content == 0 || st_checksum(is.p, is.n) != t->e->content))
        code = take ? st_tracked_record(t, is) : record_or_hold(t);
    if (code == STRATA_OK || missing)
        code = st_tracked_join(t);
    if (code == STRATA_OK)
        code = st_tracked_drop_standins(t);
    if (restore)
        t->e->held = false;
    if (code == STRATA_OK && missing && !restore) {
        /* A checkout or a clean-up may have removed it. Leave it missing, and keep the text. */
        if (t->e->content != 0 && st_tracked_caller_may_track(t))
            st_lib_notice(s, "%s is gone; its text is kept, and `strata track %s` writes it again",
                          t->e->path, t->e->path);
        t->e->content = 0;
        s->files->changed = true;
    } else if (code == STRATA_OK && t->now.edits > 0) {
        if (!missing)
            st_files_looked(s, t->e, &t->stamp, is);
        if (!t->e->held)
            code = write_file(t, missing);
    }
    /* Not earlier: after a kill or a full disk, the next command reads the same edit again. */
    if (code == STRATA_OK && t->marked)
        (void)st_files_seen_set(s, t->e->path, "");
    return code;
}

bool st_tracked_is_as_left(struct st_tracked *t)
{
    return st_files_read(t->s, t->path, &t->file, &t->stamp) == STRATA_OK &&
           st_checksum(t->file.p, t->file.n) == t->e->content;
}

bool st_document_base_moved(strata *s, struct st_file_entry *e)
{
    struct st_shown base;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    return !e->held && e->content != 0 && st_shown_parse(e->base, &base) &&
           st_tracked_look(&t) == STRATA_OK &&
           st_tracked_file_at(&t, base.edits, base.form, &t.file) == STRATA_OK &&
           (base.edits > t.now.edits || st_checksum(t.file.p, t.file.n) != e->content);
}

int st_document_update(strata *s, struct st_file_entry *e, unsigned why)
{
    if (why == ST_VIEW_STALE && e->held)
        return STRATA_OK;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    int code = st_tracked_look(&t);
    bool force = (why & ST_VIEW_FORCE) != 0, current = !force && st_tracked_is_current(&t);
    /* Most new records concern something else. Then no line is read. */
    if (code != STRATA_OK || (current && why == ST_VIEW_STALE))
        return code;
    /* A file that was just written counts as dirty, because its times prove nothing. Usually its
     * content is unchanged. */
    if (!current || st_files_path(s, e->path, t.path) != STRATA_OK || !st_tracked_is_as_left(&t))
        code = st_tracked_update(&t, force, false);
    else if (t.stamp.ctime_ns + ST_STAMP_GRAIN_NS < st_clock_ns(ST_CLOCK_WALL))
        st_files_looked(s, e, &t.stamp, st_buf_str(&t.file));
    return code;
}

int st_document_take(strata *s, struct st_file_entry *e)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    int code = st_tracked_look(&t);
    /* As an edit of the text as it is now. */
    if (code == STRATA_OK && t.now.edits > 0)
        code = st_tracked_shows(&t, &t.now, NULL);
    e->held = false;
    e->content = 0;
    return code == STRATA_OK ? st_tracked_update(&t, false, true) : code;
}

int st_document_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    st_buf_add_str(&t.file, now);
    int code = st_files_path(s, e->path, t.path);
    if (code == STRATA_OK)
        code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = st_tracked_record(&t, unseen);
    if (code == STRATA_OK && t.now.edits > 0)
        code = write_file(&t, false);
    return code;
}
