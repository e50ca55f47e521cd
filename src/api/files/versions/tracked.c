/*
 * tracked.c - tracked files: texts that people and agents edit with any editor.
 *
 * A file shows the merge of its saves (versions/file_merge.h). If it has changed, the difference
 * is recorded as an edit (edits.c). The file then gets the shared text, with the edits of
 * other authors. The work tree's list notes what each file shows: how many edits, and in which
 * form.
 *
 * This file reads the shared text and that note. file_update.c takes the steps.
 */
#include "api/files/versions/tracked.h"

#include "api/facts/facts.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/stored_bytes.h"
#include "base/os/job_note.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct st_tracked st_tracked_begin_unlisted(strata *s, const char *path)
{
    struct st_tracked t = {.s = s, .author = s->files->agent, .file = st_buf_new()};
    snprintf(t.entity, sizeof t.entity, ST_DOCUMENT_PREFIX "%s", path);
    return t;
}

struct st_tracked st_tracked_begin_reading(strata *s, struct st_str entity)
{
    struct st_tracked t = {.s = s, .author = "", .file = st_buf_new()};
    snprintf(t.entity, sizeof t.entity, "%.*s", (int)entity.n, entity.p);
    return t;
}

uint64_t st_tracked_rules(const struct st_tracked *t)
{
    return st_format_is_current(t->s) ? ST_RULES_CURRENT : ST_RULES_SECOND;
}

const char *st_tracked_name(const struct st_tracked *t)
{
    return t->entity + strlen(ST_DOCUMENT_PREFIX);
}

struct st_tracked st_tracked_begin(strata *s, struct st_file_entry *e)
{
    struct st_tracked t = st_tracked_begin_unlisted(s, e->path);
    t.e = e;
    return t;
}

struct st_tracked st_tracked_begin_update(strata *s, struct st_file_entry *e)
{
    struct st_tracked t = st_tracked_begin(s, e);
    struct st_shown shown;
    t.reads_recent = !e->file.held && e->content != 0 && st_shown_parse(e->file.base, &shown);
    return t;
}

void st_tracked_end(struct st_tracked *t)
{
    st_document_release(&t->text);
    st_file_merge_release(&t->merge);
    st_conflicts_release(&t->conflicts);
    st_resets_release(&t->resets);
    st_buf_release(&t->file);
    st_file_ops_release(&t->ops);
}

bool st_tracked_caller_may_track(const struct st_tracked *t)
{
    struct st_job_note job;
    return !st_job_note_of_caller(t->s->log.dir, t->s->agent, &job);
}

bool st_tracked_is_adopted(const struct st_tracked *t)
{
    bool is_adopting =
        t->s->files->is_adopting || t->e->file.is_job_edit || t->e->file.awaits_adoption;
    return is_adopting && t->e->content == 0 && t->e->file.base[0] == '\0';
}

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
    t->e->file.base = base;
    t->e->file.last = end;
    st_files_changed(t->s, t->e);
    return STRATA_OK;
}

bool st_tracked_base(struct st_tracked *t, struct st_shown *out)
{
    struct st_dot dot;
    struct st_past_op past;
    *out = (struct st_shown){0};
    if (st_shown_parse(t->e->file.base, out))
        return out->edits == t->now.edits || !st_resets_lack_text(&t->resets, out->edits);
    /* An entry of version 0.1.0 has the dot of a version. Find the number of that edit. */
    if (!st_dot_parse(st_str_of(t->e->file.base), &dot) || st_lib_begin(t->s) != STRATA_OK)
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
    return st_shown_parse(t->e->file.base, &base) && base.edits == t->now.edits &&
           base.form == t->now.form;
}

/* --- reading ---------------------------------------------------------------------------------- */

static enum st_code load_lines(const struct st_tracked *t, uint64_t from, uint64_t edits,
                               struct st_document *out)
{
    const struct st_checkpoint *checkpoint = st_resets_find(&t->resets, edits);
    if (checkpoint != NULL)
        edits = checkpoint->edits;
    return st_document_read_recent(st_index_kv(t->s->index), st_str_of(t->entity), from, edits,
                                   st_alloc_libc(), out);
}

enum st_code st_tracked_load_text(const struct st_tracked *t, uint64_t from, uint64_t edits,
                                  struct st_document *out)
{
    enum st_code code = load_lines(t, from, edits, out);
    return code == ST_OK ? st_file_merge_show(t, out) : code;
}

int st_tracked_read_since(struct st_tracked *t, uint64_t from, uint64_t edits,
                          struct st_document *out)
{
    *out = (struct st_document){0};
    if (edits == 0 && t->now.edits == 0)
        return STRATA_OK;

    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;
    return st_lib_end_with(t->s, st_tracked_load_text(t, from, edits, out));
}

int st_tracked_read_unmerged(struct st_tracked *t, uint64_t edits, struct st_document *out)
{
    int code = st_lib_begin(t->s);
    return code == STRATA_OK ? st_lib_end_with(t->s, load_lines(t, edits, edits, out)) : code;
}

int st_tracked_read_at(struct st_tracked *t, uint64_t edits, struct st_document *out)
{
    return st_tracked_read_since(t, t->reads_recent ? edits : 0, edits, out);
}

int st_tracked_read_history(struct st_tracked *t)
{
    t->reads_recent = false;
    if (t->text.horizon == 0)
        return STRATA_OK;

    struct st_document whole;
    int code = st_tracked_read_since(t, 0, t->text.edits, &whole);
    st_document_release(code == STRATA_OK ? &t->text : &whole);
    if (code == STRATA_OK)
        t->text = whole;
    return code;
}

static enum st_code read_member(struct st_tracked *t, const char *attribute, const char *member,
                                bool *is_there)
{
    struct st_attribute set;
    enum st_code code = st_attribute_read(st_index_kv(t->s->index), st_str_of(t->entity),
                                          st_str_of(attribute), &t->s->read, &set);
    *is_there = false;
    for (size_t i = 0; code == ST_OK && i < set.count; i++)
        *is_there |= st_str_equal(set.items[i].value, st_str_of(member));
    return code;
}

enum st_code st_tracked_load_facts(struct st_tracked *t)
{
    struct st_str name = st_str_of(t->entity);
    const struct st_kv *kv = st_index_kv(t->s->index);
    enum st_code got = st_document_edits(kv, name, &t->s->read, &t->now.edits, &t->now.latest);
    if (got == ST_OK)
        got = st_document_form(kv, name, st_alloc_libc(), &t->now.form);
    if (got == ST_OK)
        got = st_file_presence_read(kv, name, &t->s->read, &t->presence);
    if (got == ST_OK)
        got = read_member(t, ST_DOCUMENT_MODE, ST_MODE_EXECUTABLE, &t->is_executable);
    if (got == ST_OK)
        got = read_member(t, ST_DOCUMENT_READERS, ST_READERS_OWNER, &t->is_owner_only);
    if (got == ST_OK)
        got = st_resets_read(kv, name, st_alloc_libc(), &t->resets);
    t->now.at = st_index_applied(t->s->index);
    return got;
}

int st_tracked_look(struct st_tracked *t)
{
    int code = st_lib_begin(t->s);
    return code == STRATA_OK ? st_lib_end_with(t->s, st_tracked_load_facts(t)) : code;
}

static enum st_code load_current(struct st_tracked *t)
{
    ST_AUTO(st_buf_release) struct st_buf notes = st_buf_new();
    enum st_code code = st_tracked_load_facts(t);
    uint64_t edits = t->now.edits;
    if (code == ST_OK && edits > 0)
        code = st_file_merge_read(t, &notes);
    if (code == ST_OK && edits > 0)
        code = load_lines(t, t->reads_recent ? edits : 0, edits, &t->text);
    if (code != ST_OK)
        return code;

    /* A deletion names the CRDT's lines, and not those of the merge. If a reset has removed those of a
     * concurrent save, they prove nothing. */
    bool has_all_lines = !t->merge.is_full || !t->merge.has_merged;
    t->is_deleted =
        t->merge.is_dropped || (has_all_lines && st_document_is_deleted(&t->text, &t->presence));
    code = st_file_merge_show(t, &t->text);
    return code == ST_OK ? st_file_merge_store_notes(t->s, &notes) : code;
}

int st_tracked_read(struct st_tracked *t)
{
    st_document_release(&t->text);
    t->text = (struct st_document){0};
    int code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(t->s, load_current(t));
    if (code == STRATA_OK && t->conflicts.count > 0 && st_tracked_is_code(t))
        t->conflicts.unit = ST_MERGE_CLEAN_HUNKS;
    return code;
}

int st_tracked_file_at(struct st_tracked *t, uint64_t edits, unsigned form, struct st_buf *out)
{
    ST_AUTO(st_document_release) struct st_document text = {0};
    int code = st_tracked_read_since(t, edits, edits, &text);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    st_document_text(&text, &lines);
    st_form_put_on(st_buf_str(&lines), form, out);
    return lines.failed || out->failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_tracked_file_now(struct st_tracked *t, struct st_buf *out)
{
    st_document_text(&t->text, out);
    if (out->failed)
        return st_lib_no_memory(t->s);

    /* Usually the lines are the file, and a large one is not worth a second copy. */
    struct st_str text = st_buf_str(out);
    if (t->now.form == 0 && !st_stored_has_pointer(text) && !st_stored_has_escapes(text))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf lines = *out;
    *out = st_buf_new();
    return st_tracked_bytes_of(t, st_buf_str(&lines), t->now.form, out);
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

bool st_document_base_moved(strata *s, struct st_file_entry *e)
{
    struct st_shown base;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    return !e->file.held && e->content != 0 && st_shown_parse(e->file.base, &base) &&
           st_tracked_look(&t) == STRATA_OK &&
           st_tracked_bytes_at(&t, base.edits, base.form, &t.file) == STRATA_OK &&
           (base.edits > t.now.edits || st_checksum(t.file.p, t.file.n) != e->content);
}
