/*
 * queue_file_check.c - checks that each line of a queue is part of a task, or stays in the file. See queue_file.h.
 *
 * Prose and notes stay, and the line of a task keeps its title. All else that Strata rewrites is a field. So the
 * rule holds if each task has every value that its fields state.
 */
#include "engine/markdown/queue_file.h"

#include "engine/causal/stage.h"

/* `marks` has what the tags in the task's line say. Each function returns NULL, or why a value would be lost. */

static const char *lost_status(struct st_md *md, const struct st_file_task *task,
                               const struct st_task_line *marks)
{
    struct st_str status = task->listed->fields[ST_FIELD_STATUS];
    if (task->listed->has_further_status)
        return "several statuses stand below it, and Strata cannot tell which task each belongs to";
    if (status.n == 0)
        return NULL;

    /* A task that is still to do may be held by its words, or begun by its subtasks. */
    struct st_str stated = st_word_state(md, status);
    struct st_str state = st_str_of(task->planned->item.state);
    bool is_overruled = marks->state.n > 0 || st_task_finished(st_task_state_of(state));
    bool is_kept = st_str_equal(stated, state.n > 0 ? state : ST_STR("open")) ||
                   (st_word_is_to_do(stated) && !is_overruled);
    return is_kept ? NULL : "its status contradicts the rest of its line";
}

/* A plain number only counts the rows of its table, and Strata gives the numbers. */
static const char *lost_key(const struct st_file_task *task, const struct st_task_line *marks)
{
    struct st_str key = task->listed->fields[ST_FIELD_KEY];
    if (key.n > 0 && marks->key.n > 0 && !st_str_equal(key, marks->key))
        return "it has two ids";

    bool is_name = st_text_trim(key, "#0123456789.").n > 0;
    return is_name && task->planned->repeats_id ? "an earlier task has the same id" : NULL;
}

static bool differ(struct st_str field, const char *sign, struct st_str mark)
{
    return field.n > 0 && mark.n > 0 && !st_str_equal(st_text_trim(field, sign), mark);
}

static const char *lost_value(struct st_md *md, const struct st_file_task *task,
                              const struct st_task_line *marks)
{
    const struct st_str *fields = task->listed->fields;
    if (differ(fields[ST_FIELD_AGENT], "@", marks->agent))
        return "it names two agents";
    if (differ(fields[ST_FIELD_PARENT], "#", marks->parent))
        return "it names two parents";

    const char *why = lost_status(md, task, marks);
    return why != NULL ? why : lost_key(task, marks);
}

/* The title keeps a remark such as "(P1)", so a tag may overrule that. */
static bool loses_priority(const struct st_file_line *line, const struct st_file_task *task)
{
    struct st_str value;
    return line->part == ST_PART_TAKEN && line->read != NULL &&
           st_field_first(line->read, &value) == ST_FIELD_PRIORITY &&
           st_word_priority(value) >= 0 && st_word_priority(value) != task->planned->item.priority;
}

/* Below a heading such as "Ready", each item is a task. So "- Status: done" would become one, and its entry would
 * stay open. */
static bool is_stray_status(const struct st_file_line *line)
{
    struct st_str value;
    return line->part == ST_PART_TASK && st_form_box(line->read) == ST_NO_BOX &&
           !st_form_has_marks(line->read) && line->read->kind == ST_MD_ITEM &&
           st_field_first(line->read, &value) == ST_FIELD_STATUS &&
           st_word_known_state(value) != NULL;
}

struct st_queue_loss st_queue_file_loss(struct st_queue_file *f)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_md *md = &f->plan.md;
    for (size_t i = 0; i < f->line_count; i++) {
        const struct st_file_line *line = &f->lines[i];
        const struct st_file_task *task = line->task != 0 ? &f->tasks[line->task - 1] : NULL;
        if (task == NULL || task->fate == ST_FATE_KNOWN || task->planned->item.key == NULL)
            continue;
        if (loses_priority(line, task))
            return (struct st_queue_loss){i + 1, "its task has another priority"};
        if (is_stray_status(line))
            return (struct st_queue_loss){i + 1,
                                          "indent this status below the item that it belongs to"};
        if (line->part != ST_PART_TASK)
            continue;

        struct st_task_line marks;
        struct st_str title = st_md_typed(md, task->listed->fields[ST_FIELD_TITLE]);
        const char *why = "out of memory";
        if (st_task_line_marks(title, &text, &marks))
            why = lost_value(md, task, &marks);
        if (why != NULL)
            return (struct st_queue_loss){i + 1, why};
    }
    return (struct st_queue_loss){0};
}
