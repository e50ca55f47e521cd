/*
 * queue_file_numbers.c - gives rewritten lines the ids of their tasks. See queue_file.h.
 *
 * An agent that writes the whole file from memory uses the numbers that it chose. If its 142 has become
 * task 143, that line would rename task 142, and its dependants would wait for the wrong task.
 */
#include "engine/markdown/queue_file.h"
#include "engine/markdown/queue_names.h"

enum scope {
    IN_PLACE,   /* the ids that have a line with their title */
    RENUMBERED, /* from a written number to the base's task, from 1 */
    BASE_LINE,
};

struct renumbering {
    struct st_view_call *call;
    const struct st_queue_version *base;
    struct st_map seen;
};

/* The base's task with this id, from 1, if it has the line's title; else 0. */
static size_t shown_alike(const struct renumbering *r, const struct st_file_task *task,
                          struct st_str id)
{
    size_t shown = st_map_get(&r->base->tasks, 0, id);
    if (shown == 0)
        return 0;

    const char *title = r->base->file.tasks[shown - 1].planned->item.title;
    return st_str_equal(st_str_of(title), st_str_of(task->planned->item.title)) ? shown : 0;
}

static bool note_renumbered(struct renumbering *r, const struct st_file_task *task)
{
    if (task->seq.n == 0 || st_map_get(&r->seen, IN_PLACE, task->seq))
        return false;

    for (struct st_str fits = st_queue_fits(r->call, task->seq), id;
         st_task_line_next(&fits, &id);) {
        size_t shown = shown_alike(r, task, id);
        if (shown != 0 && !st_map_get(&r->seen, IN_PLACE, id)) {
            *st_map_at(&r->seen, RENUMBERED, task->seq) = shown;
            return true;
        }
    }
    return false;
}

/* A new line may have been written with the plain id of the task. "key:142" cannot mean that line. */
static void add_id(const struct renumbering *r, struct st_str name, bool is_dependency,
                   struct st_buf *out)
{
    struct st_str number = st_text_trim(name, " #\\");
    size_t shown = st_map_get(&r->seen, RENUMBERED, number);
    struct st_str id = shown != 0 ? r->base->file.tasks[shown - 1].number : name;
    if (shown != 0 && is_dependency && st_text_find(id, "@") == NULL)
        st_buf_printf(out, "key:%.*s", (int)number.n, number.p);
    else
        st_buf_add_str(out, id);
}

static void add_ids(const struct renumbering *r, struct st_str names, bool are_dependencies,
                    struct st_buf *out)
{
    while (names.n > 0) {
        add_id(r, st_take_until(&names, ','), are_dependencies, out);
        if (names.n > 0)
            st_buf_add_char(out, ',');
    }
}

static void add_renumbered(const struct renumbering *r, struct st_str line, struct st_buf *out)
{
    while (line.n > 0) {
        struct st_str rest = line;
        bool names_tasks = st_take_text(&rest, "[seq:") || st_take_text(&rest, "[depends:") ||
                           st_take_text(&rest, "[parent:");
        if (names_tasks && st_text_find(rest, "]") != NULL) {
            st_buf_add(out, line.p, line.n - rest.n);
            add_ids(r, st_take_until(&rest, ']'), st_text_starts(line, "[depends:"), out);
            st_buf_add_char(out, ']');
            line = rest;
        } else {
            st_buf_add_char(out, line.p[0]);
            line = st_text_from(line, 1);
        }
    }
}

/* A line that is as Strata wrote it has ids already. */
static void add_text(struct renumbering *r, const struct st_queue_file *f, struct st_buf *out)
{
    for (size_t i = 0; i < r->base->file.line_count; i++)
        *st_map_at(&r->seen, BASE_LINE, r->base->file.lines[i].text) = true;

    for (size_t i = 0; i < f->line_count; i++) {
        const struct st_file_line *line = &f->lines[i];
        if (line->part == ST_PART_TASK && !st_map_get(&r->seen, BASE_LINE, line->text))
            add_renumbered(r, line->text, out);
        else
            st_buf_add_str(out, line->text);
        st_buf_add_char(out, '\n');
    }
}

void st_queue_file_renumber(struct st_view_call *c, const struct st_queue_file *f,
                            const struct st_queue_file *edited, const struct st_queue_version *base,
                            struct st_buf *out)
{
    struct renumbering r = {.call = c, .base = base};
    for (size_t i = 0; i < f->task_count; i++)
        if (shown_alike(&r, &f->tasks[i], f->tasks[i].seq) != 0)
            *st_map_at(&r.seen, IN_PLACE, f->tasks[i].seq) = true;

    size_t count = 0;
    for (size_t i = 0; i < f->task_count; i++)
        count += note_renumbered(&r, &f->tasks[i]);
    if (count > 0)
        add_text(&r, edited, out);
    st_view_allocated(c, st_map_release(&r.seen) && !out->failed);
}
