/*
 * queue_file_patch.c - makes the next version of an adopted queue by replacing a few of its lines. See queue_file.h.
 *
 * Reading the whole file and all its tasks costs far more than the command that has changed one. This gives the
 * result of st_queue_file_write() for the common changes, and declines all others.
 */
#include "engine/markdown/queue_file.h"

#include <stdlib.h>

/* Each one costs a search of the text. */
#define REPLACEMENTS_MAX 64

struct replacement {
    struct st_str old; /* within the text */
    struct st_str new;
};

struct patching {
    struct st_view_call call;
    const struct st_rendering *kept;
    struct st_queue_changes changes;
    struct st_rendering *out;
    struct replacement list[REPLACEMENTS_MAX];
    size_t count;
};

/* Both texts end with a newline. False: the old one does not stand in the file exactly once. */
static bool replace(struct patching *p, struct st_str old, struct st_str new)
{
    struct st_str text = st_queue_version_text(p->kept);
    const char *at = memmem(text.p, text.n, old.p, old.n);
    if (at == NULL || p->count == REPLACEMENTS_MAX)
        return false;

    struct st_str behind = st_text_from(text, (size_t)(at - text.p) + old.n);
    p->list[p->count++] = (struct replacement){{at, old.n}, st_view_keep(&p->call, new)};
    return memmem(behind.p, behind.n, old.p, old.n) == NULL;
}

/* A task's line as the file has it: without the bullet, which is the owner's, and with its newline. */
static struct st_str box_to_end(const struct st_rendering *r, size_t i)
{
    struct st_str line = st_rendering_line(r, i);
    line.n++;
    return st_text_from(line, strlen("- "));
}

static bool renew_line(struct patching *p, size_t i, struct st_str number)
{
    struct st_queue_task task;
    if (!st_queue_file_add_task(&p->call, number, p->out, &task) || p->out->failed)
        return false;

    /* A change of one twin can change which one has the line. */
    if (task.summary.twin.shares_key || st_task_folded(&task.summary))
        return false;

    struct st_str old = box_to_end(p->kept, i), new = box_to_end(p->out, i);
    return st_str_equal(old, new) || (!p->changes.has_state_sections && replace(p, old, new));
}

static void copy_line(struct patching *p, size_t i)
{
    const struct st_render_line *line = &p->kept->lines[i];
    for (size_t k = 0; k < line->dot_count; k++)
        st_rendering_add_dot(p->out, p->kept->dots[line->dot_first + k]);
    st_rendering_add_line(p->out, st_rendering_line(p->kept, i));
}

static bool add_task_lines(struct patching *p)
{
    size_t changed_count = 0;
    for (size_t i = 0; i < p->kept->line_count && p->kept->lines[i].size > 0; i++) {
        struct st_str line = st_rendering_line(p->kept, i), number;
        if (!st_task_line_seq(line, &number))
            return false;

        /* A claim ends without a record. */
        bool has_changed = st_map_get(p->changes.tasks, 0, number) != 0;
        changed_count += has_changed;
        if (!has_changed && st_text_find(line, "[claimed:") == NULL)
            copy_line(p, i);
        else if (!renew_line(p, i, number))
            return false;
    }
    return changed_count == p->changes.tasks->count;
}

static bool count_version(struct patching *p)
{
    ST_AUTO(st_buf_release) struct st_buf old = st_buf_new(), new = st_buf_new();
    st_queue_marker_add(&old, "", p->changes.version);
    st_queue_marker_add(&new, "", p->changes.version + 1);
    return !old.failed && !new.failed &&replace(p, st_buf_str(&old), st_buf_str(&new));
}

static int compare_places(const void *one, const void *other)
{
    const struct replacement *a = one, *b = other;
    return (a->old.p > b->old.p) - (a->old.p < b->old.p);
}

static void add_text(struct patching *p)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_str rest = st_queue_version_text(p->kept);
    qsort(p->list, p->count, sizeof *p->list, compare_places);
    for (const struct replacement *r = p->list; r < p->list + p->count; r++) {
        st_buf_add_str(&text, st_take_front(&rest, (size_t)(r->old.p - rest.p)));
        st_buf_add_str(&text, r->new);
        rest = st_text_from(rest, r->old.n);
    }
    st_buf_add_str(&text, rest);

    st_rendering_add_line(p->out, ST_STR(""));
    rest = st_buf_str(&text);
    for (struct st_str line; st_line_next(&rest, &line);)
        st_rendering_add_line(p->out, line);
    p->out->failed |= text.failed;
}

bool st_queue_file_patch(const struct st_view_source *src, const struct st_rendering *kept,
                         struct st_queue_changes changes, struct st_rendering *out)
{
    struct patching p = {st_view_call_begin(src, NULL), kept, changes, .out = out};
    st_rendering_release(out);
    st_rendering_init(out);

    bool is_patched = add_task_lines(&p) && count_version(&p) && p.call.code == ST_OK;
    if (is_patched)
        add_text(&p);
    return st_view_call_end(&p.call) == ST_OK && is_patched && !out->failed;
}
