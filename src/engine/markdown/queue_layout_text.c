/* queue_layout_text.c - the text of an adopted queue that a layout describes. See queue_layout.h. */
#include "engine/markdown/queue_layout.h"

#include <stdlib.h>

/* --- text that was never recorded ------------------------------------------------------------- */

/* Without a layout, Strata writes a plain list, by number. */
static bool has_own_order(const struct st_layout_lines *lines)
{
    uint64_t last = 0;
    for (size_t i = 0; i < lines->count; i++) {
        const struct st_layout_line *line = &lines->list[i];
        struct st_str digits = line->task;
        uint64_t number = 0;
        if (line->kind != ST_LAYOUT_TASK || !st_take_digits(&digits, ST_NUMBER_MAX, &number))
            continue;
        if (number < last || !st_str_equal(line->text, ST_STR("- ")))
            return true;
        last = number;
    }
    return false;
}

bool st_layout_lacks(struct st_view_call *c, const struct st_queue_layout *layout,
                     const struct st_queue_file *f)
{
    ST_AUTO(st_layout_lines_release) struct st_layout_lines lines = {0};
    struct st_map stored = {0};
    st_layout_lines_of(c, f, &lines);
    for (size_t i = 0; i < layout->lines.count; i++)
        *st_map_at(&stored, 0, layout->lines.list[i].text) = true;

    bool lacks = !layout->is_recorded && has_own_order(&lines);
    for (size_t i = 0; i < lines.count && !lacks; i++) {
        const struct st_layout_line *line = &lines.list[i];
        bool is_text = line->kind != ST_LAYOUT_TASK && !st_layout_is_blank(line);
        if (is_text && !st_map_get(&stored, 0, line->text))
            lacks = line->kind == ST_LAYOUT_VIEW || !st_layout_was_removed(layout, line->text);
    }
    st_view_allocated(c, st_map_release(&stored));
    return lacks;
}

/* --- composing -------------------------------------------------------------------------------- */

/* These give an index from 1: the first two of the local file, the last of the layout. */
enum composing_scope { LOCAL_TASK, LOCAL_BLOCK, FIRST_NOTE };

struct composing {
    struct st_view_call *call;
    const struct st_layout_lines *lines;
    const struct st_queue_file *local;
    struct st_map index;
    size_t *next_note; /* for each note: the next one of its task, from 1 */
    struct st_rendering *kept;
    struct st_buf text;
    bool after_blank;
    bool left_gap; /* a line was left out since the last one */
};

static void index_local_lines(struct composing *w)
{
    ST_AUTO(st_layout_lines_release) struct st_layout_lines lines = {0};
    st_layout_lines_of(w->call, w->local, &lines);
    for (size_t i = 0; i < lines.count; i++) {
        const struct st_layout_line *line = &lines.list[i];
        if (line->kind == ST_LAYOUT_TASK)
            *st_map_at(&w->index, LOCAL_TASK, line->task) = line->at + 1;
        else if (line->kind == ST_LAYOUT_VIEW)
            *st_map_at(&w->index, LOCAL_BLOCK, line->text) = line->at + 1;
    }

    /* A copy of a task's old line is prose, and would be taken for the task. So that gets its new line. */
    struct st_str number;
    for (size_t i = 0; i < w->lines->count; i++)
        if (st_task_line_seq(w->lines->list[i].text, &number))
            *st_map_at(&w->index, LOCAL_TASK, number) = 0;
}

static void index_notes(struct composing *w)
{
    for (size_t number = w->lines->count; number > 0; number--) {
        const struct st_layout_line *line = &w->lines->list[number - 1];
        if (line->kind != ST_LAYOUT_NOTE || line->is_hidden)
            continue;
        size_t *first = st_map_at(&w->index, FIRST_NOTE, line->task);
        w->next_note[number - 1] = *first;
        *first = number;
    }
}

/* The blank lines on both sides of a line that is left out become one. */
static void add_text_line(struct composing *w, struct st_str line)
{
    bool is_blank = st_line_trim(line).n == 0;
    if (is_blank && w->after_blank && w->left_gap)
        return;
    st_buf_add_line(&w->text, line);
    w->after_blank = is_blank;
    w->left_gap = false;
}

/* A task's line from its box on; "" if there is no such task. It will be written anew, so an old one serves. */
static struct st_str box_and_title(struct composing *w, struct st_str number)
{
    struct st_view_call *c = w->call;
    size_t local = st_map_get(&w->index, LOCAL_TASK, number);
    if (local != 0)
        return w->local->lines[local - 1].read->text;

    struct st_queue_task task;
    if (!st_queue_task_read(c, st_queue_entity(c, number), NULL, &task))
        return ST_STR("");
    st_buf_reset(&c->text);
    st_task_line_add(&c->text, &task.line);
    if (!st_view_allocated(c, !c->text.failed))
        return ST_STR("");
    return st_text_from(st_buf_str(&c->text), strlen("- "));
}

static void add_task(struct composing *w, const struct st_layout_line *task)
{
    struct st_str line = box_and_title(w, task->task);
    if (line.n == 0) {
        w->left_gap = true;
        return;
    }

    st_rendering_add_line(w->kept, line);
    st_buf_add_str(&w->text, task->text);
    add_text_line(w, line);
    size_t note = st_map_get(&w->index, FIRST_NOTE, task->task);
    for (; note != 0; note = w->next_note[note - 1])
        add_text_line(w, w->lines->list[note - 1].text);
}

/* Two replicas may each have placed a block with this name, and it appears only once. */
static void add_block(struct composing *w, struct st_str name)
{
    const struct st_queue_file *f = w->local;
    size_t *first = st_map_at(&w->index, LOCAL_BLOCK, name);
    w->left_gap = true;
    if (*first == 0)
        return;
    for (size_t at = *first - 1; at < f->line_count && f->lines[at].part == ST_PART_FOREIGN; at++)
        add_text_line(w, f->lines[at].text);
    *first = 0;
}

static void add_layout(struct composing *w)
{
    for (size_t i = 0; i < w->lines->count; i++) {
        const struct st_layout_line *line = &w->lines->list[i];
        if (line->kind == ST_LAYOUT_NOTE)
            continue;

        if (line->is_hidden)
            w->left_gap = true;
        else if (line->kind == ST_LAYOUT_TASK)
            add_task(w, line);
        else if (line->kind == ST_LAYOUT_VIEW)
            add_block(w, line->text);
        else
            add_text_line(w, line->text);
    }
}

void st_layout_compose(struct st_view_call *c, const struct st_layout_lines *lines,
                       const struct st_queue_file *local, struct st_queue_version *out)
{
    struct composing w = {.call = c, .lines = lines, .local = local, .kept = &out->kept};
    w.text = st_buf_new();
    w.next_note = calloc(lines->count + 1, sizeof *w.next_note);
    st_rendering_init(&out->kept);
    st_view_allocated(c, w.next_note != NULL);
    if (w.next_note != NULL) {
        index_local_lines(&w);
        index_notes(&w);
        add_layout(&w);
    }

    st_rendering_add_line(&out->kept, ST_STR(""));
    for (struct st_str rest = st_buf_str(&w.text), line; st_line_next(&rest, &line);)
        st_rendering_add_line(&out->kept, line);

    bool is_whole = st_map_release(&w.index) && !w.text.failed && !out->kept.failed;
    if (st_view_allocated(c, is_whole))
        st_view_check(c, st_queue_version_read_layout(out));
    st_buf_release(&w.text);
    free(w.next_note);
}
