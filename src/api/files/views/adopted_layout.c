/*
 * adopted_layout.c - records and reads the layout that all replicas of an adopted queue share. See
 * engine/markdown/queue_layout.h.
 */
#include "api/files/views/adopted_layout.h"

#include "api/files/recording/appending.h"
#include "api/files/recording/writers.h"
#include "api/files/saves/edits.h"
#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/stored_text.h"
#include "api/files/views/views.h"
#include "api/internal/front_sharing.h"
#include "base/git/git_layout.h"
#include "base/os/utf8_snprintf.h"

bool st_adopted_shares_layout(const strata *s, const struct st_file_entry *e)
{
    bool is_linked_worktree = st_exists(st_git_own_file(s->files->root, "commondir").text);
    return !e->view.committed && !is_linked_worktree;
}

bool st_adopted_is_shared(const strata *s, const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_VIEW && st_view_find(e->view.name) == &st_view_adopted_queue &&
           st_exists(st_path_in(s->log.dir, ST_SHARE_FILE).text) && st_adopted_shares_layout(s, e);
}

/* One read of the state. */
struct layout_read {
    struct st_view_source source;
    struct st_view_call call;
    struct st_queue_layout layout;
    struct st_layout_lines shown; /* with the merged prose */
    struct st_file_entry entry;   /* stands for the file that the prose does not have */
    struct st_tracked prose;
};

static struct st_str unescaped(struct st_view_call *c, struct st_str stored)
{
    st_buf_reset(&c->text);
    st_bytes_unescape(stored, &c->text);
    st_view_allocated(c, !c->text.failed);
    return st_view_keep(c, st_buf_str(&c->text));
}

static void weave_prose(struct layout_read *r)
{
    struct st_view_call *c = &r->call;
    const struct st_document *text = &r->prose.text;
    struct st_map past_lines = {0};
    for (size_t i = 0; i < text->run_count; i++)
        for (struct st_str rest = unescaped(c, text->runs[i].text), line;
             st_line_next(&rest, &line);)
            *st_map_at(&past_lines, 0, line) = true;

    st_document_text(text, &r->prose.file);
    st_layout_weave(c, &r->layout.lines, unescaped(c, st_buf_str(&r->prose.file)), &past_lines,
                    &r->shown);
    st_view_allocated(c, st_map_release(&past_lines) && !r->prose.file.failed);
}

/* Release *r in any case. */
static int begin_layout_read(strata *s, const struct st_file_entry *e, struct st_file_ops *ops,
                             struct layout_read *r)
{
    char entity[ST_NAME_SIZE_MAX + 1];
    unsigned channel = (uint32_t)st_checksum(e->view.subject, strlen(e->view.subject));
    st_format_whole(entity, sizeof entity, ST_QUEUE_PROSE_PREFIX "%08x/%s", channel, e->path);
    *r = (struct layout_read){
        .entry = {.kind = ST_ENTRY_FILE, .path = e->path, .file.base = "", .file.last = ""},
        .prose = st_tracked_begin_unlisted(s, entity + strlen(ST_DOCUMENT_PREFIX))};
    r->prose.e = &r->entry;
    r->prose.is_screened = true; /* as the file of a view */
    int code = st_tracked_read(&r->prose);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    r->source = st_view_source(s, e->view.subject);
    r->call = st_view_call_begin(&r->source, ops);
    st_layout_load(&r->call, e->path, st_log_writer(&s->log).replica, &r->layout);
    weave_prose(r);
    return STRATA_OK;
}

static void layout_read_release(struct layout_read *r)
{
    st_layout_lines_release(&r->shown);
    st_layout_release(&r->layout);
    st_view_call_end(&r->call);
    st_tracked_end(&r->prose);
}

/* The stored text of the prose in `f`; without that, of the prose that the replicas show. */
static struct st_str prose_of(struct layout_read *r, const struct st_queue_file *f)
{
    ST_AUTO(st_layout_lines_release) struct st_layout_lines lines = {0};
    ST_AUTO(st_buf_release) struct st_buf prose = st_buf_new(), stored = st_buf_new();
    if (f != NULL)
        st_layout_lines_of(&r->call, f, &lines);
    st_layout_prose(f != NULL ? &lines : &r->shown, &prose);
    st_bytes_escape(st_buf_str(&prose), &stored);
    st_view_allocated(&r->call, !prose.failed && !stored.failed);
    return st_view_keep(&r->call, st_buf_str(&stored));
}

/* A text without a base only adds lines to the layout. So each edit first gives the prose what it lacks. */
static int record_prose(struct layout_read *r, struct st_layout_edit edit)
{
    struct st_tracked *t = &r->prose;
    struct st_str shown = prose_of(r, edit.replaces_all ? edit.saved : NULL);
    struct st_str base = prose_of(r, edit.base), saved = prose_of(r, edit.saved);
    bool is_edit = edit.base != NULL && !st_str_equal(saved, base) && !st_str_equal(saved, shown);
    if (r->call.code != ST_OK)
        return st_lib_no_memory(t->s);
    if (!is_edit && !edit.replaces_all)
        return STRATA_OK;

    uint64_t edits = 0;
    int code = st_tracked_record_lines(t, shown, ST_ACTION_RECORD, ST_BASE_CURRENT, 0);
    if (code == STRATA_OK && is_edit && edit.is_typed)
        code = st_tracked_find(t, base, &edits);
    if (code != STRATA_OK || !is_edit)
        return code;
    if (edits > 0)
        return st_tracked_record_lines(t, saved, ST_ACTION_RECORD, ST_BASE_SHOWN, edits);

    struct st_save_base exact = {ST_BASE_GIT, .is_known = true, .own_text = base};
    return st_tracked_record_order(t, saved,
                                   &(struct st_file_order){ST_ACTION_RECORD, .base = exact});
}

int st_adopted_layout_record(strata *s, const struct st_file_entry *e, struct st_layout_edit edit,
                             struct st_layout_outcome *out)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    ST_AUTO(layout_read_release) struct layout_read r;
    int code = begin_layout_read(s, e, &ops, &r);
    if (code != STRATA_OK)
        return code;

    edit.replaces_all = edit.replaces_all && !r.layout.has_other_authors;
    out->has_replaced = edit.replaces_all;
    out->dropped = st_layout_record(&r.call, &r.layout, edit);
    code = st_lib_end_with(s, r.call.code);
    (void)st_view_presume_editor(s, e->path, &ops);

    /* Under an older format, other replicas may know only the layout. */
    if (code == STRATA_OK && st_format_is_current(s))
        code = record_prose(&r, edit);

    size_t written;
    return code == STRATA_OK && ops.count > 0 ? st_files_append(s, &ops, &written) : code;
}

/* The prose of the layout alone, whatever the merged one has lost. */
static struct st_str own_prose_of(struct layout_read *r)
{
    r->shown.count = 0;
    for (size_t i = 0; i < r->layout.lines.count; i++) {
        struct st_layout_line line = r->layout.lines.list[i];
        line.is_hidden = line.original != i;
        st_layout_lines_add(&r->call, &r->shown, line);
    }
    return prose_of(r, NULL);
}

/* After a kill, only the layout tells what is left to do. So it is written last. */
int st_adopted_layout_write(strata *s, const struct st_file_entry *e, const struct st_file_ops *ops)
{
    ST_AUTO(layout_read_release) struct layout_read r;
    int code = begin_layout_read(s, e, NULL, &r);
    if (code != STRATA_OK)
        return code;

    struct st_str shown = prose_of(&r, NULL);
    struct st_str base = own_prose_of(&r);
    st_layout_apply(&r.call, &r.layout, ops);
    struct st_str saved = own_prose_of(&r);
    code = st_lib_end_with(s, r.call.code);

    bool changes_prose = st_format_is_current(s) && !st_str_equal(base, saved);
    struct st_file_order order = {ST_ACTION_RECORD,
                                  .base = {ST_BASE_GIT, .is_known = true, .own_text = base}};
    if (code == STRATA_OK && changes_prose)
        code = st_tracked_record_lines(&r.prose, shown, ST_ACTION_RECORD, ST_BASE_CURRENT, 0);
    if (code == STRATA_OK && changes_prose)
        code = st_tracked_record_order(&r.prose, saved, &order);
    return code == STRATA_OK ? st_files_write_undo(s, ops) : code;
}

/* If `lacks` is not NULL and the layout lacks some of `local`, it only reports that. */
static int compose_once(strata *s, const struct st_file_entry *e, const struct st_queue_file *local,
                        bool *lacks, struct st_queue_version *out)
{
    ST_AUTO(layout_read_release) struct layout_read r;
    int code = begin_layout_read(s, e, NULL, &r);
    if (code != STRATA_OK)
        return code;

    if (lacks != NULL)
        *lacks = st_layout_lacks(&r.call, &r.layout, local);
    if (lacks == NULL || !*lacks)
        st_layout_compose(&r.call, &r.shown, local, out);
    return st_lib_end_with(s, r.call.code);
}

int st_adopted_layout_compose(strata *s, const struct st_file_entry *e,
                              const struct st_queue_file *local, struct st_queue_version *out)
{
    bool lacks = false;
    int code = compose_once(s, e, local, &lacks, out);
    if (code != STRATA_OK || !lacks)
        return code;

    struct st_layout_outcome ignored;
    code = st_adopted_layout_record(s, e, (struct st_layout_edit){.saved = local}, &ignored);
    return code == STRATA_OK ? compose_once(s, e, local, NULL, out) : code;
}
