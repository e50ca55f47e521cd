/*
 * view_staleness.c - which views the newest records can have changed.
 *
 * Rendering a view of a thousand lines costs more than the rest of a command. Most commands write
 * one record, about something else. So this reads our log backwards from its end, which needs no
 * index. If a process has received records, or written more than the limits below, all views are
 * rendered.
 */
#include "api/files/views/view_staleness.h"

#include <stdlib.h>

/* The most records to check. A command usually writes one. */
#define RECORDS_MAX 64
/* And their bytes, from the end of the log. */
#define LOOK_SIZE (64u * 1024)

/* The end of the tail's segment, up to `size` bytes. */
static size_t read_end(strata *s, const struct st_tail *tail, char *buf, size_t size)
{
    const struct st_env *env = s->log.env;
    char path[ST_PATH_SIZE];
    struct st_fault fault;
    size_t want = tail->offset < size ? (size_t)tail->offset : size;
    if (st_segment_path(&fault, path, s->log.dir, st_log_writer(&s->log), tail->segment) != ST_OK)
        return 0;
    int fd = env->open(env->ctx, path, ST_OPEN_READ);
    ssize_t n = fd >= 0 ? env->pread(env->ctx, fd, buf, want, tail->offset - want) : -1;
    if (fd >= 0)
        env->close(env->ctx, fd);
    return n == (ssize_t)want ? want : 0;
}

/* The last line of *text, with its newline; takes it off. */
static bool last_line(struct st_str *text, struct st_str *line)
{
    if (text->n == 0 || text->p[text->n - 1] != '\n')
        return false;
    const char *before = memrchr(text->p, '\n', text->n - 1);
    if (before == NULL)
        return false; /* it may begin before what was read */
    *line = (struct st_str){before + 1, (size_t)(text->p + text->n - (before + 1))};
    text->n -= line->n;
    return true;
}

/* Whether the records after `counter` can have changed a view; true if that is not known. */
static bool moved_since(strata *s, const struct st_view *view, uint64_t counter,
                        const struct st_tail *tail)
{
    struct st_record_scratch scratch;
    char *buf = NULL;
    bool moved = false;
    if (tail->counter < counter || tail->counter - counter > RECORDS_MAX ||
        tail->segment > counter + 1 || (buf = malloc(LOOK_SIZE)) == NULL)
        return true;
    struct st_str text = {buf, read_end(s, tail, buf, LOOK_SIZE)}, line;
    st_record_scratch_init(&scratch, st_alloc_libc());
    for (uint64_t at = tail->counter; !moved && at > counter; at--) {
        struct st_record r = {0};
        moved = !last_line(&text, &line) || st_record_decode(line, &scratch, &r) != ST_OK ||
                r.dot.counter != at;
        for (size_t k = 0; !moved && k < r.op_count; k++)
            moved = r.ops[k].kind == ST_OP_SEEN || r.ops[k].kind == ST_OP_UNKNOWN ||
                    view->shows(&r.ops[k]);
    }
    st_record_scratch_release(&scratch);
    free(buf);
    return moved;
}

bool st_files_moved(strata *s, const struct st_file_entry *e, const struct st_tail *tail)
{
    const struct st_file_list *r = &s->files->registry;
    uint64_t epoch = st_log_writer(&s->log).epoch, counter = r->epoch == epoch ? r->counter : 0;
    if (e->view.shown_epoch == epoch && e->view.shown_counter > counter)
        counter = e->view.shown_counter;
    else if (r->epoch != epoch)
        return true;
    const struct st_view *view = st_view_find(e->view.name);
    return view == NULL || moved_since(s, view, counter, tail);
}
