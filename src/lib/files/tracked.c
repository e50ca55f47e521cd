/*
 * tracked.c - tracked files: texts that people and agents edit with any editor.
 *
 * A file shows the lines that all copies share (core/document.h). If it has changed, the difference
 * is recorded as an edit (tracked_edits.c). The file then gets the shared text, with the edits of
 * other authors. The work tree's list notes what each file shows: how many edits, and in which
 * form.
 */
#include "lib/files/tracked.h"

#include "markdown/code_fences.h"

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
    struct st_buf text;
    st_buf_init(&text, st_alloc_libc());
    st_buf_add_u64(&text, shown->edits);
    st_buf_add_char(&text, ':');
    st_buf_add_u64(&text, shown->form);
    st_buf_add_char(&text, ':');
    st_dot_add(&text, shown->at);
    st_buf_add_char(&text, '\0');
    const char *base = text.failed ? NULL : st_file_list_text(r, text.p);
    st_buf_reset(&text);
    if (last != NULL)
        st_lines_add(&text, (struct st_lines_id){last->run, last->line, last->line});
    st_buf_add_char(&text, '\0');
    const char *end = text.failed ? NULL : st_file_list_text(r, text.p);
    st_buf_release(&text);
    if (base == NULL || end == NULL)
        return st_lib_no_memory(t->s);
    t->e->base = base;
    t->e->last = end;
    t->s->files->changed = true;
    return STRATA_OK;
}

/* Version 0.1.0 noted the dot of a version. Finds the number of that edit. */
static bool find_version(struct st_tracked *t, uint64_t *edits)
{
    struct st_dot dot;
    uint64_t number = 0;
    struct st_index_entry entry;
    struct st_record r;
    if (!st_dot_parse(st_str_of(t->e->base), &dot) || st_lib_begin(t->s) != STRATA_OK)
        return false;
    struct st_buf key;
    st_buf_init(&key, st_alloc_libc());
    st_key_register(&key, st_str_of(t->entity), ST_STR(ST_DOCUMENT_TEXT));
    bool found = false;
    enum st_code code =
        key.failed ? ST_NO_MEMORY : st_index_head(t->s->index, st_buf_str(&key), &number);
    for (*edits = t->now.edits; code == ST_OK && number != 0 && !found; --*edits) {
        code = st_index_entry(t->s->index, number, &entry);
        if (code == ST_OK)
            code = st_index_record(t->s->index, &entry, &r);
        found = code == ST_OK && st_dot_compare(r.dot, dot) == 0;
        number = entry.previous;
        if (found)
            break;
    }
    st_buf_release(&key);
    st_lib_end(t->s);
    return found;
}

bool st_tracked_base(struct st_tracked *t, struct st_shown *out)
{
    *out = (struct st_shown){0};
    return st_shown_parse(t->e->base, out) || find_version(t, &out->edits);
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
    st_lib_end(t->s);
    return got == ST_OK ? STRATA_OK : st_lib_index_fault(t->s, got);
}

int st_tracked_look(strata *s, const char *entity, struct st_shown *out)
{
    struct st_str name = st_str_of(entity);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code got = st_document_edits(kv, name, &s->read, &out->edits, &out->latest);
    if (got == ST_OK)
        got = st_document_form(kv, name, st_alloc_libc(), &out->form);
    out->at = st_index_applied(s->index);
    st_lib_end(s);
    return got == ST_OK ? STRATA_OK : st_lib_index_fault(s, got);
}

int st_tracked_read(struct st_tracked *t)
{
    st_document_release(&t->text);
    int code = st_tracked_look(t->s, t->entity, &t->now);
    /* Edits that arrive between the two reads are left for the next update. */
    return code == STRATA_OK ? st_tracked_read_at(t, t->now.edits, &t->text) : code;
}

int st_tracked_file(struct st_tracked *t, const struct st_document *text, unsigned form,
                    struct st_buf *out)
{
    struct st_buf lines;
    st_buf_init(&lines, st_alloc_libc());
    st_document_text(text, &lines);
    st_form_put_on(st_buf_str(&lines), form, out);
    bool failed = lines.failed || out->failed;
    st_buf_release(&lines);
    return failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

/* --- the file --------------------------------------------------------------------------------- */

static int shows_now(struct st_tracked *t, const struct st_shown *shown)
{
    const struct st_document *d = &t->text;
    if (d->span_count == 0)
        return st_tracked_shows(t, shown, NULL);
    const struct st_span *span = &d->spans[d->span_count - 1];
    struct st_line_id last = {d->runs[span->run].id, span->first + span->count - 1};
    return st_tracked_shows(t, shown, &last);
}

/* Edits that are each right can leave a code block open together; so can a merge in Git. */
static void check_fences(struct st_tracked *t, struct st_str before, struct st_str after)
{
    size_t line = st_fence_unpaired(after);
    if (line > 0 && (t->merged || st_fence_unpaired(before) == 0))
        st_lib_notice(t->s, "%s:%zu: a code block lacks a fence after a merge; check it",
                      t->e->path, line);
}

/* Writes the text into the file, until no other process writes in between. `file`: what the file
 * has. */
static int write_file(struct st_tracked *t, struct st_buf *file, bool missing)
{
    int code = STRATA_OK;
    bool done = false;
    for (int i = 0; code == STRATA_OK && !done && i < ST_FILES_TRIES; i++) {
        struct st_buf next, displaced;
        struct st_shown shown = t->now;
        st_buf_init(&next, st_alloc_libc());
        st_buf_init(&displaced, st_alloc_libc());
        code = st_tracked_file(t, &t->text, t->now.form, &next);
        bool same = code == STRATA_OK && st_str_equal(st_buf_str(&next), st_buf_str(file));
        if (code == STRATA_OK && (!same || missing))
            code = st_files_replace(t->s, t->e, t->path, st_buf_str(&next), st_buf_str(file),
                                    &displaced);
        if (code == STRATA_OK) {
            check_fences(t, st_buf_str(file), st_buf_str(&next));
            code = shows_now(t, &shown);
            done = true;
        } else if (code == ST_CONFLICT) {
            /* The displaced text is an edit of what the file showed before. */
            code = st_tracked_record(t, st_buf_str(&displaced));
            if (code == STRATA_OK)
                code = st_tracked_shows(t, &shown, NULL);
            st_buf_reset(file);
            st_buf_add_str(file, st_buf_str(&next));
            missing = false;
        }
        st_buf_release(&next);
        st_buf_release(&displaced);
    }
    return code;
}

static void document_name(const struct st_file_entry *e, char entity[ST_NAME_SIZE_MAX + 1])
{
    snprintf(entity, ST_NAME_SIZE_MAX + 1, ST_DOCUMENT_PREFIX "%s", e->path);
}

int st_tracked_begin(strata *s, struct st_file_entry *e, struct st_tracked *t)
{
    *t = (struct st_tracked){.s = s, .e = e, .author = s->files->agent};
    document_name(e, t->entity);
    return st_files_path(s, e->path, t->path);
}

static int begin(strata *s, struct st_file_entry *e, struct st_tracked *t)
{
    int code = st_tracked_begin(s, e, t);
    return code == STRATA_OK ? st_tracked_read(t) : code;
}

/* Records the file's text as an edit, unless Git has put it there. */
static int record_or_hold(struct st_tracked *t, struct st_str file,
                          const struct st_file_stamp *stamp)
{
    bool held = false, followed = t->e->content != 0 || t->e->base[0] != '\0';
    int code = st_tracked_receive_restored(t);
    if (code == STRATA_OK && followed)
        code = st_tracked_hold(t, file, stamp, &held);
    if (code != STRATA_OK || held)
        return code;
    code = st_tracked_record(t, file);
    t->e->held = false;
    return code;
}

/* Checks for an edit again: the file may have changed since the caller looked. */
int st_tracked_update(struct st_tracked *t, bool restore, bool take)
{
    strata *s = t->s;
    struct st_buf file;
    struct st_file_stamp stamp = {0};
    struct st_fault fault;
    st_buf_init(&file, st_alloc_libc());
    st_file_await_writers(s->log.env, t->path);
    enum st_code got = st_file_get(t->path, ST_FILE_SIZE_MAX, &file, &stamp, &fault);
    bool missing = got == ST_NOT_FOUND;
    int code = got == ST_OK || missing ? STRATA_OK : st_lib_fault(s, &fault);
    struct st_str is = st_buf_str(&file);
    bool edited = code == STRATA_OK && !missing &&
                  (t->e->content == 0 || st_checksum(is.p, is.n) != t->e->content);
    if (edited)
        code = take ? st_tracked_record(t, is) : record_or_hold(t, is, &stamp);
    if (code == STRATA_OK)
        code = st_tracked_join(t);
    if (code == STRATA_OK)
        code = st_tracked_drop_standins(t);
    if (restore)
        t->e->held = false;
    if (code == STRATA_OK && missing && !restore) {
        /* A checkout or a clean-up may have removed it. Leave it missing, and keep the text. */
        if (t->e->content != 0)
            st_lib_notice(s, "%s is gone; its text is kept, and `strata track %s` writes it again",
                          t->e->path, t->e->path);
        t->e->content = 0;
        s->files->changed = true;
    } else if (code == STRATA_OK && t->now.edits > 0) {
        if (!missing)
            st_files_looked(s, t->e, &stamp, is);
        if (!t->e->held)
            code = write_file(t, &file, missing);
    }
    /* Not earlier: after a kill or a full disk, the next command reads the same edit again. */
    if (code == STRATA_OK && t->marked)
        st_files_seen_drop(s, t->e->path);
    st_buf_release(&file);
    return code;
}

/* Whether the file shows the text as it is now. */
static int is_current(strata *s, const struct st_file_entry *e, bool *current)
{
    char entity[ST_NAME_SIZE_MAX + 1];
    struct st_shown base, now;
    document_name(e, entity);
    int code = st_tracked_look(s, entity, &now);
    *current = code == STRATA_OK && st_shown_parse(e->base, &base) && base.edits == now.edits &&
               base.form == now.form;
    return code;
}

/* A file that was just written counts as dirty, because its times prove nothing. Usually its
 * content is unchanged. */
static bool is_as_left(strata *s, struct st_file_entry *e)
{
    char path[ST_PATH_SIZE];
    struct st_buf file;
    struct st_file_stamp stamp;
    struct st_fault fault;
    st_buf_init(&file, st_alloc_libc());
    bool same = st_files_path(s, e->path, path) == STRATA_OK &&
                st_file_get(path, ST_FILE_SIZE_MAX, &file, &stamp, &fault) == ST_OK &&
                st_checksum(file.p, file.n) == e->content;
    if (same && stamp.ctime_ns + ST_STAMP_GRAIN_NS < st_clock_ns(ST_CLOCK_WALL))
        st_files_looked(s, e, &stamp, st_buf_str(&file));
    st_buf_release(&file);
    return same;
}

bool st_document_base_moved(strata *s, struct st_file_entry *e)
{
    struct st_tracked t;
    struct st_shown base;
    struct st_buf text;
    if (e->held || e->content == 0 || !st_shown_parse(e->base, &base))
        return false;
    st_buf_init(&text, st_alloc_libc());
    bool moved = st_tracked_begin(s, e, &t) == STRATA_OK &&
                 st_tracked_look(s, t.entity, &t.now) == STRATA_OK &&
                 st_tracked_read_at(&t, base.edits, &t.text) == STRATA_OK &&
                 st_tracked_file(&t, &t.text, base.form, &text) == STRATA_OK &&
                 (base.edits > t.now.edits || st_checksum(text.p, text.n) != e->content);
    st_document_release(&t.text);
    st_buf_release(&text);
    return moved;
}

int st_document_update(strata *s, struct st_file_entry *e, unsigned why)
{
    struct st_tracked t;
    bool current = false;
    if (why == ST_VIEW_STALE && e->held)
        return STRATA_OK;
    /* Most new records concern something else. Then no line is read. */
    int code = (why & ST_VIEW_FORCE) == 0 ? is_current(s, e, &current) : STRATA_OK;
    if (code != STRATA_OK || (current && (why == ST_VIEW_STALE || is_as_left(s, e))))
        return code;
    code = begin(s, e, &t);
    if (code == STRATA_OK)
        code = st_tracked_update(&t, (why & ST_VIEW_FORCE) != 0, false);
    st_document_release(&t.text);
    return code;
}

int st_document_take(strata *s, struct st_file_entry *e)
{
    struct st_tracked t;
    int code = begin(s, e, &t);
    /* As an edit of the text as it is now. */
    if (code == STRATA_OK && t.now.edits > 0)
        code = shows_now(&t, &t.now);
    e->held = false;
    e->content = 0;
    if (code == STRATA_OK)
        code = st_tracked_update(&t, false, true);
    st_document_release(&t.text);
    return code;
}

int st_document_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now)
{
    struct st_tracked t;
    struct st_buf file;
    st_buf_init(&file, st_alloc_libc());
    st_buf_add_str(&file, now);
    int code = begin(s, e, &t);
    if (code == STRATA_OK)
        code = st_tracked_record(&t, unseen);
    if (code == STRATA_OK && t.now.edits > 0)
        code = write_file(&t, &file, false);
    st_document_release(&t.text);
    st_buf_release(&file);
    return code;
}
