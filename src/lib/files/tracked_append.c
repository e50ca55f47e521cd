/*
 * tracked_append.c - appends a line to a tracked file. The line is recorded first, so it survives
 * whatever other processes do to the file.
 *
 * Usually the file is current and unedited. Then the work tree's list names the last line, and
 * there is no need to read the shared lines or to rewrite the file.
 */
#include "lib/files/tracked.h"

#include "markdown/text_edit.h"

/* Adds the lines behind `last`, or to an empty text. */
static int record(struct st_tracked *t, const struct st_line_id *last, struct st_str lines)
{
    struct st_file_ops ops = {0};
    struct st_buf place;
    struct st_line_place end = {.side = ST_SIDE_START};
    st_buf_init(&place, st_alloc_libc());
    if (last != NULL)
        end = (struct st_line_place){ST_SIDE_RIGHT, *last};
    st_line_place_add(&place, end);
    struct st_op op = {.kind = ST_OP_EDIT,
                       .entity = st_str_of(t->entity),
                       .place = st_buf_str(&place),
                       .value = lines};
    bool good = !place.failed && st_file_ops_add(&ops, st_str_of(t->author), &op, NULL, 0) &&
                ((t->now.form & ST_FORM_OPEN) == 0 ||
                 st_tracked_reform(t, t->now.form & ~(unsigned)ST_FORM_OPEN, &ops));
    int code = good ? st_tracked_write(t, &ops) : st_lib_no_memory(t->s);
    st_buf_release(&place);
    st_file_ops_release(&ops);
    return code;
}

/* --- without reading the text ----------------------------------------------------------------- */

/* Whether the file is current and its stamp unchanged. Then *last is its last line. */
static bool is_untouched(const struct st_tracked *t, struct st_line_id *last)
{
    struct st_shown base;
    struct st_file_stamp stamp;
    struct st_fault fault;
    struct st_lines_id line;
    struct st_str text = st_str_of(t->e->last);
    if (t->e->held || !st_shown_parse(t->e->base, &base) || base.edits != t->now.edits ||
        base.form != t->now.form || base.form != 0 || text.n == 0 || !st_lines_take(&text, &line) ||
        st_file_stamp_get(t->path, &stamp, &fault) != ST_OK ||
        !st_file_stamp_equal(&stamp, &t->e->stamp))
        return false;
    *last = (struct st_line_id){line.run, line.first};
    return true;
}

/* If the file is unchanged, appends the lines, sets *whole to the new content, and returns true. */
static bool add_to_file(const struct st_tracked *t, struct st_str lines, struct st_buf *whole)
{
    struct st_fault fault;
    struct st_file_stamp stamp;
    if (st_file_get(t->path, ST_FILE_SIZE_MAX, whole, &stamp, &fault) != ST_OK ||
        st_checksum(whole->p, whole->n) != t->e->content)
        return false;
    size_t size = whole->n;
    st_buf_add_str(whole, lines);
    st_buf_add_char(whole, '\n');
    struct st_appending file;
    if (whole->failed || !st_appending_open(&file, t->path, false))
        return false;
    bool good =
        st_appending_write(&file, t->path, (struct st_str){whole->p + size, whole->n - size});
    st_fd_close(&file.fd);
    return good;
}

/* *done: the file has the lines, and nothing else has changed. Otherwise it needs an update. */
static int show_line(struct st_tracked *t, struct st_str lines, bool *done)
{
    struct st_shown now;
    struct st_buf whole;
    struct st_file_stamp stamp;
    struct st_fault fault;
    *done = false;
    int code = st_tracked_look(t->s, t->entity, &now);
    bool latest = st_run_id_compare(now.latest.id, t->now.latest.id) != 0;
    if (code != STRATA_OK || now.edits != t->now.edits + 1 || now.form != t->now.form || !latest)
        return code;
    st_buf_init(&whole, st_alloc_libc());
    st_file_await_writers(t->s->log.env, t->path);
    if (add_to_file(t, lines, &whole)) {
        /* The file shows this now; what an editor has put there meanwhile is an edit of it. */
        struct st_line_id last = {now.latest.id, 0};
        for (size_t i = 0; i < lines.n; i++)
            last.line += lines.p[i] == '\n';
        code = st_tracked_shows(t, &now, &last);
        t->e->content = st_checksum(whole.p, whole.n);
        t->e->looked_ns = 0;
        st_buf_reset(&whole);
        *done = st_file_get(t->path, ST_FILE_SIZE_MAX, &whole, &stamp, &fault) == ST_OK &&
                st_checksum(whole.p, whole.n) == t->e->content;
        if (*done)
            st_files_looked(t->s, t->e, &stamp, st_buf_str(&whole));
    }
    st_buf_release(&whole);
    return code;
}

/* --- appending -------------------------------------------------------------------------------- */

static int append_slowly(struct st_tracked *t, struct st_str lines)
{
    struct st_line_id last;
    const char *author = t->author;
    t->author = t->s->files->agent;
    int code = st_tracked_read(t);
    if (code == STRATA_OK)
        code = st_tracked_update(t, true, false);
    t->author = author;
    const struct st_document *d = &t->text;
    if (code == STRATA_OK && d->span_count > 0) {
        const struct st_span *span = &d->spans[d->span_count - 1];
        last = (struct st_line_id){d->runs[span->run].id, span->first + span->count - 1};
    }
    if (code == STRATA_OK)
        code = record(t, d->span_count > 0 ? &last : NULL, lines);
    if (code == STRATA_OK)
        code = st_tracked_read(t);
    return code == STRATA_OK ? st_tracked_update(t, true, false) : code;
}

static int append(strata *s, struct st_file_entry *e, struct st_str lines)
{
    struct st_tracked t;
    struct st_line_id last;
    bool done = false;
    int code = st_tracked_begin(s, e, &t);
    if (code == STRATA_OK)
        code = st_tracked_check(&t, "the text to append", lines);
    if (s->agent[0] != '\0')
        t.author = s->agent;
    if (code == STRATA_OK)
        code = st_tracked_look(s, t.entity, &t.now);
    if (code == STRATA_OK && is_untouched(&t, &last)) {
        code = record(&t, &last, lines);
        if (code == STRATA_OK)
            code = show_line(&t, lines, &done);
        if (code == STRATA_OK && !done)
            code = st_tracked_read(&t);
        if (code == STRATA_OK && !done)
            code = st_tracked_update(&t, true, false);
    } else if (code == STRATA_OK) {
        code = append_slowly(&t, lines);
    }
    st_document_release(&t.text);
    return code;
}

/* The lines get the endings of the file, whatever they came with. */
int st_document_append(strata *s, struct st_file_entry *e, struct st_str text)
{
    struct st_buf lines;
    struct st_str line;
    st_buf_init(&lines, st_alloc_libc());
    while (st_line_next(&text, &line)) {
        st_buf_add_str(&lines, line);
        if (text.n > 0)
            st_buf_add_char(&lines, '\n');
    }
    int code = lines.failed ? st_lib_no_memory(s)
                            : append(s, e, lines.n > 0 ? st_buf_str(&lines) : ST_STR(""));
    st_buf_release(&lines);
    return code;
}
