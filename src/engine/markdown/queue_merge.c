/*
 * queue_merge.c - checks whether the content of a queue line was ever in the state. The merge
 * driver (api/files/commands/view_merge_driver.c) needs this if a rendering is unknown here.
 *
 * Each field that differs from the earlier line must match the current state, or an earlier write.
 * The holder of a task is ignored, because the log does not record it.
 */
#include "engine/markdown/queue_rows.h"

/* A task's line after the edit, before it, and in the current state. */
struct queue_look {
    struct st_view_call call;
    struct st_str entity;
    struct st_task_line after, before; /* without an earlier line, `before` has no marks */
    struct st_queue_task now;
    bool has_before;
};

static bool was_written(struct queue_look *l, const char *attribute, struct st_str value)
{
    struct st_view_fact f = st_queue_fact(l->entity, attribute, value);
    if (f.link)
        f.value = st_queue_entity(&l->call, value);
    return st_view_was_written(&l->call, &f, NULL);
}

/* `usual` is the default value of the attribute. */
static bool field_known(struct queue_look *l, const char *attribute, struct st_str after,
                        struct st_str before, struct st_str now, struct st_str usual)
{
    if (st_str_equal(after, now) || st_str_equal(after, before))
        return true;
    if (after.n > 0 && !st_str_equal(after, usual))
        return was_written(l, attribute, after);
    return !l->has_before || was_written(l, attribute, ST_STR("")) ||
           (usual.n > 0 && was_written(l, attribute, usual));
}

/* An added dependency must exist or have existed. A removed one must not exist. */
static bool depends_known(struct queue_look *l, struct st_str after, struct st_str before,
                          struct st_str now)
{
    for (struct st_str list = after, name; st_task_line_next(&list, &name);)
        if (!st_queue_lists(before, name) && !st_queue_lists(now, name) &&
            !was_written(l, "depends", name))
            return false;
    for (struct st_str list = before, name; st_task_line_next(&list, &name);)
        if (!st_queue_lists(after, name) && st_queue_lists(now, name))
            return false;
    return true;
}

static bool all_known(struct queue_look *l)
{
    const struct st_task_line *a = &l->after, *b = &l->before, *n = &l->now.line;
    struct st_str none = ST_STR(""), channel = st_queue_channel(l->call.src);
    return field_known(l, "title", a->title, b->title, n->title, none) &&
           field_known(l, "agent", a->agent, b->agent, n->agent, none) &&
           field_known(l, "channel", a->channel, b->channel, n->channel, channel) &&
           field_known(l, "priority", st_queue_priority(a), st_queue_priority(b),
                       st_queue_priority(n), ST_STR("2")) &&
           field_known(l, "not_before", a->not_before, b->not_before, n->not_before, none) &&
           field_known(l, "state", st_queue_word_of(a, NULL), st_queue_word_of(b, NULL),
                       st_queue_word_of(n, NULL), ST_STR("open")) &&
           field_known(l, "parent", a->parent, b->parent, n->parent, none) &&
           depends_known(l, a->depends, b->depends, n->depends);
}

enum st_code st_queue_knows(const struct st_view_source *src, struct st_str line,
                            struct st_str before, bool *known)
{
    struct queue_look l = {.call = st_view_call_begin(src, NULL)};
    *known = st_view_queue.classify(line) == ST_LINE_FIXED;
    l.has_before = st_queue_line_parse(before, &l.call.before, &l.before);
    if (!l.has_before)
        l.before = (struct st_task_line){.box = ST_BOX_OPEN, .priority = -1};
    if (st_queue_line_parse(line, &l.call.after, &l.after) && l.after.seq.n > 0) {
        l.entity = st_queue_entity(&l.call, l.after.seq);
        *known = st_queue_task_read(&l.call, l.entity, NULL, &l.now) && all_known(&l);
    }
    return st_view_call_end(&l.call);
}
