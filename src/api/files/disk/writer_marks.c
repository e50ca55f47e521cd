/* writer_marks.c - see writer_marks.h. */
#include "api/files/disk/writer_marks.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Far more than ST_MARKS_MAX lines. Bytes. */
#define MARKS_SIZE_MAX (256u * 1024)

bool st_file_mark_is_of_call(const struct st_file_mark *mark)
{
    return mark->kind == ST_MARK_READING || mark->kind == ST_MARK_WHOLE ||
           mark->kind == ST_MARK_PATCH || mark->kind == ST_MARK_DONE;
}

bool st_file_mark_shown(struct st_tracked *t, const struct st_file_mark *mark, struct st_shown *out)
{
    strata *s = t->s;
    if (!st_shown_parse(mark->base, out) || !st_fork_keeps(&s->log, out->at) ||
        st_resets_lack_text(&t->resets, out->edits))
        return false;

    /* A mark can outlive a restore, and then name a text that the agent never read. */
    struct st_file_entry seen = {
        .path = t->e->path, .content = mark->content, .file.base = mark->base};
    return out->at.writer.epoch == st_log_writer(&s->log).epoch ||
           !st_document_base_moved(s, &seen);
}

/* --- the list --------------------------------------------------------------------------------- */

struct st_file_mark *st_file_marks_find(struct st_file_marks *marks, const char *agent,
                                        bool of_call)
{
    for (struct st_file_mark *mark = marks->list; mark < marks->list + marks->count; mark++)
        if (strcmp(mark->agent, agent) == 0 && st_file_mark_is_of_call(mark) == of_call)
            return mark;
    return NULL;
}

void st_file_marks_drop(struct st_file_marks *marks, struct st_file_mark *mark)
{
    if (mark == NULL)
        return;
    marks->count--;
    memmove(mark, mark + 1, (size_t)(marks->list + marks->count - mark) * sizeof *mark);
}

void st_file_marks_put(struct st_file_marks *marks, struct st_file_mark mark)
{
    st_file_marks_drop(marks,
                       st_file_marks_find(marks, mark.agent, st_file_mark_is_of_call(&mark)));
    if (marks->count == ST_MARKS_MAX)
        st_file_marks_drop(marks, marks->list);
    marks->list[marks->count++] = mark;
}

struct st_file_mark st_file_mark_of(strata *s, const struct st_file_entry *e,
                                    enum st_file_mark_kind kind, const char *agent)
{
    struct st_file_mark mark = {kind, .time_ms = s->log.env->wall_ms(s->log.env->ctx),
                                .content = e->content};
    snprintf(mark.agent, sizeof mark.agent, "%s", agent);
    snprintf(mark.base, sizeof mark.base, "%s", e->file.base[0] != '\0' ? e->file.base : "-");
    return mark;
}

/* --- its file --------------------------------------------------------------------------------- */

struct st_pathname st_file_marks_path(const char *home, const char *path)
{
    return st_path_in(home, "marks/%016" PRIx64, st_checksum(path, strlen(path)));
}

static bool parse(const char *line, struct st_file_mark *mark)
{
    _Static_assert(ST_AGENT_SIZE_MAX == 64 && ST_ID_SIZE == 80, "the widths in the format");
    char kind;
    int size = 0;
    *mark = (struct st_file_mark){0};
    if (sscanf(line, "%c %64s %" SCNu64 " %" SCNx64 " %" SCNx64 ":%79s%n", &kind, mark->agent,
               &mark->time_ms, &mark->coming, &mark->content, mark->base, &size) != 6)
        return false;

    mark->kind = (enum st_file_mark_kind)kind;
    for (; mark->own_count < ST_OWN_RANGES_MAX; mark->own_count++) {
        struct st_edit_range *range = &mark->own[mark->own_count];
        line += size;
        if (sscanf(line, " %" SCNu64 "-%" SCNu64 "%n", &range->first, &range->last, &size) != 2)
            break;
    }
    return st_agent_check(st_str_of(mark->agent)) == ST_OK;
}

void st_file_marks_load(strata *s, const char *path, struct st_file_marks *out)
{
    char *text = st_file_read(st_file_marks_path(s->files->home, path).text, MARKS_SIZE_MAX, NULL);
    out->count = 0;
    for (char *rest = text; rest != NULL;) {
        struct st_file_mark mark;
        if (parse(strsep(&rest, "\n"), &mark))
            st_file_marks_put(out, mark);
    }
    free(text);
}

void st_file_marks_forget(strata *s, const char *path)
{
    (void)st_file_remove(st_file_marks_path(s->files->home, path).text);
}

int st_file_marks_save(strata *s, const char *path, const struct st_file_marks *marks)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (const struct st_file_mark *m = marks->list; m < marks->list + marks->count; m++) {
        st_buf_printf(&text, "%c %s %" PRIu64 " %" PRIx64 " %" PRIx64 ":%s", (char)m->kind,
                      m->agent, m->time_ms, m->coming, m->content, m->base);
        for (size_t i = 0; i < m->own_count; i++)
            st_buf_printf(&text, " %" PRIu64 "-%" PRIu64, m->own[i].first, m->own[i].last);
        st_buf_add_char(&text, '\n');
    }

    const struct st_env *env = s->log.env;
    struct st_fault fault;
    env->mkdir(env->ctx, st_path_in(s->files->home, "marks").text);
    if (marks->count > 0 && !text.failed &&
        st_file_put(env, st_file_marks_path(s->files->home, path).text, st_buf_str(&text), false,
                    &fault) == ST_OK)
        return STRATA_OK;

    st_file_marks_forget(s, path); /* marks that are out of date are worse than none */
    if (marks->count == 0)
        return STRATA_OK;
    return st_lib_fail(s, ST_NO_SPACE, "cannot mark %s as read; is the disk full?", path);
}

/* --- after a save ----------------------------------------------------------------------------- */

/* False: there is no room. */
static bool add_own_edits(struct st_file_mark *mark, struct st_edit_range edits)
{
    if (edits.last < edits.first)
        return true;

    if (mark->own_count > 0 && mark->own[mark->own_count - 1].last + 1 == edits.first) {
        mark->own[mark->own_count - 1].last = edits.last;
        return true;
    }
    if (mark->own_count == ST_OWN_RANGES_MAX)
        return false;
    mark->own[mark->own_count++] = edits;
    return true;
}

/* An agent knows what it has written, but not the lines that Strata has merged in. */
static void advance_announced(struct st_tracked *t, struct st_file_marks *marks)
{
    const struct st_file_writer *writer = &t->writer;
    struct st_file_mark *write = st_file_marks_find(marks, writer->agent, true);
    struct st_file_mark *read = st_file_marks_find(marks, writer->agent, false);
    if (write == NULL)
        return;

    bool had_read_all = read != NULL && read->own_count == 0 && read->content == writer->replaced;
    bool knows_save = write->kind == ST_MARK_WHOLE || had_read_all;
    bool knows_file = knows_save && t->e->content == writer->content;
    write->kind = ST_MARK_DONE;
    if (knows_file) {
        st_file_marks_put(marks, st_file_mark_of(t->s, t->e, ST_MARK_READ, writer->agent));
    } else if (read != NULL) {
        read->kind = read->kind == ST_MARK_RACED ? ST_MARK_RACED : ST_MARK_READ;
        if (!add_own_edits(read, (struct st_edit_range){writer->first_edit, writer->last_edit}))
            st_file_marks_drop(marks, read);
    }
}

void st_file_marks_advance(struct st_tracked *t)
{
    struct st_file_marks marks;
    if (t->writer.agent[0] == '\0')
        return;

    st_file_marks_load(t->s, t->e->path, &marks);
    struct st_file_mark *read = st_file_marks_find(&marks, t->writer.agent, false);
    if (t->writer.is_announced)
        advance_announced(t, &marks);
    else if (read != NULL)
        read->kind = strcmp(t->writer.agent, t->s->agent) == 0 ? ST_MARK_USED : ST_MARK_SPENT;
    (void)st_file_marks_save(t->s, t->e->path, &marks);
}
