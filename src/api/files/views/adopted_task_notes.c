/*
 * adopted_task_notes.c - gives a task the notes that the queue's file has merged.
 *
 * The notes below a task merge line by line, but its `data` holds them as one value. So if two replicas each add a
 * line, the file has both, and `data` has a conflict. The merged notes then replace its values.
 */
#include "api/files/views/adopted_task_notes.h"

#include "api/files/views/view_task_edits.h"
#include "api/files/views/views.h"

static bool read_conflict(struct st_view_call *c, const struct st_file_task *task,
                          struct st_attribute *out)
{
    if (task->seq.n == 0)
        return false;

    struct st_str entity = st_queue_entity(c, task->seq);
    enum st_code code = st_attribute_read(c->src->kv, entity, ST_STR("data"), &c->scratch, out);
    return st_view_check(c, code) && out->pending;
}

static struct st_str notes_of(const struct st_queue_file *f, struct st_str number)
{
    for (size_t i = 0; i < f->task_count; i++)
        if (st_str_equal(f->tasks[i].seq, number))
            return st_buf_str(&f->tasks[i].listed->notes);
    return ST_STR("");
}

static bool has_each_line(struct st_str notes, struct st_str value)
{
    for (struct st_str line; st_line_next(&value, &line);)
        if (line.n > 0 && !st_text_lists(notes, '\n', line))
            return false;
    return true;
}

/* The merge began with the former notes, so it has dealt with them. Any other value may be that of a command, which
 * the file has never shown. So the merge replaces it only if no line of it is lost. */
static void replace_values(struct st_view_call *c, const struct st_attribute *data,
                           struct st_str former, struct st_str merged)
{
    ST_AUTO(st_buf_release) struct st_buf dots = st_buf_new();
    for (const struct st_item *item = data->items; item < data->items + data->count; item++) {
        if (!st_str_equal(item->value, former) && !has_each_line(merged, item->value))
            return;
        st_buf_add(&dots, &item->dot, sizeof item->dot);
    }

    struct st_op op = {.kind = merged.n > 0 ? ST_OP_SET : ST_OP_UNSET,
                       .entity = data->entity,
                       .attribute = data->attribute,
                       .value = merged,
                       .has_at = true};
    if (st_view_allocated(c, !dots.failed) && st_value_check(merged) == ST_OK)
        st_view_allocated(c, st_file_ops_add(c->out, ST_STR(""), &op, (void *)dots.p, data->count));
}

static bool has_conflict(struct st_view_call *c, const struct st_queue_file *f)
{
    struct st_attribute data;
    for (size_t i = 0; i < f->task_count; i++)
        if (read_conflict(c, &f->tasks[i], &data))
            return true;
    return false;
}

static void find_merges(struct st_view_call *c, struct st_str former_text, struct st_str text)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file former = {0}, merged = {0};
    if (!st_view_check(c, st_queue_file_read(former_text, &former)) ||
        !st_view_check(c, st_queue_file_read(text, &merged)))
        return;

    for (size_t i = 0; i < merged.task_count; i++) {
        const struct st_file_task *task = &merged.tasks[i];
        struct st_attribute data;
        if (read_conflict(c, task, &data))
            replace_values(c, &data, notes_of(&former, task->seq),
                           st_buf_str(&task->listed->notes));
    }
}

int st_adopted_merge_task_notes(struct st_queue_update *u, struct st_str text)
{
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    struct st_view_source source = st_view_source(u->s, u->e->view.subject);
    struct st_view_call call = st_view_call_begin(&source, &ops);
    if (has_conflict(&call, &u->latest.file))
        find_merges(&call, u->latest.text, text);

    code = st_lib_end_with(u->s, st_view_call_end(&call));
    if (code != STRATA_OK || ops.count == 0)
        return code;

    /* No agent has made the merge, so the file's last editor must not count as its author. */
    for (size_t i = 0; i < ops.count; i++)
        ops.list[i].agent = st_str_of(u->s->files->agent);
    size_t refused; /* their conflicts stay pending */
    return st_files_record(u->s, u->e->path, &ops, &refused);
}
